"""The read models of digests."""

from pydantic import AwareDatetime

from bot.blocks import Tone
from bot.domain.schemas import Action, Break, FilterNumber, Schema, SinglePage
from commands.digests.commands import DigestAudience


class DigestSchedule(Schema):
    """When a digest is sent."""

    audience: DigestAudience
    audience_label: str
    recurrence: str | None
    """An RFC 5545 rule, or null if the digest is turned off."""
    recurrence_label: str
    breaks: list[Break]
    next_at: AwareDatetime | None
    actions: list[Action]


class DigestScheduleList(SinglePage[DigestSchedule]):
    """A group's digest schedules."""


class DigestFilters(Schema):
    """Which digest to read."""

    issue: FilterNumber | None = None
    """The number of an issue in the archive. By default, the digest as it stands now."""
    since: AwareDatetime | None = None
    """An earlier start for the digest as it stands now, up to about a year ago."""


class DigestVotes(Schema):
    """How one stakeholder group voted."""

    name: str
    eligible: int
    counts: list[int]
    """One number for each of the result's `choices`."""
    counts_label: str


class DigestResult(Schema):
    """What became of a poll."""

    label: str
    badge: str
    """One or two words."""
    tone: Tone
    choices: list[str]
    neutral_choice_count: int
    """How many of the last choices count neither for nor against."""
    is_for_or_against: bool
    """Whether the first choice is in favour, and the last that is not neutral is against."""
    by_stakeholder_group: list[DigestVotes]
    """Empty for a secret ballot, and for ballots that cannot be added up."""

    def count_by_side(self, row: DigestVotes) -> dict[str, int]:
        """Count a row's voters in favour, against, neutral and absent. It needs `is_for_or_against`."""
        against = len(self.choices) - self.neutral_choice_count - 1
        return {
            "in_favour": sum(row.counts[:against]),
            "against": row.counts[against],
            "neutral": sum(row.counts[against + 1 :]),
            "absent": row.eligible - sum(row.counts),
        }


class DigestEntry(Schema):
    """One line of a digest."""

    subject_id: str | None
    """The short id of what it is about."""
    title: str
    details: list[str]
    result: DigestResult | None
    actions: list[Action]


class DigestSection(Schema):
    """The first entries of a section."""

    entries: list[DigestEntry]
    total: int
    """The number of entries before any limit."""

    @property
    def unlisted_count(self) -> int:
        """The number of entries that the limit has left out."""
        return max(self.total - len(self.entries), 0)


class Digest(Schema):
    """What happened in a period, and what is pending now.

    `needs_you`, `waiting`, `done` and `coming_up` combine entries that the later sections list by kind.
    """

    issue: int | None
    """Null for the digest as it stands now."""
    period_start: AwareDatetime
    period_end: AwareDatetime
    period_label: str
    is_archived: bool
    """Whether a later period has ended. Only `done`, `decided` and `undecided` then have entries."""
    headline: str
    needs_you: DigestSection
    """The caller's duties and, for a coordinator, whatever is held up until they step in."""
    waiting: DigestSection
    """What is held up, and waits for somebody else."""
    done: DigestSection
    answers: DigestSection
    """The last answers to the latest question."""
    people: DigestSection
    """Who joined, left or moved, who is not being heard, and how many invitations are unanswered."""
    coming_up: DigestSection
    decided: DigestSection
    undecided: DigestSection
    polls_at_risk: DigestSection
    """The open polls that are blocked, in their last call or short of votes."""
    low_turnout: DigestSection
    overdue: DigestSection
    finished: DigestSection
    due_soon: DigestSection
    member_states: DigestSection
    """The members who get no notifications. Only coordinators see entries."""
    updates: DigestSection
    key_dates: DigestSection
    """The current and next turn of each rotation, and the next meetings."""
    upcoming: DigestSection


class DigestIssue(Schema):
    """A digest that was sent to the coordinators and subscribers."""

    number: int
    period_start: AwareDatetime
    period_end: AwareDatetime
    period_label: str
    result_count: int


class DigestIssueList(SinglePage[DigestIssue]):
    """The archive, which keeps issues for a year."""
