"""Editing a rotation while it runs: its schedule, breaks and participants."""

import pytest

from bot.errors import ErrorCode
from storage.rotation import turns
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.rotations import list_handovers, list_turn_holders, start_rotation


async def list_days(world: World) -> list[str]:
    """List the first days of the next three running or upcoming turns, in UTC."""
    remaining = await world.read_db(lambda tx: turns.list_unfinished(tx, 1))
    return [f"{turn.starts_at.day} {turn.starts_at:%b}" for turn in remaining[:3]]


@pytest.mark.parametrize(
    ("line", "days"),
    [
        ('/rotation edit R-1 every:"every wednesday"', ["9 Dec", "16 Dec", "23 Dec"]),
        ("/rotation edit facilitator starts:today", ["1 Dec", "8 Dec", "15 Dec"]),
        ('/rotation edit R-1 every:"every 2 weeks"', ["8 Dec", "22 Dec", "5 Jan"]),
        ('/rotation edit R-1 starts:"20 december"', ["22 Dec", "29 Dec", "5 Jan"]),
        ('/rotation edit R-1 until:"20 december"', ["8 Dec", "15 Dec"]),
        ('/rotation edit R-1 pause:"14 dec to 27 dec"', ["8 Dec", "28 Dec", "29 Dec"]),
        ('/rotation skip R-1 "10 december"', ["15 Dec", "22 Dec", "29 Dec"]),
        ('/group pause "7 dec to 20 dec"', ["21 Dec", "22 Dec", "29 Dec"]),
    ],
)
async def test_turns_follow_an_edit_and_its_undo(world: World, line: str, days: list[str]) -> None:
    people, (first, *_) = await start_rotation(world)
    await first.send("/rotation accept")
    before = (await first.send("/rotation show R-1 section:order")).text
    await people["zed"].send(line)
    assert await list_days(world) == days
    await people["zed"].click("Undo")
    assert (await first.send("/rotation show R-1 section:order")).text == before


@pytest.mark.postgres
async def test_holder_keeps_a_moved_turn_and_hears_of_it(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    await first.send("/rotation accept")
    form = await people["zed"].open_form("/rotation edit R-1")
    assert [field.name for field in form.fields] == ["every", "pool", "until", "skip", "pause"]
    await people["zed"].submit_form(form, every="every thursday")
    (message,) = (await world.advance(days=2)).list_dms(first.name)
    assert "Facilitator from Thu 10 Dec\nYour turn. Until Wed 16 Dec." in message


async def test_monthly_turn_starts_after_a_holiday_or_when_it_is_lifted(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create "scribe" "every month" starts:"3 december"')
    await ana.send('/rotation edit R-1 pause:"2 dec to 6 dec"')
    assert await list_days(world) == ["7 Dec", "3 Jan", "3 Feb"]
    await world.advance(days=3)
    await ana.send("/rotation edit R-1 pause:off")
    assert await list_days(world) == ["4 Dec", "3 Jan", "3 Feb"]


@pytest.mark.parametrize("timezone", ["Pacific/Auckland", "America/Los_Angeles"])
async def test_turn_that_starts_today_can_be_skipped_and_restored(world: World, timezone: str) -> None:
    ana, *_ = await create_group(world, timezone="Pacific/Auckland")
    await ana.send(f"/settings zone:{timezone}")
    await world.advance(hours=12)
    started = await ana.send('/rotation create facilitator "every monday" starts:today')
    assert list_handovers(started)
    await ana.send("/rotation skip R-1 today")
    assert await list_days(world) == ["6 Dec", "13 Dec", "20 Dec"]
    await ana.click("Undo")
    assert await list_days(world) == ["1 Dec", "6 Dec", "13 Dec"]


async def test_skipped_date_is_read_in_the_coordinators_calendar(world: World) -> None:
    ana, *_ = await create_group(world, timezone="Pacific/Auckland")
    await ana.send("/settings zone:America/Los_Angeles")
    await ana.send('/rotation create facilitator "every monday"')
    assert "from Sun 13 Dec to Sat 19 Dec" in (await ana.send('/rotation skip R-1 "13 december"')).text
    assert "from Sun 7 Mar" in (await ana.send('/rotation skip R-1 "10 march"')).text


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ('/rotation edit R-1 until:"5 december"', "is before the first day"),
        ("/rotation edit R-1 pool:@stranger", "stranger"),
        ('/rotation skip R-1 "3 december"', "There is no turn to skip on Thu 3 Dec."),
    ],
)
async def test_invalid_edit_is_refused_with_the_reason(world: World, line: str, reason: str) -> None:
    people, (first, *_) = await start_rotation(world)
    assert reason in (await people["zed"].send(line, expect="refusal")).text
    assert (await first.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_new_pool_applies_to_all_but_offered_turns(world: World) -> None:
    people, (first, second, *_) = await start_rotation(world)
    before = await list_turn_holders(world)
    await people["zed"].send("/rotation join")
    await people["zed"].send(f'/rotation edit R-1 pool:"me, @{second.name}"')
    offered, *planned = await list_turn_holders(world)
    assert (offered, set(planned)) == (first.name, {"zed", second.name})
    assert (await first.send("/rotation add R-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await people["zed"].send("/rotation edit R-1 pool:everyone")
    await people["zed"].send("/rotation optout")
    assert await list_turn_holders(world) == before


async def test_platform_role_can_be_added_and_removed_during_a_turn(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.add_platform_role("@chair")
    await ana.send('/rotation create facilitator "every monday" starts:today pool:me')
    assert "@chair: ana" in (await ana.send("/rotation edit R-1 platform_role:@chair")).posts
    await ana.send("/rotation edit R-1 platform_role:none")
    assert not any("&" in message.channel.channel for message in world.simulation.recorder.messages.values())


async def test_several_members_are_added_at_once(world: World) -> None:
    people, (first, second, third, _) = await start_rotation(world)
    await people["zed"].send(f"/rotation edit R-1 pool:@{first.name}")
    line = f"/rotation add R-1 @{second.name} @{third.name}"
    assert (await second.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "stranger is not a member" in (await people["zed"].send(f"{line} @stranger", expect="refusal")).text
    await people["zed"].send(line)
    assert set(await list_turn_holders(world)) == {first.name, second.name, third.name}
    await people["zed"].click("Undo")
    assert set(await list_turn_holders(world)) == {first.name}


@pytest.mark.slow
async def test_rotation_that_starts_months_after_another_keeps_its_plan(world: World) -> None:
    people, _ = await start_rotation(world)
    await people["zed"].send('/rotation create "scribe" "every tuesday" starts:2027-06-15')
    before = await world.read_db(lambda tx: turns.list_for_rotation(tx, 2))
    await world.advance(weeks=10)
    after = await world.read_db(lambda tx: turns.list_for_rotation(tx, 2))
    assert [(turn, turn.assignments) for turn in after] == [(turn, turn.assignments) for turn in before]


async def test_undo_restores_the_end_of_a_running_turn(world: World) -> None:
    people, _ = await start_rotation(world)
    await world.advance(days=8)
    before = (await people["zed"].send("/rotation show")).text
    await people["zed"].send('/rotation edit R-1 every:"every month on the 5th"')
    await people["zed"].click("Undo")
    assert (await people["zed"].send("/rotation show")).text == before


@pytest.mark.parametrize(("days", "holders"), [(0, ["ben", "cleo", "dan"]), (1, ["cleo", "ben", "dan"])])
async def test_start_today_keeps_a_chosen_order_unless_an_offer_was_sent(
    world: World, days: int, holders: list[str]
) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" pool:"@ben, @cleo, @dan"')
    await world.advance(days=days)
    await ana.click("Start today")
    assert (await list_turn_holders(world))[:3] == holders
    await ana.click("Undo")
    assert "Mon 7 Dec · ben" in (await ana.send("/rotation show")).text


async def test_new_rotation_names_the_groups_time_zone_to_a_coordinator_elsewhere(world: World) -> None:
    ana, *_ = await create_group(world, timezone="Pacific/Auckland")
    await ana.send("/settings zone:America/Lima")
    assert "Auckland" in (await ana.send('/rotation create facilitator "every monday"')).text
