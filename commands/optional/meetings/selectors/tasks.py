"""What action items need to know about the meetings from which they arise."""

from datetime import datetime

from bot.framework.visibility import is_entity_visible
from commands.common.context import Context
from commands.optional.meetings.selectors.meetings import get_by_key_or_short_id
from storage.action_items.tables import ActionItem
from storage.optional.meetings import tasks


def find_begun_start(ctx: Context, reference: str) -> datetime | None:
    """Return a meeting's start if it has begun, or raise `CommandError` if there is no such meeting."""
    meeting = get_by_key_or_short_id(ctx, reference)
    return meeting.starts_at if meeting.began_at else None


def find_origin_id(ctx: Context, item: ActionItem) -> str | None:
    """Return the short id of the meeting from which an action item arose, unless the caller may not see it."""
    meeting = tasks.find_meeting_of(ctx.tx, item) if "meetings" in ctx.group.modules else None
    return meeting.short_id if meeting and is_entity_visible(ctx, "meeting", meeting) else None
