"""Finding the meeting in progress, and loading its current state."""

from __future__ import annotations

from bot.blocks import Block
from bot.domain.members import GroupProfile
from bot.errors import CommandError
from bot.framework.calls import button_for
from bot.i18n import Text, join_and
from commands.common.context import Context
from commands.optional.meetings.commands import ListMeetings
from commands.optional.meetings.domain.speaking_order import make_speaker_queue
from commands.optional.meetings.domain.timing import AUTO_ADJOURNMENT_DELAY
from commands.optional.meetings.handlers import agenda
from commands.optional.meetings.permissions import make_meeting_over_error
from commands.optional.meetings.views.in_session import RunningMeetingView
from storage.groups import groups
from storage.optional.meetings import agenda_items, meetings, speakers
from storage.optional.meetings.meetings import Meeting
from storage.session import UnitOfWork


def get_meeting_in_progress(ctx: Context, named: Meeting | None) -> Meeting:
    """Return the named meeting, or the only one that is in progress.

    Raises:
        CommandError: The named meeting is not in progress. Without a name, none or several are.
    """
    if named is not None:
        return named
    running = meetings.list_running(ctx.tx, ctx.group.id)
    if not running:
        for last in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.visible_since):
            if last.ended_at is not None and ctx.now - last.ended_at < AUTO_ADJOURNMENT_DELAY:
                raise make_meeting_over_error(ctx, last)
        raise CommandError(
            Text("No meeting is in progress."),
            buttons=(button_for(Text("Meetings"), ListMeetings, ctx.group.id),),
        )
    if len(running) > 1:
        raise CommandError(
            Text(
                "Several meetings are in progress: {ids}. Specify which one you mean.",
                ids=join_and(*(meeting.short_id for meeting in running)),
            )
        )
    return running[0]


def load_running_meeting_view(tx: UnitOfWork, group: GroupProfile, meeting: Meeting) -> RunningMeetingView:
    """Load the current agenda item, attendance count and speaker queue of a meeting in progress."""
    items = agenda_items.list_for_meeting(tx, meeting.id)
    item = agenda.find_current_agenda_item(items)
    assert item is not None, "the first agenda item is taken up when the meeting begins"
    order = groups.get_group_row(tx, group.id).speaker_order
    return RunningMeetingView(
        meeting=meeting,
        group_name=group.name,
        agenda_items=items,
        current_item=item,
        present_count=meetings.count_present(tx, meeting.id),
        speaker_queue=make_speaker_queue(speakers.list_speeches(tx, meeting.id), order, item.position),
    )


def render_chair_controls(ctx: Context, meeting: Meeting) -> tuple[Block, ...]:
    """Render the current item, the speakers and the buttons that the chair sees after each action."""
    # On the web, the reply appears above the meeting's page, which has the buttons.
    on_web = ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages
    return load_running_meeting_view(ctx.tx, ctx.group, meeting).render_chair_controls(has_buttons=not on_web)
