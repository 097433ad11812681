"""Meetings as calendars have them, and the events of a server."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.addresses import ChannelRef
from bot.framework.context import CommandContext, MessageContext
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import MessageContent
from commands.governance.meetings.handlers.agenda import list_agenda_items
from commands.governance.meetings.views import cards
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import people
from storage.session import UnitOfWork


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


def post_event(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """One on each server where the group meets."""
    homes = map(ChannelRef.parse, groups.list_channel_addresses(ctx.tx, meeting.group_id))
    servers = {
        home.space: home.events for home in homes if ctx.tx.capabilities.get(home).has_scheduled_events
    }
    for events in servers.values():
        outbox.enqueue_card(ctx.tx, meetings.EVENT, meeting.key, str(events), ctx.now)


def event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """None, and so deleted, once it is over or cancelled."""
    tx, meeting = context.tx, meetings.find_anywhere(context.tx, context.subject)
    if meeting is None or meeting.state not in (MeetingStatus.PLANNED, MeetingStatus.RUNNING):
        return None
    group = people.get_group(tx, meeting.group_id)
    topics = [each.words for each in list_agenda_items(context.registry, tx, group, meeting, context.now)]
    return MessageContent(cards.event(meeting, topics), group.reader, dates=(entry_of(meeting, group.name),))


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    name = people.get_group(tx, group_id).name
    return (entry_of(meeting, name) for meeting in meetings.dated(tx, group_id, since))
