"""Whose vote a poll still waits for. Closing, reminders and the inbox all ask here.

It waits for nobody who is gone, or away until it closes. The quorum may count them all the same.
"""

from __future__ import annotations

from datetime import datetime

from bot.framework.context import CommandContext
from commands.polls.rules.poll_rules import ReservedVotes
from storage.account import delivery_log
from storage.polls import participation, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def persons(tx: UnitOfWork, poll: Poll, at: datetime) -> list[int]:
    """Those whom we know."""
    return participation.awaited(tx, poll.id, at, poll.closes_at)


def count(tx: UnitOfWork, poll: Poll, at: datetime) -> int:
    """With those who have a role, and have not pressed anything yet."""
    return (
        participation.how_many_awaited(tx, poll.id, at, poll.closes_at)
        + ReservedVotes.parse(poll.marks).awaited
    )


def is_complete(tx: UnitOfWork, poll: Poll, at: datetime) -> bool:
    """Whether the count is 0. In a large group this is faster."""
    if poll.marks and ReservedVotes.parse(poll.marks).awaited:
        return False
    return participation.last_awaited(tx, poll.id, at, poll.closes_at) is None


def tell_asker_when_complete(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """The person who asked can then close the poll. We look once for all changes that are stored together."""
    tx = ctx.tx

    def look() -> None:
        now = polls.find_by_key(tx, poll.group_id, poll.key) if poll.marks else poll
        if now and is_complete(tx, now, ctx.now) and (asker := polls.opener_id(tx, poll)) is not None:
            delivery_log.wake(tx, asker, ctx.now)

    tx.at_end((tell_asker_when_complete, poll.id), look)
