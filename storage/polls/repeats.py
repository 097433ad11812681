"""Polls that come again: each poll of such a series knows how often."""

from datetime import datetime
from typing import Any

import sqlalchemy as sa
from sqlmodel import Field

from storage.db.base import KeptText, Model, moment, table
from storage.db.prepared import Statement, insert
from storage.db.query import row, rows
from storage.db.transaction import Transaction
from storage.polls.polls import POLL, PollBase


class PollRepeat(Model):
    """How often a poll comes again, by the clock of `zone`. Every other week or month is counted from `anchor`, the
    first time of the series."""

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    series: int = Field(index=True)
    """The id of its first poll."""
    rhythm: KeptText
    zone: KeptText
    anchor: datetime = moment()


class PollRepeatRow(PollRepeat, table=True):
    __tablename__ = "poll_repeat"


class NextPoll(Model):
    """The poll of a series that opens next."""

    group_id: int
    key: str
    opens_at: datetime


POLL_REPEAT = table(PollRepeatRow)
_ADD = insert(PollRepeatRow, *PollRepeat.model_fields)


def add(tx: Transaction, repeat: PollRepeat) -> None:
    tx.write(_ADD, **repeat.model_dump())


@row(PollRepeat)
def of_poll(poll_id: int) -> Statement:
    return sa.select(POLL_REPEAT).where(POLL_REPEAT.c.poll_id == poll_id)


def _rounds(poll_id: int, *columns: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """The other polls of its series."""
    own = POLL_REPEAT.alias("own")
    return (
        sa.select(*columns)
        .join_from(POLL, POLL_REPEAT, POLL_REPEAT.c.poll_id == POLL.c.id)
        .join(own, own.c.series == POLL_REPEAT.c.series)
        .where(own.c.poll_id == poll_id, POLL.c.id != poll_id)
    )


@row(NextPoll)
def next_planned(poll_id: int) -> Statement:
    """The poll of the same series that is not open yet."""
    return _rounds(poll_id, POLL.c.group_id, POLL.c.key, POLL.c.opens_at).where(POLL.c.state == "scheduled")


@rows(PollBase)
def earlier(poll_id: int, most: int) -> Statement:
    """The polls of its series before it, the newest first."""
    before = _rounds(poll_id, *POLL.c).where(POLL_REPEAT.c.poll_id < poll_id)
    return before.order_by(POLL_REPEAT.c.poll_id.desc()).limit(most)


@row(str)
def successor(poll_id: int) -> Statement:
    """The key of the next poll of its series, once that has opened."""
    later = POLL_REPEAT.c.poll_id > poll_id, POLL.c.readings != sa.literal("")
    return _rounds(poll_id, POLL.c.key).where(*later).order_by(POLL_REPEAT.c.poll_id).limit(1)
