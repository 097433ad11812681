"""Restarting the vote after ballots were lost, so that the remaining ballots never decide a poll."""

from __future__ import annotations

from datetime import timedelta

from commands.context import Context
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import keep_open_for
from storage.account import delivery_log
from storage.audit_kinds import PollAudit
from storage.polls import ballots, participation, poll_items, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility

MIN_TIME_OPEN_AFTER_RESTART = timedelta(days=3)
"""The minimum time that a poll stays open after a restart."""


def restart_voting(ctx: Context, poll: Poll) -> None:
    """Delete a poll's ballots, extend it if necessary, and ask its voters to vote again."""
    tx = ctx.tx
    voters = participation.list_roll_person_ids(tx, poll.id)
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_RESTART)
    ballots.delete_all_ballots(tx, poll.id)
    poll_items.delete_item_ballots(tx, poll.id)
    if poll.visibility == VoteVisibility.SECRET:
        secret_ballots.restart_with_new_secret(tx, poll.id, ctx.generate_key())
    log_poll_event(ctx, poll, PollAudit.RESTARTED, None, facts, change=PollChangeKind.RENEWED)
    delivery_log.schedule_bulk_notification_planning(tx, voters, ctx.now, repeat=poll.key)
