"""Voters who are on a roll but do not take part, because they have recused themselves or left."""

from collections.abc import Collection
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.ids import MembershipId, ParticipantNumber, PersonId
from storage.audit_tables import PersonalValue
from storage.db.base import make_in_condition
from storage.db.session import Session
from storage.groups.tables import Membership
from storage.polls.polls import Poll
from storage.polls.states import ExclusionReason, PollStatus
from storage.polls.voter_rolls import (
    NOT_EXCLUDED_CONDITION,
    RollEntry,
)


class Recusal(NamedTuple):
    """A participant who has recused themselves. `reason` is empty after an erasure."""

    name: str
    reason: str


class DepartedVoter(NamedTuple):
    """The roll entry of a participant who left the channel during a poll."""

    membership_id: MembershipId
    exclusion: ExclusionReason


_POLL_ID = sa.bindparam("poll_id", type_=sa.Integer)
_HAS_LEFT = make_in_condition(
    col(RollEntry.exclusion), (ExclusionReason.LEFT_UNCOUNTED, ExclusionReason.LEFT_STILL_COUNTED)
)


def exclude_voter(
    session: Session, poll_id: int, membership_id: MembershipId, exclusion: ExclusionReason, seq: int | None = None
) -> None:
    """Mark a voter as not taking part. `seq` is the audit entry with the reason. Any ballot is left as it is."""
    entry = session.get_one(RollEntry, (poll_id, membership_id))
    entry.exclusion = exclusion
    entry.exclusion_seq = seq


def clear_voter_exclusion(session: Session, poll_id: int, membership_id: MembershipId) -> None:
    """Let a voter take part again, with its availability unchanged."""
    session.get_one(RollEntry, (poll_id, membership_id)).exclusion = None


def find_exclusion(session: Session, poll_id: int, person_id: PersonId) -> ExclusionReason | None:
    """Return why a person does not take part, or None if they do or are not on the roll."""
    query = (
        select(col(RollEntry.exclusion))
        .join_from(RollEntry, Membership, col(Membership.id) == RollEntry.membership_id)
        .where(col(RollEntry.poll_id) == poll_id, Membership.person_id == person_id, ~NOT_EXCLUDED_CONDITION)
        .order_by(col(RollEntry.membership_id))
    )
    return session.scalars(query).first()


_DEPARTED_VOTERS = (
    select(Poll.id, Membership.number, RollEntry.membership_id, RollEntry.exclusion)
    .join_from(Membership, Poll, col(Poll.group_id) == Membership.group_id)
    .join(RollEntry, (col(RollEntry.poll_id) == Poll.id) & (col(RollEntry.membership_id) == Membership.id))
    .where(
        Membership.group_id == sa.bindparam("group_id"),
        col(Membership.number).in_(sa.bindparam("numbers", expanding=True)),
        Poll.state == PollStatus.OPEN,
        _HAS_LEFT,
    )
)


def get_departed_voters(
    session: Session, group_id: int, numbers: Collection[ParticipantNumber]
) -> dict[tuple[int, ParticipantNumber], DepartedVoter]:
    """Return the roll entries of participants who left the channel during open polls, by poll id and number."""
    rows = session.exec(_DEPARTED_VOTERS, params={"group_id": group_id, "numbers": [*numbers]}).all()
    return {(poll_id, number): DepartedVoter(*entry) for poll_id, number, *entry in rows}


DEPARTED_VOTER_COUNT_QUERY = select(func.count()).where(RollEntry.poll_id == _POLL_ID, _HAS_LEFT)
"""Counts the people who left the channel while the poll `poll_id` was open."""


_IS_REASON = (
    (col(PersonalValue.group_id) == Membership.group_id)
    & (col(PersonalValue.seq) == RollEntry.exclusion_seq)
    & (col(PersonalValue.field) == "reason")
)
_IS_RECUSAL = (col(RollEntry.poll_id) == _POLL_ID) & (col(RollEntry.exclusion) == ExclusionReason.RECUSED)
RECUSAL_COUNT_QUERY = select(func.count()).select_from(RollEntry).where(_IS_RECUSAL)
"""Counts the recusals from the poll `poll_id`."""
_RECUSALS = (
    select(Membership.name, func.coalesce(col(PersonalValue.value), ""))
    .join_from(RollEntry, Membership, col(Membership.id) == RollEntry.membership_id)
    .outerjoin(PersonalValue, _IS_REASON)
    .where(_IS_RECUSAL)
    .order_by(col(Membership.normalized_name), col(RollEntry.number))
)


def find_recusal(session: Session, poll_id: int, person_id: PersonId) -> RollEntry | None:
    """Return the entry that recuses a person from a poll."""
    query = (
        select(RollEntry)
        .join(Membership, col(Membership.id) == RollEntry.membership_id)
        .where(col(RollEntry.poll_id).in_([poll_id, poll_id]))
        .where(Membership.person_id == person_id, RollEntry.exclusion == ExclusionReason.RECUSED)
        .order_by(col(RollEntry.poll_id))
    )
    return session.exec(query).first()


def list_recusals(session: Session, poll_id: int) -> list[Recusal]:
    """List the recusals from a poll, by name."""
    return [Recusal(*row) for row in session.exec(_RECUSALS, params={"poll_id": poll_id}).all()]
