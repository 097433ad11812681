"""Rules for when a digest is sent."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.dates.rrule import Frequency
from bot.framework.summaries import SummaryItem
from storage.digests.schedules import DigestSchedule

WEEK = timedelta(days=7)
MAX_LINES_PER_SECTION = 5
"""The number of lines that a message shows in each section. The rest are counted."""


def is_weekly(schedule: DigestSchedule) -> bool:
    """Return whether a digest is sent once a week. One that is turned off also counts as weekly."""
    if schedule.recurrence is None:
        return True
    rule = schedule.recurrence.parsed_rule
    return rule.freq is Frequency.WEEKLY and rule.interval == 1 and len(rule.weekdays) <= 1


def is_news(item: SummaryItem, since: datetime, end: datetime, next_issue_at: datetime) -> bool:
    """Return whether an item happened or opened in the period, or was open by then and is due before the next issue."""
    if item.opened_at is None:
        return since < item.timestamp <= end
    return item.opened_at <= end and (since < item.opened_at or item.timestamp <= next_issue_at)
