"""A poll on a report in five parts."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

REPORT = "Adopt the final report?"
FIVE = "1 Purpose | 2 Retention | 3 Access | 4 Costs | 5 Review"


@played_once
async def asked(world: World, line: str = f'/call "{REPORT}" parts:"{FIVE}"') -> list[Actor]:
    """Ana asks; Ben, Cleo and Dan are members."""
    people = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL)
    heard = await people[0].says(line)
    assert heard.ok, heard.text
    return people
