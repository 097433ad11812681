"""A summary of what other tables hold about a poll, so that its card and its page skip the empty ones."""

from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col

from storage.db.session import Session
from storage.members.memberships import make_participant_name_expression
from storage.objections.objections import Objection, ObjectionKind
from storage.polls.exclusions import DEPARTED_VOTER_COUNT_QUERY, RECUSAL_COUNT_QUERY
from storage.polls.poll_changes import PollChange
from storage.polls.poll_series import PollRecurrence
from storage.polls.polls import Poll


class PollAnnotations(NamedTuple):
    """The proposer of a poll, its absent voters, and which of its optional lists have entries."""

    proposer_name: str
    recusal_count: int
    departed_voter_count: int
    """The number of people who left the channel while the poll was open."""
    has_changes: bool
    has_comments: bool
    """Whether it has comments, including hidden and withdrawn ones."""
    is_recurring: bool


_POLL_ID = sa.bindparam("poll_id", type_=sa.Integer)
_ANNOTATIONS = sa.select(
    make_participant_name_expression(col(Poll.group_id), col(Poll.proposer_number)),
    RECUSAL_COUNT_QUERY.correlate(None).scalar_subquery(),
    DEPARTED_VOTER_COUNT_QUERY.correlate(None).scalar_subquery(),
    sa.exists().where(col(PollChange.poll_id) == _POLL_ID),
    sa.exists().where(col(Objection.poll_id) == _POLL_ID, col(Objection.kind) != ObjectionKind.OBJECTION),
    sa.exists().where(col(PollRecurrence.poll_id) == _POLL_ID),
).where(col(Poll.id) == _POLL_ID)


def get_annotations(session: Session, poll_id: int) -> PollAnnotations:
    """Return the annotations of a poll."""
    (row,) = session.read_all(_ANNOTATIONS, poll_id=poll_id)
    return PollAnnotations(*row)
