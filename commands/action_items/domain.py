"""Timing rules for action items and their reminders."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.dates.series import Breaks, Series
from bot.dates.timezones import to_local_date

DAY: Final = timedelta(days=1)
WEEK: Final = timedelta(days=7)
UNDO_HOURS: Final = 24
"""How long a change to an action item can be undone."""
INBOX_DUE_OR_NEW_PERIOD: Final = timedelta(days=4)
"""Items that are due or were assigned within this time are in the inbox. It spans a weekend."""
MAX_OPEN_OCCURRENCES: Final = 5
"""A series waits while this many of its action items in a row are open."""


def find_next_due_time(
    series: Series, previous: datetime | None, now: datetime, timezone: str, holidays: Breaks
) -> datetime | None:
    """Return the first future due time on a day after that of `previous`, or None if the series has ended."""
    after = now if previous is None else max(now, series.get_period_end(previous, timezone))
    return series.find_next(after, timezone, holidays)


def get_next_overdue_reminder_time(due_at: datetime, after: datetime) -> datetime:
    """Return the time of the next overdue reminder: the due time, and then weekly."""
    if after < due_at:
        return due_at
    return due_at + ((after - due_at) // WEEK + 1) * WEEK


def count_days_overdue(due_at: datetime, now: datetime, timezone: str) -> int:
    """Count the calendar days since a due date in the reader's zone, as relative dates do."""
    return (to_local_date(now, timezone) - to_local_date(due_at, timezone)).days
