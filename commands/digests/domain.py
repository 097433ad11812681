"""The content of a digest, and the rules for when it is sent."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.dates.rrule import Frequency
from bot.domain.members import GroupProfile
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryItem
from bot.frozen import frozen
from storage.digests.schedules import DigestSchedule

DigestItem = SummaryItem | InboxItem

WEEK = timedelta(days=7)
MAX_LINES_PER_SECTION = 5
"""The number of lines that a message shows in each section. The rest are counted."""


@frozen(kw_only=True)
class DigestContent:
    """Everything that a digest tells one reader about a period. No section is shortened yet."""

    group: GroupProfile
    since: datetime
    """The start of the period, exclusive."""
    end: datetime
    needs_you: tuple[DigestItem, ...] = ()
    """The reader's inbox for the group, and for a coordinator whatever else is urgent."""
    daily_items: tuple[InboxItem, ...] = ()
    """The part of `needs_you` that is due in the reader's daily message, and is therefore never left out."""
    decided: tuple[SummaryItem, ...]
    undecided: tuple[SummaryItem, ...]
    low_turnout: tuple[SummaryItem, ...] = ()
    overdue: tuple[SummaryItem, ...] = ()
    finished: tuple[SummaryItem, ...] = ()
    due_soon: tuple[SummaryItem, ...] = ()
    unconfirmed_turns: tuple[SummaryItem, ...] = ()
    member_states: tuple[SummaryItem, ...] = ()
    updates: tuple[SummaryItem, ...] = ()
    key_dates: tuple[SummaryItem, ...] = ()
    upcoming: tuple[SummaryItem, ...] = ()
    """Open polls and other deadlines, except those in the first lines of `needs_you`."""
    has_news: bool
    """Whether it is worth sending. A standing warning alone is not."""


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
