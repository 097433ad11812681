"""Turns through both nights in which the clocks change, with restarts in between. That a whole year stays fair is
proved in test_rules.py."""

from __future__ import annotations

from collections import Counter
from datetime import UTC, datetime
from itertools import pairwise
from zoneinfo import ZoneInfo

import pytest

from storage.rotation import turns
from tests.support.harness import START, World
from tests.support.scenarios.rotations import WEEK, four

PARIS = ZoneInfo("Europe/Paris")


@pytest.mark.parametrize("begins", [datetime(2027, 3, 14, tzinfo=UTC), datetime(2027, 10, 17, tzinfo=UTC)])
async def test_the_hour_stays_when_clocks_change(world: World, begins: datetime) -> None:
    """At half past two on Sundays. In spring that hour is missing once, and the first moment after it counts."""
    people = await four(world)
    await people["zed"].says("/group set zone:Paris")
    world.stage.clock.move_to(begins)
    await world.restarts()
    assert (await people["zed"].says('/rota create "scribe" "every sunday 2:30"')).ok
    for _ in range(5):
        await world.passes(days=7)
        await world.restarts()
    found = await world.reads(
        lambda tx: [turn for turn in turns.of_rota(tx, 1) if turn.starts_at < world.now]
    )
    assert {turn.state for turn in found} == {"over", "running"}
    shown = [turn.starts_at.astimezone(PARIS) for turn in found]
    assert all(after.date() - before.date() == WEEK for before, after in pairwise(shown))
    hours = Counter((at.hour, at.minute) for at in shown)
    assert hours.pop((3, 0), 0) == (begins.month == 3)
    assert set(hours) == {(2, 30)}
    assert len({at.utcoffset() for at in shown}) == 2, "the clocks changed meanwhile"
    assert "fit together" in (await people["zed"].says("/record verify")).text
    assert world.now > START
