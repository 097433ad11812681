"""Platform outages. After one, each channel gets a single summary of the messages that became due."""

from datetime import datetime, timedelta
from itertools import groupby
from typing import Any, Final

import sqlalchemy as sa
from sqlmodel import Field, col, delete, func, select, update

from bot.addresses import ChannelRef
from bot.frozen import frozen
from bot.ports import MISSED, Outage
from storage.db.base import Model, StoredText, datetime_column, table
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.engine.outbox import (
    IS_CARD,
    IS_UNSENT,
    OUTBOX,
    REMOVED,
    OutboxRow,
    OutboxState,
    TimerRow,
    enqueue_card,
)
from storage.groups.tables import CHANNEL, IS_COORDINATOR, MEMBERSHIP, begins, in_own_groups

SHORTEST, LONGEST = 2, 300
"""The first and the maximum delay before a platform is tried again, in seconds."""


class OutageRow(Model, table=True):
    """A current outage. `address_prefix` is the prefix of the affected addresses, such as "discord:" or "slack:T1/"."""

    __tablename__ = "outage"

    place: StoredText = Field(primary_key=True)
    since: datetime = datetime_column()
    tried_at: datetime = datetime_column()
    pause: int
    """Seconds from `tried_at` until the next attempt."""
    why: StoredText


OUTAGE: Final = table(OutageRow)
_CURRENT = sa.select(OUTAGE).order_by(OUTAGE.c.since)  # The dispatcher runs it after each command.


_POSTPONE_MESSAGES = (
    sa.update(OUTBOX)
    .where(begins(OUTBOX.c.address, sa.bindparam("prefix", type_=sa.String)))
    .where(OUTBOX.c.state == OutboxState.PENDING, OUTBOX.c.not_before < sa.bindparam("until"))
    .values(not_before=sa.bindparam("until"))
)


def _make_outage(row: sa.Row[*tuple[Any, ...]]) -> Outage:
    address_prefix, started_at, tried_at, delay_seconds, reason = row
    return Outage(address_prefix, started_at, tried_at, tried_at + timedelta(seconds=delay_seconds), reason)


def present(session: Session) -> list[Outage]:
    """List the current outages, oldest first."""
    return [_make_outage(row) for row in session.exec(_CURRENT).all()]


def begin(session: Session, place: str, why: str, began: datetime, at: datetime) -> Outage:
    """Record that an attempt which started at `started_at` has failed, and postpone the platform's messages.

    Each failure doubles the delay. Concurrent attempts count as one.
    """
    known = next((outage for outage in present(session) if outage.place == place), None)
    if known is not None and known.tried_at >= began:
        return known
    since, delay_seconds = at, SHORTEST
    if known is not None:
        since, delay_seconds = known.since, min(2 * (known.until - known.tried_at).seconds, LONGEST)
    # An upsert, because another instance may be recording the same outage.
    session.exec(
        upsert(session, OutageRow),
        params={
            "address_prefix": place,
            "started_at": since,
            "tried_at": at,
            "delay_seconds": delay_seconds,
            "reason": why[:500],
        },
    )
    until = at + timedelta(seconds=delay_seconds)
    session.exec(_POSTPONE_MESSAGES, params={"prefix": place, "until": until})
    return Outage(place, since, at, until, why)


def end(session: Session, place: str, tried_at: datetime) -> None:
    """End an outage, unless another attempt has failed since `tried_at`."""
    session.exec(delete(OutageRow).where(col(OutageRow.place) == place, col(OutageRow.tried_at) == tried_at))


# Outage summaries


def gather(session: Session, place: str, at: datetime) -> None:
    """Replace the due messages of each channel by one summary, if there are several.

    Cards are left alone, because they show the current state. So are private messages, deletions, and messages that
    may already have arrived.
    """
    due = select(OutboxRow.address, OutboxRow.id).where(
        begins(OUTBOX.c.address, place),
        OutboxRow.state == OutboxState.PENDING,
        ~col(OutboxRow.card),
        OutboxRow.kind != REMOVED,
        col(OutboxRow.doubted_at).is_(None),
        OutboxRow.not_before <= at,
    )
    rows = session.exec(due.order_by(OutboxRow.address, col(OutboxRow.id))).all()
    for address, messages in groupby(rows, key=lambda row: row[0]):
        if ChannelRef.parse(address).is_private:
            continue
        ids = [message_id for _, message_id in messages]
        known = _find_unsent_summary(session, address)
        if known is None and len(ids) == 1:
            continue
        subject = known or at.isoformat()
        session.exec(
            update(OutboxRow)
            .where(col(OutboxRow.id).in_(ids))
            .values(state=OutboxState.LISTED, summary_subject=subject)
        )
        enqueue_card(session, MISSED, subject, address, at)
    session.write_deferred()


def _find_unsent_summary(session: Session, address: str) -> str | None:
    query = select(OutboxRow.subject).where(
        OutboxRow.kind == MISSED,
        OutboxRow.address == address,
        OutboxRow.state == OutboxState.PENDING,
        OutboxRow.posted == "",
    )
    return session.exec(query.limit(1)).first()


def missed(session: Session, address: str, subject: str) -> list[tuple[str, str]]:
    """List the kind and subject of the messages in a summary, without duplicates and oldest first."""
    query = (
        select(OutboxRow.kind, OutboxRow.subject)
        .where(
            OutboxRow.address == address, OutboxRow.state == OutboxState.LISTED, OutboxRow.listed == subject
        )
        .group_by(OutboxRow.kind, OutboxRow.subject)
        .order_by(func.min(OutboxRow.id))
    )
    return [(kind, subject) for kind, subject in session.exec(query).all()]


@frozen
class Backlog:
    """The numbers of queued messages and of dead letters, and the due time of the earliest job."""

    waiting: int
    parked: int
    stuck: int
    """The dead letters that are older than a given time."""
    timer: datetime | None


def backlog(session: Session, before: datetime) -> Backlog:
    """Measure the job queue. Messages that were given up by `before` count as stuck."""
    queued = select(func.count()).where(col(OutboxRow.state).in_((OutboxState.PENDING, OutboxState.SENDING)))
    dead_letters = select(func.count()).where(OutboxRow.state == OutboxState.PARKED)
    stuck = dead_letters.where(OutboxRow.not_before <= before)
    next_job_at = select(func.min(TimerRow.due_at))
    query = sa.select(*(figure.scalar_subquery() for figure in (queued, dead_letters, stuck, next_job_at)))
    return Backlog(*session.exec(query).one())


def forget(session: Session, before: datetime) -> None:
    """Purge the summaries that were sent before a given time, and the messages that they replaced."""
    is_summary = col(OutboxRow.kind) == MISSED, IS_CARD
    is_old = col(OutboxRow.not_before) < before
    # With `state = 'sent'`, SQLite would choose an index that reads every card.
    session.exec(delete(OutboxRow).where(*is_summary, ~IS_UNSENT, is_old))
    is_orphan = col(OutboxRow.listed).not_in(select(OutboxRow.subject).where(*is_summary))
    session.exec(delete(OutboxRow).where(col(OutboxRow.state) == OutboxState.LISTED, is_old, is_orphan))


# Notifying coordinators


IN_OWN_GROUPS: Final = in_own_groups(CHANNEL, IS_COORDINATOR).join(
    OUTAGE, begins(CHANNEL.c.channel, OUTAGE.c.place)
)
"""The inbox query for outages in the groups that the person coordinates."""


def of_coordinator(session: Session, person_id: int) -> list[Outage]:
    """List the outages that affect the groups a person coordinates, oldest first."""
    own = sa.select(CHANNEL.c.channel).join(MEMBERSHIP, MEMBERSHIP.c.group_id == CHANNEL.c.group_id)
    concerned = own.where(
        MEMBERSHIP.c.person_id == person_id, IS_COORDINATOR, begins(CHANNEL.c.channel, OUTAGE.c.place)
    )
    return [_make_outage(row) for row in session.exec(_CURRENT.where(concerned.exists())).all()]
