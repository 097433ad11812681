"""The read models of objections and comments."""

from collections import Counter
from collections.abc import Collection, Iterable
from datetime import UTC, datetime
from typing import Literal, override

from pydantic import AwareDatetime, Field

from bot.domain.schemas import Action, CursorPage, Schema, StakeholderGroupRef, Tabular
from commands.polls.schemas import Poll, TextSegment, Vote
from storage.objections.history import ObjectionEventKind


def format_history_line(occurred_at: datetime, label: str, text: str | None) -> str:
    """Format one step of a history for a table's cell. Its text stays on one line, so it cannot pose as another."""
    line = f"{occurred_at.astimezone(UTC):%Y-%m-%d} {label}"
    return f"{line}: {' '.join(text.split())}" if text else line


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
    has_lost_attendee: bool
    """Whether somebody has since been taken off the record that they dispute."""
    answers: list[Action]

    @property
    def casts_vote(self) -> bool:
        """Whether resolving the objection also casts its author's vote."""
        return "vote" in self.answers[0].arguments


class ObjectionEvent(Schema):
    """One step in the history of an objection or a public comment."""

    kind: ObjectionEventKind
    occurred_at: AwareDatetime
    author_name: str | None
    label: str
    """Who did what: "Response from Ana"."""
    text: str | None
    """The wording, the response or the reason for overruling. Null for other steps, and if it has been erased."""
    remedy: str | None
    changes_text: bool | None
    """For a response, whether it promises to change the text."""
    supporter_names: list[str | None]
    """For a wording that was followed by another, who supported it."""

    @property
    def is_wording(self) -> bool:
        """Whether its text is the objection itself."""
        return self.kind in (ObjectionEventKind.RAISED, ObjectionEventKind.REWORDED)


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
    wording: int
    """Identifies its present text and remedy. Send it when you support the objection."""
    supporter_names: list[str | None]
    earlier_supporter_names: list[str | None]
    """Those of its supporters who gave their support to an earlier wording. It still counts."""
    response: Statement | None
    changes_text: bool | None
    """Whether the response promises to change the text. Null without a response."""
    ruling: Statement | None
    """Why it was overruled or hidden."""
    history: list[ObjectionEvent]
    """Every wording, response and ending, oldest first. It is empty for a hidden comment and in a discussion.

    Viewers outside the group get no wording or response that was replaced before anybody reacted to it.
    """
    review: ObjectorReview | None
    """Null except for the author of an unresolved objection, after a response or an edit."""
    actions: list[Action]

    @property
    def is_unresolved(self) -> bool:
        """Whether it is an objection that still stands."""
        return self.kind == "objection" and self.state in ("open", "answered", "maintained")

    @property
    def present_supporter_names(self) -> list[str | None]:
        """Those who support its present wording."""
        return [*(Counter(self.supporter_names) - Counter(self.earlier_supporter_names)).elements()]

    @property
    def wording_index(self) -> int:
        """The position of its present wording in its history."""
        return max((index for index, event in enumerate(self.history) if event.is_wording), default=0)

    @property
    def has_earlier_response(self) -> bool:
        """Whether its history has a response besides `response`."""
        return sum(event.kind is ObjectionEventKind.RESPONDED for event in self.history) > bool(self.response)

    @property
    def reply_action(self) -> Action | None:
        """The action that adds a reply to its thread, if the viewer may."""
        actions = (action for entry in (self, *self.replies) for action in entry.actions)
        return next((action for action in actions if action.command == "comment reply"), None)

    @property
    def menu_actions(self) -> list[Action]:
        """The rarely needed actions of an objection or a public comment."""
        commands = ("objection overrule", "objection withdraw", "comment hide")
        return [action for action in self.actions if action.command in commands]

    @property
    def actions_above_response(self) -> list[Action]:
        """The actions that precede any response. Below it, "I also object" would seem to answer the response."""
        return [action for action in self.actions if self.response and action.command == "objection support"]

    @property
    def main_actions(self) -> list[Action]:
        """The actions that are neither in its menu nor above its response."""
        shown = self.menu_actions + self.actions_above_response
        return [action for action in self.actions if action not in shown]

    def list_actions_except(self, *commands: str) -> list[Action]:
        """List its actions without those that run certain commands."""
        return [action for action in self.actions if action.command not in commands]


class ObjectionTable(CursorPage[Objection], Tabular):
    """A page of objections or comments, with the numbers of those that are hidden."""

    hidden: list[HiddenComments]

    @override
    def to_rows(self) -> list[list[str]]:
        """List each one with its latest response and its history, followed by its replies."""
        header = "id kind question author author_status organisation opinion date text state response changes_text"
        rows = (_make_row(entry) for item in self.items for entry in (item, *item.replies))
        return [[*header.split(), "reply_to", "history"], *rows]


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
        "\n".join(format_history_line(event.occurred_at, event.label, event.text) for event in entry.history),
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

    @property
    def object_actions(self) -> list[Action]:
        """The actions that raise an objection."""
        return [action for action in self.actions if "kind" not in action.arguments]

    @property
    def comment_actions(self) -> list[Action]:
        """The actions that add a comment."""
        return [action for action in self.actions if "kind" in action.arguments]

    @property
    def items_by_id(self) -> dict[str, Objection]:
        """The objections and comments to which the timeline refers."""
        return {item.id: item for item in self.items}

    @property
    def to_review(self) -> list[Objection]:
        """The viewer's objections that they have yet to resolve or maintain, after a response or an edit."""
        return [item for item in self.items if item.review and item.state != "maintained"]

    def list_blocking(self, poll: Poll, excluding: Collection[Objection]) -> list[Objection]:
        """List the objections that block the poll, apart from some that are shown elsewhere."""
        if not poll.can_be_blocked:
            return []
        return [item for item in self.items if item.is_unresolved and item not in excluding]

    def list_timeline(self, excluding: Iterable[Objection]) -> list[TimelineEntry]:
        """List the timeline without the poll's opening events, and without items that are shown elsewhere."""
        omitted_ids = {"version-1", "voting-started", *(item.id for item in excluding)}
        return [entry for entry in self.timeline if entry.id not in omitted_ids]

    def list_commenter_names(self, group: StakeholderGroupRef) -> list[str]:
        """Name the members of a stakeholder group who have commented or replied, each of them once."""
        replies = [reply for item in self.items for reply in item.replies]
        names: dict[str, str] = {}
        for entry in (*self.items, *replies):
            if entry.state == "posted" and entry.stakeholder_group == group and entry.author_name:
                names.setdefault(entry.author_name.lower(), entry.author_name)
        return list(names.values())


class Disposition(ObjectionTable):
    """The comments of a public comment period with their responses, oldest first."""

    total: int
    answered: int
    accepted: int
    """The number of comments that led to a change."""

    @property
    def unanswered(self) -> int:
        """The number of comments that await a response."""
        return self.total - self.answered
