"""People who have been in no group for a long time, and whether they were warned that their data will be erased."""

from datetime import datetime
from typing import Any, Final

import sqlalchemy as sa

from bot.people import Stage
from bot.text import Text
from storage import outbox
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement, upsert
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import GROUP, PERSON, SEAT
from storage.record import ENTRY

SWEEP: Final = "privacy sweep"
"""The timer of each day."""


class Forgetting(Model):
    person_id: int = personal(
        Text("warnings before your data is erased"), foreign_key="person.id", primary_key=True
    )
    is_kept: bool = False
    """They want their data kept, and said so `at`."""
    at: datetime = moment()
    """When the warning was planned."""
    is_warned: bool = False
    """It has arrived. Or there is nowhere to send it, and coordinators are told."""
    days: int = 0
    """On so many days since then the timer has run. A clock that leaps ahead adds one at most."""
    counted_at: datetime = moment()


class ForgettingRow(Forgetting, table=True):
    __tablename__ = "forgetting"


FORGETTING = table(ForgettingRow)
WARNED = sa.select(FORGETTING.c.person_id).where(
    FORGETTING.c.person_id == sa.bindparam("person", type_=sa.Integer), ~FORGETTING.c.is_kept
)
"""For `Overview.sought`."""
_PUT = upsert(
    ForgettingRow, ("person_id",), *(name for name in Forgetting.model_fields if name != "person_id")
)


def plan_sweep(tx: Transaction, at: datetime) -> None:
    """The only one. An earlier start may have planned one by a wrong clock."""
    outbox.cancel_timers(tx, SWEEP, "all")
    outbox.add_timer(tx, SWEEP, "all", at)


def keep(tx: Transaction, forgetting: Forgetting) -> None:
    tx.write(_PUT, **dict(forgetting))


@writes
def drop(person_id: int) -> Statement:
    return sa.delete(FORGETTING).where(FORGETTING.c.person_id == person_id)


@row(Forgetting)
def of_person(person_id: int) -> Statement:
    return sa.select(FORGETTING).where(FORGETTING.c.person_id == person_id)


@rows(Forgetting)
def under_way() -> Statement:
    return sa.select(FORGETTING).where(~FORGETTING.c.is_kept)


@rows(tuple)
def of_group(group_id: int, at: datetime) -> Statement:
    """Id and name of those who were in the group, and whose warning was planned `at`."""
    theirs = SEAT.c.person_id == FORGETTING.c.person_id, SEAT.c.group_id == group_id
    due = FORGETTING.c.at == at, ~FORGETTING.c.is_kept
    return sa.select(SEAT.c.person_id, SEAT.c.name).where(*theirs, *due)


def _idle(since: Any) -> sa.Select[int]:
    """People who have been in no open group `since` then, and have done nothing in one from outside. Who was erased
    has no name."""
    theirs = SEAT.c.person_id == PERSON.c.id
    is_open = (GROUP.c.stage != sa.literal(Stage.CLOSED.value)) | (GROUP.c.last_at > since)
    left_at = sa.func.coalesce(SEAT.c.until, SEAT.c.gone_at)
    was_in = sa.exists().where(
        theirs, GROUP.c.id == SEAT.c.group_id, is_open, left_at.is_(None) | (left_at > since)
    )
    acted = sa.exists().where(
        theirs, ENTRY.c.group_id == SEAT.c.group_id, ENTRY.c.by == SEAT.c.number, ENTRY.c.at > since
    )
    kept = sa.exists().where(
        FORGETTING.c.person_id == PERSON.c.id, FORGETTING.c.is_kept, FORGETTING.c.at > since
    )
    is_old = PERSON.c.name != sa.literal(""), PERSON.c.created_at <= since
    return sa.select(PERSON.c.id).where(*is_old, ~was_in, ~acted, ~kept)


@row(int)
def is_idle(person_id: int, since: datetime) -> Statement:
    return _idle(since).where(PERSON.c.id == person_id)


@rows(int)
def to_warn(since: datetime, most: int) -> Statement:
    is_under_way = sa.exists().where(FORGETTING.c.person_id == PERSON.c.id, ~FORGETTING.c.is_kept)
    return _idle(since).where(~is_under_way).order_by(PERSON.c.id).limit(most)
