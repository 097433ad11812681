"""The texts of meetings that a search reads."""

from collections.abc import Sequence
from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, select

from storage.audit_tables import AuditEntry, make_personal_text_expression
from storage.db.session import Session
from storage.members.memberships import make_participant_name_expression
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.optional.meetings.notes import MinuteNote


def list_meetings(session: Session, group_id: int, since: datetime) -> Sequence[Meeting]:
    """List the meetings that were planned at or after `since`, and are not cancelled."""
    query = select(Meeting).where(Meeting.group_id == group_id, Meeting.planned_at >= since)
    return session.exec(query.where(Meeting.state != MeetingStatus.CANCELLED)).all()


def list_written_items(session: Session, group_id: int) -> Sequence[AgendaItem]:
    """List the items that members have written on all agendas, in each agenda's order."""
    is_written = col(AgendaItem.text_seq).is_not(None) & col(AgendaItem.meeting_id).is_not(None)
    query = select(AgendaItem).where(AgendaItem.group_id == group_id, is_written)
    return session.exec(query.order_by(col(AgendaItem.position), col(AgendaItem.id))).all()


def list_standing_notes(session: Session, group_id: int) -> Sequence[sa.Row[int, str, str]]:
    """List the notes that nobody has struck, oldest first, as the meeting's id, the text and its author's name."""
    group = col(MinuteNote.group_id)
    query = (
        sa.select(
            col(MinuteNote.meeting_id),
            make_personal_text_expression(group, col(MinuteNote.seq), "text"),
            make_participant_name_expression(group, col(AuditEntry.actor_number)),
        )
        .join_from(
            MinuteNote, AuditEntry, (col(AuditEntry.group_id) == group) & (col(AuditEntry.seq) == MinuteNote.seq)
        )
        .where(col(MinuteNote.meeting_id).in_(select(Meeting.id).where(Meeting.group_id == group_id)))
        .where(col(MinuteNote.struck_seq).is_(None), ~col(MinuteNote.is_withdrawn))
    )
    return session.exec(query.order_by(col(MinuteNote.seq))).all()
