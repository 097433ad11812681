"""The working days by which a poll's deadline is set and extended."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import islice

from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile
from bot.domain.notifications import MAX_HOLIDAY
from commands.polls.domain.periods import WorkingCalendar
from storage.polls import office_votes
from storage.polls.polls import Poll


def is_about_office_or_rules(poll: Poll) -> bool:
    """Return whether a poll is part of an election, a recall or a vote on the rules, which nobody may delay."""
    return poll.has_record_date or office_votes.is_about_office(poll)


def make_group_calendar(group: GroupProfile, start: datetime) -> WorkingCalendar:
    """Build a calendar with the holidays that are announced now, up to `MAX_HOLIDAY` of them from `start` on."""
    today = to_local_date(start, group.timezone)
    days = (
        holiday.first + timedelta(days=offset)
        for holiday in group.holidays
        for offset in range((holiday.last - holiday.first).days + 1)
    )
    return WorkingCalendar(group.timezone, tuple(islice((day for day in days if day >= today), MAX_HOLIDAY.days)))


def get_poll_calendar(group: GroupProfile, poll: Poll) -> WorkingCalendar:
    """Return a poll's calendar, which has only the holidays that were announced before it opened."""
    if poll.has_opened or is_about_office_or_rules(poll):
        return WorkingCalendar(group.timezone, poll.holidays)
    return make_group_calendar(group, poll.opens_at)
