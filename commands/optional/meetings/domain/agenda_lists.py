"""Which meeting takes an item that waits on a series' list.

A waiting item is not moved until its meeting begins. It therefore follows when dates are moved, skipped or restored.
"""

from collections.abc import Sequence

from bot.normalize import normalize_name
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, MeetingTemplate


def is_call_of(meeting: Meeting, template: MeetingTemplate) -> bool:
    """Return whether a meeting belongs to a series, or is a single one with its title.

    Another series has its own list even under the same title, which may be all that two regions' calls share.
    """
    if meeting.template:
        return meeting.template is template
    return normalize_name(meeting.title) == normalize_name(template.title)


def is_same_call(meeting: Meeting, origin: Meeting) -> bool:
    """Return whether a meeting continues another, in its series or under its title."""
    if origin.template:
        return is_call_of(meeting, origin.template)
    return normalize_name(meeting.usual_title) == normalize_name(origin.title)


def find_taker(item: AgendaItem, planned: Sequence[Meeting]) -> Meeting | None:
    """Return the meeting that has a waiting item which is not standing, or None if it still has to be scheduled.

    That is its own meeting if that has returned, or else the next of the same call. If there is none, it is the next
    with the same title, such as that of a series which replaces another, or else the group's next meeting.
    The items of a later date do not go to an earlier date of its series, because they may not be ready by then.

    Args:
        planned: The group's planned meetings, earliest first.
    """
    origin = item.from_meeting
    assert origin is not None, "only a standing item comes from no meeting"
    if any(meeting.id == origin.id for meeting in planned):
        return origin
    calls = [meeting for meeting in planned if is_same_call(meeting, origin)]
    if not calls:
        title = normalize_name(origin.usual_title)
        return min(planned, key=lambda meeting: normalize_name(meeting.usual_title) != title, default=None)
    if origin.began_at or origin.template is None:
        return calls[0]
    return next((call for call in calls if not call.template or call.occurrence_at >= origin.occurrence_at), None)


def is_for_meeting(item: AgendaItem, meeting: Meeting, planned: Sequence[Meeting]) -> bool:
    """Return whether a waiting item is on a planned meeting's agenda."""
    return is_call_of(meeting, item.template) if item.template else find_taker(item, planned) is meeting


def list_not_reached(items: Sequence[AgendaItem]) -> list[AgendaItem]:
    """List the items that a meeting leaves to the next call, apart from those that were put off.

    If its chair never moved beyond the first item, nobody knows what was discussed, and it leaves none.
    """
    if not any(item.taken_up_at for item in items[1:]):
        return []
    return [item for item in items if can_carry_over(item) and not item.taken_up_at]


def can_carry_over(item: AgendaItem) -> bool:
    """Return whether a later call would lack an item that has a text. Generated and standing items return anyway."""
    return bool(item.author_text) and not (item.is_standing or item.put_off_at)
