"""Poll queries for digests and calendars. Each is one statement for the whole group."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from storage.audit import ENTRY
from storage.db.base import ReadModel, short_id_in
from storage.db.session import Session
from storage.polls.ballots import BALLOT, TURNED_OUT, TURNOUT
from storage.polls.polls import IS_WHOLE, POLL, PollBase, PollRow
from storage.polls.states import PollStatus
from storage.polls.text_versions import lists
from storage.polls.voter_rolls import ROLL


class Turnout(NamedTuple):
    """The number of people who voted, and of those who could. Each person counts once."""

    voted: int
    members: int


class VotesGiven(NamedTuple):
    """The number of votes cast by a stakeholder group."""

    stakeholder: str
    votes: int


class PollWithDeadline(PollBase, ReadModel):
    """A poll with the number of its audit entries, and the time of the newest one."""

    entries: int
    changed_at: datetime


_IS_OPEN = POLL.c.state == PollStatus.OPEN
_IS_PROPOSAL = IS_WHOLE & ~POLL.c.is_check_in


def ended(session: Session, group_id: int, since: datetime) -> list[PollRow]:
    """List the polls that closed or were cancelled after `since`, oldest first. Check-ins are left out."""
    query = select(PollRow).where(PollRow.group_id == group_id, col(PollRow.ended_at) > since, _IS_PROPOSAL)
    return list(session.exec(query.order_by(col(PollRow.ended_at), col(PollRow.number))))


def turnout(session: Session, group_id: int, since: datetime) -> Turnout:
    """Return the combined turnout of the polls that opened or ended after `since`."""
    recent = (_IS_OPEN & (POLL.c.opens_at > since)) | (POLL.c.ended_at > since)
    voted = sa.exists().where(BALLOT.c.poll_id == ROLL.c.poll_id, BALLOT.c.seat_id == ROLL.c.seat_id)
    voter = sa.case((voted | sa.exists().where(TURNED_OUT), ROLL.c.seat_id))
    query = (
        sa.select(sa.func.count(voter.distinct()), sa.func.count(ROLL.c.seat_id.distinct()))
        .join_from(ROLL, POLL, POLL.c.id == ROLL.c.poll_id)
        .where(POLL.c.group_id == group_id, recent)
    )
    return Turnout(*session.exec(query).one())


def voted(session: Session, group_id: int) -> list[VotesGiven]:
    """Count each stakeholder group's valid votes in open polls, including secret ones."""

    def select_votes(votes: sa.Table) -> sa.Select[str]:
        return (
            sa.select(ROLL.c.stakeholder)
            .join_from(POLL, votes, votes.c.poll_id == POLL.c.id)
            .join(ROLL, (ROLL.c.poll_id == votes.c.poll_id) & (ROLL.c.seat_id == votes.c.membership_id))
            .where(POLL.c.group_id == group_id, _IS_OPEN, _IS_PROPOSAL)
        )

    by_name = select_votes(BALLOT).where(lists(POLL.c.readings, BALLOT.c.digest))
    votes = sa.union_all(by_name, select_votes(TURNOUT)).subquery()
    query = sa.select(votes.c.stakeholder, sa.func.count()).group_by(votes.c.stakeholder)
    return [VotesGiven(*row) for row in session.exec(query).all()]


def with_deadline(session: Session, group_id: int, since: datetime) -> list[PollWithDeadline]:
    """List the polls whose deadline is after `since`, including cancelled ones, earliest first."""
    about_poll = (
        (ENTRY.c.group_id == POLL.c.group_id)
        & (ENTRY.c.subject == short_id_in(POLL, "P"))
        & ENTRY.c.kind.like("poll.%")
        & (ENTRY.c.kind != "poll.nudged")
    )
    query = (
        sa.select(POLL, sa.func.count().label("entry_count"), sa.func.max(ENTRY.c.at).label("changed_at"))
        .join(ENTRY, about_poll)
        .where(POLL.c.group_id == group_id, POLL.c.closes_at > since, IS_WHOLE)
        .group_by(POLL.c.id)
        .order_by(POLL.c.closes_at, POLL.c.number)
    )
    return [PollWithDeadline.model_validate(row) for row in session.exec(query).all()]
