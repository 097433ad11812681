"""Series of reminders, polls and meetings: their first and last day, edits, and the group's holiday.

The clock starts on Tuesday 1 December 2026, at 09:00 UTC.
"""

from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta
from random import Random  # noqa: TID251 - a seed reproduces a history
from zoneinfo import ZoneInfo

import pytest
from sqlmodel import select

from bot.contracts.interactions import Form
from bot.dates.recurrence import Recurrence
from bot.dates.series import DayRange, Series
from bot.errors import ErrorCode
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.polls import poll_series
from storage.polls.polls import Poll
from storage.reminders import Reminder
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.breaks import expand_breaks
from tests.support.scenarios.groups import create_group

CREATE_LINES = {
    "reminder": '/remind "Report" "{}" to:group',
    "poll": '/poll "Report" every:"{}"',
    "meeting": '/meet "Report" "{}"',
}
EDIT_COMMANDS = {"reminder": "/reminder edit", "poll": "/poll series", "meeting": "/meeting series"}
WEEKDAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")

each_kind = pytest.mark.parametrize("kind", CREATE_LINES)


@dataclass
class Upcoming:
    """The next occurrence of a series, as it is stored."""

    short_id: str
    title: str
    series: Series | None
    starts_at: datetime


async def find_upcoming(world: World, kind: str) -> Upcoming | None:
    def read(tx: UnitOfWork) -> Upcoming | None:
        if kind == "reminder":
            row = tx.exec(select(Reminder)).one()
            return Upcoming(row.short_id, row.text, row.series, row.due_at) if row.due_at else None
        if kind == "meeting":
            meeting = tx.exec(
                select(Meeting).where(Meeting.state == MeetingStatus.PLANNED).order_by(Meeting.starts_at)
            ).first()
            return Upcoming(meeting.short_id, meeting.title, meeting.series, meeting.starts_at) if meeting else None
        for recurrence in poll_series.list_scheduled_recurrences(tx, group_id=1):
            poll = tx.get_one(Poll, recurrence.poll_id)
            return Upcoming(poll.short_id, poll.question, recurrence.series, poll.opens_at)
        return None

    return await world.read_db(read)


async def read_next_time(world: World, kind: str) -> str | None:
    upcoming = await find_upcoming(world, kind)
    return f"{upcoming.starts_at:%d %b %H:%M}" if upcoming else None


async def start_series(world: World, kind: str, schedule: str = "every friday 15:00") -> tuple[Actor, str]:
    """Create a group with one series, and return its coordinator and the start of the line that edits it."""
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LINES[kind].format(schedule))
    upcoming = await find_upcoming(world, kind)
    assert upcoming is not None
    return ana, f"{EDIT_COMMANDS[kind]} {upcoming.short_id}"


@each_kind
async def test_a_series_runs_from_its_first_to_its_last_day(world: World, kind: str) -> None:
    await start_series(world, kind, "every day 15:00 starting thursday until friday")
    assert await read_next_time(world, kind) == "03 Dec 15:00"
    await world.advance(days=3)
    assert await read_next_time(world, kind) == "04 Dec 15:00"
    await world.advance(days=1)
    assert await read_next_time(world, kind) is None


@each_kind
async def test_an_impossible_series_is_refused_and_keeps_what_was_typed(world: World, kind: str) -> None:
    ana, *_ = await create_group(world)
    for schedule, reason in {
        "every monday 15:00 until friday": "does not match any future date",
        "every day 15:00 starting 15 dec until 10 dec": "The last day, Thu 10 Dec, is before the first day, Tue 15 Dec",
        "every day until friday 15:00": "must be a day without a time",
        "every day 15:00 until 30 february": "does not exist",
    }.items():
        assert reason in (await ana.send(CREATE_LINES[kind].format(schedule), expect="refusal")).text
        await ana.click("Edit", expect="any")
        assert isinstance(world.last_response, Form)
        assert {"Report", schedule} <= {field.value for field in world.last_response.fields}


@each_kind
async def test_an_ambiguous_last_day_is_asked_for(world: World, kind: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LINES[kind].format("every day 15:00 until tuesday"), expect="refusal")
    assert "every day at 15:00, until Tue 8 Dec" in (await ana.click("Tue 8 Dec")).text


@each_kind
async def test_an_invalid_edit_is_refused(world: World, kind: str) -> None:
    ana, edit = await start_series(world, kind)
    for arguments, reason in {
        "skip:thursday": "There is nothing to skip on Thu 3 Dec",
        "unskip:friday": "There is no break on Fri 4 Dec",
        "until:friday skip:friday": "would leave no future date",
        "pause:20 dec to 10 dec": "is before the first day",
        "pause:yes": "Enter the first and last day",
        "every:hourly": "cannot repeat more than once a day",
    }.items():
        assert reason in (await ana.send(f"{edit} {arguments}", expect="refusal")).text
    for line in (f"{edit} skip:friday", "/group pause next week", "/group resume"):
        assert (await world.get_actor("ben").send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


@each_kind
async def test_a_series_is_edited_in_a_form_and_the_edit_undone(world: World, kind: str) -> None:
    ana, edit = await start_series(world, kind)
    form = await ana.open_form(edit)
    assert {"until", "skip", "pause"} <= {field.name for field in form.fields}
    response = await ana.submit_form(form, skip="4 dec, 11 dec")
    assert "every Friday at 15:00, except on Fri 4 Dec and Fri 11 Dec" in response.text
    assert await read_next_time(world, kind) == "18 Dec 15:00"
    await ana.click("Undo")
    assert await read_next_time(world, kind) == "04 Dec 15:00"
    assert "every 2 weeks on Friday at 15:00" in (await ana.send(f"{edit} every 2 weeks")).text


@each_kind
@pytest.mark.postgres
async def test_a_holiday_pauses_a_series_until_it_is_called_off(world: World, kind: str) -> None:
    ana, _ = await start_series(world, kind)
    await ana.send("/group pause 3 dec to 11 dec")
    assert "paused from Thu 3 Dec to Fri 11 Dec" in (await ana.send("/group show")).text
    await world.advance(days=4)
    assert await read_next_time(world, kind) == "18 Dec 15:00"
    await ana.send("/group resume")
    assert await read_next_time(world, kind) == "11 Dec 15:00"
    await ana.click("Undo")
    assert await read_next_time(world, kind) == "18 Dec 15:00"


@each_kind
async def test_a_holiday_applies_to_a_later_series(world: World, kind: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group pause until 11 dec")
    refused = await ana.send(CREATE_LINES[kind].format("every day 15:00 until friday"), expect="refusal")
    assert "The group is paused from Tue 1 Dec to Fri 11 Dec" in refused.text
    await ana.send(CREATE_LINES[kind].format("every friday 15:00"))
    assert await read_next_time(world, kind) == "18 Dec 15:00"


@pytest.mark.parametrize("kind", ["poll", "meeting"])
async def test_a_holiday_names_the_series_that_it_ends(world: World, kind: str) -> None:
    ana, edit = await start_series(world, kind, "every friday 15:00 until 11 dec")
    assert f"leaves no date for {edit.split()[-1]}" in (await ana.send("/group pause until 11 dec")).text
    assert await read_next_time(world, kind) is None


@each_kind
async def test_a_series_without_a_date_continues_when_the_holiday_ends_early(world: World, kind: str) -> None:
    ana, _ = await start_series(world, kind, "every friday 15:00 until 18 dec")
    await ana.send("/group pause until 20 dec")
    await ana.click("Undo")
    assert await read_next_time(world, kind) == "04 Dec 15:00"
    await ana.send("/group pause 5 dec to 20 dec")
    await world.advance(days=12)
    assert await read_next_time(world, kind) is None
    await ana.send("/group resume")
    assert await read_next_time(world, kind) == "18 Dec 15:00"


@pytest.mark.parametrize(
    ("kind", "line"), [("poll", "/poll cancel P-2 series:yes"), ("meeting", "/meeting cancel M-2 series:yes")]
)
async def test_the_end_of_a_holiday_restores_no_series_that_was_stopped(world: World, kind: str, line: str) -> None:
    ana, _ = await start_series(world, kind, "every friday 15:00 until 18 dec")
    await ana.send("/group pause until 20 dec")
    await ana.send("/group resume 6 dec to 20 dec")
    await ana.send(line)
    await ana.send("/group resume")
    assert await read_next_time(world, kind) is None


async def test_a_round_that_a_holiday_cancelled_cannot_be_reopened(world: World) -> None:
    ana, _ = await start_series(world, "poll", "every friday 15:00 until 18 dec")
    for line in ("/group pause until 20 dec", "/group resume"):
        await ana.send(line)
        assert "pause cancelled this round" in (await ana.send("/poll reopen P-1", expect="refusal")).text


async def test_an_edit_keeps_a_meeting_cancelled_and_another_moved(world: World) -> None:
    ana, _ = await start_series(world, "meeting")
    await ana.send('/meeting cancel M-1 "No quorum" series:no')
    await ana.send("/meeting edit M-2 10 dec 11:00 series:no")
    await ana.send("/meeting series M-2 until 1 march")
    assert await read_next_time(world, "meeting") == "10 Dec 11:00"
    await ana.send('/meeting cancel M-2 "No room" series:no')
    assert await read_next_time(world, "meeting") == "18 Dec 15:00"


async def test_a_later_hour_opens_no_second_round_on_the_same_day(world: World) -> None:
    ana, _ = await start_series(world, "poll", "every tuesday 9:00")
    await ana.send("/poll series P-1 every tuesday 15:00")
    assert await read_next_time(world, "poll") == "08 Dec 15:00"


async def test_days_are_read_as_people_type_them(world: World) -> None:
    ana, *_ = await create_group(world)
    for line, expected in {
        "/remind me to vote every other tuesday at 14:00 starting on 15 december until 1 march": "Tue 15 Dec, 14:00",
        '/remind "Vote" every day from 10 dec to 20 dec': "until Sun 20 Dec",
        '/remind "Vote" every day starting monday until friday': "until Fri 11 Dec",
        '/remind "Vote" every monday to friday until 20 dec': "Monday to Friday at 09:00, until Sun 20 Dec",
        '/meet "Call" every other tuesday 14:00-15:30 starting 15 december': "Duration: 90 minutes",
        "/meeting edit M-1 every thursday": "Thu 17 Dec, 14:00",
        "/group pause next week": "from Mon 7 Dec to Fri 11 Dec",
        "/group pause from 28 november until 4 january": "from Sat 28 Nov to Mon 4 Jan",
        "/group holiday 1 may": "on holiday on Sat 1 May",
        "/group pause 1 feb to 3 feb, 8 march": "to Wed 3 Feb 2027 and on Mon 8 Mar",
    }.items():
        assert expected in (await ana.send(line)).text


async def test_a_more_frequent_rule_applies_at_once_and_shortens_no_round_for_good(world: World) -> None:
    ana, edit = await start_series(world, "poll")
    assert "opens Tue 1 Dec, 15:00" in (await ana.send(f"{edit} every day")).text
    await ana.send(f"{edit} every friday")
    assert "Fri 11 Dec, 15:00" in (await ana.send("/poll show P-1")).text


async def test_buttons_lead_to_the_editing_of_series(world: World) -> None:
    ana, _ = await start_series(world, "poll")
    await ana.send(CREATE_LINES["meeting"].format("every friday 15:00"))
    for line in ("/poll show P-1", "/meeting show M-1"):
        await ana.send(line)
        assert "Repeats every Friday at 15:00." in (await ana.click("Edit series", expect="prompt")).text
    await ana.send("/group pause next week")
    assert "has been called off" in (await ana.click("Remove break from Mon 7 Dec to Fri 11 Dec")).text


# Random histories


@dataclass(frozen=True)
class Calendar:
    """The oracle: a weekly series at 15:00, which is evaluated day by day."""

    weekday: int
    first_day: date
    last_day: date | None = None
    days_off: frozenset[date] = frozenset()
    holidays: frozenset[date] = frozenset()
    skips: frozenset[date] = frozenset()
    """Unlike the days of a pause, a skipped date follows the series to another day of its week."""

    def move_to(self, weekday: int, today: date) -> Calendar:
        shift = timedelta(days=weekday - self.weekday)
        dates = {day for day in self.skips if day >= max(today, self.first_day) and day.weekday() == self.weekday}
        moving = {day for day in dates if day + shift >= self.first_day}
        skips = self.skips - moving | {day + shift for day in moving}
        if last_day := self.last_day:  # The series keeps its last week.
            last_date = last_day - timedelta(days=(last_day.weekday() - self.weekday) % 7)
            last_day = last_date + shift if last_date == last_day else max(last_day, last_date + shift)
        return replace(self, weekday=weekday, skips=skips, last_day=last_day)

    @property
    def all_days_off(self) -> frozenset[date]:
        return self.days_off | self.skips

    def get_next_day(self, day: date) -> date:
        while day < self.first_day or day.weekday() != self.weekday or day in self.all_days_off | self.holidays:
            day += timedelta(days=1)
        return day

    def make_series(self) -> Series:
        rule = f"FREQ=WEEKLY;BYDAY={WEEKDAYS[self.weekday][:2].upper()};BYHOUR=15;BYMINUTE=0"
        return Series(Recurrence(rule), self.first_day, self.last_day)


def list_edits(random: Random, edit: str, calendar: Calendar, today: date) -> list[tuple[str, Calendar]]:
    """List one random line for each field, with the calendar in which only that field differs."""
    soon = today + timedelta(days=random.randrange(10))
    late = today + timedelta(days=random.randrange(200, 250))
    days = DayRange(soon, soon + timedelta(days=random.randrange(15)))
    weekday = random.randrange(7)
    next_day = calendar.get_next_day(today)
    days_off = calendar.days_off
    skips = calendar.skips
    holidays = calendar.holidays
    added = expand_breaks((days,))
    paused = replace(calendar, skips=skips | added) if len(added) == 1 else replace(calendar, days_off=days_off | added)
    edits = [
        (f"{edit} every:{WEEKDAYS[weekday]}", calendar.move_to(weekday, today)),
        (f"{edit} starts:{soon}", replace(calendar, first_day=soon)),
        (f"{edit} until:{late}", replace(calendar, last_day=late)),
        (f"{edit} until:never", replace(calendar, last_day=None)),
        (f"{edit} skip:{next_day}", replace(calendar, skips=skips | {next_day})),
        (f"{edit} pause:{days.first} to {days.last}", paused),
        (f"/group pause {days.first} to {days.last}", replace(calendar, holidays=holidays | added)),
    ]
    if soon in calendar.all_days_off:
        edits.append((f"{edit} unskip:{soon}", replace(calendar, days_off=days_off - {soon}, skips=skips - {soon})))
        edits.append((f"{edit} unskip:{today} to {late}", replace(calendar, days_off=frozenset(), skips=frozenset())))
    if holidays & added:
        edits.append((f"/group resume {days.first} to {days.last}", replace(calendar, holidays=holidays - added)))
    return edits


@pytest.mark.slow
@each_kind
@pytest.mark.seeds(1, fuzz=3)
async def test_an_edit_changes_one_field(world: World, kind: str, seed: int) -> None:
    random = Random(seed)
    timezones = ["Pacific/Auckland", "America/Los_Angeles"]
    group_zone = ZoneInfo(timezones[seed % 2])
    ana, *_ = await create_group(world)
    await ana.send(f"/group settings zone:{group_zone.key}")
    await ana.send(f"/settings zone:{group_zone.key}")  # A typed day is the one that she sees.
    await ana.send(CREATE_LINES[kind].format("every friday 15:00"))
    calendar = Calendar(weekday=4, first_day=world.now.astimezone(group_zone).date())

    for offset in sorted(random.choices(range(18), k=25)):
        today = date(2026, 12, 2) + timedelta(days=offset)
        await world.advance_to(datetime.combine(today, time(8), group_zone))
        before = await find_upcoming(world, kind)
        assert before is not None
        assert before.starts_at == datetime.combine(calendar.get_next_day(today), time(15), group_zone)

        line, calendar = random.choice(list_edits(random, f"{EDIT_COMMANDS[kind]} {before.short_id}", calendar, today))
        await ana.send(line)

        starts_at = datetime.combine(calendar.get_next_day(today), time(15), group_zone)
        after = await find_upcoming(world, kind)
        assert after is not None
        assert after.series is not None
        series = replace(calendar.make_series(), breaks=after.series.breaks)
        short_id = after.short_id if kind == "meeting" else before.short_id  # Each date has its own meeting.
        assert after == replace(before, short_id=short_id, series=series, starts_at=starts_at), line
        assert all(day < today for day in expand_breaks(series.breaks) ^ calendar.all_days_off), line
