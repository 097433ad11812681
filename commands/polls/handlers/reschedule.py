"""Moving a poll that has not opened yet."""

from __future__ import annotations

from datetime import datetime

from bot.blocks import Block, ButtonRow, Paragraph, StatusLine
from bot.errors import FieldError, past_date_error, require_change, require_valid_fields
from bot.framework.buttons import undo_expired_error
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import RelativeTime, Text, verbatim_text
from bot.models.interactions import Reply
from bot.models.polls.methods import VotingMethod
from commands.context import Context
from commands.delivery import forecast
from commands.polls.commands import ReschedulePoll
from commands.polls.permissions import require_can_reschedule
from commands.polls.rules.time_slots import parse_time_slot_option
from commands.polls.selectors import charter_limits
from commands.polls.services.editing.rescheduling import move_scheduled_poll
from commands.polls.services.opening.validation import check_schedule
from commands.polls.views.card import format_slot_before_deadline_warning
from storage.account import change_notices, notifications
from storage.polls import polls
from storage.polls.polls import Poll

router = CommandRouter()


@frozen
class ScheduleChange:
    """What Undo needs to restore the dates of a scheduled poll."""

    poll_key: str
    old_opens_at: datetime
    old_closes_at: datetime
    new_opens_at: datetime
    new_closes_at: datetime
    seq: int


def undo_rescheduling(ctx: Context, saved: ScheduleChange) -> Reply:
    """Restore a poll's dates, unless it has opened or moved again, or should have opened by now."""
    poll = polls.find_by_key(ctx.tx, ctx.group.id, saved.poll_key)
    if poll is None or (poll.opens_at, poll.closes_at) != (saved.new_opens_at, saved.new_closes_at):
        raise undo_conflict_error()
    require_can_reschedule(ctx, poll)
    if saved.old_opens_at <= ctx.now:
        raise undo_expired_error(Text("This change cannot be undone, because the original opening date has passed."))
    move_scheduled_poll(ctx, poll, saved.old_opens_at, saved.old_closes_at, {})
    change_notices.retract_change_notice(ctx.tx, poll.group_id, saved.seq, ctx.now)
    return Reply(_render_dates(poll, saved.old_opens_at, saved.old_closes_at))


@router.command(guards={"poll": require_can_reschedule}, undo=undo_rescheduling)
def reschedule_poll(ctx: Context, command: ReschedulePoll) -> Reply:
    """Move a scheduled poll and notify its proposer. It keeps its duration unless a deadline is given."""
    poll = command.poll
    opens_at = command.opens
    closes_at = command.closes or opens_at + (poll.closes_at - poll.opens_at)
    require_change((poll.opens_at, poll.closes_at), (opens_at, closes_at))
    _require_valid_dates(ctx, poll, opens_at, closes_at)
    seq = move_scheduled_poll(ctx, poll, opens_at, closes_at, {})
    proposers = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, [poll.proposer_number])
    change_notices.add_change_notice(ctx, seq, poll.question, proposers)
    change = ScheduleChange(poll.key, poll.opens_at, poll.closes_at, opens_at, closes_at, seq)
    undo = make_undo_buttons(ctx, ReschedulePoll, change)
    warnings = forecast.render_warnings(ctx, proposers)
    return Reply.from_parts(*_render_dates(poll, opens_at, closes_at), *warnings, ButtonRow(undo))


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
    require_valid_fields(errors)


def _render_dates(poll: Poll, opens_at: datetime, closes_at: datetime) -> tuple[Block, ...]:
    return (
        StatusLine(Text("Updated:"), verbatim_text(poll.question)),
        Paragraph(Text("Voting opens {opens}.", opens=RelativeTime(opens_at))),
        Paragraph(Text("This poll now closes {closes}.", closes=RelativeTime(closes_at))),
        *map(Paragraph, format_slot_before_deadline_warning(poll, closes_at)),
    )
