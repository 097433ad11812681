"""What a search finds of meetings: their titles, agenda items and notes."""

from commands.common.context import Context
from commands.optional.meetings.domain.agenda_lists import is_for_meeting
from commands.optional.meetings.selectors.agenda import is_item_visible
from commands.optional.meetings.selectors.agenda_lists import list_planned
from commands.optional.meetings.views import cards
from storage.optional.meetings import agenda_items, search
from storage.optional.meetings.meetings import MeetingStatus
from storage.search import Passage, PassageKind, Record, RecordKind


def list_search_records(ctx: Context) -> list[Record]:
    """List the meetings with the texts that the caller can read on their pages.

    Generated agenda items are left out, because a search finds the poll or the action item itself.
    """
    tx, group = ctx.tx, ctx.group
    if "meetings" not in group.modules:
        return []
    meetings = {meeting.id: meeting for meeting in search.list_meetings(tx, group.id, ctx.visible_since)}
    passages: dict[int, list[Passage]] = {meeting_id: [] for meeting_id in meetings}
    planned = list_planned(tx, group.id)
    waiting = agenda_items.list_waiting(tx, group.id)
    for meeting_id, item in (
        *((meeting.id, item) for item in waiting for meeting in planned if is_for_meeting(item, meeting, planned)),
        *((item.meeting_id, item) for item in search.list_written_items(tx, group.id)),
    ):
        if meeting_id in passages and is_item_visible(ctx, (), item):
            passages[meeting_id].append(Passage(item.text, PassageKind.AGENDA_ITEM))
    for meeting_id, text, author_name in search.list_standing_notes(tx, group.id):
        if meeting_id in meetings and (ctx.membership_or_none or meetings[meeting_id].state == MeetingStatus.ENDED):
            passages[meeting_id].append(Passage(text, PassageKind.MINUTE_NOTE, author_name=author_name))
    return [
        Record(
            RecordKind.MEETING,
            meeting.short_id,
            meeting.title or ctx.localize(cards.format_meeting_title(meeting, group.name)),
            meeting.starts_at,
            passages[meeting.id],
            state_label=cards.STATE_LABELS[meeting.state],
        )
        for meeting in meetings.values()
    ]
