"""Who gets a digest: coordinators, members who subscribe, and the channel."""

import pytest

from tests.commands.digests.test_digests import list_digests, local_to_utc, open_weekly_poll
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_only_coordinators_see_who_is_not_notified(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member import Rui Paz, government")
    digest = (await ana.send("/digest show")).text
    assert "1 member gets no notifications." in digest
    assert "Nothing needs you" in digest, "it can stay so for years"
    digest = (await ana.click("Full digest")).text
    assert "Rui Paz\nUnreachable" in digest
    assert "Add address" in digest
    assert "Rui Paz" not in (await ben.send("/digest show full:yes")).text


@pytest.mark.postgres
async def test_member_gets_the_digest_while_subscribed(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/digest unsubscribe")
    for actor in (ana, ben, ben, cleo, dan):
        await actor.send("/digest subscribe")
    await cleo.send("/digest unsubscribe")
    await dan.leave_workspace()
    await open_weekly_poll(ana, "Tea?", "in 9 days")
    week = await world.advance(days=7)
    assert [len(list_digests(week, name)) for name in ("ana", "ben", "cleo", "dan")] == [1, 1, 0, 0]


async def test_digest_off_offers_a_coordinator_to_stop_it_for_everyone(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/digest schedule weekly to:channel")
    await ana.send("/digest off")
    await ana.click("Turn off in the channel")
    remaining = (await ana.send("/digest off")).text
    assert "Turn off for everyone" in remaining
    assert "Turn off in the channel" not in remaining


async def test_channel_gets_the_digest_until_it_is_turned_off(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 9 days")
    await ana.send('/digest schedule "every thursday 9:00" to:channel')
    assert (await world.advance(days=2)).get_post().startswith("Digest for Tea · Tue 1 Dec to Thu 3 Dec\n")
    await ana.send("/digest schedule never to:channel")
    assert not any("Digest for" in post for post in (await world.advance(days=7)).posts)


async def test_coordinator_gets_one_digest_per_group(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/group create "Coffee"', "#coffee")
    await open_weekly_poll(ana, "Tea?", "8 december 18:00")
    await ana.send('/poll open "Beans?" closes:"8 december 18:00"', "#coffee")
    messages = (await world.advance_to(local_to_utc("UTC", 2026, 12, 7, 9, 1))).list_dms("ana")
    titles = [message.partition("\n")[0].partition(" ·")[0] for message in messages]
    assert titles == ["Your week in Tea", "Your week in Coffee"]
    assert [("Tea?" in message, "Beans?" in message) for message in messages] == [(True, False), (False, True)]
