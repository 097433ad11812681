"""A multipart poll on a report with five items."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

REPORT = "Adopt the final report?"
FIVE = "1 Purpose | 2 Retention | 3 Access | 4 Costs | 5 Review"


@played_once
async def asked(world: World, line: str = f'/call "{REPORT}" parts:"{FIVE}"') -> list[Actor]:
    """Create a group and have Ana open the poll. Return Ana, Ben, Cleo and Dan."""
    actors = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL)
    result = await actors[0].says(line)
    assert result.ok, result.text
    return actors
