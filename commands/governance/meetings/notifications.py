"""Channel cards, scheduled events, reminders, inbox items and emailed minutes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.framework.context import CommandContext, MessageContext
from bot.framework.email_updates import EmailUpdate
from bot.framework.inbox import InboxItem
from bot.framework.joining import render_participation_policy
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import Text
from bot.models.delivery_log import REMINDER_WINDOW
from bot.models.interactions import MessageContent
from bot.models.members import Role
from bot.models.notifications import DAY
from bot.rendering.phrases import with_group_name
from commands.governance.meetings.commands import REMIND_JOB, Answer
from commands.governance.meetings.handlers import agenda
from commands.governance.meetings.handlers.agenda import is_empty, list_agenda_items, make_agenda_view
from commands.governance.meetings.handlers.in_session import read_running
from commands.governance.meetings.handlers.minutes import read_minutes
from commands.governance.meetings.handlers.time_poll import title_of
from commands.governance.meetings.lookup import turn_of
from commands.governance.meetings.permissions import stands_in
from commands.governance.meetings.rules.timing import SOON
from commands.governance.meetings.summaries import entry_of
from commands.governance.meetings.views import cards, in_session, minutes_text
from commands.polls.api import opening
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import agenda_items, meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships, people
from storage.session import UnitOfWork

MOST: Final = 7
"""Recent meetings that are considered for email updates: one for each day of a week."""
WHICH_HOUR: Final = "meeting hour"
"""The message that asks for a meeting's time of day. Its subject is `<group id>/<poll key>`."""
NEAR: Final = timedelta(days=4)
"""How long before its start a meeting appears in the inbox. It spans a weekend."""
LAST_CALL: Final = timedelta(days=2)
"""How long before its start the chair is asked whether a meeting with an empty agenda goes ahead."""


def minutes(context: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Yield an email update with the minutes of each meeting that has ended since the last update.

    The email has the decisions and action items. Attendance is only on the linked page.
    """
    tx, group = context.tx, context.group
    for meeting in reversed(meetings.list_past(tx, group.id, MOST)):
        if meeting.ended_at is None or meeting.ended_at <= context.since:
            continue
        meeting_minutes = read_minutes(context.registry, tx, meeting)
        if not meeting_minutes.is_empty:
            yield EmailUpdate(
                key=f"minutes {meeting.key}",
                at=meeting.ended_at,
                title=Text("Minutes: {meeting}", meeting=meeting_minutes.title()),
                subject=Text("Minutes: {meeting}", meeting=meeting_minutes.title()),
                gist=Text("Minutes"),
                blocks=(Paragraph(meeting_minutes.in_short()), *map(Paragraph, meeting_minutes.results())),
                button=minutes_text.read(meeting),
                group=group.id,
                short=meeting.short,
                brief=meeting_minutes.in_short(),
                section=SummarySection.MINUTES,
                asks=True,
            )


def set_reminders(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Replace a meeting's reminder jobs: one for the day before, and one just before the start.

    None is scheduled in the last minutes. The card has the link by then, and is not reposted after each edit.
    """
    outbox.cancel_jobs(ctx.tx, REMIND_JOB, meeting.key)
    if meeting.state == MeetingStatus.PLANNED and ctx.now < meeting.starts_at - SOON:
        for lead_time in (REMINDER_WINDOW, SOON):
            outbox.schedule_job(ctx.tx, REMIND_JOB, meeting.key, max(ctx.now, meeting.starts_at - lead_time))


def tell_change(ctx: CommandContext[UnitOfWork], meeting: Meeting, starts_at: datetime | None = None) -> int:
    """Announce that a meeting moves to `starts_at`, or is cancelled if that is None.

    Everyone who has responded is notified, and so are all members if they have already been reminded.

    Returns:
        The number of people who are notified.
    """
    tx, group_id = ctx.tx, meeting.group_id
    meetings.forget_answers(tx, meeting.id, "" if starts_at else Answer.CANNOT.value)
    if meeting.starts_at - ctx.now <= REMINDER_WINDOW:
        meetings.expect_all(tx, group_id, meeting.id)
    tell_channel(ctx, meeting, starts_at)
    person_ids = meetings.who_has_to_hear(tx, group_id, meeting.id)
    delivery_log.wake_all(tx, person_ids, ctx.now)
    return len(person_ids)


def tell_channel(
    ctx: CommandContext[UnitOfWork], meeting: Meeting, starts_at: datetime | None = None
) -> None:
    """Repost the card if the meeting's current or new start is near. Otherwise editing it is enough."""
    if meeting.is_posted and min(meeting.starts_at, starts_at or meeting.starts_at) - ctx.now <= NEAR:
        for channel in groups.list_channel_addresses(ctx.tx, meeting.group_id):
            outbox.repost_card(ctx.tx, meetings.CARD, meeting.key, channel, ctx.now)


def list_reminder_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each of the caller's upcoming meetings to which they have not responded.

    Members who are attending are still sent a reminder with the link, but see nothing in their inbox.
    """
    if ctx.person.id is None:
        return
    settled_responses = [Answer.CANNOT] if ctx.is_planning else [Answer.CAN, Answer.CANNOT]
    until = ctx.now + (REMINDER_WINDOW if ctx.is_planning else NEAR)
    for own_meeting in meetings.coming_for(ctx.tx, ctx.person.id, ctx.now, until):
        meeting = own_meeting.meeting
        needs_confirmation = _is_asked_to_keep(ctx, meeting)
        if own_meeting.answer not in settled_responses or needs_confirmation:
            group_name = people.get_group(ctx.tx, meeting.group_id).name
            other_group = groups.get_other_group_name(ctx.tx, ctx.group_or_none, meeting.group_id)
            has_changed = own_meeting.answer == "" or meeting.state == MeetingStatus.CANCELLED
            reason = agenda_items.why_changed(ctx.tx, meeting) if has_changed else ""
            item = cards.need(own_meeting, group_name, other_group, entry_of(meeting, group_name), reason)
            yield cards.without_topics(meeting, item) if needs_confirmation else item


def _is_asked_to_keep(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> bool:
    """Return whether the caller has to confirm a meeting that is near and has an empty agenda.

    The question goes to the assigned facilitators or, failing that, to whoever scheduled the meeting. The
    daily message asks it on the day before.
    """
    tx, remaining = ctx.tx, meeting.starts_at - ctx.now
    is_near = remaining <= LAST_CALL or ctx.is_planning
    if (
        not is_near
        or meeting.state != MeetingStatus.PLANNED
        or meeting.is_kept
        or meeting.starts_at - meeting.planned_at < DAY
    ):
        return False
    member, turn = memberships.find_latest(tx, meeting.group_id, ctx.person.id or 0), turn_of(tx, meeting)
    chairs = [assignee.participant for assignee in turn.holders] if turn else [meeting.opened_by]
    if member is None or member.number not in chairs:
        return False
    return is_empty(ctx.registry, tx, people.get_group(tx, meeting.group_id), meeting, ctx.now)


def list_chair_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each meeting in progress that the caller chairs."""
    tx, person_id = ctx.tx, ctx.person.id
    for meeting in meetings.running_of(tx, person_id) if person_id is not None else ():
        member = memberships.find_latest(tx, meeting.group_id, person_id or 0)
        if member is None or member.until is not None:
            continue
        turn = turn_of(tx, meeting)
        is_assigned = (
            turn.holder(member.number) is not None if turn else member.acts_as.rank >= Role.FACILITATOR.rank
        )
        if is_assigned or stands_in(tx, meeting, member.number, ctx.now):
            other_group = groups.get_other_group_name(tx, ctx.group_or_none, meeting.group_id)
            item = in_session.need_to_lead(meeting)
            yield replace(item, text=with_group_name(other_group, item.text))


def card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a meeting's channel card for its current status, or None if it should have none.

    The card is posted a week ahead. It makes a sound only when people have to join or to respond again.
    """
    tx, meeting = context.tx, meetings.find_anywhere(context.tx, context.subject)
    if meeting is None:
        return None
    group = people.get_group(tx, meeting.group_id)
    if meeting.state == MeetingStatus.CANCELLED:
        blocks = cards.cancelled_card(meeting, group.name, agenda_items.why_changed(tx, meeting))
        push = cards.changed(meeting, group.name, is_cancelled=True)
        return MessageContent(blocks, group.reader, push=push, is_silent=True) if meeting.is_posted else None
    push = cards.meets(meeting, group.name)
    if meeting.state == MeetingStatus.ENDED:
        return MessageContent(
            read_minutes(context.registry, tx, meeting).card(), group.reader, push=push, is_silent=True
        )
    if meeting.state == MeetingStatus.RUNNING:
        return MessageContent(
            (*read_running(tx, group, meeting).card(), *render_participation_policy(group)),
            group.reader,
            push=push,
        )
    entries = agenda.list_agenda_items(context.registry, tx, group, meeting, context.now)
    agenda_view, is_soon = (
        make_agenda_view(tx, group, meeting, entries),
        meeting.starts_at - context.now <= SOON,
    )
    if agenda_view.has_moved:
        push = cards.changed(meeting, group.name, is_cancelled=False)
    blocks = agenda_view.card([entry.name for entry in entries], is_soon=is_soon)
    return MessageContent(
        (*blocks, *render_participation_policy(group)),
        group.reader,
        push=push,
        is_silent=not (is_soon or agenda_view.has_moved),
    )


def post_event(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Queue a scheduled event on each of the group's servers that supports them."""
    channels = map(ChannelRef.parse, groups.list_channel_addresses(ctx.tx, meeting.group_id))
    servers = {
        channel.space: channel.events
        for channel in channels
        if ctx.tx.capabilities.get(channel).has_scheduled_events
    }
    for events in servers.values():
        outbox.enqueue_card(ctx.tx, meetings.EVENT, meeting.key, str(events), ctx.now)


def event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a meeting's scheduled event, or None to delete it once the meeting is over or cancelled."""
    tx, meeting = context.tx, meetings.find_anywhere(context.tx, context.subject)
    if meeting is None or meeting.state not in (MeetingStatus.PLANNED, MeetingStatus.RUNNING):
        return None
    group = people.get_group(tx, meeting.group_id)
    items = [entry.words for entry in list_agenda_items(context.registry, tx, group, meeting, context.now)]
    return MessageContent(cards.event(meeting, items), group.reader, dates=(entry_of(meeting, group.name),))


def ask_for_hour(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the message that asks a facilitator for the time of day, after members have chosen a day."""
    tx, (group_id, _, poll_key) = context.tx, context.subject.partition("/")
    result, scheduling_poll = opening.found_time(tx, poll_key), meetings.time_search(tx, poll_key)
    if result is None:
        return None
    title = scheduling_poll.about if scheduling_poll else title_of(result.question)
    blocks = cards.which_hour(
        int(group_id), result.at, title, scheduling_poll.link if scheduling_poll else ""
    )
    return MessageContent(blocks, people.get_group(tx, int(group_id)).reader)
