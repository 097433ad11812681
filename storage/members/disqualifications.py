"""People who cannot be appointed to an office for a time, because that would reverse a vote."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.i18n import Text
from bot.models.members import Role
from storage.db.base import Model, datetime_column, enum, personal_column, table
from storage.db.session import Session
from storage.groups.tables import MEMBERSHIP, PERSON


class DisqualificationRow(Model, table=True):
    """A bar on appointing the holder of a membership to `role` or a higher one.

    It applies to the person, so leaving and joining again does not lift it.
    """

    __tablename__ = "disqualification"

    id: int | None = Field(default=None, primary_key=True)
    seat_id: int = personal_column(
        Text("offices that only a vote can give back to you"),
        kept=True,
        foreign_key="membership.id",
        index=True,
    )
    role: Role = enum(Role)
    until: datetime = datetime_column()


DISQUALIFICATION = table(DisqualificationRow)
_OWN = MEMBERSHIP.alias("own_membership")


def _select_seats(group_id: object, person_id: object) -> sa.Select[int]:
    own = sa.select(_OWN.c.id).where(_OWN.c.person_id == person_id, _OWN.c.group_id == group_id)
    return own.correlate_except(_OWN)


def is_disqualified(now: datetime) -> sa.Exists:
    """Return the condition that the holder of a `MEMBERSHIP` row is disqualified from any office."""
    own = DISQUALIFICATION.c.seat_id.in_(_select_seats(MEMBERSHIP.c.group_id, MEMBERSHIP.c.person_id))
    return sa.exists().where(own, DISQUALIFICATION.c.until > now)


def add(session: Session, seat_id: int, role: Role, until: datetime) -> None:
    """Disqualify the holder of a membership."""
    session.add(DisqualificationRow(seat_id=seat_id, role=role, until=until))


def lift(session: Session, group_id: int, person_id: int, role: str) -> None:
    """Lift a person's disqualification from one office."""
    own = col(DisqualificationRow.seat_id).in_(_select_seats(group_id, person_id))
    session.exec(sa.delete(DisqualificationRow).where(own, col(DisqualificationRow.role) == role))


def find_end(session: Session, group_id: int, person_id: int, role: Role, now: datetime) -> datetime | None:
    """Return when a person can next be appointed to a role, or None if they can be now."""
    own = col(DisqualificationRow.seat_id).in_(_select_seats(group_id, person_id))
    return _find_latest(session, own, role, now)


def find_end_for_erased(session: Session, group_id: int, role: Role, now: datetime) -> datetime | None:
    """Return until when any erased member of a group is disqualified from a role, or None if none is."""
    members = sa.select(MEMBERSHIP.c.id).join(PERSON, PERSON.c.id == MEMBERSHIP.c.person_id)
    erased = col(DisqualificationRow.seat_id).in_(
        members.where(MEMBERSHIP.c.group_id == group_id, PERSON.c.name == "")
    )
    return _find_latest(session, erased, role, now)


def _find_latest(
    session: Session, whose: sa.ColumnElement[bool], role: Role, now: datetime
) -> datetime | None:
    current = session.exec(select(DisqualificationRow).where(whose, DisqualificationRow.until > now)).all()
    return max((row.until for row in current if row.role.rank <= role.rank), default=None)
