"""Poll queries for digests and calendars. Each is one statement for the whole group."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, func, select

from storage.audit import AuditEntry
from storage.audit_kinds import PollAudit
from storage.db.base import ReadModel, list_columns, make_short_id_expression
from storage.db.session import Session
from storage.polls.polls import IS_TOP_LEVEL_CONDITION, PollBase, PollRow


class PollWithDeadline(PollBase, ReadModel):
    """A poll with the number of its audit entries, and the time of the newest one."""

    audit_entry_count: int
    changed_at: datetime


_IS_PROPOSAL = IS_TOP_LEVEL_CONDITION & ~col(PollRow.is_check_in)


_ENDED = (
    select(PollRow)
    .where(PollRow.group_id == sa.bindparam("group_id"), col(PollRow.ended_at) > sa.bindparam("since"), _IS_PROPOSAL)
    .order_by(col(PollRow.ended_at), col(PollRow.number))
)


def list_ended_polls(session: Session, group_id: int, since: datetime) -> list[PollRow]:
    """List the polls that closed or were cancelled after `since`, oldest first. Check-ins are left out."""
    return list(session.read_all(_ENDED, group_id=group_id, since=since))


def list_polls_closing_after(session: Session, group_id: int, since: datetime) -> list[PollWithDeadline]:
    """List the polls whose deadline is after `since`, including cancelled ones, earliest first."""
    about_poll = (
        (col(AuditEntry.group_id) == PollRow.group_id)
        & (col(AuditEntry.subject) == make_short_id_expression(PollRow, "P"))
        & col(AuditEntry.kind).like("poll.%")
        & (col(AuditEntry.kind) != PollAudit.REMINDER_SENT)
    )
    query = (
        sa.select(
            *list_columns(PollRow),
            func.count().label("audit_entry_count"),
            func.max(col(AuditEntry.created_at)).label("changed_at"),
        )
        .join(AuditEntry, about_poll)
        .where(col(PollRow.group_id) == group_id, col(PollRow.closes_at) > since, IS_TOP_LEVEL_CONDITION)
        .group_by(col(PollRow.id))
        .order_by(col(PollRow.closes_at), col(PollRow.number))
    )
    return [PollWithDeadline.model_validate(row) for row in session.exec(query).all()]
