"""Action items, with their assignees and progress notes. To change one, load it and assign to its attributes."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date, datetime, time
from enum import StrEnum
from typing import Any, ClassVar, Final, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm.attributes import set_committed_value
from sqlmodel import Field, Relationship, col, select

from bot.dates.recurrence import Recurrence
from bot.dates.series import Series
from bot.dates.timezones import format_due_date, local_to_utc, move_local_time, to_local_date
from bot.domain.audit_chain import parse_facts
from bot.frozen import frozen
from bot.i18n import ShortDateTime, ShortDay, Text
from bot.ids import ParticipantNumber
from storage.audit_kinds import ActionItemAudit
from storage.audit_tables import AuditEntry, make_personal_text_expression
from storage.db.base import (
    Model,
    OnUndo,
    RetainedText,
    copy_row,
    datetime_column,
    enum_column,
    make_short_id_expression,
    map_expression,
    participant_key,
    participant_relationship,
    personal_column,
    series_column,
)
from storage.decisions.decisions import Decision, DecisionStatus
from storage.groups.tables import (
    Group,
    Participant,
)
from storage.members.memberships import (
    make_participant_name_expression,
)
from storage.polls.polls import Poll


class ActionItemStatus(StrEnum):
    """The state of an action item."""

    OPEN = "open"
    DONE = "done"
    CANCELLED = "cancelled"


@frozen
class Audience:
    """The members and stakeholder groups to whom each date of a series is assigned."""

    participant_numbers: frozenset[ParticipantNumber] = frozenset()
    stakeholder_ids: frozenset[int] = frozenset()

    def includes(self, other: Audience) -> bool:
        """Return whether it names everybody whom another audience names."""
        return self.participant_numbers >= other.participant_numbers and self.stakeholder_ids >= other.stakeholder_ids


class ActionItemContent(Model):
    """What an action item says. Its next occurrence inherits these fields.

    They also fill the edit form and the audit entry. The audit log is permanent, so never declare personal text here:
    an erasure could not remove it. An alias is the field's name in commands, forms and that log.
    """

    text: RetainedText
    label: RetainedText = Field(default="", serialization_alias="workstream")
    """A label to find it by, such as a work stream."""
    is_for_each: bool = Field(default=True, serialization_alias="each")
    """Whether each assignee has to do it, rather than any one of them."""
    poll_id: int | None = Field(default=None, foreign_key="poll.id", index=True)
    """The poll that it follows up."""

    def get_content(self) -> dict[str, Any]:
        """Return these fields alone, to give them to an action item."""
        return {name: getattr(self, name) for name in ActionItemContent.model_fields}


class ActionItem(ActionItemContent, table=True):
    """A task that members of a group have to do."""

    __tablename__ = "action_item"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        participant_key("creator_number"),
        sa.Index("ix_action_item_poll", "group_id", "poll_id"),
        sa.Index("ix_action_item_due", "group_id", "state", "due_at"),
    )

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    """The random id by which buttons and jobs refer to it."""
    group_id: int = Field(foreign_key="group.id")
    number: int
    """Its number within the group: 7 for A-7."""
    state: ActionItemStatus = enum_column(ActionItemStatus, default=ActionItemStatus.OPEN)
    normalized_label: RetainedText = ""
    link: RetainedText | None = None
    """The URL of the message that it was created from."""
    result: RetainedText = ""
    """A note on its outcome, or on why it was cancelled."""

    creator_number: ParticipantNumber = personal_column(
        Text("action items you created"), survives_erasure=True, sa_type=sa.Integer
    )
    created_at: datetime = datetime_column()
    changed_at: datetime = datetime_column()
    due_at: datetime | None = datetime_column(default=None, nullable=True)
    due_timezone: RetainedText | None = None
    """If `due_at` is the end of a day in this time zone, it is due on that day for every reader."""
    ended_at: datetime | None = datetime_column(default=None, nullable=True)
    calendar_sequence: int = 0
    """The revision number for calendars (SEQUENCE in RFC 5545)."""

    series: Series | None = series_column(default=None, nullable=True)
    """How it repeats. Each occurrence is an action item, and only the newest has the series."""
    series_text: RetainedText | None = None
    """The text of the later occurrences, if this one was given its own."""
    occurrence_at: datetime | None = datetime_column(default=None, nullable=True)
    """Its date in the series, which an extended due date does not move (RECURRENCE-ID in RFC 5545)."""
    previous_id: int | None = Field(default=None, foreign_key="action_item.id", index=True)
    """The occurrence before it."""
    first_id: int | None = Field(default=None, foreign_key="action_item.id", index=True)
    """The first occurrence, if this is a later one."""

    # The creator and the assignees are always shown, so each query joins them. The rest is loaded on first use.
    creator: Participant = participant_relationship("ActionItem.creator_number")
    assignments: list[ActionAssignment] = Relationship(
        cascade_delete=True,
        sa_relationship_kwargs={"lazy": "joined", "order_by": "ActionAssignment.participant_number"},
    )
    notes: list[ProgressNote] = Relationship(sa_relationship_kwargs={"order_by": "ProgressNote.number"})
    """Its progress notes, oldest first, including deleted and hidden ones."""
    poll: Poll | None = Relationship()
    group: Group = Relationship(sa_relationship_kwargs={"viewonly": True})
    audience_entries: list[AudienceEntry] = Relationship(cascade_delete=True)

    poll_short_id: ClassVar[str | None]
    """Such as "P-3". A subquery reads it, which spares lists the loading of whole polls."""
    decision_state: ClassVar[DecisionStatus | None]
    """While it is open, the status of the decision that it implements, if any."""

    @property
    def short_id(self) -> str:
        """The id that people type."""
        return f"A-{self.number}"

    @property
    def due(self) -> ShortDay | ShortDateTime:
        """Its due date, as messages show it. It must have one."""
        assert self.due_at is not None
        return format_due_date(self.due_at, self.due_timezone)

    @property
    def due_day(self) -> date | None:
        """The day on which it is due, or None if it has a time of day or no due date."""
        due = self.due if self.due_at else None
        return to_local_date(due.instant, due.timezone) if isinstance(due, ShortDay) else None

    @property
    def assignees(self) -> list[Participant]:
        """Those who have to do it. Empty until somebody takes it."""
        return [assignment.participant for assignment in self.assignments]

    @property
    def assignee_numbers(self) -> list[ParticipantNumber]:
        """The participant numbers of its assignees, in ascending order."""
        return [assignment.participant_number for assignment in self.assignments]

    @property
    def audience(self) -> Audience:
        """Who is assigned its future occurrences. Declining or taking a single occurrence does not change that."""
        entries = self.audience_entries
        if self.occurrence_at is None and not entries:
            return Audience(frozenset(self.assignee_numbers))
        return Audience(
            frozenset(entry.participant_number for entry in entries if entry.participant_number is not None),
            frozenset(entry.stakeholder_id for entry in entries if entry.stakeholder_id is not None),
        )

    @property
    def has_parts(self) -> bool:
        """Whether several assignees each have to do it."""
        return self.is_for_each and len(self.assignments) > 1

    @property
    def pending_assignees(self) -> list[Participant]:
        """The assignees who have not marked their part as done."""
        return [assignment.participant for assignment in self.assignments if assignment.done_at is None]

    @property
    def done_times(self) -> dict[ParticipantNumber, datetime]:
        """When assignees marked their parts as done, by participant number."""
        return {part.participant_number: part.done_at for part in self.assignments if part.done_at is not None}

    @property
    def assignee_names(self) -> str:
        """The names of its assignees, such as "Ben, Chloé". While it is open, those who are done are left out."""
        assignees = self.assignees if self.ended_at else self.pending_assignees or self.assignees
        return ", ".join(assignee.name for assignee in assignees)

    @property
    def assignee_label(self) -> str | Text:
        """The names of its assignees, or the word that messages show if it has none."""
        return self.assignee_names or Text("Unassigned")

    @property
    def readable_notes(self) -> list[ProgressNote]:
        """The notes that are neither deleted nor hidden."""
        return [note for note in self.notes if not note.is_deleted and not note.is_hidden]

    @property
    def next_note_number(self) -> int:
        """The number that its next progress note gets."""
        return max((note.number for note in self.notes), default=0) + 1

    def copy_as_of(self, events: Iterable[ActionItemEvent], as_of: datetime) -> ActionItem:
        """Return an unsaved copy with the state and due date of a past time, so that old reports do not change."""
        values: dict[str, Any] = {"state": ActionItemStatus.OPEN, "ended_at": None}
        for event in sorted(candidate for candidate in events if candidate.action_item_number == self.number):
            if event.created_at > as_of and event.is_reschedule:
                before = parse_facts(event.body).get("from")
                values.setdefault("due_at", before and datetime.fromisoformat(before))
            elif event.created_at <= as_of and not event.is_reschedule:
                ended_at = (values["ended_at"] or event.created_at) if event.kind in FINAL_STATUSES else None
                values |= {"state": FINAL_STATUSES.get(event.kind, ActionItemStatus.OPEN), "ended_at": ended_at}
        return copy_row(self, **values)

    def copy_for_public(self) -> ActionItem:
        """Return it, or an unsaved copy, with no time zone but the group's. Another shows where its owner lives.

        It is due on the same day. A series that names a zone keeps its days, and loses its time of day.
        """
        timezone = self.group.timezone
        series = self.series
        if series is not None and not series.follows_timezone:
            rule = replace(series.recurrence.parsed_rule, timezone="", hours=(23,), minute=59)
            series = replace(series, recurrence=Recurrence(rule.serialize()))
        created_at = self.created_at
        if self.previous_id is not None and self.due_timezone not in (None, timezone):  # It began as their day ended.
            created_at = local_to_utc(datetime.combine(to_local_date(created_at, timezone), time()), timezone)
        shown = {"series": series, "created_at": created_at, **self.get_due_day_in(timezone)}
        return self if all(getattr(self, name) == value for name, value in shown.items()) else copy_row(self, **shown)

    def copy_without_decision(self) -> ActionItem:
        """Return an unsaved copy for a reader who may not see the decision that it implements."""
        copy = copy_row(self)
        set_committed_value(copy, "decision_state", None)
        return copy

    def get_due_day_in(self, timezone: str) -> dict[str, Any]:
        """Return the `due_at` and `due_timezone` of the same day in another time zone. A time of day does not move."""
        if self.due_at is None or self.due_timezone is None or self.due_day is None:
            return {"due_at": self.due_at, "due_timezone": None}
        return {"due_at": move_local_time(self.due_at, self.due_timezone, timezone), "due_timezone": timezone}

    @property
    def is_untouched(self) -> bool:
        """Whether nobody has changed it or added a note."""
        return self.calendar_sequence == 0 and not self.notes

    def get_overdue_time(self, timezone: str) -> datetime:
        """Return from when a reader in a time zone is told that it is overdue. It must have a due date.

        If it has no time of day, its day must also have ended for the reader.
        """
        assert self.due_at is not None
        if self.due_day is None or self.due_timezone is None:
            return self.due_at
        return max(self.due_at, move_local_time(self.due_at, self.due_timezone, timezone))

    def is_overdue(self, now: datetime) -> bool:
        """Return whether it is overdue at a given time."""
        return self.ended_at is None and self.due_at is not None and self.due_at <= now

    def mark_changed(self, now: datetime) -> None:
        """Advance its revision, so that calendars update it."""
        self.changed_at = now
        self.calendar_sequence += 1


class ActionAssignment(Model, table=True):
    """The link between an action item and one of its assignees."""

    __tablename__ = "action_assignee"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (
        participant_key("participant_number"),
        participant_key("assigner_number"),
        sa.Index("ix_action_assignee_assigner", "group_id", "assigner_number", "assigned_at"),
    )

    action_item_id: int = Field(default=None, foreign_key="action_item.id", primary_key=True)
    group_id: int
    participant_number: ParticipantNumber = personal_column(
        Text("action items assigned to you, past and present"),
        survives_erasure=True,
        primary_key=True,
        sa_type=sa.Integer,
    )
    assigner_number: ParticipantNumber | None = personal_column(survives_erasure=True, default=None, sa_type=sa.Integer)
    """The participant who gave it to them, or the former assignee who declined it."""
    assigned_at: datetime | None = datetime_column(default=None, nullable=True)
    """When that was. Both are None if there is nothing to tell them, for example because they took it themselves."""
    was_declined: bool = False
    """Whether it came to them because its former assignee declined it or left."""
    done_at: datetime | None = datetime_column(default=None, nullable=True)
    """When they marked their own part as done, if each assignee has to do it."""

    participant: Participant = participant_relationship("ActionAssignment.participant_number")
    assigner: Participant | None = participant_relationship("ActionAssignment.assigner_number", lazy="select")


class AudienceEntry(Model, table=True):
    """Either a participant or a stakeholder group in the audience of an action item."""

    __tablename__ = "action_audience"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (participant_key("participant_number"),)

    id: int = Field(default=None, primary_key=True)
    action_item_id: int = Field(default=None, foreign_key="action_item.id", index=True)
    group_id: int
    participant_number: ParticipantNumber | None = personal_column(
        Text("repeating action items assigned to you"), survives_erasure=True, default=None, sa_type=sa.Integer
    )
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")


class ProgressNote(Model, table=True):
    """A member's note on the progress of an action item."""

    __tablename__ = "progress_note"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (sa.UniqueConstraint("action_item_id", "number"), participant_key("author_number"))

    id: int = Field(default=None, primary_key=True)
    action_item_id: int = Field(default=None, foreign_key="action_item.id")
    group_id: int
    number: int
    """Its number within the action item."""
    author_number: ParticipantNumber = personal_column(Text("progress notes on action items"), sa_type=sa.Integer)
    text: str = personal_column()
    text_seq: int
    """The audit entry with its current text, which the notice to the item's creator quotes."""
    created_at: datetime = datetime_column()
    edited_at: datetime | None = datetime_column(default=None, nullable=True)
    is_deleted: bool = False
    """Whether its author has deleted it."""
    hiding_seq: int | None = None
    """The audit entry with which a facilitator hid it."""

    author: Participant = participant_relationship("ProgressNote.author_number")

    hidden_by_name: ClassVar[str | None]
    hiding_reason: ClassVar[str]
    """Who hid it and why. Subqueries read both from the audit log, which has the only copy."""

    @property
    def is_hidden(self) -> bool:
        """Whether a facilitator has hidden it."""
        return self.hiding_seq is not None


# The subqueries behind the attributes that are declared as `ClassVar`.
map_expression(
    ActionItem,
    "poll_short_id",
    select(make_short_id_expression(Poll, "P"))
    .where(Poll.id == ActionItem.poll_id)
    .correlate_except(Poll)
    .scalar_subquery(),
)
map_expression(
    ActionItem,
    "decision_state",
    select(Decision.state)
    .where(Decision.poll_id == ActionItem.poll_id, col(ActionItem.ended_at).is_(None))
    .correlate_except(Decision)
    .scalar_subquery(),
)
map_expression(
    ProgressNote,
    "hidden_by_name",
    select(make_participant_name_expression(col(AuditEntry.group_id), col(AuditEntry.actor_number)))
    .where(AuditEntry.group_id == ProgressNote.group_id, AuditEntry.seq == ProgressNote.hiding_seq)
    .correlate_except(AuditEntry)
    .scalar_subquery(),
)
map_expression(
    ProgressNote,
    "hiding_reason",
    make_personal_text_expression(col(ProgressNote.group_id), col(ProgressNote.hiding_seq), "ruling"),
)


class ActionItemEvent(NamedTuple):
    """An audit entry that added, ended, reopened or rescheduled an action item."""

    seq: int
    created_at: datetime
    kind: str
    action_item_number: int
    body: str

    @property
    def is_reschedule(self) -> bool:
        """Whether it changed the due date."""
        return self.kind == ActionItemAudit.RESCHEDULED


FINAL_STATUSES: Final[Mapping[str, ActionItemStatus]] = {
    ActionItemAudit.COMPLETED: ActionItemStatus.DONE,
    ActionItemAudit.CANCELLED: ActionItemStatus.CANCELLED,
}
