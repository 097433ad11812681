"""The voters whose vote a poll is still waiting for. Closing, reminders and the inbox all use this module.

A poll does not wait for anyone who has left or is away until it closes, although the quorum may still count them.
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
    """List the ids of the known people whose vote is still awaited."""
    return participation.awaited(tx, poll.id, at, poll.closes_at)


def count(tx: UnitOfWork, poll: Poll, at: datetime) -> int:
    """Count the awaited votes, including those reserved for role holders who have not used the bot yet."""
    return (
        participation.how_many_awaited(tx, poll.id, at, poll.closes_at)
        + ReservedVotes.parse(poll.marks).awaited
    )


def is_complete(tx: UnitOfWork, poll: Poll, at: datetime) -> bool:
    """Return whether no vote is awaited. In a large group this is faster than counting."""
    if poll.marks and ReservedVotes.parse(poll.marks).awaited:
        return False
    return participation.last_awaited(tx, poll.id, at, poll.closes_at) is None


def tell_asker_when_complete(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Notify the proposer if everyone has voted, so that they can close the poll.

    The check runs once, at the end of the transaction.
    """
    tx = ctx.tx

    def check() -> None:
        current = polls.find_by_key(tx, poll.group_id, poll.key) if poll.marks else poll
        if (
            current
            and is_complete(tx, current, ctx.now)
            and (proposer := polls.opener_id(tx, poll)) is not None
        ):
            delivery_log.wake(tx, proposer, ctx.now)

    tx.at_end((tell_asker_when_complete, poll.id), check)
