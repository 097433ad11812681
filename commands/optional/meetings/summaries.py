"""Meetings in calendars, digests and the pinned card."""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from functools import partial
from itertools import islice

from bot.contracts.calendar_event import CalendarEvent
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for
from bot.framework.hooks import LastingText
from bot.framework.summaries import CountsByStakeholderGroup, GroupSeries, SummaryContext, SummaryItem
from bot.i18n import ShortDateTime, ShortDay, Text, to_text, verbatim_text
from commands.optional.meetings.commands import CancelMeeting, EditMeetingSeries
from commands.optional.meetings.domain import timing
from commands.optional.meetings.domain.series_dates import CALENDAR_DATES
from commands.optional.meetings.selectors.agenda import format_item_key
from commands.optional.meetings.selectors.meetings import find_scheduled_meeting
from commands.optional.meetings.selectors.minutes import compile_minutes
from commands.optional.meetings.selectors.series import iter_unplanned_dates, list_later_dates
from commands.optional.meetings.views import cards, later_dates
from commands.polls.domain.time_slots import parse_time_slot_option
from commands.polls.summaries.publishing import make_edit_and_cancel_buttons
from storage import publication
from storage.members import people
from storage.optional.meetings import agenda_items, meetings, speakers
from storage.optional.meetings import series as stored_series
from storage.optional.meetings.meetings import MeetingStatus, SchedulingPoll
from storage.optional.meetings.minutes import list_write_up_times
from storage.session import UnitOfWork

_MAX_MEETING_DATES = 130
"""How many meetings are foreseen, which covers two years of weekly ones."""
_MEETING_LOOKBACK = timedelta(days=90)
"""How long before a digest's period a meeting that is written up in it may have started."""


def list_calendar_events(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield the calendar events of a group's meetings that start after a given time, and of its series' later dates."""
    group = people.get_group(tx, group_id)
    for meeting in meetings.list_starting_after(tx, group_id, since):
        yield cards.make_calendar_event(meeting, group.name)
    for date in list_later_dates(tx, group, CALENDAR_DATES):
        yield later_dates.make_calendar_event(date, group)


def get_meeting_dates(tx: UnitOfWork, group: GroupProfile, now: datetime) -> dict[datetime, int | None]:
    """Return the numbers of the next meetings by their start, in order. Later ones of a series have None."""
    dates: dict[datetime, int | None] = {
        starts_at: None
        for template in stored_series.list_series(tx, group.id)
        for starts_at in islice(iter_unplanned_dates(tx, group, template, now), _MAX_MEETING_DATES)
    }
    for meeting in meetings.list_starting_after(tx, group.id, now):
        if meeting.state != MeetingStatus.CANCELLED:
            dates[meeting.starts_at] = meeting.number
    return dict(sorted(dates.items())[:_MAX_MEETING_DATES])


def summarize_for_digest(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for the next meeting, those of the coming period, and those that are newly scheduled."""
    upcoming = meetings.list_upcoming(context.tx, context.group.id, timing.MAX_PLANNED_MEETINGS)
    since = context.since
    others = [row for row in upcoming[1:] if row.starts_at <= context.until or (row.announced_at or since) > since]
    for meeting in (*upcoming[:1], *others):
        yield SummaryItem(
            meeting.starts_at,
            verbatim_text(meeting.title) if meeting.title else Text("Meeting"),
            when=ShortDateTime(meeting.starts_at),
            short_id=meeting.short_id,
            opened_at=meeting.planned_at,
        )


def list_minutes_digest_items(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for the minutes of each meeting that ended, or was first written up, in the period."""
    for meeting, written_at in list_write_up_times(context.tx, context.group.id, context.since - _MEETING_LOOKBACK):
        if written_at > context.since:
            minutes = compile_minutes(context.registry, context.tx, meeting, context.now)
            if not minutes.is_empty:
                label = Text("Minutes of {day}", day=ShortDay(meeting.starts_at))
                yield SummaryItem(written_at, minutes.format_summary(), label=label, short_id=meeting.short_id)


def summarize_for_pinned_card(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the next meeting, for the pinned card."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        yield SummaryItem(
            meeting.starts_at, cards.format_title_and_time(meeting, context.group.name), label=Text("Next meeting")
        )


def list_speech_counts_by_stakeholder(
    context: SummaryContext[UnitOfWork],
) -> Iterable[CountsByStakeholderGroup]:
    """Yield how often each stakeholder group spoke during the period."""
    yield CountsByStakeholderGroup(
        Text("Turns to speak"),
        speakers.count_speeches(context.tx, context.group.id, context.since, context.until),
    )


def count_held_meetings(context: SummaryContext[UnitOfWork]) -> int:
    """Count the period's meetings that have begun and were not cancelled."""
    return meetings.count_held(context.tx, context.group.id, max(context.since, context.visible_since), context.until)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the recurring meetings."""
    for template in stored_series.list_series(tx, group.id):
        if template.series:
            label = Text("Meeting {id}", id=stored_series.get_next_or_last(tx, template).short_id)
            yield GroupSeries(label=label, title=template.title, series=template.series, timezone=group.timezone)


def summarize_for_overview(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the time of the next meeting."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        yield SummaryItem(meeting.starts_at, to_text(ShortDateTime(meeting.starts_at)), label=Text("Next meeting"))


def list_lasting_texts(tx: UnitOfWork, group_id: int, now: datetime) -> Iterator[LastingText]:
    """Yield the meeting series, their standing items, and the time polls that may still book a meeting."""
    timezone = tx.get_group(group_id).timezone
    for template in stored_series.list_series(tx, group_id):
        meeting = stored_series.get_next_or_last(tx, template)
        if template.series and (meeting.starts_at > now or template.series.find_next(now, timezone, holidays=())):
            edit = button_for(Text("Edit"), partial(EditMeetingSeries, meeting=meeting), group_id, open_form=True)
            cancel = button_for(
                Text("Cancel meeting"), partial(CancelMeeting, meeting=meeting), group_id, open_form=True
            )
            first = stored_series.get_first(tx, template)
            yield LastingText(meeting.short_id, (template.title,), (edit, cancel), first.short_id)
    for item in agenda_items.list_waiting(tx, group_id):
        if item.template and item.text:
            meeting = stored_series.get_next_or_last(tx, item.template)
            is_planned = meeting.state == MeetingStatus.PLANNED
            yield LastingText(
                meeting.short_id,
                (item.text,),
                cards.make_item_buttons(meeting, format_item_key(item)) if is_planned else (),
            )
    is_module_on = "meetings" in tx.get_group(group_id).modules
    for poll in publication.list_time_polls(tx, group_id):
        stored = tx.get(SchedulingPoll, poll.id)
        can_be_chosen = poll.ended_at is None or any(parse_time_slot_option(option) > now for option in poll.options)
        if (stored or is_module_on) and can_be_chosen and find_scheduled_meeting(tx, poll) is None:
            # The meeting keeps the title with which the poll was opened, so an edit would not help.
            buttons = make_edit_and_cancel_buttons(poll)[1 if stored else 0 :]
            yield LastingText(poll.short_id, (stored.title if stored else poll.question,), buttons)
