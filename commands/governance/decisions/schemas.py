"""The read models of decisions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, ClassVar, Literal

from pydantic import AwareDatetime, Field

from bot.domain.schemas import (
    Action,
    CsvCell,
    FeedEntry,
    Filters,
    FilterText,
    Listable,
    PersonRef,
    RequestBody,
    Schema,
    SinglePage,
)
from commands.governance.decisions.domain.progress import (
    REMAINING_ITEMS_MARKER,
    STATUS_UNCHANGED_KEYWORD,
    ImplementationStatus,
)
from commands.polls.schemas import Outcome
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import DecisionStatus

SettableStatus = Literal["implemented", "in-progress", "referred", "discontinued", "not-started"]


class ImplementationSummary(Schema):
    """How far a decision has been implemented."""

    status: ImplementationStatus
    status_label: str
    is_overdue: bool
    """Whether one of its action items is overdue."""
    summary: str
    """The status in words, with the number of items in each status."""


class DecisionListItem(Listable):
    """A decision in a list."""

    id: str
    poll_id: str
    question: str
    state: DecisionStatus
    state_label: str
    outcome: Outcome
    decided_at: AwareDatetime
    implementation: ImplementationSummary | None
    """Null unless it is in force and has a status update or an action item."""
    jurisdiction_summary: str | None
    """In how many jurisdictions members report a conflict with the law. Null if none has been assessed."""

    def to_feed_entry(self) -> FeedEntry:
        """Summarise it for feeds."""
        progress = self.implementation.summary if self.implementation else ""
        status = f"{self.outcome.label}. {self.outcome.full_explanation} {progress}".strip()
        status = f"{status} {self.jurisdiction_summary or ''}".strip()
        return FeedEntry(self.id, self.question, status, self.decided_at)

    csv_columns = (
        "id",
        "title",
        "state",
        "outcome",
        "explanation",
        "decided_at",
        "poll_id",
        "implementation",
        "jurisdictions",
        "summary",
    )

    def to_csv_row(self) -> tuple[CsvCell, ...]:
        """Return a value for each of `csv_columns`."""
        return (
            self.id,
            self.question,
            self.state_label,
            self.outcome.label,
            self.outcome.full_explanation,
            self.decided_at,
            self.poll_id,
            self.implementation.summary if self.implementation else None,
            self.jurisdiction_summary,
            self.outcome.summary,
        )


class DecisionFilters(Filters):
    """The filters of a list of decisions."""

    state: DecisionStatus | None = None
    search: FilterText = ""
    """Words of the id, the question, the text or the rationale."""


class Appeal(Schema):
    """A challenge, or an appeal against the response to one."""

    level: int
    """0 for a challenge. Appeals count from 1."""
    state: AppealStatus
    state_label: str
    appellant: PersonRef
    reason: str | None
    """Null if it has been erased."""
    due_at: AwareDatetime | None
    responder: PersonRef | None
    """Null until there is a response or a ruling."""
    response: str | None


class MinorityView(Schema):
    """A member's statement of disagreement."""

    author: PersonRef
    text: str | None
    """Null if it has been erased."""


class Disputes(Schema):
    """What has been raised against a decision."""

    id: str
    poll_id: str
    question: str
    appeals: list[Appeal]
    """Oldest first."""
    minority_views: list[MinorityView]


class DisputedItems(SinglePage[Disputes]):
    """The decisions on the items of a multipart poll that have a challenge or a minority view."""


class FollowUp(Schema):
    """An open action item of a decision."""

    id: str
    text: str
    assignee_names: str
    due_at: AwareDatetime | None
    due_timezone: str | None
    """If it is due on a day, the time zone in which `due_at` ends that day. Otherwise null."""
    is_overdue: bool


class ItemProgress(Schema):
    """The implementation of one item of a multipart decision."""

    number: str
    title: str
    status: ImplementationStatus
    status_label: str
    is_overdue: bool
    note: str | None
    updated_at: AwareDatetime | None
    follow_ups: list[FollowUp]


class QuarterProgress(Schema):
    """The number of a decision's items in each status at the end of a quarter."""

    year: int
    quarter: int
    counts: dict[ImplementationStatus, int]


class Progress(ImplementationSummary):
    """The implementation of a decision in detail."""

    note: str | None
    """The note of the latest status update."""
    updated_at: AwareDatetime | None
    items: list[ItemProgress]
    """Empty unless several items were adopted. So is `quarters`."""
    quarters: list[QuarterProgress]


class Decision(DecisionListItem):
    """A decision. Its votes and objections belong to its poll."""

    review_at: AwareDatetime | None
    challenge_until: AwareDatetime | None
    """Null if there is no deadline, or if the decision is under appeal or no longer in force."""
    appeal_until: AwareDatetime | None
    """Null if there is no deadline, or if no response or ruling is left that could be appealed."""
    appeal_suspended_until: AwareDatetime | None
    """When the suspension of the appeal period for mediation ended, or ends at the latest."""
    superseded_by_id: str | None
    appeals: list[Appeal]
    """Oldest first."""
    minority_views: list[MinorityView]
    progress: Progress | None
    """Null without a status update or an action item. It is kept when the decision is no longer in force."""
    actions: list[Action]


class ItemStatusUpdate(Schema):
    """The new implementation status of one item of a decision."""

    model_config = RequestBody.model_config

    number: Annotated[str, Field(max_length=20, pattern=r"^[0-9]+(\.[0-9]+)*$", examples=["1"])]
    state: SettableStatus


class UpdateImplementationStatusRequest(RequestBody):
    """Update the implementation status of a decision."""

    field_names: ClassVar[Mapping[str, str]] = {"state": "items"}

    state: Literal[SettableStatus, "unchanged"]
    """The status of the decision or, with `items`, of its other open items."""
    items: Annotated[list[ItemStatusUpdate], Field(max_length=100)] | None = None
    note: Annotated[str, Field(max_length=1000)] | None = None
    """A note on progress."""

    def to_arguments(self, current: Schema | None) -> dict[str, str]:
        """Return the arguments of `decision status`."""
        clauses = [f"{item.state} = {item.number}" for item in self.items or ()]
        if self.state != "unchanged":
            clauses.append(f"{self.state} = {REMAINING_ITEMS_MARKER}" if clauses else self.state)
        return {"state": "|".join(clauses) or STATUS_UNCHANGED_KEYWORD, "note": self.note or ""}
