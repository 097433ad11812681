"""A year of digests, across the changes of the clocks."""

from datetime import timedelta

import pytest

from tests.commands.digests.test_digests import list_digests, local_to_utc, open_weekly_poll
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.slow
async def test_digest_keeps_its_local_time_across_daylight_saving(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group settings zone:Europe/Paris")
    await ana.send('/digest schedule "every monday 9:00"')
    for monday in ((2027, 3, 22), (2027, 3, 29), (2027, 10, 25), (2027, 11, 1)):
        nine = local_to_utc("Europe/Paris", *monday, 9, 0)
        await world.advance_to(nine - timedelta(hours=2))
        await open_weekly_poll(ana, f"Before {nine:%d %B}?", "in 3 days")
        assert not list_digests(await world.advance_to(nine - timedelta(minutes=1)))
        assert len(list_digests(await world.advance(minutes=1))) == 1
