"""Timing rules for action item reminders."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

DAY: Final = timedelta(days=1)
WEEK: Final = timedelta(days=7)
UNDO_HOURS: Final = 24
"""How long a change to an action item can be undone."""
INBOX_DUE_OR_NEW_PERIOD: Final = timedelta(days=4)
"""Items that are due or were assigned within this time are in the inbox. It spans a weekend."""


def get_next_overdue_reminder_time(due_at: datetime, after: datetime) -> datetime:
    """Return the time of the next overdue reminder: the due time, and then weekly."""
    if after < due_at:
        return due_at
    return due_at + ((after - due_at) // WEEK + 1) * WEEK
