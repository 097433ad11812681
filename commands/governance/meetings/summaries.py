"""Meetings in calendars, digests, the pinned card and the group's page."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta

from bot.blocks import Block, FieldList, Heading
from bot.framework.buttons import page_link
from bot.framework.context import CommandContext
from bot.framework.summaries import StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import ShortDateTime, Text
from bot.models.calendar_event import CalendarEvent
from commands.governance.meetings.handlers import agenda
from commands.governance.meetings.handlers.web_pages import entry
from commands.governance.meetings.views import cards
from storage.meetings import meetings, speakers
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import people
from storage.session import UnitOfWork

AHEAD = 3
"""Upcoming meetings that are shown on the group's page."""


def entry_of(meeting: Meeting, group: str) -> CalendarEvent:
    """Make the calendar event of a meeting."""
    return CalendarEvent(
        uid=meeting.key,
        sequence=meeting.sequence,
        title=cards.title(meeting, group),
        starts=meeting.starts_at,
        ends=meeting.ends_at,
        changed=meeting.changed_at,
        began=meeting.planned_at,
        cancelled=meeting.state == MeetingStatus.CANCELLED,
        place=meeting.link,
        busy=True,
    )


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield the calendar events of a group's meetings that start after a given time."""
    name = people.get_group(tx, group_id).name
    return (entry_of(meeting, name) for meeting in meetings.dated(tx, group_id, since))


def standing(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for the next meeting, if it starts within a week of the digest's period."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        if meeting.starts_at <= context.until + timedelta(days=7):
            entries = agenda.list_agenda_items(
                context.registry, context.tx, context.group, meeting, context.now
            )
            yield SummaryItem(
                meeting.starts_at,
                cards.standing(meeting, len(entries)),
                label=Text("Meeting"),
                short=meeting.short,
            )


def next_date(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line for the next meeting."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        yield SummaryItem(meeting.starts_at, cards.meets(meeting, context.group.name))


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Yield how often each stakeholder group spoke during the period."""
    yield StakeholderShare(
        Text("Spoke"), speakers.counts(context.tx, context.group.id, context.since, context.until)
    )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Render the upcoming meetings and the latest minutes for the group's page."""
    tx, group = ctx.tx, ctx.group
    upcoming = [
        meeting for meeting in meetings.list_upcoming(tx, group.id, AHEAD) if meeting.planned_at >= ctx.begins
    ]
    for first in upcoming[:1]:
        yield FieldList(
            ((Text("Next meeting"), page_link(ShortDateTime(first.starts_at), group.address, first.short)),)
        )
    if shown := (*upcoming, *meetings.list_past(tx, group.id, 1, since=ctx.begins)):
        yield Heading(Text("Meetings"))
        yield from (entry(ctx, meeting, in_full=True) for meeting in shown)
