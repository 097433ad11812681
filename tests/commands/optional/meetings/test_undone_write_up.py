"""A write-up of one call in a weekly series is undone or corrected, while other members go on with the series."""

import pytest

from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.write_ups import get_present

WRITE_UP = (
    '/minutes write M-1 who:"@ana @ben @cleo" others:"Mary Guest" decisions:"Rent the hall"'
    ' actions:"Dan to book the hall by next meeting" notes:"It went well." confirmed:yes'
)


@pytest.fixture
async def members(world: World) -> list[Actor]:
    """A group in Paris, just after its call of Thursday 3 December. Ben, in Tokyo, takes the notes."""
    ana, ben, *others = await create_group(world, timezone="Europe/Paris")
    await ana.send("/member role @ben facilitator")
    await ben.send("/settings zone:Asia/Tokyo")
    await ana.send('/meet "Weekly" "every thursday 18:00"')
    await world.advance(days=2, hours=9, minutes=30)
    return [ana, ben, *others]


async def test_undo_takes_back_the_write_up_and_leaves_the_series(world: World, members: list[Actor]) -> None:
    ana, ben, _, dan = members
    await ben.send(WRITE_UP.replace("next meeting", "10 december"))
    await world.advance(minutes=50)  # Dan hears of his task.
    await dan.send('/agenda add "next meeting" "Travel"')
    await ana.send('/meeting edit M-2 "11 december 15:00" series:no')
    dates = (await ana.send("/meetings")).text

    await ben.click("Undo")

    assert "No attendance or notes were recorded" in (await ana.send("/minutes M-1")).text
    assert "Book the hall" not in (await dan.send("/actions")).text
    assert "Action item added (undone)" in (await dan.send("/inbox")).text
    assert "Travel" in (await ana.send("/agenda M-2")).text
    assert (await ana.send("/meetings")).text == dates
    await world.advance(days=6)
    assert "Rent the hall" not in (await ana.send("/decisions")).text
    await assert_verified(world)


async def test_undo_is_refused_once_its_task_has_followed_a_moved_meeting(members: list[Actor]) -> None:
    ana, ben, _, dan = members
    await ben.send(WRITE_UP)
    await ana.send('/meeting edit M-2 "11 december 15:00" series:no')

    assert "by ana: Action item due date changed" in (await ben.click("Undo", expect="refusal")).text
    assert "Book the hall" in (await dan.send("/actions")).text


async def test_second_write_up_counts_only_its_own_parts(world: World, members: list[Actor]) -> None:
    ana, ben, _, dan = members
    await ben.send(WRITE_UP)
    await ben.click("Undo")

    await ben.send(WRITE_UP.replace(" @cleo", ""))
    await world.advance(days=6)

    assert await get_present(world) == {"ana", "ben", "Mary Guest"}
    minutes = (await ana.send("/minutes M-1")).text
    assert [minutes.count(part) for part in ("Rent the hall", "Book the hall", "It went well", "Mary")] == [1] * 4
    assert "2 of 4 present" in (await ana.send("/poll show P-2")).text
    assert "Thu 10 Dec" in (await dan.send("/actions")).text, "the call is on Friday only for Ben"
    await ana.send("/minutes approve M-1 confirmed:yes")
    await assert_verified(world)


async def test_undo_does_not_overwrite_a_members_own_correction(world: World, members: list[Actor]) -> None:
    ana, ben, cleo, _ = members
    await ben.send(WRITE_UP)
    await cleo.send("/meeting rsvp M-1 absent")

    await ben.click("Undo", expect="refusal")

    assert await get_present(world) == {"ana", "ben", "Mary Guest"}
    assert "2 of 4 present" in (await ana.send("/poll show P-1")).text


async def test_undo_after_an_erasure_says_why_it_is_refused(members: list[Actor]) -> None:
    _, ben, cleo, _ = members
    await ben.send(WRITE_UP)
    await cleo.send("/privacy erase", expect="prompt")
    await cleo.click("Erase my data")
    assert "when something was hidden or erased" in (await ben.click("Undo", expect="refusal")).text


async def test_write_up_without_a_preview_names_whom_it_takes_off(members: list[Actor]) -> None:
    _, ben, *_ = members
    await ben.send(WRITE_UP)
    receipt = await ben.send('/minutes write M-1 who:"@ana @ben @cleo" notes:"Also this." confirmed:yes')
    assert "Taken off the list: Mary Guest." in receipt.text


async def test_correcting_the_day_of_a_call_names_the_records_that_keep_theirs(members: list[Actor]) -> None:
    ana, ben, *_ = members
    await ben.send(WRITE_UP)
    assert "P-1" not in (await ana.send('/meeting edit M-1 "3 december 2026 17:00"')).text
    assert "P-1 still gives another day" in (await ana.send('/meeting edit M-1 "yesterday 17:00"')).text
