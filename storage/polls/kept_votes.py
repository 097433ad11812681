"""The votes that members keep after they were removed, or have lost their role or their channel.

Otherwise a coordinator could win by sending away those who have yet to vote. `Poll.keeps_removed_voters` says which
polls these are.
"""

from collections.abc import Collection
from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.ids import ParticipantNumber, PersonId
from storage.db.base import UtcDateTime
from storage.db.session import Session
from storage.groups.tables import (
    DEACTIVATED_MEMBERSHIP_CONDITION,
    SENT_AWAY_AT,
    WAS_SENT_AWAY_CONDITION,
    Membership,
    select_rows_in_person_groups,
)
from storage.polls.polls import KEEPS_REMOVED_VOTERS_CONDITION, Poll
from storage.polls.states import ExclusionReason, PollStatus
from storage.polls.voter_rolls import NOT_EXCLUDED_CONDITION, RollEntry

_IS_ON_ROLL = (
    sa.exists()
    .where(col(RollEntry.poll_id) == Poll.id, col(RollEntry.membership_id) == Membership.id, NOT_EXCLUDED_CONDITION)
    .correlate(Poll, Membership)
)
_IS_KEPT = KEEPS_REMOVED_VOTERS_CONDITION & _IS_ON_ROLL


def list_open_polls(session: Session, group_id: int, numbers: Collection[ParticipantNumber]) -> list[Poll]:
    """List the open polls in which any of these participants has a vote that survives a removal, oldest first."""
    has_vote = sa.exists().where(col(Membership.group_id) == group_id, col(Membership.number).in_(numbers), _IS_KEPT)
    query = select(Poll).where(Poll.group_id == group_id, Poll.state == PollStatus.OPEN, has_vote)
    return list(session.exec(query.order_by(col(Poll.id))))


def list_group_ids(session: Session, person_id: PersonId) -> list[int]:
    """List the ids of the groups that have sent a person away, and in which they can still vote."""
    has_vote = sa.exists().where(
        col(Poll.group_id) == Membership.group_id, col(Poll.state) == PollStatus.OPEN, _IS_KEPT
    )
    query = select(Membership.group_id).where(Membership.person_id == person_id, WAS_SENT_AWAY_CONDITION, has_vote)
    return list(session.exec(query.distinct()))


class SentAwayCount(NamedTuple):
    """How many of a poll's voters were removed from the group, and how many others lost the chat."""

    removed: int = 0
    shut_out: int = 0


def count_sent_away_voters(session: Session, poll: Poll) -> SentAwayCount:
    """Count the voters who have been sent away since a poll opened, and still count in it."""
    is_removed = col(Membership.is_removed) | ~DEACTIVATED_MEMBERSHIP_CONDITION
    query = (
        select(func.count(sa.case((is_removed, 1))), func.count(sa.case((~is_removed, 1))))
        .join_from(RollEntry, Membership, col(Membership.id) == RollEntry.membership_id)
        .where(
            RollEntry.poll_id == poll.id,
            NOT_EXCLUDED_CONDITION | (col(RollEntry.exclusion) == ExclusionReason.LEFT_STILL_COUNTED),
            WAS_SENT_AWAY_CONDITION,
            poll.opens_at <= SENT_AWAY_AT,
        )
    )
    return SentAwayCount(*session.exec(query).one())


def list_removed_person_ids(session: Session, poll: Poll) -> list[PersonId]:
    """List the person ids of those who were sent away, and kept their vote in a poll."""
    query = select(col(Membership.person_id)).join(Poll, col(Poll.id) == poll.id)
    return list(session.exec(query.where(Membership.group_id == poll.group_id, WAS_SENT_AWAY_CONDITION, _IS_KEPT)))


def list_removed_names(session: Session, poll: Poll) -> list[str]:
    """List the names of those who were removed, and kept their vote in a poll."""
    query = select(col(Membership.name)).select_from(Membership).join(Poll, col(Poll.id) == poll.id)
    return sorted(session.exec(query.where(Membership.group_id == poll.group_id, Membership.is_removed, _IS_KEPT)))


_HAS_JUST_CLOSED = sa.and_(
    WAS_SENT_AWAY_CONDITION,
    col(Poll.state) == PollStatus.CLOSED,
    col(Poll.ended_at) > sa.bindparam("news_since", type_=UtcDateTime),
    col(Poll.ended_at) > SENT_AWAY_AT,
    _IS_KEPT,
)
RESULT_INBOX_QUERY: Final = select_rows_in_person_groups(Poll, _HAS_JUST_CLOSED)


def list_closed_poll_ids(session: Session, person_id: PersonId, since: datetime) -> list[int]:
    """List the ids of the polls in which a person kept their vote, and that closed after `since`."""
    query = RESULT_INBOX_QUERY.with_only_columns(col(Poll.id))
    return list(session.scalars(query, {"person": person_id, "news_since": since}))
