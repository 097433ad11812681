"""Counters for short ids such as `P-1` and `D-4`. Each group has one for each kind, and numbers are never reused."""

from sqlmodel import Field

from storage.db.base import Model, RetainedText, get_table
from storage.db.session import Session

RESTORE_ROUNDING_STEP, MIN_NUMBERS_SKIPPED = 100, 50


class ShortIdCounter(Model, table=True):
    """The last number given to an entity of one kind in one group."""

    __tablename__ = "short_id_counter"

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    kind: RetainedText = Field(primary_key=True)
    last_number: int


SHORT_ID_COUNTER_TABLE = get_table(ShortIdCounter)


def _get_counter(session: Session, group_id: int, kind: str) -> ShortIdCounter:
    counter = session.get(ShortIdCounter, (group_id, kind))
    if counter is None:
        counter = ShortIdCounter(group_id=group_id, kind=kind, last_number=0)
        session.add(counter)
    return counter


def skip_numbers_after_restore(session: Session, group_id: int, kind: str) -> None:
    """Advance a counter to the next hundred, skipping at least `MIN_NUMBERS_SKIPPED` numbers.

    After a restore, numbers may be in use that the backup does not know.
    """
    counter = _get_counter(session, group_id, kind)
    counter.last_number = (
        (counter.last_number + MIN_NUMBERS_SKIPPED) // RESTORE_ROUNDING_STEP + 1
    ) * RESTORE_ROUNDING_STEP


def allocate_number(session: Session, group_id: int, kind: str) -> int:
    """Allocate the next number of a kind, starting at 1. The caller must hold the group's lock."""
    counter = _get_counter(session, group_id, kind)
    counter.last_number += 1
    return counter.last_number
