"""Why a poll that has passed its deadline cannot be counted yet."""

from __future__ import annotations

from datetime import datetime, timedelta

from commands.common.context import Context
from commands.polls.selectors.details import list_awaited_groups
from storage.polls import interruptions
from storage.polls.polls import Poll
from storage.services import outages

MAX_OUTAGE_WAIT = timedelta(days=7)
"""How long a count waits for an outage to end. Without a limit, disabling the bot would stop every decision."""


def find_end_of_wait(ctx: Context, poll: Poll) -> datetime | None:
    """Return until when a poll's count waits for its group's platform, or None if it does not wait."""
    # A platform that was lost long before the poll opened must not hold up every poll that follows.
    earliest = poll.opens_at - MAX_OUTAGE_WAIT
    if not poll.is_binding or not outages.affects_group(ctx.tx, poll.group_id, earliest, poll.closes_at):
        return None
    limit = interruptions.find_recall_delay_limit(ctx.tx, poll)
    until = poll.closes_at + (MAX_OUTAGE_WAIT if limit is None else limit)
    return until if ctx.now < until else None


def is_owed_more_time(ctx: Context, poll: Poll) -> bool:
    """Return whether the closing job may yet extend a poll, for an outage or for a last call."""
    if poll.interrupted_at or find_end_of_wait(ctx, poll):
        return True
    return poll.last_call is None and bool(list_awaited_groups(ctx.tx, poll))
