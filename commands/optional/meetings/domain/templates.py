"""The details that a meeting takes from its series: title, link and duration."""

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Final

from bot.dates.series import Series
from storage.optional.meetings.meetings import Meeting, MeetingSnapshot, MeetingTemplate

Details = Mapping[str, str | int]
"""Some of those details, by attribute: `{"link": "Room 4"}`."""
DETAIL_PARAMS: Final = {"title": "about", "link": "link", "duration_minutes": "duration"}
"""The parameter that edits each attribute."""
_Source = Meeting | MeetingSnapshot | MeetingTemplate


def make_template(key: str, first: Meeting, series: Series | None, now: datetime) -> MeetingTemplate:
    """Make a new series from its first meeting."""
    return MeetingTemplate(
        key=key,
        group_id=first.group_id,
        series=series,
        title=first.title,
        link=first.link,
        duration_minutes=first.duration_minutes,
        creator_number=first.creator_number,
        event_address=first.event_address,
        changed_at=now,
    )


def get_details(source: _Source, names: Iterable[str] = DETAIL_PARAMS) -> Details:
    """Return the named details of a meeting or a series, by default all of them."""
    return {name: getattr(source, name) for name in names}


def get_differences(details: Details, source: _Source) -> Details:
    """Return those of the details that a meeting or a series does not have."""
    return {name: value for name, value in details.items() if value != getattr(source, name)}


def get_inherited(details: Details, meeting: Meeting) -> Details:
    """Return which new details of its series a meeting takes. It keeps its exceptions, such as a room for one day."""
    exceptions = get_differences(get_details(meeting), meeting.template or meeting)
    return {name: value for name, value in details.items() if name not in exceptions}


def format_arguments(details: Details) -> dict[str, str]:
    """Format details as the arguments of a command or the values of its form."""
    return {DETAIL_PARAMS[name]: str(value) for name, value in details.items()}
