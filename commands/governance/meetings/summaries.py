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
"""Meetings to come on the page of the group."""


def entry_of(meeting: Meeting, group: str) -> CalendarEvent:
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
    name = people.get_group(tx, group_id).name
    return (entry_of(meeting, name) for meeting in meetings.dated(tx, group_id, since))


def standing(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For *This week*: the next one."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        if meeting.starts_at <= context.until + timedelta(days=7):
            points = agenda.list_agenda_items(
                context.registry, context.tx, context.group, meeting, context.now
            )
            yield SummaryItem(
                meeting.starts_at,
                cards.standing(meeting, len(points)),
                label=Text("Meeting"),
                short=meeting.short,
            )


def next_date(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For the pinned card."""
    for meeting in meetings.list_upcoming(context.tx, context.group.id, 1):
        yield SummaryItem(meeting.starts_at, cards.meets(meeting, context.group.name))


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """How often each stakeholder group spoke."""
    yield StakeholderShare(
        Text("Spoke"), speakers.counts(context.tx, context.group.id, context.since, context.until)
    )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """What comes, and the last minutes."""
    tx, group = ctx.tx, ctx.group
    ahead = [each for each in meetings.list_upcoming(tx, group.id, AHEAD) if each.planned_at >= ctx.begins]
    for first in ahead[:1]:
        yield FieldList(
            ((Text("Next meeting"), page_link(ShortDateTime(first.starts_at), group.address, first.short)),)
        )
    if shown := (*ahead, *meetings.list_past(tx, group.id, 1, since=ctx.begins)):
        yield Heading(Text("Meetings"))
        yield from (entry(ctx, each, in_full=True) for each in shown)
