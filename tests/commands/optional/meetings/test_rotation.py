"""The turns of a role that changes with each meeting."""

import pytest

from storage.rotation import turns
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

PLAN = "ben 3 Dec, cleo 17 Dec, dan 31 Dec"


async def start_rotation(world: World) -> Actor:
    ana, ben, *_ = await create_group(world)
    await ana.send('/meet "Plenary" "every other thursday 14:00"')
    await ana.send('/rotation create "scribe" every meeting pool:"@ben, @cleo, @dan"')
    await ben.send("/rotation accept T-1")
    return ana


async def describe_plan(world: World) -> str:
    remaining = await world.read_db(lambda tx: turns.list_unfinished(tx, 1))
    return ", ".join(
        f"{turn.holders[0].participant.name} {turn.starts_at.day} {turn.starts_at:%b}" for turn in remaining[:3]
    )


@pytest.mark.parametrize(
    ("line", "plan"),
    [
        ('/meeting edit M-1 "4 dec 10:00" series:no', "ben 4 Dec, cleo 17 Dec, dan 31 Dec"),
        ("/meeting cancel M-1 confirmed:yes", "ben 17 Dec, cleo 31 Dec, dan 14 Jan"),
        ("/meeting cancel M-1 series:yes", ""),
        ('/meet "Extra" "10 dec 10:00"', "ben 3 Dec, cleo 10 Dec, dan 17 Dec"),
        ('/group pause "21 dec to 3 jan"', "ben 3 Dec, cleo 17 Dec, dan 14 Jan"),
        ('/rotation skip R-1 "17 dec"', "ben 3 Dec, cleo 31 Dec, dan 14 Jan"),
        ('/rotation edit R-1 every:"every monday"', "ben 7 Dec, cleo 14 Dec, dan 21 Dec"),
        ('/rotation edit R-1 every:"each meeting until 20 dec"', "ben 3 Dec, cleo 17 Dec"),
    ],
)
async def test_turns_follow_a_change_and_its_undo(world: World, line: str, plan: str) -> None:
    ana = await start_rotation(world)
    await ana.send(line)
    assert await describe_plan(world) == plan
    await ana.click("Undo")
    assert await describe_plan(world) == PLAN
    assert "confirmed" in (await ana.send("/rotation show T-1")).text


async def test_running_turn_lasts_until_the_next_meeting(world: World) -> None:
    ana = await start_rotation(world)
    await world.advance(days=10)
    await world.get_actor("cleo").send("/rotation accept T-2")
    await ana.send('/meeting edit M-2 "22 dec 14:00" series:no')
    assert "Tue 22 Dec · cleo" in (await ana.send("/rotation show")).text
    assert any("Your turn. Tue 22 Dec" in text for text in (await world.advance(days=4)).list_dms("cleo"))


async def test_rotation_needs_a_meeting_and_waits_for_the_next(world: World) -> None:
    ana, *_ = await create_group(world)
    line = '/rotation create facilitator "every meeting" pool:"@ben, @cleo"'
    assert "Schedule a meeting first" in (await ana.send(line, expect="refusal")).text
    await ana.send('/meet "today 15:00"')
    await ana.send(line)
    assert await describe_plan(world) == "ben 1 Dec"
    await world.advance(days=3)
    await ana.send('/meet "9 dec 15:00"')
    assert await describe_plan(world) == "cleo 9 Dec"


async def test_turn_does_not_count_if_its_meeting_is_cancelled_afterwards(world: World) -> None:
    ana = await start_rotation(world)
    await world.advance(days=3)
    await ana.send("/meeting cancel M-1 confirmed:yes")
    assert await describe_plan(world) == "ben 3 Dec, ben 17 Dec, cleo 31 Dec"
    await ana.click("Undo")
    assert await describe_plan(world) == PLAN


@pytest.mark.slow
@pytest.mark.parametrize(
    ("schedule", "line"),
    [
        ("every meeting", '/meet "Extra" "17 dec 10:00"'),
        ("every meeting", '/group pause "21 dec to 3 jan"'),
        ("every thursday starting 10 december", '/group pause "10 dec to 13 dec"'),
    ],
)
async def test_backup_is_not_asked_again_because_of_new_dates(world: World, schedule: str, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Plenary" "every other thursday 14:00 starting 10 december"')
    await ana.send(f'/rotation create "scribe" "{schedule}" pool:"@ben, @cleo, @dan"')
    await world.get_actor("ben").send("/settings messages:off")
    assert "You are the backup" in "".join((await world.advance(days=7, hours=2)).list_dms("cleo"))
    changed = await ana.send(line)
    later = await world.advance(days=6)
    assert "You are the backup" not in "".join([*changed.list_dms("cleo"), *later.list_dms("cleo")])


@pytest.mark.parametrize(
    ("schedule", "edit", "is_offered"),
    [
        ("every meeting", "link:Hotel", True),
        ("every meeting", "chair:@ben", True),
        ("every meeting", "chair:@dan", False),
        ("every month starting today", "link:Hotel", False),
    ],
)
async def test_apologies_offer_to_decline_only_the_turn_to_chair_that_call(
    world: World, schedule: str, edit: str, *, is_offered: bool
) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/meet "Plenary" "every thursday 14:00"')
    await ana.send(f'/rotation create facilitator "{schedule}" pool:"@ben, @cleo"')
    await world.advance(hours=1)
    assert "Facilitator: ben" in (await ana.send("/agenda")).text
    await ana.send(f"/meeting edit M-1 {edit}" + ("" if "every" in edit else " series:no"))
    assert "Decline turn" not in (await ana.send("/meeting rsvp M-1 apologies @ben")).text
    assert "Decline turn" not in (await ben.send("/meeting rsvp M-1 attending")).text
    assert ("Decline turn" in (await ben.send("/apologies")).text) == is_offered
