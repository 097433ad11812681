"""Continuing a poll after some or all of its ballots were lost."""

from __future__ import annotations

from datetime import datetime

from bot.models.polls.poll_rules import PollRestore
from commands.context import Context
from commands.polls.models import MIN_TIME_OPEN_AFTER_LOST_VOTES
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import keep_open_for
from storage.account import delivery_log
from storage.audit_kinds import PollAudit
from storage.polls import ballots, participation, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility


def resume_voting(ctx: Context, poll: Poll, backup_made_at: datetime) -> None:
    """Keep a restored poll's named votes, extend it if necessary, and ask its voters to check theirs.

    A secret ballot starts again, even if a snapshot has kept its key. It may have been counted since the backup, and
    the difference between the two counts would reveal the votes that were lost.
    """
    poll.restore = PollRestore(backup_made_at, ctx.now)
    if poll.visibility == VoteVisibility.SECRET:
        restart_secret_ballot(ctx, poll)
        return
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_LOST_VOTES)
    seq = log_poll_event(ctx, poll, PollAudit.RESUMED, None, facts)
    ballots.mark_ballots_to_check(ctx.tx, poll.id, seq)
    _notify_roll(ctx, poll)


def restart_secret_ballot(ctx: Context, poll: Poll) -> None:
    """Delete a secret poll's ballots, extend it if necessary, and ask its voters to vote again."""
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_LOST_VOTES)
    secret_ballots.restart_with_new_secret(ctx.tx, poll.id, ctx.generate_key())
    log_poll_event(ctx, poll, PollAudit.RESTARTED, None, facts, change=PollChangeKind.RENEWED)
    _notify_roll(ctx, poll)


def _notify_roll(ctx: Context, poll: Poll) -> None:
    person_ids = participation.list_roll_person_ids(ctx.tx, poll.id)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now, repeat=poll.key)
