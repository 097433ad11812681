"""The periods for which members have said that they are away."""

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.dates.series import Breaks
from bot.domain.members import (
    GroupStatus,
)
from bot.i18n import Text
from bot.ids import MembershipId, ParticipantNumber, PersonId
from storage.db.base import (
    Model,
    OnUndo,
    datetime_column,
    personal_column,
)
from storage.db.session import Session
from storage.groups.tables import (
    CURRENT_MEMBERSHIP_INDEX_HINT,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Group,
    Membership,
)
from storage.members.memberships import get_members_by_id


class Absence(Model, table=True):
    """A period for which a member has said that they are away. Those of one membership never overlap."""

    __tablename__ = "absence"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (sa.Index("ix_absence_end", "membership_id", "ends_at"),)

    id: int = Field(default=None, primary_key=True)
    membership_id: MembershipId = personal_column(Text("absences"), foreign_key="membership.id", sa_type=sa.Integer)
    starts_at: datetime = datetime_column()
    ends_at: datetime = datetime_column()


def list_absences(session: Session, membership_id: MembershipId, now: datetime) -> list[tuple[datetime, datetime]]:
    """List the start and end of a member's absences that are not over at a given time, in order."""
    query = select(Absence).where(Absence.membership_id == membership_id, Absence.ends_at > now)
    return [(row.starts_at, row.ends_at) for row in session.exec(query.order_by(col(Absence.starts_at))).all()]


def list_person_ids(session: Session, absence_ids: Sequence[int]) -> Sequence[PersonId]:
    """List the people whose absences have these ids."""
    if not absence_ids:
        return []
    query = select(col(Membership.person_id)).join(Absence).where(col(Absence.id).in_(absence_ids))
    return session.exec(query).all()


def _is_away(now: datetime | sa.BindParameter[datetime]) -> sa.ColumnElement[bool]:
    return (
        (col(Absence.membership_id) == Membership.id) & (col(Absence.starts_at) <= now) & (col(Absence.ends_at) > now)
    )


def list_absences_of_members(session: Session, membership_ids: Sequence[MembershipId]) -> Sequence[Absence]:
    """List the past, present and future absences of a few members."""
    return session.exec(select(Absence).where(col(Absence.membership_id).in_(membership_ids))).all()


def get_current_absence_ends(session: Session, group_id: int, now: datetime) -> dict[MembershipId, datetime]:
    """Return the end of each absence in a group that is in progress at a given time, by membership id."""
    query = select(Absence.membership_id, Absence.ends_at).join(Membership, _is_away(now))
    rows = session.exec(
        query.where(Membership.group_id == group_id, CURRENT_MEMBERSHIP_INDEX_HINT, MEMBERSHIP_NOT_ENDED_CONDITION)
    ).all()
    return dict(rows)


def get_away_names(session: Session, group_id: int, now: datetime) -> dict[ParticipantNumber, str]:
    """Return the names of a group's members who are away at a given time."""
    away = get_members_by_id(session, [*get_current_absence_ends(session, group_id, now)])
    return {member.participant_number: member.name for member in away.values()}


_ABSENCES = (
    sa.select(col(Membership.group_id), col(Membership.number), col(Absence.ends_at), col(Group.holidays))
    .outerjoin_from(Membership, Absence, _is_away(sa.bindparam("now")))
    .join(Group, col(Group.id) == Membership.group_id)
    .where(
        col(Membership.person_id) == sa.bindparam("person_id"),
        MEMBERSHIP_NOT_ENDED_CONDITION,
        col(Group.status) != GroupStatus.CLOSED,
    )
)


class Availability(NamedTuple):
    """A member's absence and their group's holidays, both of which delay notifications from that group."""

    participant_number: ParticipantNumber
    away_until: datetime | None
    holidays: Breaks


def get_availability_by_group(session: Session, person_id: PersonId, now: datetime) -> dict[int, Availability]:
    """Return a person's present availability in each of their open groups, by group id."""
    rows = session.read_all(_ABSENCES, person_id=person_id, now=now)
    return {group_id: Availability(number, until, holidays) for group_id, number, until, holidays in rows}


def set_absences(
    session: Session, membership_id: MembershipId, now: datetime, periods: Iterable[tuple[datetime, datetime]]
) -> None:
    """Replace a member's absences that are not over at a given time."""
    session.exec(sa.delete(Absence).where(col(Absence.membership_id) == membership_id, col(Absence.ends_at) > now))
    session.add_all(Absence(membership_id=membership_id, starts_at=since, ends_at=until) for since, until in periods)


def get_numbers_away_between(session: Session, group_id: int, start: datetime, end: datetime) -> set[ParticipantNumber]:
    """Return which of a group's members are away at any time in a period."""
    query = (
        select(col(Membership.number))
        .join(Absence, col(Absence.membership_id) == Membership.id)
        .where(Membership.group_id == group_id, CURRENT_MEMBERSHIP_INDEX_HINT, MEMBERSHIP_NOT_ENDED_CONDITION)
        .where(Absence.starts_at < end, Absence.ends_at > start)
    )
    return set(session.exec(query))
