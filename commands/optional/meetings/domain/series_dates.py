"""A series is a rule with exceptions: a meeting's row claims one of its dates, and the other dates are computed."""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Final

from bot.dates.series import Breaks, Series, find_break
from bot.dates.timezones import get_timezone
from bot.domain.members import GroupProfile
from bot.frozen import frozen
from storage.optional.meetings.meetings import Meeting, MeetingStatus, MeetingTemplate

LISTED_DATES: Final = 6
"""How many coming dates of a series the list of meetings shows."""
CALENDAR_DATES: Final = 26
"""How many a calendar has, and how far ahead a date can be planned."""
_KEY_LENGTH: Final = 22


@frozen
class LaterDate:
    """A date of a series that has no row yet."""

    starts_at: datetime
    template: MeetingTemplate
    next_meeting: Meeting
    """The series' next meeting. Whoever may see that may see this date."""

    @property
    def ends_at(self) -> datetime:
        """The planned end."""
        return self.starts_at + timedelta(minutes=self.template.duration_minutes)


def make_date_key(template: MeetingTemplate, starts_at: datetime, timezone: str) -> str:
    """Derive the key that a date's row will have, so that calendars take both for one event.

    It has the local time, which a change of the group's time zone keeps.
    """
    assert template.series is not None
    local = starts_at.astimezone(get_timezone(template.series.recurrence.parsed_rule.timezone or timezone))
    return sha256(f"{template.key} {template.revision} {local:%Y-%m-%d %H:%M}".encode()).hexdigest()[:_KEY_LENGTH]


def is_moved(meeting: Meeting) -> bool:
    """Return whether a meeting starts at another time than its date in the series."""
    return meeting.starts_at != meeting.occurrence_at


def find_claimant(series: Series, rows: Iterable[Meeting], occurrence: datetime, timezone: str) -> Meeting | None:
    """Return the row that stands for a date, or None. Another hour of the same day is the same date."""
    end = series.get_period_end(occurrence, timezone)
    claimants = (row for row in rows if series.get_period_end(row.occurrence_at, timezone) == end)
    return min(claimants, key=lambda row: row.is_omitted, default=None)


def iter_free_dates(
    series: Series, rows: Iterable[Meeting], group: GroupProfile, after: datetime
) -> Iterator[datetime]:
    """Yield the dates of a series after an instant that none of its `rows` claims. There may be no last one."""
    claimed = {series.get_period_end(row.occurrence_at, group.timezone) for row in rows}
    while starts_at := series.find_next(after, group.timezone, group.holidays):
        if series.get_period_end(starts_at, group.timezone) not in claimed:
            yield starts_at
        after = starts_at


def find_own_date(series: Series, meeting: Meeting, group: GroupProfile, now: datetime) -> datetime | None:
    """Return the date that a meeting has under a rule, or None if it has vanished.

    One that was moved by hand is an exception. It outlasts a holiday on the day that it has left, and a new rule
    that begins between that day and its own.
    """
    timezone = group.timezone
    day = series.get_day(meeting.occurrence_at, timezone)
    is_left_behind = day < series.first_day <= series.get_day(meeting.starts_at, timezone)
    if meeting.occurrence_at <= now or is_left_behind:
        return meeting.occurrence_at
    end = series.get_period_end(meeting.occurrence_at, timezone)
    occurrence = end if end == meeting.occurrence_at else series.find_time_on(day, timezone) or meeting.occurrence_at
    holidays = () if is_moved(meeting) else group.holidays
    exists = series.find_next(occurrence - datetime.resolution, timezone, holidays) == occurrence
    return occurrence if exists else None


def is_on_day_off(series: Series, meeting: Meeting, days: Breaks, timezone: str) -> bool:
    """Return whether a meeting starts on one of some days."""
    return find_break(days, series.get_day(meeting.starts_at, timezone)) is not None


def is_cancelled_by_hand(meeting: Meeting) -> bool:
    """Return whether somebody cancelled this very meeting. No change of its series brings it back."""
    return meeting.state == MeetingStatus.CANCELLED and not meeting.is_omitted
