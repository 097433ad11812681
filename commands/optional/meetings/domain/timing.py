"""When a meeting advances automatically, and how many can be planned."""

from datetime import datetime, timedelta
from typing import Final

from storage.optional.meetings.meetings import Meeting, MeetingStatus

MAX_PLANNED_MEETINGS: Final = 20
"""The number of meetings that a group can have planned at once."""

ANNOUNCEMENT_LEAD_TIME: Final = timedelta(days=7)
"""How long before the start the card with the agenda is posted."""
FINAL_REMINDER_LEAD_TIME: Final = timedelta(minutes=10)
"""How long before the start the card is reposted with the link."""
AUTO_ADJOURNMENT_DELAY: Final = timedelta(minutes=30)
"""How long after its planned end a meeting is adjourned automatically."""


def find_auto_adjournment_time(meeting: Meeting) -> datetime | None:
    """Return when a meeting ends if nobody adjourns it, or None if it has not begun."""
    if meeting.began_at is None:
        return None
    return (
        max(meeting.began_at, meeting.starts_at) + timedelta(minutes=meeting.duration_minutes) + AUTO_ADJOURNMENT_DELAY
    )


def find_next_status_transition_time(meeting: Meeting) -> datetime | None:
    """Return when the meeting is next announced, begun or adjourned, or None if never."""
    match meeting.state:
        case MeetingStatus.PLANNED:
            return meeting.starts_at if meeting.is_agenda_posted else meeting.starts_at - ANNOUNCEMENT_LEAD_TIME
        case MeetingStatus.RUNNING:
            return find_auto_adjournment_time(meeting)
        case _:
            return None
