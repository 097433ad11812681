"""Earlier states of memberships, from which the voter roll of a past day is reconstructed."""

from datetime import datetime, timedelta
from typing import Final

import sqlalchemy as sa
from sqlmodel import Field

from bot.people import Role
from bot.text import Text
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement
from storage.db.query import writes
from storage.db.transaction import Transaction
from storage.groups.tables import SEAT

RECORD_PERIOD: Final = timedelta(days=14)
"""How long before voting begins the roll of a vote about an office is taken (its record date)."""


class VoterHistoryRow(Model, table=True):
    """The state of a membership immediately before it changed at `changed_at`."""

    __tablename__ = "voter_history"

    id: int | None = Field(default=None, primary_key=True)
    seat_id: int = personal(Text("recent changes to your membership"), foreign_key="seat.id", index=True)
    changed_at: datetime = moment()
    had_vote: bool
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    affiliation: str = personal()


VOTER_HISTORY = table(VoterHistoryRow)


def has_vote(seat: sa.FromClause) -> sa.ColumnElement[bool]:
    """Return the condition that a membership carries a vote."""
    return seat.c.votes & ~seat.c.pending & (seat.c.role != sa.literal(Role.OBSERVER.value))


def save_state(tx: Transaction, seat_id: int, now: datetime) -> None:
    """Save the current state of a membership that is about to change."""
    _delete_expired(tx, seat_id, now - RECORD_PERIOD)
    _copy_state(tx, seat_id, now)


@writes
def _delete_expired(seat_id: int, before: datetime) -> Statement:
    expired = VOTER_HISTORY.c.seat_id == seat_id, VOTER_HISTORY.c.changed_at < before
    return sa.delete(VOTER_HISTORY).where(*expired)


@writes
def _copy_state(seat: int, now: datetime) -> Statement:
    state = {
        "seat_id": SEAT.c.id,
        "changed_at": sa.type_coerce(now, VOTER_HISTORY.c.changed_at.type),
        "had_vote": has_vote(SEAT),
        "stakeholder_id": SEAT.c.stakeholder_id,
        "affiliation": SEAT.c.affiliation,
    }
    query = sa.select(*state.values()).where(SEAT.c.id == seat)
    return sa.insert(VOTER_HISTORY).from_select(list(state), query, include_defaults=False)
