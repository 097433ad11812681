"""Recurring polls. Each poll of a series stores the recurrence."""

from datetime import datetime

from sqlalchemy.orm import aliased
from sqlmodel import Field, col, select
from sqlmodel.sql.expression import SelectOfScalar

from bot.dates.series import Series
from storage.db.base import Model, OnUndo, RetainedText, copy_row, datetime_column, series_column
from storage.db.session import Session
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.polls.text_versions import TextVersions


class PollRecurrence(Model, table=True):
    """The series to which a poll belongs, and its time zone."""

    __tablename__ = "poll_recurrence"
    __undo__ = OnUndo.RESTORE

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    series_id: int = Field(foreign_key="poll.id", index=True)
    """The id of the first poll of the series."""
    series: Series = series_column()
    timezone: RetainedText
    usual_opens_at: datetime | None = datetime_column(default=None)
    """When this round would have opened, if it alone was moved. Later rounds follow that date, and not its new one."""
    usual_closes_at: datetime | None = datetime_column(default=None)
    is_interrupted: bool = False
    """Whether a holiday cancelled this poll and so stopped its series.

    If a change of holidays frees a date, the series continues with a copy of this poll.
    """


def with_usual_dates(poll: Poll, recurrence: PollRecurrence) -> Poll:
    """Return a round as its series planned it: an unsaved copy if it was moved, and otherwise the poll itself."""
    if recurrence.usual_opens_at is None:
        return poll
    return copy_row(poll, opens_at=recurrence.usual_opens_at, closes_at=recurrence.usual_closes_at)


def find_recurrence(session: Session, poll_id: int) -> PollRecurrence | None:
    """Return a poll's recurrence, or None if it does not recur."""
    return session.get(PollRecurrence, poll_id)


_IS_OF_POLL = col(PollRecurrence.poll_id) == Poll.id
_OWN = aliased(PollRecurrence, name="own")


def _select_others(poll_id: int) -> SelectOfScalar[Poll]:
    """Select the other polls of a poll's series."""
    query = select(Poll).join(PollRecurrence, _IS_OF_POLL).join(_OWN, col(_OWN.series_id) == PollRecurrence.series_id)
    return query.where(_OWN.poll_id == poll_id, Poll.id != poll_id)


def find_scheduled_poll(session: Session, poll_id: int) -> Poll | None:
    """Return the poll of the same series that is scheduled to open."""
    return session.exec(_select_others(poll_id).where(Poll.state == PollStatus.SCHEDULED)).first()


def find_round_cancelled_with(session: Session, poll: Poll) -> Poll | None:
    """Return the later round that was cancelled at the same time as a poll, which ended their series."""
    query = _select_others(poll.id).where(
        Poll.id > poll.id, Poll.state == PollStatus.CANCELLED, Poll.ended_at == poll.ended_at
    )
    return session.exec(query.where(Poll.text_versions == TextVersions())).first()


def list_scheduled_recurrences(session: Session, group_id: int) -> list[PollRecurrence]:
    """List the recurrence of the next round of each of a group's running series."""
    query = (
        select(PollRecurrence)
        .join(Poll, _IS_OF_POLL)
        .where(Poll.group_id == group_id, Poll.state == PollStatus.SCHEDULED)
    )
    return list(session.exec(query.order_by(col(Poll.number))))


def list_interrupted_recurrences(session: Session, group_id: int) -> list[PollRecurrence]:
    """List the recurrence of each round that a holiday has cancelled, unless its series has continued."""
    query = select(PollRecurrence).join(Poll, _IS_OF_POLL).where(col(PollRecurrence.is_interrupted))
    query = query.where(Poll.group_id == group_id, Poll.state == PollStatus.CANCELLED)
    return list(session.exec(query.order_by(col(Poll.number))))


def was_cancelled_by_holiday(session: Session, poll_id: int) -> bool:
    """Return whether a holiday cancelled a round that never opened. No other such round has a successor."""
    recurrence = find_recurrence(session, poll_id)
    if recurrence is None:
        return False
    later = _select_others(poll_id).where(PollRecurrence.poll_id > poll_id).limit(1)
    return recurrence.is_interrupted or session.exec(later).first() is not None


def list_earlier_polls(session: Session, poll_id: int, limit: int) -> list[Poll]:
    """List the earlier polls of the same series that have opened, newest first."""
    query = _select_others(poll_id).where(PollRecurrence.poll_id < poll_id, Poll.text_versions != TextVersions())
    return list(session.exec(query.order_by(col(PollRecurrence.poll_id).desc()).limit(limit)))


def find_next_poll_key(session: Session, poll_id: int) -> str | None:
    """Return the key of the next poll of the same series, once it has opened."""
    query = _select_others(poll_id).where(PollRecurrence.poll_id > poll_id, Poll.text_versions != TextVersions())
    poll = session.exec(query.order_by(col(PollRecurrence.poll_id)).limit(1)).first()
    return poll.key if poll else None
