"""Choosing one of the times of a scheduling poll, which closes it."""

from __future__ import annotations

from bot.errors import invalid_argument_error
from bot.framework.undo import undo_conflict_error
from bot.i18n import Text
from bot.models.delivery_log import Speed
from bot.models.polls.choices import format_option_key
from commands.context import Context
from commands.polls.changes import ChosenTime, TimeChosen
from commands.polls.commands import ChoosePollTime
from commands.polls.events import TimeChoiceUndone, scheduled_meeting_hook
from commands.polls.models import POLL_CARD_KIND, RESULT_EMAIL_KEY_PREFIX
from commands.polls.permissions import require_can_manage
from commands.polls.rules.time_slots import parse_time_slot_option
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing.close import close_poll
from commands.polls.services.closing_jobs import schedule_closing_jobs
from commands.polls.services.opening.time_options import match_time_options
from commands.polls.views import labels
from storage.account import change_notices, delivery_log, notifications
from storage.audit_kinds import PollAudit
from storage.engine import outbox
from storage.groups import groups
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

_MAX_TIME_BUTTONS = 4


def choose_time(ctx: Context, command: ChoosePollTime) -> TimeChosen:
    """Close a scheduling poll with one of its times as the result, which may schedule a meeting."""
    poll = command.poll
    index = _get_option_number(ctx, poll, command.time) - 1
    if parse_time_slot_option(poll.options[index]) <= ctx.now:
        raise invalid_argument_error("time", Text("That time has already passed. Choose a later one."))
    find_meeting = ctx.registry.find_hook(scheduled_meeting_hook)
    earlier_meeting = find_meeting(ctx.tx, poll) if find_meeting else None
    close_poll(ctx, poll, ctx.membership.participant_number, chosen_slot_key=format_option_key(index))
    meeting = find_meeting(ctx.tx, poll) if find_meeting else None
    if meeting == earlier_meeting:
        meeting = None
    undo_state = None
    if not poll.rules.is_determined_by_facilitator:
        undo_state = ChosenTime(poll.key, meeting.short_id if meeting else None)
    return TimeChosen(poll.options[index], meeting, undo_state)


def undo_time_choice(ctx: Context, saved: ChosenTime) -> Poll:
    """Reopen a scheduling poll with its votes, cancel the meeting that it led to, and tell those who heard of it.

    Raises:
        CommandError: The caller no longer manages the poll, its deadline has passed, or the meeting has changed.
    """
    poll = polls.find_by_key(ctx.tx, ctx.group.id, saved.poll_key)
    if poll is None or poll.state != PollStatus.CLOSED or poll.closes_at <= ctx.now:
        raise undo_conflict_error()
    require_can_manage(ctx, poll)
    seq = log_poll_event(ctx, poll, PollAudit.TIME_WITHDRAWN, ctx.membership.participant_number)
    poll.state = PollStatus.OPEN
    poll.ended_at = None
    poll.result = None
    poll.posting.result_message_subject = None
    schedule_closing_jobs(ctx, poll, poll.closes_at)
    if saved.meeting_short_id:
        ctx.emit_event(TimeChoiceUndone(saved.meeting_short_id))
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        # The result may have been announced, so the open poll must be the last word.
        outbox.repost_card(ctx.tx, POLL_CARD_KIND, poll.key, channel, ctx.now)
    result_key = RESULT_EMAIL_KEY_PREFIX + poll.key
    emailed = notifications.list_notified_person_ids(ctx.tx, poll.group_id, result_key, poll.opens_at)
    change_notices.add_change_notice(ctx, seq, poll.question, emailed, speed=Speed.AT_ONCE)
    # The next result must be sent even if it is the same time.
    delivery_log.schedule_bulk_notification_planning(ctx.tx, emailed, ctx.now, repeat=result_key)
    return poll


def _get_option_number(ctx: Context, poll: Poll, raw: str) -> int:
    numbers = [
        number
        for number, option in enumerate(poll.options, 1)
        if raw in (option, str(number), format_option_key(number - 1))
    ]
    if not numbers and not raw.isdecimal():
        numbers = match_time_options(ctx, poll.options, raw)
    if len(numbers) == 1:
        return numbers[0]
    text = Text("Which one do you mean?") if numbers else Text("“{input}” is not one of this poll’s times.", input=raw)
    candidates = [poll.options[number - 1] for number in numbers] or [*poll.options]
    choices = ((labels.format_option(option), option) for option in candidates[:_MAX_TIME_BUTTONS])
    raise invalid_argument_error("time", text, *choices, offers_edit=True)
