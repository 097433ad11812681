"""The content of a digest, and the rules for when it is sent."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime, timedelta

from bot.dates.rrule import Frequency
from bot.domain.members import GroupProfile
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryItem
from bot.frozen import frozen
from bot.rendering.phrases import join_lines
from storage.digests.schedules import DigestSchedule

DigestItem = SummaryItem | InboxItem

WEEK = timedelta(days=7)
MAX_CLOCK_DIFFERENCE = timedelta(hours=26)
"""How far apart two time zones can be."""
MAX_LINES_PER_SECTION = 5
"""The number of lines that a message shows of each kind. The rest are counted."""


@frozen(kw_only=True)
class DigestContent:
    """Everything that a digest tells one reader about a period. No section is shortened yet."""

    group: GroupProfile
    since: datetime
    """The start of the period, exclusive."""
    end: datetime
    needs_you: tuple[DigestItem, ...] = ()
    """The reader's inbox for the group, and for a coordinator whatever else is urgent."""
    decided: tuple[SummaryItem, ...]
    undecided: tuple[SummaryItem, ...]
    polls_at_risk: tuple[SummaryItem, ...] = ()
    """The open polls that are blocked, in their last call or missing a stakeholder group."""
    open_poll_count: int = 0
    low_turnout: tuple[SummaryItem, ...] = ()
    overdue: tuple[SummaryItem, ...] = ()
    finished: tuple[SummaryItem, ...] = ()
    due_soon: tuple[SummaryItem, ...] = ()
    unconfirmed_turns: tuple[SummaryItem, ...] = ()
    member_states: tuple[SummaryItem, ...] = ()
    """The members who are not notified or only invited. Only a full digest names them; a short one has the counts."""
    unreached_count: int = 0
    invited_count: int = 0
    progress: tuple[SummaryItem, ...] = ()
    updates: tuple[SummaryItem, ...] = ()
    key_dates: tuple[SummaryItem, ...] = ()
    upcoming: tuple[SummaryItem, ...] = ()
    """Open polls and other deadlines."""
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


def remove_repeats(content: DigestContent) -> DigestContent:
    """Keep each pending thing only in the first section that has it, together with its progress note."""
    seen = {
        item.short_id
        for item in content.needs_you
        if isinstance(item, SummaryItem) or item.group_id == content.group.id
    }
    notes = {item.short_id: item.text for item in content.progress}

    def claim(items: Iterable[SummaryItem]) -> tuple[SummaryItem, ...]:
        kept = tuple(item for item in items if not item.short_id or item.short_id not in seen)
        seen.update(item.short_id for item in kept)
        return kept

    def add_note(item: SummaryItem) -> SummaryItem:
        return replace(item, text=join_lines(item.text, notes.get(item.short_id)))

    return replace(
        content,
        polls_at_risk=claim(content.polls_at_risk),
        overdue=claim(map(add_note, content.overdue)),
        due_soon=claim(map(add_note, content.due_soon)),
        progress=claim(content.progress),
        unconfirmed_turns=claim(content.unconfirmed_turns),
        key_dates=claim(content.key_dates),
        upcoming=claim(content.upcoming),
    )
