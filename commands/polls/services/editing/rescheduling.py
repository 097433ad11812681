"""Moving a poll that has not opened yet."""

from collections.abc import Mapping
from datetime import datetime

from bot.domain.audit_chain import AuditValue, format_timestamp
from bot.domain.polls.methods import VotingMethod
from bot.errors import CommandError, FieldError, past_date_error, require_change, require_valid_fields
from bot.framework.undo import undo_conflict_error
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.editing import ReschedulePoll
from commands.polls.domain import time_deadlines
from commands.polls.domain.changes import PollRescheduled, ScheduleChange
from commands.polls.domain.outbox_kinds import OPEN_POLL_JOB
from commands.polls.domain.time_slots import parse_time_slot_option
from commands.polls.permissions.editing import require_can_reschedule
from commands.polls.selectors import charter_limits
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.notices import notify_proposer
from commands.polls.services.opening.validation import check_schedule
from commands.polls.services.schedule_notices import announce_schedule, withdraw_schedule
from storage.account import change_notices
from storage.audit_kinds import PollAudit
from storage.polls import polls
from storage.polls.polls import Poll


def reschedule_poll(ctx: Context, command: ReschedulePoll) -> PollRescheduled:
    """Move a scheduled poll and notify its proposer. It keeps its duration unless a deadline is given."""
    poll = command.poll
    opens_at = command.opens
    closes_at = command.closes or time_deadlines.fit_deadline(
        poll, opens_at + (poll.closes_at - poll.opens_at), opens_at
    )
    old_dates = (poll.opens_at, poll.closes_at)
    require_change(old_dates, (opens_at, closes_at))
    _require_valid_dates(ctx, poll, opens_at, closes_at)
    seq = move_scheduled_poll(ctx, poll, opens_at, closes_at, {})
    change = ScheduleChange(poll.key, *old_dates, opens_at, closes_at, seq)
    return PollRescheduled(poll, notify_proposer(ctx, poll, seq), change)


def undo_rescheduling(ctx: Context, saved: ScheduleChange) -> Poll:
    """Restore a poll's dates.

    Raises:
        CommandError: It has opened or moved again, or should have opened by now.
    """
    poll = polls.find_by_key(ctx.tx, ctx.group.id, saved.poll_key)
    if poll is None or (poll.opens_at, poll.closes_at) != (saved.new_opens_at, saved.new_closes_at):
        raise undo_conflict_error()
    require_can_reschedule(ctx, poll)
    if saved.old_opens_at <= ctx.now:
        raise CommandError(Text("This change cannot be undone, because the original opening date has passed."))
    move_scheduled_poll(ctx, poll, saved.old_opens_at, saved.old_closes_at, {})
    change_notices.retract_change_notice(ctx.tx, poll.group_id, saved.seq, ctx.now)
    return poll


def move_scheduled_poll(
    ctx: Context,
    poll: Poll,
    opens_at: datetime,
    closes_at: datetime,
    extra_facts: Mapping[str, AuditValue],
    reason: str = "",
) -> int:
    """Give a scheduled poll new times, and return the sequence number of the audit entry."""
    poll.opens_at = opens_at
    poll.closes_at = closes_at
    OPEN_POLL_JOB.cancel(ctx.tx, poll)
    OPEN_POLL_JOB.schedule(ctx.tx, poll, opens_at)
    facts = {"opens": format_timestamp(opens_at), "closes": format_timestamp(closes_at), **extra_facts}
    withdraw_schedule(ctx, poll)
    seq = log_poll_event(ctx, poll, PollAudit.RESCHEDULED, ctx.membership.participant_number, facts, reason=reason)
    announce_schedule(ctx, poll, seq)
    return seq


def _require_valid_dates(ctx: Context, poll: Poll, opens_at: datetime, closes_at: datetime) -> None:
    if opens_at < ctx.now:
        raise past_date_error("opens", opens_at)
    errors = [*check_schedule(ctx.now, opens_at, closes_at)]
    limits = charter_limits.get_scheduled_poll_limits(ctx.tx, poll)
    if not errors and limits.find_rules(poll.method):
        errors += charter_limits.check_min_duration(limits, ctx.now, opens_at, closes_at)
    if poll.method == VotingMethod.AVAILABILITY and parse_time_slot_option(poll.options[0]) <= opens_at:
        errors.append(
            FieldError("opens", Text("The poll must open before its first proposed time. Choose an earlier date."))
        )
    else:
        errors += time_deadlines.check_deadline(poll.method, poll.options, opens_at, closes_at)
    require_valid_fields(errors)
