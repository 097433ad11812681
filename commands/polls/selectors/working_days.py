"""The working days by which a poll's deadline is set and extended."""

from datetime import datetime, timedelta
from itertools import islice
from typing import Final

from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile
from commands.polls.domain.consensus import is_silence_agreement
from commands.polls.domain.periods import WorkingCalendar
from storage.polls import office_votes
from storage.polls.polls import Poll

MAX_HOLIDAYS_PER_POLL: Final = 31
"""The days of holiday that a poll skips. Without a limit, a coordinator could keep it open for ever."""


def is_about_office_or_rules(poll: Poll) -> bool:
    """Return whether a poll is part of an election, a recall or a vote on the rules, which nobody may delay."""
    return poll.has_record_date or office_votes.is_about_office(poll)


def make_group_calendar(group: GroupProfile, start: datetime) -> WorkingCalendar:
    """Build a calendar with the first `MAX_HOLIDAYS_PER_POLL` of the announced holidays from `start` on."""
    today = to_local_date(start, group.timezone)
    days = (
        holiday.first + timedelta(days=offset)
        for holiday in group.holidays
        for offset in range((holiday.last - holiday.first).days + 1)
    )
    return WorkingCalendar(group.timezone, tuple(islice((day for day in days if day >= today), MAX_HOLIDAYS_PER_POLL)))


def get_poll_calendar(group: GroupProfile, poll: Poll) -> WorkingCalendar:
    """Return a poll's calendar, which has only its own holidays once it has opened."""
    if poll.has_opened or is_about_office_or_rules(poll):
        return WorkingCalendar(group.timezone, poll.holidays)
    return make_group_calendar(group, poll.opens_at)


def make_calendar_with_late_holidays(group: GroupProfile, poll: Poll) -> WorkingCalendar:
    """Build an open poll's calendar with the holidays entered since, if silence or attendance counts as agreement.

    A day that has counted once stays, so that ending a holiday and entering another gains nothing.
    """
    days = set(poll.holidays)
    if (poll.is_record or is_silence_agreement(poll)) and not is_about_office_or_rules(poll):
        days.update(make_group_calendar(group, poll.opens_at).holidays)
    return WorkingCalendar(group.timezone, tuple(sorted(days)[:MAX_HOLIDAYS_PER_POLL]))


def find_deadline_after_holiday(group: GroupProfile, poll: Poll) -> datetime | None:
    """Return the deadline that gives an open poll back the working time of late holidays, or None if it lost none."""
    calendar = make_calendar_with_late_holidays(group, poll)
    period = poll.opens_at, poll.closes_at
    lost = get_poll_calendar(group, poll).measure(*period) - calendar.measure(*period)
    return calendar.add(poll.closes_at, lost) if lost > timedelta() else None
