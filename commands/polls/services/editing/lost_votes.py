"""Continuing a poll after ballots were lost."""

from collections.abc import Collection
from datetime import datetime

from bot.domain.polls.poll_rules import PollRestore
from bot.i18n import Bold, ShortDateTime, Text
from bot.ids import PersonId
from bot.rendering.phrases import ensure_full_stop, join_sentences
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.polls.domain.periods import MIN_TIME_OPEN_AFTER_LOST_VOTES
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import keep_open_for
from commands.polls.views.edit_notices import format_restore_notice
from storage.account import change_notices, notifications, planner_jobs
from storage.audit_kinds import PollAudit
from storage.members import memberships
from storage.polls import ballots, participation, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility


def resume_poll(ctx: Context, poll: Poll, backup_made_at: datetime) -> None:
    """Keep a restored poll's named votes or submissions, extend it if necessary, and ask people to check theirs.

    A secret ballot starts again, even if a snapshot has kept its key. It may have been counted since the backup, and
    the difference between the two counts would reveal the votes that were lost.
    """
    poll.restore = PollRestore(backup_made_at, ctx.now)
    if poll.visibility == VoteVisibility.SECRET:
        _discard_secret_ballots(ctx, poll)
        _notify_roll(ctx, poll)
        return
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_LOST_VOTES)
    seq = log_poll_event(ctx, poll, PollAudit.RESUMED, None, facts)
    if poll.is_open_call:
        _notify_members(ctx, poll, seq)
    else:
        ballots.mark_ballots_to_check(ctx.tx, poll.id, seq)
        _notify_roll(ctx, poll)


def restart_secret_ballot(ctx: Context, poll: Poll) -> None:
    """Delete a secret poll's ballots, extend it if necessary, and ask its voters to vote again."""
    _discard_secret_ballots(ctx, poll)
    person_ids = participation.list_roll_person_ids(ctx.tx, poll.id)
    planner_jobs.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now, repeat=poll.key)


def _discard_secret_ballots(ctx: Context, poll: Poll) -> None:
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_LOST_VOTES)
    secret_ballots.restart_with_new_secret(ctx.tx, poll.id, ctx.generate_key())
    log_poll_event(ctx, poll, PollAudit.RESTARTED, None, facts, change=PollChangeKind.RENEWED)


def _notify_members(ctx: Context, poll: Poll, seq: int) -> None:
    """Tell every member of the loss, because nothing records whose submissions it included."""
    question = Bold(ensure_full_stop(poll.question))
    deadline = Text("{question} Closes {time}.", question=question, time=ShortDateTime(poll.closes_at))
    headline = serialize_text(join_sentences(deadline, format_restore_notice(poll)))
    person_ids = memberships.list_active_person_ids(ctx.tx, poll.group_id)
    change_notices.add_change_notice(ctx, seq, poll.question, person_ids, headline=headline, deadline=poll.closes_at)
    _announce_loss(ctx, change_notices.make_notice_key(poll.group_id, seq), person_ids)


def _notify_roll(ctx: Context, poll: Poll) -> None:
    _announce_loss(ctx, poll.key, participation.list_roll_person_ids(ctx.tx, poll.id))


def _announce_loss(ctx: Context, key: str, person_ids: Collection[PersonId]) -> None:
    # Batch jobs would request each poll's repeat at another moment, and people would get a message for each.
    for person_id in person_ids:
        notifications.request_repeat_notification(ctx.tx, person_id, key, ctx.now)
    planner_jobs.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
