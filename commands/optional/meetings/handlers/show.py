"""The commands that show a meeting, its agenda or its minutes, or list meetings."""

from functools import partial

from bot.contracts.interactions import Reply
from bot.errors import CommandError, FormRequired
from bot.framework.calls import button_for
from bot.framework.pagination import require_page_exists
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import (
    AddAgendaItem,
    ListMeetings,
    ScheduleMeeting,
    ShowAgenda,
    ShowLatestMinutes,
    ShowMeeting,
)
from commands.optional.meetings.domain.series_dates import LISTED_DATES
from commands.optional.meetings.selectors import details
from commands.optional.meetings.selectors.series import list_visible_later_dates
from commands.optional.meetings.views import cards
from commands.optional.meetings.views.later_dates import render_later_dates
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter(Meeting)

MEETINGS_PER_PAGE = 20


@router.command(is_implied_target=permissions.is_in_session)
def show_meeting(ctx: Context, command: ShowMeeting) -> Reply:
    """Show a meeting's agenda, current state, minutes or cancellation, depending on its status."""
    return details.describe_meeting(ctx, command.meeting, command.section)


@router.command()
def show_agenda(ctx: Context, command: ShowAgenda) -> Reply:
    """Show the agenda of the given or next meeting.

    Raises:
        CommandError: There is no such meeting that the caller can see.
        FormRequired: Text is given. The form adds it as an item.
    """
    meeting = command.meeting or next(iter(meetings.list_upcoming(ctx.tx, ctx.group.id, 1)), None)
    if meeting is None or meeting.planned_at < ctx.visible_since:
        schedule = button_for(ScheduleMeeting.title, ScheduleMeeting, ctx.group.id, open_form=True)
        raise CommandError(Text("No meetings are scheduled."), buttons=(schedule,))
    if command.text:
        raise FormRequired(AddAgendaItem.path, {"meeting": meeting.short_id, "text": command.text})
    if meeting.state == MeetingStatus.ENDED:
        return details.describe_held_agenda(ctx, meeting)
    return details.describe_meeting(ctx, meeting)


@router.command()
def show_latest_minutes(ctx: Context, command: ShowLatestMinutes) -> Reply:
    """Show the minutes of the given, current or last meeting. One that has not ended shows its agenda.

    Raises:
        CommandError: No meeting that the caller can see has begun.
    """
    if command.meeting:
        return details.describe_meeting(ctx, command.meeting)
    running = (row for row in meetings.list_running(ctx.tx, ctx.group.id) if row.planned_at >= ctx.visible_since)
    for meeting in (*running, *meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.visible_since)):
        return details.describe_meeting(ctx, meeting)
    raise CommandError(Text("There are no minutes yet. Minutes are created when a meeting is adjourned."))


@router.command()
def show_meeting_list(ctx: Context, command: ListMeetings) -> Reply:
    """Show a page of the group's upcoming, past and cancelled meetings."""
    tx = ctx.tx
    group = ctx.group
    offset = (command.page - 1) * MEETINGS_PER_PAGE
    upcoming = meetings.list_upcoming(tx, group.id, MEETINGS_PER_PAGE) if command.page == 1 else []
    upcoming = [meeting for meeting in upcoming if meeting.planned_at >= ctx.visible_since]
    past = meetings.list_past(tx, group.id, MEETINGS_PER_PAGE + 1, offset, ctx.visible_since)
    cancelled = meetings.list_cancelled(tx, group.id, MEETINGS_PER_PAGE + 1, offset, ctx.visible_since)
    require_page_exists(command.page, past or cancelled)
    next_page = None
    if max(len(past), len(cancelled)) > MEETINGS_PER_PAGE:
        next_page = button_for(Text("Earlier meetings"), partial(ListMeetings, page=command.page + 1), group.id)
    return Reply(
        cards.render_meeting_list(
            group,
            upcoming,
            past[:MEETINGS_PER_PAGE],
            cancelled[:MEETINGS_PER_PAGE],
            later_dates=[*render_later_dates(group, list_visible_later_dates(ctx, LISTED_DATES) if upcoming else [])],
            next_page=next_page,
        )
    )
