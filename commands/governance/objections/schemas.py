"""The read models of objections and comments."""

from __future__ import annotations

from datetime import UTC
from typing import Literal

from pydantic import AwareDatetime, Field
from typing_extensions import override

from bot.domain.schemas import Action, CursorPage, Schema, StakeholderGroupRef, Tabular
from commands.polls.schemas import TextSegment, Vote


class Statement(Schema):
    """A response or a ruling. Both fields are null after an erasure."""

    author_name: str | None
    text: str | None


class HiddenComments(Statement):
    """Comments that a facilitator has hidden together, and why."""

    count: int


class ObjectorReview(Schema):
    """What an objector reads before saying whether their objection is resolved."""

    changes: list[list[TextSegment]]
    """The lines of the proposal that have changed since they objected."""
    answers: list[Action]


class Objection(Schema):
    """An objection, which can block a proposal, or a comment, which cannot."""

    id: str
    kind: Literal["objection", "comment"]
    state: Literal["open", "answered", "maintained", "resolved", "overruled", "withdrawn", "hidden", "posted"]
    """A hidden comment shows nothing but its ruling."""
    is_discussion: bool
    """Whether it is a member's comment that needs no response. It is posted, hidden, or withdrawn and empty."""
    parent_id: str | None
    """For a reply, the comment that began its thread."""
    replies: list[Objection]
    """Oldest first. Replies have none of their own."""
    edited_at: AwareDatetime | None
    poll_id: str
    question: str
    """The question of the poll that it concerns."""
    author_name: str | None
    stakeholder_group: StakeholderGroupRef | None
    """The stakeholder group of an objector at the time. In a discussion, only members see it."""
    is_guest: bool
    """Guests choose their own names."""
    organisation: str | None
    """The organisation that a guest says they speak for. It is not verified."""
    opinion_label: str | None
    raised_at: AwareDatetime
    text: str | None
    """Null if it has been erased."""
    remedy: str | None
    """What would resolve it, according to its author."""
    supporter_names: list[str | None]
    response: Statement | None
    changes_text: bool | None
    """Whether the response promises to change the text. Null without a response."""
    ruling: Statement | None
    """Why it was overruled or hidden."""
    review: ObjectorReview | None
    """Null except for the author of an unresolved objection, after a response or an edit."""
    actions: list[Action]


class ObjectionTable(CursorPage[Objection], Tabular):
    """A page of objections or comments, with the numbers of those that are hidden."""

    hidden: list[HiddenComments]

    @override
    def to_rows(self) -> list[list[str]]:
        """List each one with its response, followed by its replies."""
        header = "id kind question author author_status organisation opinion date text state response changes_text"
        rows = (_make_row(entry) for item in self.items for entry in (item, *item.replies))
        return [[*header.split(), "reply_to"], *rows]


def _make_row(entry: Objection) -> list[str]:
    cells = (
        entry.id,
        entry.kind,
        entry.question,
        entry.author_name,
        "guest" if entry.is_guest else None,
        entry.organisation,
        entry.opinion_label,
        f"{entry.raised_at.astimezone(UTC):%Y-%m-%d}",
        entry.text,
        entry.state,
        entry.response.text if entry.response else None,
        {True: "yes", False: "no", None: None}[entry.changes_text],
        entry.parent_id,
    )
    return [cell or "" for cell in cells]


class TimelineEntry(Schema):
    """An objection, a comment, a voter's reason or an event in a poll's discussion."""

    id: str
    """Its anchor on the poll's page. An objection or a comment is among the discussion's `items` under this id."""
    kind: Literal["objection", "comment", "reason", "event"]
    occurred_at: AwareDatetime
    vote: Vote | None = None
    """For a reason, the vote that gives it."""
    text: str | None = None
    """For an event, what happened."""
    version_number: int | None = None
    """For an event that published a version, its number among the poll's `versions`."""


class Discussion(ObjectionTable):
    """A poll's objections, open ones first, and then its comments, newest first. Only comments are paginated."""

    timeline: list[TimelineEntry]
    """The items, oldest first. The first page adds events and, for those who may see the votes, the latest reasons."""
    actions: list[Action]
    form: Action | None = Field(exclude=True)
    """The comment form that a page embeds, unless comments join the discussion. Its arguments are short ids."""


class Disposition(ObjectionTable):
    """The comments of a public comment period with their responses, oldest first."""

    total: int
    answered: int
    accepted: int
    """The number of comments that led to a change."""
