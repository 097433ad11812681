"""When a meeting goes on by itself."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.dates.recurrence import Recurrence, find_next_occurrence
from storage.meetings.meetings import Meeting, MeetingStatus

AHEAD: Final = timedelta(days=7)
"""So long before it begins, the channel has its agenda."""
SOON: Final = timedelta(minutes=10)
"""So long before it begins, its card comes down with the link."""
GRACE: Final = timedelta(minutes=30)
"""So long after its planned end it is over, if nobody ended it."""
OBJECTING: Final = timedelta(days=14)
"""So long its minutes can be corrected, unless the next meeting begins earlier."""


def next_time(meeting: Meeting, zone: str, after: datetime) -> datetime | None:
    """When the next one of its series begins. None: it does not come again."""
    if not meeting.rhythm:
        return None
    return find_next_occurrence(
        Recurrence(meeting.rhythm), zone, max(after, meeting.starts_at), meeting.anchor
    )


def find_automatic_end(meeting: Meeting) -> datetime | None:
    """Return when a meeting ends if nobody adjourns it, or None if it has not begun."""
    if meeting.began_at is None:
        return None
    return max(meeting.began_at, meeting.starts_at) + timedelta(minutes=meeting.lasts) + GRACE


def next_step(meeting: Meeting) -> datetime | None:
    """When something happens to it, whatever people do. None: never again."""
    match meeting.state:
        case MeetingStatus.PLANNED:
            return meeting.starts_at if meeting.is_posted else meeting.starts_at - AHEAD
        case MeetingStatus.RUNNING:
            return find_automatic_end(meeting)
        case MeetingStatus.ENDED if meeting.ended_at is not None and meeting.approved_at is None:
            return meeting.ended_at + OBJECTING
        case _:
            return None
