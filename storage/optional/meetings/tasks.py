"""How action items relate to meetings: where they arose, and at which one they are due."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from storage.action_items.tables import ActionItem, ActionItemStatus
from storage.audit_tables import IS_STANDING_CONDITION, AuditEntry
from storage.db.base import Model, OnUndo, datetime_column, make_short_id_expression
from storage.db.session import Session
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings.meetings import Attendance, Meeting, MeetingStatus


class DueAtMeeting(Model, table=True):
    """The note that an action item is due at "the next meeting", rather than on a day of its own."""

    __tablename__ = "due_at_meeting"
    __undo__ = OnUndo.RESTORE

    action_item_id: int = Field(foreign_key="action_item.id", primary_key=True)
    meeting_id: int = Field(foreign_key="meeting.id", index=True)
    """The meeting that was meant at first. Its usual title tells which calls can take its place."""
    starts_at: datetime = datetime_column()
    """The start of the call at which the item is due now. That call may have no row yet."""
    due_at: datetime = datetime_column()
    """The due date that this has given the item. While the item has another, the note does not apply."""


def list_due_at(session: Session, group_id: int, starts_at: datetime) -> list[tuple[DueAtMeeting, ActionItem]]:
    """List the open action items that are due at a call with this start, unless they repeat."""
    query = select(DueAtMeeting, ActionItem).join(ActionItem)
    query = query.where(ActionItem.group_id == group_id, ActionItem.state == ActionItemStatus.OPEN)
    query = query.where(DueAtMeeting.starts_at == starts_at, ActionItem.due_at == DueAtMeeting.due_at)
    return [(note, item) for note, item in session.exec(query).unique() if item.series is None]


def find_meeting_of(session: Session, item: ActionItem) -> Meeting | None:
    """Return the meeting to whose minutes an action item was added, or else the one that its creator was attending."""
    entries = col(AuditEntry.group_id) == item.group_id
    about = select(AuditEntry.seq).where(entries, AuditEntry.subject == item.short_id)
    added_seq = session.exec(about.order_by(col(AuditEntry.seq)).limit(1)).first()
    if added_seq is None:
        return None
    held = select(Meeting).where(Meeting.group_id == item.group_id, Meeting.state != MeetingStatus.CANCELLED)
    link = select(AuditEntry.subject).where(
        entries,
        AuditEntry.seq == added_seq + 1,  # It is logged right after the item itself.
        AuditEntry.kind == MeetingAudit.ACTION_ITEM_ADDED,
        IS_STANDING_CONDITION,
    )
    attendance = sa.exists().where(col(Attendance.meeting_id) == Meeting.id, col(Attendance.arrived_at).is_not(None))
    is_raised_in_call = sa.and_(
        sa.literal(item.previous_id is None),
        col(Meeting.began_seq) < added_seq,
        func.coalesce(Meeting.ended_seq, added_seq) >= added_seq,
        attendance.where(col(Attendance.participant_number) == item.creator_number) | ~attendance,
    )
    is_linked = make_short_id_expression(Meeting, "M").in_(link)
    return session.exec(held.where(is_linked | is_raised_in_call).order_by(is_raised_in_call).limit(1)).first()
