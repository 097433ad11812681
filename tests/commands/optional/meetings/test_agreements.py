"""A meeting supplies the attendance of a record, and lists it in its minutes."""

from __future__ import annotations

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize("line", ['/agreed "Rent the hall" yesterday', '/meeting decide "Rent the hall" meeting:M-1'])
async def test_decision_is_recorded_the_day_after_its_meeting(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Weekly call" "in 1 hour"')
    await ana.send('/meeting decide "Too soon" meeting:M-1', expect="refusal")
    await world.advance(minutes=65)
    await ana.send("/meeting rsvp M-1 present @ana @ben @cleo")
    await world.advance(days=1)
    await ana.send(line)
    assert "3 of 4 present" in (await ana.send("/poll show P-1")).text
    minutes = (await ana.send("/meeting show M-1")).text
    assert minutes.count("Rent the hall. Agreed on Tue 1 Dec, as recorded by ana.") == 1, "under Decisions only"


# Comments on an earlier call
