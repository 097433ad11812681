"""The items that wait for a call, and the calls to which an item can be put off."""

from collections.abc import Sequence
from datetime import datetime
from typing import Final

from bot.dates.timezones import end_of_day, is_end_of_day, start_of_day
from bot.errors import CommandError, invalid_argument_error
from bot.i18n import ShortDay, Text
from bot.normalize import normalize_name
from commands.common.context import Context
from commands.optional.meetings.domain import agenda_lists
from commands.optional.meetings.domain.series_dates import CALENDAR_DATES, LaterDate
from commands.optional.meetings.selectors.series import list_later_dates
from commands.optional.meetings.views import cards
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings import series as stored_series
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, MeetingStatus, MeetingTemplate
from storage.session import UnitOfWork

_MAX_MEETINGS_READ: Final = 100

type Call = Meeting | LaterDate


def list_planned(tx: UnitOfWork, group_id: int) -> list[Meeting]:
    """List a group's planned meetings, earliest first."""
    upcoming = meetings.list_upcoming(tx, group_id, _MAX_MEETINGS_READ)
    return [meeting for meeting in upcoming if meeting.state == MeetingStatus.PLANNED]


def list_written_items(tx: UnitOfWork, meeting: Meeting) -> list[AgendaItem]:
    """List the items of a meeting. Until it begins, standing and other waiting items precede its own."""
    own = agenda_items.list_for_meeting(tx, meeting.id)
    if meeting.state != MeetingStatus.PLANNED or not (waiting := agenda_items.list_waiting(tx, meeting.group_id)):
        return own
    planned = list_planned(tx, meeting.group_id)
    return [*(item for item in waiting if agenda_lists.is_for_meeting(item, meeting, planned)), *own]


def find_series(tx: UnitOfWork, meeting: Meeting) -> MeetingTemplate | None:
    """Return the series that keeps a meeting's standing items: its own, or else one with its title."""
    if meeting.series:
        return meeting.template
    series = stored_series.list_series(tx, meeting.group_id)
    return next((template for template in series if agenda_lists.is_call_of(meeting, template)), None)


def find_successor(tx: UnitOfWork, template: MeetingTemplate) -> MeetingTemplate | None:
    """Return another series with the same title, which can take over the standing items if this one ends."""
    title = normalize_name(template.title)
    others = (row.template for row in list_planned(tx, template.group_id) if row.series and row.template)
    return next(
        (other for other in others if title and other is not template and normalize_name(other.title) == title), None
    )


def list_waiting_in_series(tx: UnitOfWork, template: MeetingTemplate) -> list[AgendaItem]:
    """List a series' standing items, and those that its meetings have left."""
    waiting = agenda_items.list_waiting(tx, template.group_id)
    return [item for item in waiting if (item.from_meeting or item).template_id == template.id]


def list_left_by_cancelling(tx: UnitOfWork, meeting: Meeting, *, ends_series: bool) -> list[AgendaItem]:
    """List the items that need another meeting if this one is cancelled, alone or with its series."""
    if not (ends_series and meeting.template):
        items = list_written_items(tx, meeting)
        handed_on = {item.id for item in agenda_lists.list_not_reached(items)} if meeting.ended_at else set()
        return [item for item in items if agenda_lists.can_carry_over(item) and item.id not in handed_on]
    rows = {row.id: row for row in (meeting, *stored_series.list_planned(tx, meeting.template))}
    own = (item for meeting_id in rows for item in agenda_items.list_for_meeting(tx, meeting_id))
    return [*list_waiting_in_series(tx, meeting.template), *filter(agenda_lists.can_carry_over, own)]


def find_taker_of_text(tx: UnitOfWork, item: AgendaItem) -> Meeting | None:
    """Return the meeting that has an item, or its copy, now that it waits. None if there is no such meeting yet."""
    waiting = (row for row in agenda_items.list_waiting(tx, item.group_id) if row.text_seq == item.text_seq)
    planned = list_planned(tx, item.group_id)
    return next((call for row in waiting for call in planned if agenda_lists.is_for_meeting(row, call, planned)), None)


def list_later_calls(ctx: Context, meeting: Meeting) -> list[Call]:
    """List the later meetings and dates of the same call or, if it has none, those of the group. Earliest first."""
    later = _list_later(ctx, meeting)
    return _select_same_call(later, meeting) or later


def _list_later(ctx: Context, meeting: Meeting) -> list[Call]:
    calls: list[Call] = [*list_planned(ctx.tx, ctx.group.id), *list_later_dates(ctx.tx, ctx.group, CALENDAR_DATES)]
    return sorted((call for call in calls if call.starts_at > meeting.starts_at), key=lambda call: call.starts_at)


def _select_same_call(calls: Sequence[Call], origin: Meeting) -> list[Call]:
    return [
        call
        for call in calls
        if agenda_lists.is_same_call(call.next_meeting if isinstance(call, LaterDate) else call, origin)
    ]


def get_later_call(ctx: Context, meeting: Meeting, at: datetime | None) -> Call:
    """Return the call after a meeting, or else the one on a day or at a time. The same call goes before others.

    Raises:
        CommandError: There is none.
    """
    if at is None:
        for call in list_later_calls(ctx, meeting):
            return call
        text = Text("No later meeting is scheduled. Schedule one, and then put the item off.")
        raise CommandError(text, buttons=(cards.make_schedule_again_button(meeting),))
    timezone = ctx.locale.timezone
    first, last = (start_of_day(at, timezone), end_of_day(at, timezone)) if is_end_of_day(at, timezone) else (at, at)
    found = [call for call in _list_later(ctx, meeting) if first <= call.starts_at <= last]
    for call in _select_same_call(found, meeting) or found:
        return call
    raise invalid_argument_error("date", Text("There is no later meeting on {day}. Choose another.", day=ShortDay(at)))
