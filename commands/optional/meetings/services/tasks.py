"""Action items that are due at the next meeting, and follow it when it is moved or cancelled."""

from collections.abc import Callable
from datetime import datetime

from bot.dates.timezones import end_of_day
from bot.normalize import normalize_name
from commands.action_items.domain import ActionItemDueAtNextMeeting
from commands.action_items.services.lifecycle import set_due_date
from commands.common.context import Context
from commands.optional.meetings.selectors.meetings import find_next_meeting, get_by_key_or_short_id
from storage.optional.meetings import tasks
from storage.optional.meetings.meetings import Meeting


def note_due_meeting(ctx: Context, event: ActionItemDueAtNextMeeting) -> None:
    """Remember which meeting gave an action item its due date."""
    item = event.item
    meeting = find_next_meeting(ctx, get_by_key_or_short_id(ctx, event.origin) if event.origin else None)
    if meeting and item.due_at:
        note = tasks.DueAtMeeting(
            action_item_id=item.id, meeting_id=meeting.id, starts_at=meeting.starts_at, due_at=item.due_at
        )
        ctx.tx.merge(note)


def move_due_items(ctx: Context, meeting: Meeting, find_start: Callable[[], datetime | None]) -> None:
    """Make the items that are due at a meeting due at another start. Call it while the meeting has its former start.

    They keep their dates if `find_start` finds none, or if no member has caused the change.
    """
    title = normalize_name(meeting.usual_title)
    due = [
        (note, item)
        for note, item in tasks.list_due_at(ctx.tx, meeting.group_id, meeting.starts_at)
        if normalize_name(ctx.tx.get_one(Meeting, note.meeting_id).usual_title) == title
    ]
    starts_at = find_start() if due and ctx.membership_or_none else None
    if starts_at is None:
        return
    for note, item in due:
        note.starts_at = starts_at
        note.due_at = end_of_day(starts_at, ctx.group.timezone)
        if item.due_at != note.due_at:
            set_due_date(ctx, item, note.due_at)
