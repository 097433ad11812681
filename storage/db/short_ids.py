"""Counters for short ids such as `P-1` and `D-4`. Each group has one for each kind, and numbers are never reused."""

from sqlmodel import Field

from storage.db.base import Model, OnUndo, RetainedText
from storage.db.session import Session
from storage.db.upsert import insert_or_increment, upsert

RESTORE_ROUNDING_STEP = 100
MIN_NUMBERS_SKIPPED = 50


class ShortIdCounter(Model, table=True):
    """The last number given to an entity of one kind in one group."""

    __tablename__ = "short_id_counter"
    __undo__ = OnUndo.KEEP

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    kind: RetainedText = Field(primary_key=True)
    last_number: int


def skip_numbers_after_restore(session: Session, group_id: int, kind: str) -> None:
    """Advance a counter to the next hundred, skipping at least `MIN_NUMBERS_SKIPPED` numbers.

    After a restore, numbers may be in use that the backup does not know.
    """
    used = allocate_number(session, group_id, kind) - 1
    last_number = ((used + MIN_NUMBERS_SKIPPED) // RESTORE_ROUNDING_STEP + 1) * RESTORE_ROUNDING_STEP
    session.exec(
        upsert(session, ShortIdCounter), params={"group_id": group_id, "kind": kind, "last_number": last_number}
    )


def allocate_number(session: Session, group_id: int, kind: str) -> int:
    """Allocate the next number of a kind, starting at 1. The caller must hold the group's lock."""
    first = {"group_id": group_id, "kind": kind, "last_number": 1}
    number: int = session.exec(insert_or_increment(session, ShortIdCounter, "last_number"), params=first).scalar_one()
    return number


def get_next_number(session: Session, group_id: int, kind: str) -> int:
    """Return the number that `allocate_number` would give now, without reserving it."""
    counter = session.get(ShortIdCounter, (group_id, kind))
    return counter.last_number + 1 if counter else 1
