"""The content of a digest, from which its messages, its page and its API resource are made."""

from __future__ import annotations

from datetime import datetime

from bot.domain.members import GroupProfile
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryItem
from bot.frozen import frozen

DigestItem = SummaryItem | InboxItem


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
