"""Timing rules for action item reminders."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

DAY: Final = timedelta(days=1)
WEEK: Final = timedelta(days=7)
NEAR: Final = timedelta(days=4)
"""Items that are due or were assigned within this time are in the inbox. It spans a weekend."""


def next_reminder(due: datetime, after: datetime) -> datetime:
    """Return the time of the next overdue reminder: the due time, and then weekly."""
    if after < due:
        return due
    return due + ((after - due) // WEEK + 1) * WEEK
