"""Polls with a consequence, found by their purpose."""

from datetime import datetime

import sqlalchemy as sa

from storage.db.prepared import Statement
from storage.db.query import row, rows
from storage.db.transaction import Transaction
from storage.groups.tables import in_own_groups, is_in_own_group
from storage.polls import ties
from storage.polls.polls import POLL, PollBase

REQUEST, WORDING = "request", "wording"
"""Purposes of which a group has several polls at a time. Their subjects begin with the key of a request, or a part."""

_POLLS = sa.select(*(POLL.c[name] for name in PollBase.model_fields))

FAILED = in_own_groups(POLL, POLL.c.failed_at.is_not(None))
"""For `Overview.sought`."""


@rows(PollBase)
def running(group_id: int, purpose: str) -> Statement:
    """The open polls of the group that have this consequence."""
    return _POLLS.where(
        POLL.c.group_id == group_id, POLL.c.state == sa.literal("open"), POLL.c.purpose == purpose
    )


def running_about(tx: Transaction, group_id: int, purpose: str, subject: str) -> PollBase | None:
    """The open poll that leaves no room for another one with this purpose and subject."""
    for poll in running(tx, group_id, purpose):
        if purpose not in (REQUEST, WORDING) or poll.subject.split()[0] == subject.split(maxsplit=1)[0]:
            return poll
    return None


@row(PollBase)
def last_about(purpose: str, subject: str) -> Statement:
    """The newest poll with this consequence, over or not. No two groups have the same `subject`."""
    return (
        _POLLS.where(POLL.c.subject == subject, POLL.c.purpose == purpose).order_by(POLL.c.id.desc()).limit(1)
    )


@rows(PollBase)
def failed_since(person_id: int, since: datetime) -> Statement:
    """Polls whose consequence could not be carried out, in all groups of the person."""
    return _POLLS.where(is_in_own_group(POLL, person_id), POLL.c.failed_at > since).order_by(POLL.c.failed_at)


def waits_for_draw(tx: Transaction, poll: PollBase) -> bool:
    """Whether it ended in a tie that is not broken yet."""
    tie = ties.of(tx, poll.id)
    return tie is not None and not tie.taken
