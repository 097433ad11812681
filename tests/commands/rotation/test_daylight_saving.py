"""Turns across daylight saving changes and restarts. Long-term fairness is tested in `test_rules.py`."""

from collections import Counter
from datetime import UTC, datetime
from itertools import pairwise
from zoneinfo import ZoneInfo

import pytest

from storage.rotation import turns
from tests.support.harness import START, World
from tests.support.scenarios.groups import create_group, map_by_name
from tests.support.scenarios.rotations import ROTATION_MEMBERS, WEEK

PARIS = ZoneInfo("Europe/Paris")


@pytest.mark.slow
@pytest.mark.parametrize("start_date", [datetime(2027, 3, 14, tzinfo=UTC), datetime(2027, 10, 17, tzinfo=UTC)])
async def test_turns_keep_their_local_time_across_daylight_saving(world: World, start_date: datetime) -> None:
    """Turns start on Sundays at 02:30. In spring that time is skipped once, and the turn starts at 03:00."""
    people = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    await people["zed"].send("/group settings zone:Paris")
    world.simulation.clock.advance_to(start_date)
    await world.restart()
    await people["zed"].send('/rotation create "scribe" "every sunday 2:30"')
    for _ in range(5):
        await world.advance(days=7)
        await world.restart()
    started_turns = await world.read_db(
        lambda tx: [turn for turn in turns.list_for_rotation(tx, 1) if turn.starts_at < world.now]
    )
    assert {turn.state for turn in started_turns} == {"ended", "running"}
    local_starts = [turn.starts_at.astimezone(PARIS) for turn in started_turns]
    assert all(after.date() - before.date() == WEEK for before, after in pairwise(local_starts))
    hours = Counter((start.hour, start.minute) for start in local_starts)
    assert hours.pop((3, 0), 0) == (start_date.month == 3)
    assert set(hours) == {(2, 30)}
    assert len({start.utcoffset() for start in local_starts}) == 2, "the clocks changed meanwhile"
    assert "The audit log is intact (all 24 entries checked)" in (await people["zed"].send("/audit verify")).text
    assert world.now > START
