"""When a channel hears of an outcome: once, and again only if what it heard does not hold any more."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.framework.context import CommandContext
from commands.polls.models import CARD, RESULT
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SHARED = timedelta(minutes=5)
"""Results that come within this time share one post."""
MOST_SHARED = 30
"""Results in one post. More could be too long for one message."""


def announce_result(tx: UnitOfWork, poll: Poll, at: datetime) -> None:
    """One post in each channel, for a poll that closes. It waits for other polls that close soon, and they share it
    if their cards stand together."""
    channels = list(groups.list_channel_addresses(tx, poll.group_id))
    last = polls.last_close(tx, poll.group_id, at + SHARED)
    delivery_log.wake_email_members(tx, poll.group_id, max(at, last or at))
    for key in polls.closed_since(tx, poll.group_id, at - SHARED):
        if any(thread_of_card(tx, key, each) != thread_of_card(tx, poll.key, each) for each in channels):
            continue
        if len(polls.told_in(tx, key)) < MOST_SHARED and outbox.hold_back(tx, RESULT, key) == len(channels):
            polls.get_row(tx, poll.id).told_in = key
            return
    polls.get_row(tx, poll.id).told_in = poll.key
    for channel in channels:
        outbox.enqueue_message(tx, RESULT, poll.key, channel, max(at, last or at))


def thread_of_card(tx: UnitOfWork, key: str, channel: str) -> str:
    """The thread, or the post of a forum, in which the card of a poll stands. Empty: in the channel itself."""
    card = outbox.find_posted_card(tx, CARD, key, channel)
    return card.channel.thread if card else ""


def announce_again(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """A post of its own, for an outcome that was declared, changed, set aside or replaced. An earlier post that still
    waits leaves the poll out, so nothing is told twice."""
    subject = ctx.generate_key()
    polls.get_row(ctx.tx, poll.id).told_in = subject
    delivery_log.wake_email_members(ctx.tx, poll.group_id, ctx.now)
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_message(ctx.tx, RESULT, subject, channel, ctx.now)
