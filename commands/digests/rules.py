"""Rules for digest schedules."""

from __future__ import annotations

from datetime import timedelta

from bot.dates.recurrence import Recurrence
from bot.dates.rrule import Frequency
from storage.digests.schedules import DigestSchedule

DEFAULT_RECURRENCE_RULE = "FREQ=WEEKLY;BYDAY=MO;BYHOUR=9;BYMINUTE=0"
"""The recurrence rule (RFC 5545) of a new group's digests: Mondays at 09:00."""
WEEK = timedelta(days=7)


def is_weekly(schedule: DigestSchedule) -> bool:
    """Return whether a digest is sent once a week. One that is turned off also counts as weekly."""
    if not schedule.recurrence:
        return True
    rule = Recurrence(schedule.recurrence).parsed_rule
    return rule.freq is Frequency.WEEKLY and rule.interval == 1 and len(rule.weekdays) <= 1
