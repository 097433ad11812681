"""Poll queries for digests and calendars. Each is one statement for the whole group."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy import orm
from sqlmodel import col, func, select

from bot.domain.polls.methods import ANSWER
from storage.audit_kinds import PollAudit
from storage.audit_tables import AuditEntry
from storage.db.base import make_short_id_expression
from storage.db.session import Session
from storage.polls.ballots import Ballot
from storage.polls.polls import IS_CHECK_IN_OR_QUESTION, IS_LISTED_CONDITION, WITH_PUBLICITY, Poll
from storage.polls.states import PollCategory, PollStatus


class PollRevisions(NamedTuple):
    """A poll with the number of its audit entries, and the time of the newest one."""

    poll: Poll
    audit_entry_count: int
    changed_at: datetime


_IS_PROPOSAL = ~IS_CHECK_IN_OR_QUESTION


_ENDED = (
    select(Poll)
    .where(Poll.group_id == sa.bindparam("group_id"), col(Poll.ended_at) > sa.bindparam("since"), _IS_PROPOSAL)
    .order_by(col(Poll.ended_at), col(Poll.number))
)


def list_ended_polls(session: Session, group_id: int, since: datetime) -> list[Poll]:
    """List the polls that closed or were cancelled after `since`, oldest first. Check-ins are left out."""
    return list(session.read_all(_ENDED, group_id=group_id, since=since))


def find_latest_answered(session: Session, group_id: int, since: datetime, until: datetime) -> Poll | None:
    """Return the latest question that got a written answer after `since` and by `until`, unless it was cancelled."""
    has_answer = sa.exists().where(
        col(Ballot.poll_id) == Poll.id,
        col(Ballot.choice) == ANSWER,
        col(Ballot.cast_at) > since,
        col(Ballot.cast_at) <= until,
    )
    query = select(Poll).where(
        Poll.group_id == group_id,
        Poll.category == PollCategory.QUESTION,
        Poll.state != PollStatus.CANCELLED,
        has_answer,
    )
    return session.exec(query.order_by(col(Poll.opens_at).desc(), col(Poll.number).desc()).limit(1)).first()


def list_polls_closing_after(session: Session, group_id: int, since: datetime) -> list[PollRevisions]:
    """List the polls whose deadline is after `since`, including cancelled ones, earliest first."""
    about_poll = (
        (col(AuditEntry.group_id) == Poll.group_id)
        & (col(AuditEntry.subject) == make_short_id_expression(Poll, "P"))
        & col(AuditEntry.kind).like("poll.%")
        & (col(AuditEntry.kind) != PollAudit.REMINDER_SENT)
    )
    query = (
        select(Poll, func.count(), func.max(col(AuditEntry.created_at)))
        .options(orm.lazyload("*"), WITH_PUBLICITY)
        .join(AuditEntry, about_poll)
        .where(col(Poll.group_id) == group_id, col(Poll.closes_at) > since, IS_LISTED_CONDITION)
        .group_by(col(Poll.id))
        .order_by(col(Poll.closes_at), col(Poll.number))
    )
    return [PollRevisions(*row) for row in session.exec(query).all()]
