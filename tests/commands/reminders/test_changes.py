"""Editing, completing and snoozing reminders. The clock starts on Tuesday 1 December, at 09:00."""

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    """The coordinator, whose own reminder N-1 repeats on Fridays at 15:00."""
    coordinator, *_ = await create_group(world)
    await coordinator.send('/remind "Report" every friday 15:00')
    return coordinator


async def test_what_was_done_in_advance_stays_done_after_an_edit(ana: Actor) -> None:
    for _ in range(2):
        assert "due Fri 11 Dec, 15:00" in (await ana.send("/reminder done N-1")).text
    assert "set for Fri 11 Dec, 16:00" in (await ana.send("/reminder edit N-1 16:00 series:yes")).text


async def test_completing_in_advance_can_be_undone(ana: Actor) -> None:
    await ana.send("/reminder done N-1")
    assert "Fri 4 Dec, 15:00" in (await ana.click("Undo")).text


@pytest.mark.parametrize(("days", "next_day"), [(4, "Fri 11 Dec"), (9, "Fri 18 Dec")])
async def test_the_command_completes_the_nearer_occurrence(world: World, ana: Actor, days: int, next_day: str) -> None:
    await world.advance(days=days)
    assert next_day in (await ana.send("/reminder done N-1")).text


async def test_the_command_completes_what_was_sent_today_although_the_next_is_nearer(world: World, ana: Actor) -> None:
    await ana.send('/remind "Backup" every day 10:00')
    await world.advance(hours=14)
    assert "Wed 2 Dec, 10:00" in (await ana.send("/reminder done N-2")).text


async def test_the_button_never_completes_the_next_occurrence(world: World, ana: Actor) -> None:
    await world.advance(days=9)
    assert "Fri 11 Dec" in (await ana.click("Done")).text


async def test_a_snooze_outlasts_edits(ana: Actor) -> None:
    await ana.send('/reminder snooze N-1 "11 january"')
    for edit in ('"Minutes"', "every thursday", "until 1 march"):
        assert "set for Mon 11 Jan" in (await ana.send(f"/reminder edit N-1 {edit}")).text


async def test_a_snooze_does_not_restart_a_cancelled_series(ana: Actor) -> None:
    await ana.send("/reminder cancel N-1 series:yes")
    assert "Repeats" not in (await ana.send("/reminder snooze N-1 tomorrow")).text


async def test_a_holiday_leaves_personal_reminders_alone(ana: Actor) -> None:
    await ana.send("/group pause until 3 jan")
    assert "set for Fri 4 Dec" in (await ana.send("/reminder edit N-1 until 1 march")).text


async def test_a_new_time_keeps_the_day_of_a_single_reminder(ana: Actor) -> None:
    await ana.send('/remind "Call" thursday 10:00')
    assert "Thu 3 Dec, 16:00" in (await ana.send("/reminder edit N-2 16:00")).text
    assert "does not repeat" in (await ana.send("/reminder edit N-2 skip:thursday", expect="refusal")).text


async def test_other_members_cannot_silence_a_group_reminder(world: World, ana: Actor) -> None:
    await ana.send("/reminder edit N-1 to:group")
    for line in ("/reminder done N-1", '/reminder snooze N-1 "11 january"'):
        assert (await world.get_actor("ben").send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_a_single_date_keeps_the_series_which_ends_only_on_request(ana: Actor) -> None:
    assert "Wed 2 Dec, 12:00, then every Friday" in (await ana.send("/reminder edit N-1 tomorrow 12:00 series:no")).text
    assert "no longer repeats" in (await ana.send("/reminder edit N-1 every:never")).text
    assert "every Monday" in (await ana.send("/reminder edit N-1 every:monday")).text


async def test_undo_does_not_move_a_reminder_into_a_holiday(world: World, ana: Actor) -> None:
    ben = world.get_actor("ben")
    await ben.send('/remind "Minutes" every friday to:group')
    await ben.send("/reminder done N-2")
    await ana.send("/group pause until 5 dec")
    await ben.click("Undo", expect="refusal")
