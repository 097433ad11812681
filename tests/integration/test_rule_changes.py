"""Every kind of series keeps its exceptions, its last date and its time zone when it gets another rule.

The clock starts on Tuesday 1 December 2026, at 09:00 UTC.
"""

from dataclasses import dataclass

import pytest
from sqlmodel import Column, col, select

from bot.dates.series import Series
from bot.framework.series import SeriesEdit
from storage.action_items.tables import ActionItem
from storage.optional.meetings.meetings import MeetingTemplate
from storage.polls.poll_series import PollRecurrence
from storage.reminders import Reminder
from storage.rotation.rotations import Rotation
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@dataclass
class Kind:
    """The lines that create and edit a series, and where it is stored."""

    create: str
    short_id: str
    column: Column
    restore_label: str = ""
    move_one: str = ""


KINDS = {
    "meeting series": Kind(
        '/meet "Report" "{}"', "M-1", MeetingTemplate.series, "Hold it", '/meeting edit M-1 "{}" series:no'
    ),
    "poll series": Kind(
        '/poll "Report" every:"{}"', "P-1", PollRecurrence.series, "Hold it", '/poll reschedule P-1 opens:"{}"'
    ),
    "reminder edit": Kind(
        '/remind "Report" "{}" to:group',
        "N-1",
        Reminder.series,
        "Bring it back",
        '/reminder edit N-1 when:"{}" series:no',
    ),
    "action edit": Kind(
        '/action "Report" @ben due:"{}"', "A-1", ActionItem.series, "Bring it back", '/action edit A-1 due:"{}"'
    ),
    "rotation edit": Kind('/rotation create role:scribe every:"{}"', "scribe", Rotation.series),
}
each_kind = pytest.mark.parametrize("path", KINDS)
each_dated_kind = pytest.mark.parametrize("path", [path for path, kind in KINDS.items() if kind.move_one])


async def start(world: World, path: str, schedule: str) -> tuple[Actor, str]:
    ana, *_ = await create_group(world)
    await ana.send(KINDS[path].create.format(schedule))
    return ana, f"/{path} {KINDS[path].short_id}"


async def read_series(world: World, path: str) -> Series:
    column = KINDS[path].column
    return await world.read_db(lambda tx: tx.exec(select(column).where(col(column).is_not(None))).one())


async def list_days(world: World, path: str) -> list[int]:
    """List the days of December on which the series takes place."""
    series = await read_series(world, path)
    days = []
    at = world.now
    while (at := series.find_next(at, "UTC", ())) and at.month == 12:
        days.append(at.day)
    return days


def test_every_command_that_edits_a_series_is_tried() -> None:
    assert {command.path for command in SeriesEdit.__subclasses__()} == KINDS.keys()


@each_kind
@pytest.mark.parametrize(
    ("schedule", "first_edit", "second_edit", "days"),
    [
        ("every wednesday 15:00", 'skip:"9 dec" until:"23 dec"', "every:friday", [4, 18, 25]),
        ("every wednesday 15:00", 'skip:"16 dec" until:"23 dec"', "every:monday", [7, 21]),
        ("every wednesday 15:00", 'until:"17 dec"', "every:friday", [4, 11, 18]),
        ("every wednesday 15:00", 'until:"16 dec"', 'every:"friday until 16 dec"', [4, 11]),
        ("every wednesday 15:00", 'skip:"9 dec"', 'every:friday unskip:"9 dec"', [4, 11, 18, 25]),
        ("every wednesday 15:00", 'pause:"7 dec to 10 dec"', "every:friday", [4, 11, 18, 25]),
        ("every wednesday and friday 15:00", 'skip:"9 dec"', "every:friday", [4, 11, 18, 25]),
        ("every wednesday 15:00", 'skip:"16 dec" until:"23 dec"', 'every:"every 2 weeks"', [2]),
        ("every other monday 15:00", 'skip:"21 dec"', 'every:"every other thursday"', [10]),
        ("monthly on the 2nd 15:00", 'skip:"2 dec"', 'every:"monthly on the 20th"', []),
    ],
)
async def test_exceptions_follow_a_new_rule(
    world: World, path: str, schedule: str, first_edit: str, second_edit: str, days: list[int]
) -> None:
    ana, edit = await start(world, path, schedule)
    await ana.send(f"{edit} {first_edit}")
    before = await read_series(world, path)
    await ana.send(f"{edit} {second_edit}")
    assert await list_days(world, path) == days
    await ana.click("Undo")
    assert await read_series(world, path) == before


@each_dated_kind
async def test_the_receipt_names_a_free_date_as_the_editor_sees_it_and_brings_it_back(world: World, path: str) -> None:
    ana, edit = await start(world, path, "every wednesday 21:00")
    await ana.send(f'{edit} skip:"9 dec"')
    await ana.send("/settings zone:Asia/Tokyo")
    assert "also leaves out Sat 12 Dec" in (await ana.send(f"{edit} every:friday")).text
    await ana.click(KINDS[path].restore_label)
    assert await list_days(world, path) == [4, 11, 18, 25]


@each_dated_kind
async def test_a_date_that_was_moved_stays_and_its_week_gets_no_other(world: World, path: str) -> None:
    ana, edit = await start(world, path, "every thursday 15:00")
    await ana.send(KINDS[path].move_one.format("2 dec 16:00"))
    await ana.send(f"{edit} every:friday")
    lists = {"meeting": "/meeting list", "poll": "/poll list", "reminder": "/reminder list", "action": "/action list"}
    show = lists[path.split(maxsplit=1)[0]]
    assert "Wed 2 Dec" in (await ana.send(show)).text
    await world.advance(days=4)
    text = (await ana.send(show)).text
    assert "Fri 11 Dec" in text
    assert "Fri 4 Dec" not in text


@pytest.mark.parametrize("line", ['/meeting edit M-1 "4 dec" series:yes', '/reminder edit N-1 when:"4 dec" series:yes'])
async def test_exceptions_follow_a_date_that_moves_with_the_later_ones(world: World, line: str) -> None:
    path = "meeting series" if "M-1" in line else "reminder edit"
    ana, edit = await start(world, path, "every wednesday 15:00")
    await ana.send(f'{edit} skip:"9 dec" until:"23 dec"')
    await ana.send(line)
    assert await list_days(world, path) == [4, 18, 25]


async def test_a_skip_does_not_follow_to_a_date_that_was_chosen(world: World) -> None:
    ana, edit = await start(world, "meeting series", "every wednesday 15:00")
    await ana.send(f'{edit} skip:"9 dec"')
    await ana.send('/meeting edit M-1 "11 dec" series:yes')
    assert await list_days(world, "meeting series") == [11, 18, 25]


@pytest.mark.parametrize("line", ["/meeting series M-2 every:friday", '/meeting edit M-2 "every friday 15:00"'])
async def test_the_next_call_does_not_move_into_a_cancelled_week(world: World, line: str) -> None:
    ana, _ = await start(world, "meeting series", "every wednesday 15:00")
    await ana.send("/meeting cancel M-1 series:no")
    text = (await ana.send(line)).text
    assert "moved to Fri 11 Dec" in text
    assert "also leaves out Fri 4 Dec" in text
    assert "Scheduled again: Fri 4 Dec" in (await ana.click("Hold it")).text


@pytest.mark.parametrize("line", ["/action done A-1", "/action cancel A-1 series:no"])
async def test_a_task_that_has_ended_early_does_not_return_in_its_week(world: World, line: str) -> None:
    ana, _ = await start(world, "action edit", "every wednesday 15:00")
    await ana.send(line)
    receipt = (await ana.send("/action edit A-2 every:friday")).text
    assert "due Fri 11 Dec" in receipt
    assert "leaves out Fri 4 Dec" in receipt
    await ana.send("/group pause 25 dec")  # Every series looks for its next date again.
    assert "Fri 11 Dec" in (await ana.send("/action show A-2")).text


async def test_a_reminder_that_was_done_in_advance_does_not_return_in_its_week(world: World) -> None:
    ana, edit = await start(world, "reminder edit", "every wednesday 15:00")
    await ana.send("/reminder done N-1")
    receipt = (await ana.send(f"{edit} every:friday")).text
    assert "Fri 11 Dec" in receipt
    assert "leaves out Fri 4 Dec" in receipt


async def test_a_skipped_digest_follows_too(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/digest schedule "every wednesday 9:00"')
    await ana.send('/digest pause "9 dec"')
    assert "Fri 11 Dec" in (await ana.send('/digest schedule "every friday"')).text


@pytest.mark.parametrize(
    ("line", "schedule"),
    [
        ('/remind "Report" "4 dec 19:00" to:group repeat:weekdays', "Monday to Friday at 19:00"),
        ('/remind "Report" "4 dec 19:00" to:group repeat:monthly', "on the 4th at 19:00"),
        ('/action "Report" @ben due:"4 dec 19:00" every:friday', "every Friday at 19:00"),
    ],
)
async def test_a_series_repeats_on_the_days_that_its_author_sees(world: World, line: str, schedule: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group settings zone:Europe/Paris")
    await ana.send("/settings zone:America/New_York")
    text = (await ana.send(line)).text
    assert "Fri 4 Dec" in text
    assert schedule in text
