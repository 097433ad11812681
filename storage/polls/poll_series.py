"""Recurring polls. Each poll of a series stores the recurrence."""

from datetime import datetime

from sqlmodel import Field, col, select
from sqlmodel.sql.expression import SelectOfScalar

from storage.db.base import Model, StoredText, datetime_column, table
from storage.db.session import Session
from storage.polls.polls import PollRow
from storage.polls.states import PollStatus


class PollRepeat(Model, table=True):
    """The recurrence of a poll, in its time zone. Intervals are counted from `anchor`, the first occurrence."""

    __tablename__ = "poll_recurrence"

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    series: int = Field(index=True)
    """The id of the first poll of the series."""
    rhythm: StoredText
    zone: StoredText
    anchor: datetime = datetime_column()


POLL_REPEAT = table(PollRepeat)


def of_poll(session: Session, poll_id: int) -> PollRepeat | None:
    """Return a poll's recurrence, or None if it does not recur."""
    return session.get(PollRepeat, poll_id)


_OWN = POLL_REPEAT.alias("own")


def _select_others(poll_id: int) -> SelectOfScalar[PollRow]:
    """Select the other polls of a poll's series."""
    query = select(PollRow).join(PollRepeat).join(_OWN, _OWN.c.series == PollRepeat.series)
    return query.where(_OWN.c.poll_id == poll_id, PollRow.id != poll_id)


def next_planned(session: Session, poll_id: int) -> PollRow | None:
    """Return the poll of the same series that is scheduled to open."""
    return session.exec(_select_others(poll_id).where(PollRow.state == PollStatus.SCHEDULED)).first()


def earlier(session: Session, poll_id: int, most: int) -> list[PollRow]:
    """List the earlier polls of the same series, newest first."""
    query = _select_others(poll_id).where(PollRepeat.poll_id < poll_id)
    return list(session.exec(query.order_by(col(PollRepeat.poll_id).desc()).limit(most)))


def successor(session: Session, poll_id: int) -> str | None:
    """Return the key of the next poll of the same series, once it has opened."""
    query = _select_others(poll_id).where(PollRepeat.poll_id > poll_id, PollRow.readings != "")
    poll = session.exec(query.order_by(col(PollRepeat.poll_id)).limit(1)).first()
    return poll.key if poll else None
