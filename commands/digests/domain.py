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
from bot.i18n import Text
from bot.rendering.phrases import join_lines
from storage.digests.schedules import DigestSchedule

DigestItem = SummaryItem | InboxItem

WEEK = timedelta(days=7)
MAX_CLOCK_DIFFERENCE = timedelta(hours=26)
"""How far apart two time zones can be."""
POLL_RESULT_LOOKBACK_MARGIN = timedelta(minutes=1)
"""How far before its period a digest looks for results.

A poll that closes while a digest is being issued may be dated within that digest's period, yet be missing from it.
"""
MAX_LINES_PER_SECTION = 5
"""The number of lines that a message shows of each kind. The rest are counted."""


@frozen(kw_only=True)
class DigestContent:
    """Everything that a digest tells one reader about a period. No section is shortened yet."""

    group: GroupProfile
    since: datetime
    """The start of the period, exclusive."""
    end: datetime
    is_for_coordinator: bool = False
    duties: tuple[DigestItem, ...] = ()
    """The reader's inbox for the group, and for a coordinator whatever else is urgent."""
    decided: tuple[SummaryItem, ...]
    undecided: tuple[SummaryItem, ...]
    polls_at_risk: tuple[SummaryItem, ...] = ()
    """The open polls that are blocked, in their last call or short of votes."""
    answers: tuple[SummaryItem, ...] = ()
    people: tuple[SummaryItem, ...] = ()
    """Who joined, left or moved."""
    low_turnout: tuple[SummaryItem, ...] = ()
    overdue: tuple[SummaryItem, ...] = ()
    finished: tuple[SummaryItem, ...] = ()
    due_soon: tuple[SummaryItem, ...] = ()
    undated: tuple[SummaryItem, ...] = ()
    unconfirmed_turns: tuple[SummaryItem, ...] = ()
    member_states: tuple[SummaryItem, ...] = ()
    """The members who are not notified or only invited. Only a full digest names them; a short one has the counts."""
    unreached: tuple[SummaryItem, ...] = ()
    invited_count: int = 0
    progress: tuple[SummaryItem, ...] = ()
    noted_short_ids: frozenset[str] = frozenset()
    """The action items with a progress note, in whichever section they are."""
    updates: tuple[SummaryItem, ...] = ()
    meetings: tuple[InboxItem, ...] = ()
    """The meetings that the reader's daily message announces."""
    key_dates: tuple[SummaryItem, ...] = ()
    upcoming: tuple[SummaryItem, ...] = ()
    """Open polls and other deadlines."""
    has_news: bool
    """Whether it is worth sending. A standing warning alone is not."""

    @property
    def own_short_ids(self) -> frozenset[str]:
        """The short ids of the reader's duties in this group."""
        own = (item for item in self.duties if isinstance(item, SummaryItem) or item.group_id == self.group.id)
        return frozenset(item.short_id for item in own if item.short_id)

    @property
    def stuck(self) -> tuple[SummaryItem, ...]:
        """What is held up, apart from the reader's own duties."""
        ended = (item for item in self.undecided if item.is_urgent)
        return *self.polls_at_risk, *self.unconfirmed_turns, *ended, *self.overdue, *self.unreached

    @property
    def needs_you(self) -> tuple[DigestItem, ...]:
        """What the reader can act on. The subject, the headline and the page all count this."""
        return self.duties + self.stuck if self.is_for_coordinator else self.duties

    @property
    def results(self) -> tuple[SummaryItem, ...]:
        """The results that leave nothing to do, decisions first."""
        return *self.decided, *(item for item in self.undecided if not item.is_urgent)

    @property
    def decision_count(self) -> int:
        """The number of new decisions. `decided` also has earlier ones that changed, and the rules that one adopted."""
        since = self.since - POLL_RESULT_LOOKBACK_MARGIN
        return sum(item.timestamp > since for item in self.decided if item.decision_short_id)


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
    """Keep each pending thing only in the first section that has it, together with what the others say about it."""
    seen = set(content.own_short_ids)
    results = {item.short_id: item.text for item in content.undecided}
    details = {item.short_id: join_lines(item.label, item.text) for item in content.answers}
    for poll in content.polls_at_risk:
        # Where silence can carry a poll, the request to respond already says that it is blocked.
        if poll.is_urgent and not (poll.is_silence_agreement or poll.is_record):
            details[poll.short_id] = Text("An objection is open.")
    notes = {item.short_id: item.text for item in content.progress}

    def claim(items: Iterable[SummaryItem]) -> tuple[SummaryItem, ...]:
        kept = tuple(item for item in items if not item.short_id or item.short_id not in seen)
        seen.update(item.short_id for item in kept)
        return kept

    def add_note(item: SummaryItem) -> SummaryItem:
        return replace(item, text=join_lines(item.text, notes.get(item.short_id)))

    def add_news(item: DigestItem) -> DigestItem:
        if not (isinstance(item, InboxItem) and item.group_id == content.group.id):
            return item
        if item.short_id in details:
            return replace(item, news=join_lines(item.news, details.pop(item.short_id)))
        if item.short_id not in results:
            return item
        request = Text("{text}.", text=item.lead) if item.lead else item.news
        return replace(item, lead=None, news=join_lines(results.pop(item.short_id), request))

    answers = claim(content.answers)
    undecided = claim(content.undecided)
    # A request about an objection stands for its open poll, but does not give a result.
    seen.update(
        item.topic_id for item in content.duties if isinstance(item, InboxItem) and item.group_id == content.group.id
    )
    return replace(
        content,
        duties=tuple(map(add_news, content.duties)),
        answers=answers,
        undecided=undecided,
        polls_at_risk=claim(content.polls_at_risk),
        overdue=claim(map(add_note, content.overdue)),
        due_soon=claim(map(add_note, content.due_soon)),
        noted_short_ids=frozenset(notes),
        progress=claim(content.progress),
        unconfirmed_turns=claim(content.unconfirmed_turns),
        key_dates=claim(content.key_dates),
        upcoming=claim(content.upcoming),
        undated=claim(content.undated)
        or tuple(replace(item, text=item.label, label=None) for item in content.undated if item.label),
    )
