"""People who cannot be appointed to an office for a time, because that would reverse a vote."""

from collections.abc import Iterable
from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field

from bot.people import Role
from bot.text import Text
from storage.db.base import KeptText, Model, moment, personal, table
from storage.db.prepared import Statement, insert
from storage.db.query import rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import PERSON, SEAT


class DisqualificationRow(Model, table=True):
    """A bar on appointing the holder of a membership to `role` or a higher one.

    It applies to the person, so leaving and joining again does not lift it.
    """

    __tablename__ = "disqualification"

    id: int | None = Field(default=None, primary_key=True)
    seat_id: int = personal(
        Text("offices that only a vote can give back to you"), kept=True, foreign_key="seat.id", index=True
    )
    role: KeptText
    until: datetime = moment()


DISQUALIFICATION = table(DisqualificationRow)
_ADD = insert(DisqualificationRow, "seat_id", "role", "until")
_OWN = SEAT.alias("own_seat")


def _select_seats(group_id: object, person_id: object) -> sa.Select[int]:
    own = sa.select(_OWN.c.id).where(_OWN.c.person_id == person_id, _OWN.c.group_id == group_id)
    return own.correlate_except(_OWN)


def is_disqualified(now: datetime) -> sa.Exists:
    """Return the condition that the holder of a `SEAT` row is disqualified from any office."""
    own = DISQUALIFICATION.c.seat_id.in_(_select_seats(SEAT.c.group_id, SEAT.c.person_id))
    return sa.exists().where(own, DISQUALIFICATION.c.until > now)


def add(tx: Transaction, seat_id: int, role: Role, until: datetime) -> None:
    """Disqualify the holder of a membership."""
    tx.write(_ADD, seat_id=seat_id, role=role.value, until=until)


@writes
def lift(group_id: int, person_id: int, role: str) -> Statement:
    """Lift a person's disqualification from one office."""
    own = DISQUALIFICATION.c.seat_id.in_(_select_seats(group_id, person_id))
    return sa.delete(DISQUALIFICATION).where(own, DISQUALIFICATION.c.role == role)


@rows(tuple)
def _list_current(group_id: int, person_id: int, now: datetime) -> Statement:
    own = DISQUALIFICATION.c.seat_id.in_(_select_seats(group_id, person_id))
    query = sa.select(DISQUALIFICATION.c.role, DISQUALIFICATION.c.until)
    return query.where(own, DISQUALIFICATION.c.until > now)


@rows(tuple)
def _list_erased(group_id: int, now: datetime) -> Statement:
    return (
        sa.select(DISQUALIFICATION.c.role, DISQUALIFICATION.c.until)
        .join_from(DISQUALIFICATION, SEAT, SEAT.c.id == DISQUALIFICATION.c.seat_id)
        .join(PERSON, PERSON.c.id == SEAT.c.person_id)
        .where(SEAT.c.group_id == group_id, PERSON.c.name == sa.literal(""), DISQUALIFICATION.c.until > now)
    )


def find_end(tx: Transaction, group_id: int, person_id: int, role: Role, now: datetime) -> datetime | None:
    """Return when a person can next be appointed to a role, or None if they can be now."""
    return _find_latest(_list_current(tx, group_id, person_id, now), role)


def find_end_for_erased(tx: Transaction, group_id: int, role: Role, now: datetime) -> datetime | None:
    """Return until when any erased member of a group is disqualified from a role, or None if none is."""
    return _find_latest(_list_erased(tx, group_id, now), role)


def _find_latest(current: Iterable[tuple[str, datetime]], role: Role) -> datetime | None:
    return max((until for barred, until in current if Role(barred).rank <= role.rank), default=None)
