"""Declared interests, and the polls that were reassigned because of one."""

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.domain.disclosures import DisclosureQuestion
from bot.domain.members import Role
from bot.i18n import Text
from bot.ids import ParticipantNumber, PersonId
from storage.db.base import Model, participant_key, participant_relationship, personal_column
from storage.db.session import Session
from storage.disclosures import IS_GENERAL_CONDITION, Disclosure
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Membership,
    Participant,
    select_rows_in_person_groups,
)
from storage.polls.polls import Poll


class PollReassignment(Model, table=True):
    """The reassignment of a poll from one facilitator to another."""

    __tablename__ = "poll_reassignment"
    __table_args__ = (participant_key("from_number"), participant_key("to_number"))

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    seq: int = Field(primary_key=True)
    """Its audit entry."""
    group_id: int
    from_number: ParticipantNumber = personal_column(
        Text("polls reassigned to or from you"), survives_erasure=True, sa_type=sa.Integer
    )
    to_number: ParticipantNumber = personal_column(survives_erasure=True, sa_type=sa.Integer)

    from_participant: Participant = participant_relationship("PollReassignment.from_number")
    to_participant: Participant = participant_relationship("PollReassignment.to_number")


# Statements


_IS_INTEREST = col(Disclosure.question) == DisclosureQuestion.INTEREST


def has_general_statements(session: Session, group_id: int) -> bool:
    """Return whether any current member has made a general statement, or has been asked for one."""
    # With a join, SQLite would start from the memberships and read them all.
    is_by_member = sa.exists().where(
        col(Membership.group_id) == Disclosure.group_id,
        col(Membership.number) == Disclosure.author_number,
        MEMBERSHIP_NOT_ENDED_CONDITION,
    )
    query = select(Disclosure.id).where(is_by_member)
    query = query.where(col(Disclosure.group_id) == group_id, _IS_INTEREST, IS_GENERAL_CONDITION)
    return session.exec(query.limit(1)).first() is not None


_DECLARED = select(col(Disclosure.author_number)).where(Disclosure.poll_id == sa.bindparam("poll_id"), _IS_INTEREST)


def list_conflicted_participant_numbers(session: Session, poll_id: int) -> list[ParticipantNumber]:
    """List the participants who have declared an interest in a poll."""
    return list(session.exec(_DECLARED, params={"poll_id": poll_id}))


_IS_CONFLICTED = sa.exists().where(
    _IS_INTEREST,
    col(Disclosure.poll_id) == Poll.id,
    col(Disclosure.author_number) == Membership.number,
)


def list_conflicted_poll_item_numbers(session: Session, parent_id: int, participant: ParticipantNumber) -> list[str]:
    """List the item numbers of a multipart poll in which a participant has an interest. "" is the poll itself."""
    within = (col(Poll.id) == parent_id) | (col(Poll.parent_id) == parent_id)
    theirs = sa.exists().where(
        _IS_INTEREST,
        col(Disclosure.poll_id) == Poll.id,
        col(Disclosure.author_number) == participant,
    )
    query = select(Poll.item_number).where(within, theirs)
    return list(session.exec(query))


CONFLICTED_POLL_INBOX_QUERY = select_rows_in_person_groups(Poll, col(Poll.ended_at).is_(None), _IS_CONFLICTED)
"""The inbox query for unfinished polls in which the person has declared an interest."""


# Reassigned polls


_MANAGES = (col(Poll.proposer_number) == Membership.number) | col(Membership.role).in_(
    (Role.FACILITATOR, Role.COORDINATOR)
)
_HAS_REASSIGNED = sa.exists().where(
    col(PollReassignment.poll_id) == Poll.id,
    col(PollReassignment.from_number) == Membership.number,
)
_TO_REASSIGN = (
    select(Poll)
    .join_from(Membership, Poll, col(Poll.group_id) == Membership.group_id)
    .where(
        col(Membership.person_id) == sa.bindparam("person_id"),
        ACTIVE_MEMBERSHIP_CONDITION,
        _MANAGES,
        col(Poll.ended_at).is_(None),
    )
    .where(_IS_CONFLICTED, ~_HAS_REASSIGNED)
    .order_by(col(Poll.closes_at), col(Poll.id))
)


def list_polls_to_reassign(session: Session, person_id: PersonId) -> list[Poll]:
    """List the open polls that a person should reassign, because they have declared an interest in them."""
    return list(session.exec(_TO_REASSIGN, params={"person_id": person_id}))


def list_reassignments(session: Session, poll_id: int) -> list[PollReassignment]:
    """List the reassignments of a poll, in order."""
    query = select(PollReassignment).where(PollReassignment.poll_id == poll_id)
    return list(session.exec(query.order_by(col(PollReassignment.seq))))


REASSIGNED_POLL_INBOX_QUERY = (
    select(Poll.key)
    .join_from(PollReassignment, Poll)
    .join(
        Membership,
        (col(Membership.group_id) == Poll.group_id) & (col(Membership.number) == PollReassignment.to_number),
    )
    .where(
        Membership.person_id == sa.bindparam("person", type_=sa.Integer),
        col(Poll.ended_at).is_(None),
    )
    .distinct()
)
"""The inbox query for the keys of the unfinished polls that were reassigned to the person."""


def list_reassigned_poll_keys(session: Session, person_id: PersonId) -> list[str]:
    """List the keys of the unfinished polls that were reassigned to a person."""
    return list(session.exec(REASSIGNED_POLL_INBOX_QUERY, params={"person": person_id}))
