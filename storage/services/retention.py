"""Retention: people who have been in no group for a long time, and the warnings before their data is erased."""

from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col, func, select

from bot.domain.members import GroupStatus
from bot.i18n import Text
from bot.ids import PersonId
from storage.audit_tables import AuditEntry
from storage.db.base import Model, OnUndo, datetime_column, personal_column
from storage.db.session import Session
from storage.engine.scheduled_jobs import JobType
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    HAS_EMAIL_ADDRESS_CONDITION,
    IS_COORDINATOR_CONDITION,
    Account,
    Group,
    Membership,
    Person,
)

SWEEP_JOB: Final = JobType[str]("privacy sweep", None, format_subject=str)
"""The daily job."""


class RetentionCountdown(Model, table=True):
    """The countdown to a person's erasure, or their request to keep their data."""

    __tablename__ = "retention_countdown"
    __undo__ = OnUndo.FORBID

    person_id: PersonId = personal_column(
        Text("notices that your data will be erased"), foreign_key="person.id", primary_key=True, sa_type=sa.Integer
    )
    is_keep_requested: bool = False
    """Whether they asked, at the time `started_at`, to keep their data."""
    started_at: datetime = datetime_column()
    """When the warning was planned."""
    is_warned: bool = False
    """Whether the warning was delivered. It is also true if they have no account, and coordinators are notified."""
    elapsed_days: int = 0
    """The number of days on which the job has run since. A clock that jumps ahead adds at most one."""
    last_counted_at: datetime = datetime_column()


ERASURE_COUNTDOWN_INBOX_QUERY = select(RetentionCountdown.person_id).where(
    RetentionCountdown.person_id == sa.bindparam("person", type_=sa.Integer), ~col(RetentionCountdown.is_keep_requested)
)
"""The inbox query for the person's running countdown."""


def schedule_sweep(session: Session, due_at: datetime) -> None:
    """Schedule the next sweep, replacing any other: an earlier start may have had a wrong clock."""
    SWEEP_JOB.cancel(session, "all")
    SWEEP_JOB.schedule(session, "all", due_at)


def save_countdown(session: Session, countdown: RetentionCountdown) -> None:
    """Store a new countdown or request, replacing the person's earlier one."""
    session.merge(countdown)


def delete_countdown(session: Session, person_id: PersonId) -> None:
    """Delete a person's countdown or request."""
    session.exec(sa.delete(RetentionCountdown).where(col(RetentionCountdown.person_id) == person_id))


def find_countdown(session: Session, person_id: PersonId) -> RetentionCountdown | None:
    """Return a person's countdown or request."""
    return session.get(RetentionCountdown, person_id)


def list_running_countdowns(session: Session) -> list[RetentionCountdown]:
    """List all erasure countdowns on this server, without the requests to keep data."""
    return list(session.exec(select(RetentionCountdown).where(~col(RetentionCountdown.is_keep_requested))))


class WarnedMember(NamedTuple):
    """A former member whose notice period is running."""

    group_id: int
    started_at: datetime
    elapsed_days: int
    person_id: PersonId
    name: str


_FORMER = aliased(Membership, name="former")
_WARNED_MEMBERS = (
    sa.select(
        col(_FORMER.group_id),
        col(RetentionCountdown.started_at),
        col(RetentionCountdown.elapsed_days),
        col(_FORMER.person_id),
        col(_FORMER.name),
    )
    .join_from(Membership, _FORMER, col(_FORMER.group_id) == Membership.group_id)
    .join(RetentionCountdown, col(RetentionCountdown.person_id) == _FORMER.person_id)
    .where(col(Membership.person_id) == sa.bindparam("person", type_=sa.Integer))
    .where(IS_COORDINATOR_CONDITION, ACTIVE_MEMBERSHIP_CONDITION)
    .where(col(RetentionCountdown.is_warned), ~col(RetentionCountdown.is_keep_requested))
)
WARNED_MEMBERS_INBOX_QUERY = _WARNED_MEMBERS.with_only_columns(col(Membership.id))
"""The inbox query for running notice periods in the groups that the person coordinates."""


def list_warned_former_members(session: Session, coordinator_id: int) -> list[WarnedMember]:
    """List the running notice periods in the groups that a person coordinates, by group and start."""
    return sorted({WarnedMember(*row) for row in session.read_all(_WARNED_MEMBERS, person=coordinator_id)})


def has_bounced_since(session: Session, person_id: PersonId, since: datetime) -> bool:
    """Return whether an email to any of a person's addresses has bounced at or after a given time."""
    query = select(Account.id).where(
        Account.person_id == person_id, HAS_EMAIL_ADDRESS_CONDITION, col(Account.refused_at) >= since
    )
    return session.exec(query).first() is not None


def _select_idle(since: datetime) -> sa.Select[PersonId]:
    """Select the people who have neither been in an open group nor acted in one since a given time.

    Erased people, who have no name, are left out.
    """
    theirs = col(Membership.person_id) == Person.id
    is_open = (col(Group.status) != GroupStatus.CLOSED) | (col(Group.last_entry_at) > since)
    left_at = func.coalesce(col(Membership.ended_at), col(Membership.deactivated_at))
    was_in = sa.exists().where(
        theirs, col(Group.id) == Membership.group_id, is_open, left_at.is_(None) | (left_at > since)
    )
    acted = sa.exists().where(
        theirs,
        col(AuditEntry.group_id) == Membership.group_id,
        col(AuditEntry.actor_number) == Membership.number,
        col(AuditEntry.created_at) > since,
    )
    kept = sa.exists().where(
        col(RetentionCountdown.person_id) == Person.id,
        col(RetentionCountdown.is_keep_requested),
        col(RetentionCountdown.started_at) > since,
    )
    is_old = col(Person.name) != "", col(Person.created_at) <= since
    return select(col(Person.id)).where(*is_old, ~was_in, ~acted, ~kept)


def is_person_inactive_since(session: Session, person_id: PersonId, since: datetime) -> bool:
    """Return whether a person has been inactive since a given time, and has not asked to keep their data."""
    return session.scalar(_select_idle(since).where(col(Person.id) == person_id)) is not None


def list_person_ids_to_warn(session: Session, since: datetime, limit: int) -> list[PersonId]:
    """List the ids of up to `limit` people who have been inactive since a given time and have no countdown yet."""
    has_countdown = sa.exists().where(
        col(RetentionCountdown.person_id) == Person.id, ~col(RetentionCountdown.is_keep_requested)
    )
    query = _select_idle(since).where(~has_countdown).order_by(col(Person.id)).limit(limit)
    return list(session.scalars(query))
