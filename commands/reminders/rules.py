"""Module."""

from __future__ import annotations

from datetime import datetime

from bot.dates.recurrence import Recurrence, find_next_occurrence
from storage.reminders import Reminder


def find_next_due_time(reminder: Reminder, after: datetime) -> datetime | None:
    """Return the next regular time of a repeating reminder, whether or not it is snoozed."""
    if not reminder.rhythm:
        return None
    return find_next_occurrence(Recurrence(reminder.rhythm), reminder.zone, after, reminder.anchor)
