"""Cancelling a meeting, before or after its time."""

from bot.errors import CommandError
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.meetings import notifications, permissions
from commands.optional.meetings.commands import CancelMeeting, ListChoice
from commands.optional.meetings.selectors import minutes
from commands.optional.meetings.selectors.series import find_following_start, iter_unplanned_dates
from commands.optional.meetings.services import agenda_lists, scheduling, series
from commands.optional.meetings.views import cards, minutes_text
from storage.optional.meetings import agenda_items
from storage.optional.meetings import series as stored_series
from storage.optional.meetings.meetings import Meeting, MeetingStatus


def cancel_meeting(ctx: Context, command: CancelMeeting) -> None:
    """Cancel a meeting, or its whole series. Its agenda items go to the next call.

    Raises:
        CommandError: The meeting was held, or the series is to be cancelled from another date than its next.
    """
    meeting = command.meeting
    template = meeting.template if command.series and meeting.series else None
    if template:
        permissions.require_not_later_date(ctx, meeting)
    if meeting.state != MeetingStatus.PLANNED:
        _cancel_afterwards(ctx, command)
    elif template is None:
        notifications.notify_schedule_change(ctx, meeting)
        scheduling.save_cancellation(ctx, meeting, command.reason)
    if template:
        series.set_rule(ctx, template, None)
        for planned in stored_series.list_planned(ctx.tx, template):
            notifications.notify_end_of_series(ctx, planned)
            scheduling.save_cancellation(ctx, planned, command.reason)
        agenda_lists.settle_list(ctx, meeting, keeps_items=command.agenda is not ListChoice.REMOVE)
    series.plan_next_dates(ctx, ctx.group)
    _plan_date_for_items(ctx, meeting)


def _plan_date_for_items(ctx: Context, cancelled: Meeting) -> None:
    """Plan the date that follows a cancelled later date, if it has to show that one's agenda items."""
    waiting = agenda_items.list_waiting(ctx.tx, cancelled.group_id)
    if cancelled.began_at or not cancelled.template or all(item.from_meeting is not cancelled for item in waiting):
        return
    starts_at = next(iter_unplanned_dates(ctx.tx, ctx.group, cancelled.template, cancelled.starts_at), None)
    if starts_at and starts_at == find_following_start(ctx.tx, ctx.group, cancelled, cancelled.starts_at):
        series.plan_date(ctx, ctx.group, cancelled.template, starts_at)


def _cancel_afterwards(ctx: Context, command: CancelMeeting) -> None:
    """Record that a meeting whose time has come was not held. Nobody is notified.

    Raises:
        CommandError: Its minutes show that it was held, or its series is to be cancelled but has moved on.
    """
    meeting = command.meeting
    if minutes.has_proceedings(ctx.tx, minutes.compile_minutes(ctx.registry, ctx.tx, meeting, ctx.now)):
        text = Text("This meeting cannot be cancelled, because its minutes are approved or record what was done in it.")
        raise CommandError(text, buttons=(minutes_text.make_read_minutes_button(meeting),))
    has_ended = meeting.state == MeetingStatus.ENDED
    if has_ended and command.series and meeting.series:
        text = Text("This meeting has ended. To cancel the whole series, choose its next meeting.")
        raise CommandError(text, buttons=(cards.make_meeting_list_button(meeting),))
    scheduling.save_cancellation(ctx, meeting, command.reason)
    if not (has_ended or command.series):
        scheduling.announce_following(ctx, meeting)
