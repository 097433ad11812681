"""The commands that schedule, move, edit, confirm and cancel a meeting."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Paragraph, StatusLine
from bot.contracts.interactions import Reply
from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME, Speed
from bot.errors import FormRequired
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.signature import NEEDS_REVIEW_FLAG
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text
from commands.common.context import Context
from commands.common.delivery import forecast, policies
from commands.optional.meetings import commands, forms, notifications, permissions
from commands.optional.meetings.selectors import details
from commands.optional.meetings.selectors.meetings import find_overlap
from commands.optional.meetings.services import cancellation, rescheduling, scheduling, start_times, undoing
from commands.optional.meetings.services.undoing import MeetingChange
from commands.optional.meetings.views import cards, confirmations
from storage.members import people
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter(Meeting)


def show_next_meeting(ctx: Context) -> Reply | None:
    """Show the current or next meeting for `/meet` without arguments, or return None if there is none."""
    upcoming = (
        meetings.list_upcoming(ctx.tx, ctx.group.id, 1)
        if ctx.group_or_none and not ctx.sees_only_public_content
        else []
    )
    return details.describe_meeting(ctx, upcoming[0]) if upcoming else None


@router.command(render_overview_without_arguments=show_next_meeting)
def schedule_meeting(ctx: Context, command: commands.ScheduleMeeting) -> Reply:
    """Schedule a meeting, or open a scheduling poll if several times are given."""
    start_times.validate_meeting_link(command.link)
    command = replace(
        command, duration=max(option.duration_minutes or 0 for option in command.when) or command.duration
    )
    if len(command.when) > 1 and len(times := start_times.list_scheduling_poll_options(ctx, command.when)) > 1:
        reply = start_times.open_scheduling_poll(ctx, command, times, notifications.find_permitted_event_address(ctx))
        return reply.followed_by(notifications.render_no_event_notice(ctx))
    meeting = scheduling.schedule_meeting(ctx, command)
    confirmation = confirmations.render_scheduling_confirmation(meeting, ctx.group, find_overlap(ctx.tx, meeting))
    return Reply(
        (*confirmation, *_render_planned_emails(ctx, meeting)),
        list_item=cards.render_list_item(meeting, ctx.group.name),
    ).followed_by(notifications.render_no_event_notice(ctx))


def undo_meeting_change(ctx: Context, saved: MeetingChange) -> Reply:
    """Undo an edit or a cancellation."""
    meeting = undoing.undo_meeting_change(ctx, saved)
    return Reply((Paragraph(cards.format_title_and_time(meeting, ctx.group.name)),))


@router.command(
    guards={"meeting": permissions.require_can_edit}, customize_form=forms.prefill_edit_form, undo=undo_meeting_change
)
def edit_meeting(ctx: Context, command: commands.EditMeeting) -> Reply:
    """Change a meeting's time, title, link or duration. A new time asks members to respond again."""
    change, notified_count = rescheduling.edit_meeting(ctx, command)
    return _confirm_edit(ctx, command.meeting, change, notified_count, command.reason)


@router.command(guards={"meeting": permissions.require_can_edit_series}, customize_form=forms.customize_series_form)
def edit_meeting_series(ctx: Context, command: commands.EditMeetingSeries) -> Reply:
    """Change, skip or pause the dates of a recurring meeting."""
    if ctx.is_typed_command and not command.edited_series_fields:
        raise FormRequired(commands.EditMeetingSeries.path, {"meeting": ENTITY_KEY_PREFIX + command.meeting.key})
    change, notified_count = rescheduling.edit_meeting_series(ctx, command)
    return _confirm_edit(ctx, command.meeting, change, notified_count)


@router.command(
    guards={"meeting": permissions.require_can_cancel},
    customize_form=forms.customize_cancel_form,
    undo=undo_meeting_change,
)
def cancel_meeting(ctx: Context, command: commands.CancelMeeting) -> Reply:
    """Cancel a meeting or its series. A typed command without a reason asks for confirmation."""
    if ctx.is_typed_command and not (command.reason or command.series or command.confirmed):
        raise FormRequired(commands.CancelMeeting.path, {NEEDS_REVIEW_FLAG: "yes"})
    meeting = command.meeting
    change, upcoming = cancellation.cancel_meeting(ctx, command)
    undo = make_undo_buttons(ctx, commands.CancelMeeting, change)
    blocks = confirmations.render_cancellation_confirmation(meeting, ctx.group.name, upcoming, command.reason, undo)
    if change.before.state != MeetingStatus.PLANNED:
        return Reply(blocks)
    return Reply.from_parts(*blocks, *_render_change_forecast(ctx, meeting, meeting.starts_at))


@router.command(guards={"meeting": permissions.require_can_change_planned_meeting})
def confirm_meeting_with_empty_agenda(ctx: Context, command: commands.ConfirmMeetingWithEmptyAgenda) -> Reply:
    """Confirm that a meeting with an empty agenda goes ahead."""
    meeting = command.meeting
    scheduling.confirm_meeting(ctx, meeting)
    return Reply((StatusLine(Text("Meeting confirmed:"), cards.format_title_and_time(meeting, ctx.group.name)),))


def _confirm_edit(
    ctx: Context, meeting: Meeting, change: MeetingChange, notified_count: int, reason: str = ""
) -> Reply:
    overlap = find_overlap(ctx.tx, meeting)
    undo = make_undo_buttons(ctx, commands.EditMeeting, change)
    blocks = confirmations.render_edit_confirmation(
        change.before, meeting, ctx.group, reason, notified_count, overlap, undo
    )
    if notified_count:
        blocks += _render_change_forecast(ctx, meeting, min(change.before.starts_at, meeting.starts_at))
    return Reply(blocks)


def _render_planned_emails(ctx: Context, meeting: Meeting) -> tuple[Block, ...]:
    """Say when the members without a chat hear of a new meeting."""
    person_ids = people.list_email_only_person_ids(ctx.tx, ctx.group.id)
    start = max(ctx.now, meeting.starts_at - MAX_REMINDER_LEAD_TIME)
    return forecast.make_forecast(ctx, person_ids, policies.MEETING, deadline=meeting.starts_at, start=start).render()


def _render_change_forecast(ctx: Context, meeting: Meeting, deadline: datetime) -> tuple[Block, ...]:
    """Say when those who expect a meeting hear that it has moved or is cancelled."""
    person_ids = meetings.list_person_ids_with_blank_rsvp(ctx.tx, meeting.group_id, meeting.id)
    return forecast.make_forecast(
        ctx, person_ids, policies.MEETING.with_speed(Speed.AT_ONCE), deadline=deadline
    ).render()
