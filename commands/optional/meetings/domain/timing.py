"""When a meeting advances automatically, and how many can be planned."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.dates.series import Series
from bot.domain.members import GroupProfile
from storage.optional.meetings.meetings import Meeting, MeetingStatus

MAX_PLANNED_MEETINGS: Final = 20
"""The number of meetings that a group can have planned at once."""

ANNOUNCEMENT_LEAD_TIME: Final = timedelta(days=7)
"""How long before the start the card with the agenda is posted."""
FINAL_REMINDER_LEAD_TIME: Final = timedelta(minutes=10)
"""How long before the start the card is reposted with the link."""
AUTO_ADJOURNMENT_DELAY: Final = timedelta(minutes=30)
"""How long after its planned end a meeting is adjourned automatically."""


def find_next_series_start(meeting: Meeting, group: GroupProfile, after: datetime) -> datetime | None:
    """Return when the next meeting of the series starts, or None if there is no further one."""
    if meeting.series is None:
        return None
    after = max(after, meeting.series.get_period_end(meeting.occurrence_at, group.timezone))
    return meeting.series.find_next(after, group.timezone, group.holidays)


def has_later_meetings(meeting: Meeting, group: GroupProfile, now: datetime) -> bool:
    """Return whether a meeting that has not ended is followed by others of its series."""
    return meeting.ended_at is None and find_next_series_start(meeting, group, now) is not None


def find_occurrence(meeting: Meeting, series: Series, group: GroupProfile, now: datetime) -> datetime | None:
    """Return the occurrence that a planned meeting stands for after its series or the group's holiday has changed."""
    since = min(now, meeting.occurrence_at - datetime.resolution)
    if series.find_next(since, group.timezone, group.holidays) != meeting.occurrence_at:
        return series.find_next(now, group.timezone, group.holidays)
    if series.is_omitted(meeting.starts_at, group.timezone, group.holidays):  # It was moved to a day that is now off.
        return series.find_next(max(now, meeting.occurrence_at), group.timezone, group.holidays)
    return meeting.occurrence_at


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
