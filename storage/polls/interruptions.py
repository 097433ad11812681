"""Noticing the time in which members could not vote, because Convenor or their platform was unavailable."""

from datetime import datetime, timedelta
from typing import Final

import sqlalchemy as sa
from sqlmodel import Field, col, select

from storage.db.base import Model, datetime_column
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.engine.outbox import JobType
from storage.groups.tables import GroupChannel, address_prefix_condition
from storage.polls.polls import IS_TOP_LEVEL_CONDITION, Poll
from storage.polls.states import PollStatus

MAX_IGNORED_OUTAGE: Final = timedelta(hours=1)
HEARTBEAT_INTERVAL: Final = timedelta(minutes=5)

RESUME_POLL_JOB: Final = JobType[Poll]("poll resume", "poll")


class Heartbeat(Model, table=True):
    """When any instance was last known to be running. The table has one row."""

    __tablename__ = "heartbeat"

    id: int = Field(primary_key=True)
    seen_at: datetime = datetime_column()


def record_heartbeat(session: Session, now: datetime) -> None:
    """Record that this instance is running."""
    session.exec(upsert(session, Heartbeat), params={"id": 1, "seen_at": now})


def resume_after_downtime(session: Session, now: datetime) -> None:
    """Schedule the open binding polls to get back the time since the last heartbeat, and record a new one."""
    seen_at = session.exec(select(Heartbeat.seen_at).where(Heartbeat.id == 1).with_for_update()).first()
    if seen_at is not None and now - seen_at > MAX_IGNORED_OUTAGE:
        _resume_polls(session, seen_at, now)
    record_heartbeat(session, now)


def resume_after_outage(session: Session, address_prefix: str, started_at: datetime, now: datetime) -> None:
    """Schedule the open binding polls of the groups on a platform to continue, now that it is available again."""
    is_affected = address_prefix_condition(col(GroupChannel.address), address_prefix)
    _resume_polls(session, started_at, now, col(Poll.group_id).in_(select(GroupChannel.group_id).where(is_affected)))


def _resume_polls(session: Session, since: datetime, now: datetime, *conditions: sa.ColumnElement[bool]) -> None:
    is_long = now - since > MAX_IGNORED_OUTAGE
    query = select(Poll).where(Poll.state == PollStatus.OPEN, col(Poll.is_binding), IS_TOP_LEVEL_CONDITION, *conditions)
    if not is_long:  # These have only waited to be counted.
        query = query.where(Poll.closes_at <= now)
    for poll in session.exec(query).all():
        if is_long:
            poll.interrupted_at = min(since, poll.interrupted_at or since)
        RESUME_POLL_JOB.schedule(session, poll, since)  # Before the notifications, which state the deadline.
