"""What features tell the pinned card, *This week*, the digest of the coordinators, and calendars.

These ask every feature, and know none of them. All pass through these types.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from enum import StrEnum
from typing import TYPE_CHECKING, Final, Generic

from bot.blocks import Button, ListItem
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.members import Group
from bot.ports import T

if TYPE_CHECKING:
    from bot.framework.registry import Registry

ALWAYS: Final = datetime(1970, 1, 1, tzinfo=UTC)


class SummarySection(StrEnum):
    """What a feature can tell of the week."""

    DECIDED = "decided"
    UNDECIDED = "undecided"
    """What ended without a decision: a tie, too few votes, cancelled."""
    MINUTES = "minutes"
    """Of meetings that ended. Only e-mails have them."""
    OPEN = "open"
    """What one can vote on now. `SummaryItem.at` is when it closes."""
    STANDING = "standing"
    """How things are, one labelled line each: "Actions: 5 open, 1 late.". An item without a `label` is not
    shown. One whose `at` is within the week is news: then *This week* is sent, even if nothing else happened."""
    SERVING = "serving"
    """For the top of the pinned card, one sentence each: "Ben facilitates until Mon 14 Dec."."""
    WORK = "work"
    """Who does what, for the pinned card. What is late is `urgent`."""
    UNREACHED = "unreached"
    """For the pinned card: people on `SummaryContext.platform` whom no private message reaches."""
    COMING = "coming"
    """What begins or ends before `SummaryContext.until`. To coordinators also what needs care: it is `urgent`."""
    TOPICS = "topics"
    """What a meeting has to settle, whatever people add: a late action, an objection without an answer."""
    OFFERS = "offers"
    """What a group could set up. Coordinators read each of them once."""
    PARTICIPATION = "participation"
    """How many took part, in one sentence."""
    SUMMARY = "summary"
    """For the report on the time from `since` until `until`: its numbers, in one line each."""
    CARRIED_OUT = "carried out"
    """For the same: each decision of that time, and earlier ones still worked on, as far as it was at its end."""
    REPORTS = "reports"
    """The report to read now, for the pinned card. Its button opens it."""


@frozen(kw_only=True)
class SummaryContext(Generic[T]):
    """What somebody wants to know: of `group`, what happened after `since`, and what comes before `until`.
    `coordinates` when they see what coordinators see. In a reading transaction."""

    registry: Registry[T]
    """Gives access to the other features, from which a meeting gathers its topics."""
    tx: T
    now: datetime
    group: Group
    since: datetime
    until: datetime
    coordinates: bool
    person: int | None = None
    """The id of the reader, if it is for one person."""
    is_outside: bool = False
    """Whether the reader is outside the group. They learn nothing of a small stakeholder group."""
    begins: datetime = ALWAYS
    """The reader knows of nothing that began earlier (`Call.begins`)."""
    platform: str = ""
    """Where it is read, if it is for a channel."""


@frozen
class SummaryItem:
    """One line. `at` is when it happened, or will; lines of a section are sorted by it."""

    at: datetime
    text: LazyText
    buttons: tuple[Button, ...] = ()
    urgent: bool = False
    """It needs care: a late action, an objection without an answer, a stakeholder group that is silent."""
    title: str = ""
    """What people wrote, such as the question of a poll. It comes before `text`, and leads to its card."""
    card: tuple[str, str] = ("", "")
    """The kind of message that shows the thing, and the thing's key."""
    label: LazyText | None = None
    """What it is about, where it is `SummarySection.STANDING`."""
    about: str = ""
    """The short id of the thing, where it may be a topic of a meeting. There it stands once. Several ids, parted
    by blanks, are one topic."""
    short: str = ""
    """The short id of the page to which its title leads in an e-mail."""
    opened_at: datetime | None = None
    """When it opened, if it is in `SummarySection.OPEN`."""


class MeetingOutput(StrEnum):
    """What a meeting brings, for the count on its card."""

    DECISION = "decision"
    PROPOSAL = "proposal"
    """The meeting agreed on it, and those who were absent can still object."""
    ACTION = "action"


@frozen
class MinutesLine:
    """What happened during a meeting, in one line. It stands below the topic whose short id it is `about`, if there is
    one."""

    text: LazyText
    about: str
    result: MeetingOutput | None = None


@frozen
class StakeholderShare:
    """How much of one thing each stakeholder group has: votes, turns, actions. Never by person."""

    what: LazyText
    """The head of its column: "Voted"."""
    counts: Mapping[str, int]


@frozen(kw_only=True)
class DecisionSummary:
    """A decision for other programs. It has only what the public would read."""

    entry: ListItem
    """As in the list of decisions, and so in the feed."""
    poll: str
    asked_at: datetime
    adopted: bool | None
    progress: str
    """How far it is carried out: "under-way". Empty where there is nothing to carry out."""
    is_done: bool
    parts: Mapping[str, str]
    """The progress of each part that was adopted, by its number."""


@frozen
class PrivilegedAct:
    """A kind of entry in which somebody uses power over others. Reports say how often, and name nobody."""

    words: Callable[[int], LazyText]
    """"2 objections overruled"."""
    undone_by: str = ""
    """The kind of entry about the same thing that takes it back."""
