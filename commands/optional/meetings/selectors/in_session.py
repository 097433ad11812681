"""Finding the meeting in progress, and loading its current state."""

from collections.abc import Sequence

from bot.blocks import Block
from bot.domain.members import GroupProfile
from bot.errors import CommandError, invalid_argument_error
from bot.framework.calls import button_for
from bot.i18n import Code, Text, join_and
from bot.ids import ParticipantNumber
from bot.normalize import normalize_name
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import ListMeetings
from commands.optional.meetings.domain import speaking_order, timing
from commands.optional.meetings.views import cards
from commands.optional.meetings.views.in_session import RunningMeetingView
from storage.groups import groups
from storage.optional.meetings import agenda_items, meetings, speakers
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.speakers import Speech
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
            if last.ended_at is not None and ctx.now - last.ended_at < timing.AUTO_ADJOURNMENT_DELAY:
                raise permissions.make_meeting_over_error(ctx, last)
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
    item = find_current_agenda_item(items)
    assert item is not None, "the first agenda item is taken up when the meeting begins"
    order = groups.get_group_row(tx, group.id).speaker_order
    return RunningMeetingView(
        meeting=meeting,
        group_name=group.name,
        agenda_items=items,
        current_item=item,
        present_count=meetings.count_present(tx, meeting.id),
        speaker_queue=speaking_order.make_speaker_queue(speakers.list_speeches(tx, meeting.id), order, item.position),
    )


def render_chair_controls(ctx: Context, meeting: Meeting) -> tuple[Block, ...]:
    """Render the current item, the speakers and the buttons that the chair sees after each action."""
    # On the web, the reply appears above the meeting's page, which has the buttons.
    on_web = ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages
    return load_running_meeting_view(ctx.tx, ctx.group, meeting).render_chair_controls(has_buttons=not on_web)


def find_current_agenda_item(items: Sequence[AgendaItem]) -> AgendaItem | None:
    """Return the agenda item that was taken up last, or None if none has been."""
    taken = [item for item in items if item.taken_up_at is not None]
    return max(taken, key=lambda item: (item.taken_up_at, item.position), default=None)


def get_item_to_take_up(session: RunningMeetingView, raw: str) -> AgendaItem:
    """Return the agenda item with the given number or name, or else the next one.

    Raises:
        CommandError: No item is left, or the text does not identify exactly one.
    """
    items = session.agenda_items
    wanted = normalize_name(raw)
    if wanted in ("", "next"):
        remaining = [item for item in items if item.is_pending]
        if not remaining:
            text = Text(
                "This is the last agenda item. To adjourn the meeting, use {line}",
                line=Code("/meeting adjourn"),
            )
            raise CommandError(text)
        return remaining[0]
    if wanted.isdecimal() and 0 < int(wanted) <= len(items):
        return items[int(wanted) - 1]
    if wanted == "aob":
        wanted = normalize_name(cards.ANY_OTHER_BUSINESS_TITLE.source)
    matches = [item for item in items if wanted in normalize_name(item.text or cards.ANY_OTHER_BUSINESS_TITLE.source)]
    if len(matches) != 1:
        raise invalid_argument_error("item", Text("Enter the number of an agenda item, from 1 to {n}.", n=len(items)))
    return matches[0]


def find_queued_speech(
    session: RunningMeetingView, participant: ParticipantNumber, *, is_point_of_order: bool
) -> Speech | None:
    """Find a participant's queued request of one kind. They can have a point of order as well."""
    matches = (
        speech
        for speech in session.speaker_queue.waiting_speeches
        if (speech.speaker_number, speech.is_point_of_order) == (participant, is_point_of_order)
    )
    return next(matches, None)
