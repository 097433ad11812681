"""Statements of interest, in general or for one poll, and polls that were reassigned because of one.

A statement is an audit entry, and its text is a personal value that can be erased. Newer statements supersede older
ones, which are kept.
"""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.frozen import frozen
from bot.i18n import Text
from bot.models.members import Role
from storage.audit import ENTRY, personal_text_column
from storage.db.base import Model, personal_column, short_id_in, table
from storage.db.session import Session
from storage.groups.tables import GROUP, IS_ACTIVE, IS_CURRENT, MEMBERSHIP, in_own_groups
from storage.members.memberships import name_column
from storage.polls.polls import POLL, QUESTION


class StatementRow(Model, table=True):
    """Marks the audit entry `seq` as a participant's statement about a poll, or in general if `poll_id` is None."""

    __tablename__ = "interest_statement"

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    seq: int = Field(primary_key=True)
    participant: int = personal_column(Text("statements of interest"), kept=True)
    poll_id: int | None = Field(default=None, foreign_key="poll.id", index=True)


class HandoverRow(Model, table=True):
    """The reassignment of a poll from one facilitator to another."""

    __tablename__ = "poll_reassignment"

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    seq: int = Field(primary_key=True)
    """Its audit entry."""
    giver: int = personal_column(Text("polls that were handed over"), kept=True)
    taker: int = personal_column(kept=True)


STATEMENT = table(StatementRow)
HANDOVER = table(HandoverRow)


@frozen
class ConflictedPoll:
    """A poll in which somebody who could determine its outcome has declared an interest."""

    group_id: int
    group: str
    key: str
    short: str
    question: str


class Handover(NamedTuple):
    """The numbers and names of the participants who gave and took over a poll."""

    giver: int
    giver_name: str
    taker: int
    taker_name: str


# Statements


def declare(session: Session, group_id: int, seq: int, participant: int, poll_id: int | None) -> None:
    """Mark the audit entry `seq` as a participant's statement."""
    session.add(StatementRow(group_id=group_id, seq=seq, participant=participant, poll_id=poll_id))


def last(session: Session, group_id: int, participant: int, poll_id: int | None) -> str | None:
    """Return a participant's latest statement about a poll, or in general if `poll_id` is None.

    The text is empty if it was erased, and None if they never made one.
    """
    if session.writes:
        session.write_deferred()  # The audit entry may belong to this batch.
    # `IS NULL` could make SQLite read the general statements of all groups through the index on polls.
    is_about = sa.func.coalesce(STATEMENT.c.poll_id, 0) == (poll_id or 0)
    query = (
        sa.select(personal_text_column(STATEMENT.c.group_id, STATEMENT.c.seq, "statement"))
        .where(STATEMENT.c.group_id == group_id, STATEMENT.c.participant == participant, is_about)
        .order_by(STATEMENT.c.seq.desc())
    )
    return session.scalars(query.limit(1)).first()


def since(session: Session, group_id: int, participant: int, moment: datetime) -> int:
    """Count the statements that a participant made after a given time."""
    entry = (ENTRY.c.group_id == STATEMENT.c.group_id) & (ENTRY.c.seq == STATEMENT.c.seq)
    theirs = STATEMENT.c.group_id == group_id, STATEMENT.c.participant == participant
    query = sa.select(sa.func.count()).join_from(STATEMENT, ENTRY, entry).where(*theirs, ENTRY.c.at > moment)
    return session.scalars(query).one()


def in_general(session: Session, group_id: int) -> bool:
    """Return whether any current member has made a general statement."""
    is_author = (
        (MEMBERSHIP.c.group_id == STATEMENT.c.group_id)
        & (MEMBERSHIP.c.number == STATEMENT.c.participant)
        & IS_CURRENT
    )
    query = select(StatementRow.seq).join(MEMBERSHIP, is_author)
    query = query.where(StatementRow.group_id == group_id, col(StatementRow.poll_id).is_(None))
    return session.exec(query.limit(1)).first() is not None


_DECLARED = select(StatementRow.participant).where(StatementRow.poll_id == sa.bindparam("poll_id")).distinct()


def declared(session: Session, poll_id: int) -> list[int]:
    """List the participants who have declared an interest in a poll."""
    return list(session.exec(_DECLARED, params={"poll_id": poll_id}))


_IS_CONFLICTED = sa.exists().where(
    STATEMENT.c.poll_id == POLL.c.id, STATEMENT.c.participant == MEMBERSHIP.c.number
)


def declared_parts(session: Session, whole_id: int, participant: int) -> list[str]:
    """List the item numbers of a multipart poll in which a participant has an interest. "" is the poll itself."""
    within = (POLL.c.id == whole_id) | (POLL.c.part_of == whole_id)
    theirs = sa.exists().where(STATEMENT.c.poll_id == POLL.c.id, STATEMENT.c.participant == participant)
    query = sa.select(POLL.c.part).where(within, theirs)
    return list(session.scalars(query))


OF_OPEN_POLLS = in_own_groups(POLL, POLL.c.ended_at.is_(None), _IS_CONFLICTED)
"""The inbox query for unfinished polls in which the person has declared an interest."""


# Reassigned polls


_MANAGES = (POLL.c.opener == MEMBERSHIP.c.number) | MEMBERSHIP.c.role.in_(
    (Role.FACILITATOR, Role.COORDINATOR)
)
_HAS_HANDED_OVER = sa.exists().where(HANDOVER.c.poll_id == POLL.c.id, HANDOVER.c.giver == MEMBERSHIP.c.number)
_TO_HAND_OVER = (
    sa.select(POLL.c.group_id, GROUP.c.name, POLL.c.key, short_id_in(POLL, "P"), QUESTION)
    .join_from(MEMBERSHIP, POLL, POLL.c.group_id == MEMBERSHIP.c.group_id)
    .join(GROUP, GROUP.c.id == POLL.c.group_id)
    .where(
        MEMBERSHIP.c.person_id == sa.bindparam("person_id"), IS_ACTIVE, _MANAGES, POLL.c.ended_at.is_(None)
    )
    .where(_IS_CONFLICTED, ~_HAS_HANDED_OVER)
    .order_by(POLL.c.closes_at, POLL.c.id)
)


def to_hand_over(session: Session, person_id: int) -> list[ConflictedPoll]:
    """List the open polls that a person should reassign, because they have declared an interest in them."""
    return [
        ConflictedPoll(*row) for row in session.exec(_TO_HAND_OVER, params={"person_id": person_id}).all()
    ]


def hand_over(session: Session, poll_id: int, seq: int, giver: int, taker: int) -> None:
    """Record that one participant reassigned a poll to another in the audit entry `seq`."""
    session.add(HandoverRow(poll_id=poll_id, seq=seq, giver=giver, taker=taker))


_HANDOVERS = (
    sa.select(
        HANDOVER.c.giver,
        name_column(POLL.c.group_id, HANDOVER.c.giver),
        HANDOVER.c.taker,
        name_column(POLL.c.group_id, HANDOVER.c.taker),
    )
    .join_from(HANDOVER, POLL)
    .where(HANDOVER.c.poll_id == sa.bindparam("poll_id"))
    .order_by(HANDOVER.c.seq)
)


def handovers(session: Session, poll_id: int) -> list[Handover]:
    """List the reassignments of a poll, in order."""
    return [Handover(*row) for row in session.exec(_HANDOVERS, params={"poll_id": poll_id}).all()]


# Built once, because the inbox runs it.
_HANDED_TO = (
    sa.select(POLL.c.key)
    .join_from(HANDOVER, POLL)
    .join(MEMBERSHIP, (MEMBERSHIP.c.group_id == POLL.c.group_id) & (MEMBERSHIP.c.number == HANDOVER.c.taker))
    .where(MEMBERSHIP.c.person_id == sa.bindparam("person_id"), POLL.c.ended_at.is_(None))
    .distinct()
)


def handed_to(session: Session, person_id: int) -> list[str]:
    """List the keys of the unfinished polls that were reassigned to a person."""
    return list(session.scalars(_HANDED_TO, {"person_id": person_id}))
