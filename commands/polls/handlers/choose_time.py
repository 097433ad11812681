"""Choosing one of the times of a scheduling poll, which closes it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Block, ButtonRow, Paragraph
from bot.errors import invalid_argument_error
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Code, Text
from bot.models.delivery_log import Speed
from bot.models.interactions import FieldType, Form, Reply, Suggestion
from bot.models.polls.choices import format_option_key
from commands.context import Context
from commands.polls.commands import ChoosePollTime
from commands.polls.events import TimeChoiceUndone, scheduled_meeting_hook
from commands.polls.models import POLL_CARD_KIND, RESULT_EMAIL_KEY_PREFIX
from commands.polls.permissions import require_can_choose_time, require_can_manage
from commands.polls.rules.time_slots import parse_time_slot_option
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing.close import close_poll
from commands.polls.services.closing_jobs import schedule_closing_jobs
from commands.polls.services.opening.method_options import match_time_options
from commands.polls.views import confirmations, labels, lists
from storage.account import change_notices, delivery_log, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

router = CommandRouter()

_MAX_TIME_BUTTONS = 4


def customize_time_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the poll's times in a menu. Its values are the times, because an edit could renumber them."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    choices = tuple(Suggestion(option, labels.format_option(option)) for option in poll.options)
    return form.map_fields(
        lambda field: replace(field, field_type=FieldType.SELECT, choices=choices) if field.name == "time" else field
    )


@frozen
class ChosenTime:
    """What Undo needs to reopen a scheduling poll."""

    poll_key: str
    meeting_short_id: str | None


def undo_time_choice(ctx: Context, saved: ChosenTime) -> Reply:
    """Reopen a scheduling poll with its votes, cancel the meeting that it led to, and tell those who heard of it.

    Raises:
        CommandError: The caller no longer manages the poll, its deadline has passed, or the meeting has changed.
    """
    poll = polls.find_by_key(ctx.tx, ctx.group.id, saved.poll_key)
    if poll is None or poll.state != PollStatus.CLOSED or poll.closes_at <= ctx.now:
        raise undo_conflict_error()
    require_can_manage(ctx, poll)
    seq = log_poll_event(ctx, poll, "poll.time_withdrawn", ctx.membership.participant_number)
    polls.update_poll(ctx.tx, poll.id, state=PollStatus.OPEN, ended_at=None, result=None, result_message_subject="")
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
    return Reply(confirmations.render_poll_reopened(poll), list_item=lists.make_poll_list_item(poll))


@router.command(guards={"poll": require_can_choose_time}, undo=undo_time_choice, customize_form=customize_time_form)
def choose_time(ctx: Context, command: ChoosePollTime) -> Reply:
    """Close a scheduling poll with one of its times as the result, and name any meeting that this schedules."""
    poll = command.poll
    number = _get_option_number(ctx, poll, command.time)
    if parse_time_slot_option(poll.options[number - 1]) <= ctx.now:
        raise invalid_argument_error("time", Text("That time has already passed. Choose a later one."))
    find_meeting = ctx.registry.find_hook(scheduled_meeting_hook)
    earlier_meeting = find_meeting(ctx.tx, poll) if find_meeting else None
    close_poll(ctx, poll, ctx.membership.participant_number, chosen_slot_key=format_option_key(number - 1))
    closed = polls.get_by_key(ctx.tx, poll.key)
    meeting = find_meeting(ctx.tx, closed) if find_meeting else None
    if meeting == earlier_meeting:
        meeting = None
    time = labels.format_option(poll.options[number - 1])
    title = Text("A time has been chosen.")
    if meeting:
        title = Text("Meeting {meeting} has been scheduled.", meeting=Code(meeting.short_id))
    blocks: tuple[Block, ...] = (
        Paragraph(title),
        Paragraph(Text("It is on {time}. The poll is now closed.", time=time)),
    )
    if not poll.rules.is_determined_by_facilitator:  # Otherwise the close has started a procedure.
        saved = ChosenTime(poll.key, meeting.short_id if meeting else None)
        blocks += (ButtonRow(make_undo_buttons(ctx, ChoosePollTime, saved)),)
    return Reply(blocks, list_item=meeting)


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
