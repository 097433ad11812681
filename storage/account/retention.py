"""Retention: people who have been in no group for a long time, and the warnings before their data is erased."""

from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlmodel import col, select

from bot.i18n import Text
from bot.models.members import GroupStatus
from storage.audit import ENTRY
from storage.db.base import Model, datetime_column, personal_column, table
from storage.db.session import Session
from storage.engine import outbox
from storage.groups.tables import GROUP, MEMBERSHIP, PERSON

SWEEP: Final = "privacy sweep"
"""The kind of the daily job."""


class Forgetting(Model, table=True):
    """The countdown to a person's erasure, or their request to keep their data."""

    __tablename__ = "retention_countdown"

    person_id: int = personal_column(
        Text("warnings before your data is erased"), foreign_key="person.id", primary_key=True
    )
    is_kept: bool = False
    """Whether they asked, at the time `started_at`, to keep their data."""
    at: datetime = datetime_column()
    """When the warning was planned."""
    is_warned: bool = False
    """Whether the warning was delivered. It is also true if they have no account, and coordinators are notified."""
    days: int = 0
    """The number of days on which the job has run since. A clock that jumps ahead adds at most one."""
    counted_at: datetime = datetime_column()


FORGETTING = table(Forgetting)
WARNED = sa.select(FORGETTING.c.person_id).where(
    FORGETTING.c.person_id == sa.bindparam("person", type_=sa.Integer), ~FORGETTING.c.is_kept
)
"""The inbox query for the person's running countdown."""


def plan_sweep(session: Session, at: datetime) -> None:
    """Schedule the next sweep, replacing any other: an earlier start may have had a wrong clock."""
    outbox.cancel_jobs(session, SWEEP, "all")
    outbox.schedule_job(session, SWEEP, "all", at)


def keep(session: Session, forgetting: Forgetting) -> None:
    """Store a new countdown or request, replacing the person's earlier one."""
    session.merge(forgetting)


def drop(session: Session, person_id: int) -> None:
    """Delete a person's countdown or request."""
    session.exec(sa.delete(Forgetting).where(col(Forgetting.person_id) == person_id))


def of_person(session: Session, person_id: int) -> Forgetting | None:
    """Return a person's countdown or request."""
    return session.get(Forgetting, person_id)


def under_way(session: Session) -> list[Forgetting]:
    """List the running countdowns."""
    return list(session.exec(select(Forgetting).where(~col(Forgetting.is_kept))))


def of_group(session: Session, group_id: int, at: datetime) -> list[tuple[int, str]]:
    """List the person id and name of a group's former members whose warning was planned at a given time."""
    query = (
        sa.select(MEMBERSHIP.c.person_id, MEMBERSHIP.c.name)
        .join(FORGETTING, FORGETTING.c.person_id == MEMBERSHIP.c.person_id)
        .where(MEMBERSHIP.c.group_id == group_id, FORGETTING.c.at == at, ~FORGETTING.c.is_kept)
    )
    return [(person_id, name) for person_id, name in session.exec(query).all()]


def _select_idle(since: datetime) -> sa.Select[int]:
    """Select the people who have neither been in an open group nor acted in one since a given time.

    Erased people, who have no name, are left out.
    """
    theirs = MEMBERSHIP.c.person_id == PERSON.c.id
    is_open = (GROUP.c.stage != GroupStatus.CLOSED) | (GROUP.c.last_at > since)
    left_at = sa.func.coalesce(MEMBERSHIP.c.until, MEMBERSHIP.c.gone_at)
    was_in = sa.exists().where(
        theirs, GROUP.c.id == MEMBERSHIP.c.group_id, is_open, left_at.is_(None) | (left_at > since)
    )
    acted = sa.exists().where(
        theirs,
        ENTRY.c.group_id == MEMBERSHIP.c.group_id,
        ENTRY.c.by == MEMBERSHIP.c.number,
        ENTRY.c.at > since,
    )
    kept = sa.exists().where(
        FORGETTING.c.person_id == PERSON.c.id, FORGETTING.c.is_kept, FORGETTING.c.at > since
    )
    is_old = PERSON.c.name != "", PERSON.c.created_at <= since
    return sa.select(PERSON.c.id).where(*is_old, ~was_in, ~acted, ~kept)


def is_idle(session: Session, person_id: int, since: datetime) -> bool:
    """Return whether a person has been inactive since a given time, and has not asked to keep their data."""
    return session.scalar(_select_idle(since).where(PERSON.c.id == person_id)) is not None


def to_warn(session: Session, since: datetime, most: int) -> list[int]:
    """List the ids of up to `limit` people who have been inactive since a given time and have no countdown yet."""
    has_countdown = sa.exists().where(FORGETTING.c.person_id == PERSON.c.id, ~FORGETTING.c.is_kept)
    query = _select_idle(since).where(~has_countdown).order_by(PERSON.c.id).limit(most)
    return list(session.scalars(query))
