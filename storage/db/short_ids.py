"""Counters for short ids such as `P-1` and `D-4`. Each group has one for each kind, and numbers are never reused."""

from sqlmodel import Field

from storage.db.base import Model, StoredText, table
from storage.db.session import Session

HUNDRED, ROOM = 100, 50


class NumberRow(Model, table=True):
    """The last number given to an entity of one kind in one group."""

    __tablename__ = "short_id_counter"

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    kind: StoredText = Field(primary_key=True)
    last: int


NUMBER = table(NumberRow)


def _get_counter(session: Session, group_id: int, kind: str) -> NumberRow:
    counter = session.get(NumberRow, (group_id, kind))
    if counter is None:
        counter = NumberRow(group_id=group_id, kind=kind, last=0)
        session.add(counter)
    return counter


def skip(session: Session, group_id: int, kind: str) -> None:
    """Advance a counter to the next hundred, skipping at least `MIN_SKIP` numbers.

    After a restore, numbers may be in use that the backup does not know.
    """
    counter = _get_counter(session, group_id, kind)
    counter.last = ((counter.last + ROOM) // HUNDRED + 1) * HUNDRED


def next_number(session: Session, group_id: int, kind: str) -> int:
    """Allocate the next number of a kind, starting at 1. The caller must hold the group's lock."""
    counter = _get_counter(session, group_id, kind)
    counter.last += 1
    return counter.last
