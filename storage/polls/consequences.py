"""Queries for binding polls, which are found by their purpose."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, select

from storage.db.session import Session
from storage.groups.tables import in_own_groups, is_in_own_group
from storage.polls import ties
from storage.polls.polls import POLL, PollBase, PollRow
from storage.polls.states import PollStatus

REQUEST, WORDING = "request", "wording"
"""The purposes that several open polls can have at once. Their subjects begin with the key of a request or an item."""

FAILED = in_own_groups(POLL, POLL.c.failed_at.is_not(None))
"""The inbox query for binding polls that could not be carried out."""


def running(session: Session, group_id: int, purpose: str) -> list[PollRow]:
    """List a group's open polls with this purpose."""
    query = select(PollRow).where(PollRow.group_id == group_id, PollRow.state == PollStatus.OPEN)
    return list(session.exec(query.where(PollRow.purpose == purpose)))


def running_about(session: Session, group_id: int, purpose: str, subject: str) -> PollRow | None:
    """Return the open poll that rules out another one with this purpose and subject."""
    for poll in running(session, group_id, purpose):
        if purpose not in (REQUEST, WORDING) or poll.subject.split()[0] == subject.split(maxsplit=1)[0]:
            return poll
    return None


def last_about(session: Session, purpose: str, subject: str) -> PollRow | None:
    """Return the newest poll with this purpose and subject, in any state. Subjects are unique across groups."""
    query = select(PollRow).where(PollRow.subject == subject, PollRow.purpose == purpose)
    return session.exec(query.order_by(col(PollRow.id).desc()).limit(1)).first()


# Built once, for the inbox.
_FAILED_SINCE = (
    select(PollRow)
    .where(is_in_own_group(POLL, sa.bindparam("person_id")), col(PollRow.failed_at) > sa.bindparam("since"))
    .order_by(col(PollRow.failed_at))
)


def failed_since(session: Session, person_id: int, since: datetime) -> list[PollRow]:
    """List the binding polls in a person's groups that could not be carried out after `since`, oldest first."""
    return list(session.exec(_FAILED_SINCE, params={"person_id": person_id, "since": since}))


def waits_for_draw(session: Session, poll: PollBase) -> bool:
    """Return whether a poll ended in a tie that has not been broken yet."""
    tie = ties.of(session, poll.id)
    return tie is not None and not tie.taken
