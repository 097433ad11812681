"""Queueing result messages. An outcome is announced once, and again only if it changes."""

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
"""Results within this period share one message."""
MOST_SHARED = 30
"""More results could make a message too long."""


def announce_result(tx: UnitOfWork, poll: Poll, at: datetime) -> None:
    """Queue the result of a closing poll for every channel of its group.

    The message is delayed if other polls close soon. They share it if their cards are in the same thread.
    """
    channels = list(groups.list_channel_addresses(tx, poll.group_id))
    last_deadline = polls.last_close(tx, poll.group_id, at + SHARED)
    delivery_log.wake_email_members(tx, poll.group_id, max(at, last_deadline or at))
    for key in polls.closed_since(tx, poll.group_id, at - SHARED):
        if any(
            thread_of_card(tx, key, channel) != thread_of_card(tx, poll.key, channel) for channel in channels
        ):
            continue
        if len(polls.told_in(tx, key)) < MOST_SHARED and outbox.hold_back(tx, RESULT, key) == len(channels):
            polls.get_row(tx, poll.id).told_in = key
            return
    polls.get_row(tx, poll.id).told_in = poll.key
    for channel in channels:
        outbox.enqueue_message(tx, RESULT, poll.key, channel, max(at, last_deadline or at))


def thread_of_card(tx: UnitOfWork, key: str, channel: str) -> str:
    """Return the thread or forum post that holds a poll's card, or "" if there is none."""
    card = outbox.find_posted_card(tx, CARD, key, channel)
    return card.channel.thread if card else ""


def announce_again(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Queue a separate result message for an outcome that was determined, changed, set aside or superseded.

    An earlier message that is still pending leaves the poll out, so nothing is announced twice.

    Args:
        ctx: The context of the command or job.
        poll: The poll whose outcome changed.
    """
    subject = ctx.generate_key()
    polls.get_row(ctx.tx, poll.id).told_in = subject
    delivery_log.wake_email_members(ctx.tx, poll.group_id, ctx.now)
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_message(ctx.tx, RESULT, subject, channel, ctx.now)
