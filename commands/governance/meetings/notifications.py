"""Minutes for members without a chat: they come by e-mail, like a result."""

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
"""Meetings of one week."""
WHICH_HOUR: Final = "meeting hour"
"""The message that asks for it. Its subject is the group and the poll."""
NEAR: Final = timedelta(days=4)
"""From then on it waits for people: there may be a weekend before."""
LAST_CALL: Final = timedelta(days=2)
"""From then on the inbox asks whether a meeting without topics takes place."""


def minutes(context: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Decisions and actions stand in the e-mail. Who was there stands on the page."""
    tx, group = context.tx, context.group
    for meeting in reversed(meetings.list_past(tx, group.id, MOST)):
        if meeting.ended_at is None or meeting.ended_at <= context.since:
            continue
        whole = read_minutes(context.registry, tx, meeting)
        if not whole.is_empty:
            yield EmailUpdate(
                key=f"minutes {meeting.key}",
                at=meeting.ended_at,
                title=Text("Minutes: {meeting}", meeting=whole.title()),
                subject=Text("Minutes: {meeting}", meeting=whole.title()),
                gist=Text("Minutes"),
                blocks=(Paragraph(whole.in_short()), *map(Paragraph, whole.results())),
                button=minutes_text.read(meeting),
                group=group.id,
                short=meeting.short,
                brief=whole.in_short(),
                section=SummarySection.MINUTES,
                asks=True,
            )


def set_reminders(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Within the last minutes none is set: the card has its link, and does not come down again after each edit."""
    outbox.cancel_jobs(ctx.tx, REMIND_JOB, meeting.key)
    if meeting.state == MeetingStatus.PLANNED and ctx.now < meeting.starts_at - SOON:
        for before in (REMINDER_WINDOW, SOON):
            outbox.schedule_job(ctx.tx, REMIND_JOB, meeting.key, max(ctx.now, meeting.starts_at - before))


def tell_change(ctx: CommandContext[UnitOfWork], meeting: Meeting, starts_at: datetime | None = None) -> int:
    """It moves to `starts_at`, or is cancelled. Who has answered hears of it. So does everybody, if they were reminded
    already. Returns how many they are."""
    tx, group_id = ctx.tx, meeting.group_id
    meetings.forget_answers(tx, meeting.id, "" if starts_at else Answer.CANNOT.value)
    if meeting.starts_at - ctx.now <= REMINDER_WINDOW:
        meetings.expect_all(tx, group_id, meeting.id)
    tell_channel(ctx, meeting, starts_at)
    told = meetings.who_has_to_hear(tx, group_id, meeting.id)
    delivery_log.wake_all(tx, told, ctx.now)
    return len(told)


def tell_channel(
    ctx: CommandContext[UnitOfWork], meeting: Meeting, starts_at: datetime | None = None
) -> None:
    """The card of a meeting that is near, or will be from now on, comes down. Further ahead it is only edited."""
    if meeting.is_posted and min(meeting.starts_at, starts_at or meeting.starts_at) - ctx.now <= NEAR:
        for home in groups.list_channel_addresses(ctx.tx, meeting.group_id):
            outbox.repost_card(ctx.tx, meetings.CARD, meeting.key, home, ctx.now)


def list_reminder_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Who has answered is done with it. Only messages remind who can come, and have the link."""
    if ctx.person.id is None:
        return
    done = [Answer.CANNOT] if ctx.is_planning else [Answer.CAN, Answer.CANNOT]
    until = ctx.now + (REMINDER_WINDOW if ctx.is_planning else NEAR)
    for own in meetings.coming_for(ctx.tx, ctx.person.id, ctx.now, until):
        meeting = own.meeting
        is_asked = _is_asked_to_keep(ctx, meeting)
        if own.answer not in done or is_asked:
            name = people.get_group(ctx.tx, meeting.group_id).name
            elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, meeting.group_id)
            has_changed = own.answer == "" or meeting.state == MeetingStatus.CANCELLED
            reason = agenda_items.why_changed(ctx.tx, meeting) if has_changed else ""
            need = cards.need(own, name, elsewhere, entry_of(meeting, name), reason)
            yield cards.without_topics(meeting, need) if is_asked else need


def _is_asked_to_keep(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> bool:
    """Whether it is near, has no topics, and the caller leads it: it is their turn, or else they planned it. The daily
    message tells that on the day before."""
    tx, left = ctx.tx, meeting.starts_at - ctx.now
    is_near = left <= LAST_CALL or ctx.is_planning
    if (
        not is_near
        or meeting.state != MeetingStatus.PLANNED
        or meeting.is_kept
        or meeting.starts_at - meeting.planned_at < DAY
    ):
        return False
    seat, turn = memberships.find_latest(tx, meeting.group_id, ctx.person.id or 0), turn_of(tx, meeting)
    leaders = [each.participant for each in turn.holders] if turn else [meeting.opened_by]
    if seat is None or seat.number not in leaders:
        return False
    return is_empty(ctx.registry, tx, people.get_group(tx, meeting.group_id), meeting, ctx.now)


def list_chair_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """The meetings that the person leads now."""
    tx, person_id = ctx.tx, ctx.person.id
    for meeting in meetings.running_of(tx, person_id) if person_id is not None else ():
        seat = memberships.find_latest(tx, meeting.group_id, person_id or 0)
        if seat is None or seat.until is not None:
            continue
        turn = turn_of(tx, meeting)
        is_asked = (
            turn.holder(seat.number) is not None if turn else seat.acts_as.rank >= Role.FACILITATOR.rank
        )
        if is_asked or stands_in(tx, meeting, seat.number, ctx.now):
            elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, meeting.group_id)
            need = in_session.need_to_lead(meeting)
            yield replace(need, text=with_group_name(elsewhere, need.text))


def card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """What the channel sees of it, from a week before until it is over. It makes a sound when people have to act:
    they come now, or say again whether they can."""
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
    points = agenda.list_agenda_items(context.registry, tx, group, meeting, context.now)
    shown, is_soon = make_agenda_view(tx, group, meeting, points), meeting.starts_at - context.now <= SOON
    if shown.has_moved:
        push = cards.changed(meeting, group.name, is_cancelled=False)
    blocks = shown.card([each.name for each in points], is_soon=is_soon)
    return MessageContent(
        (*blocks, *render_participation_policy(group)),
        group.reader,
        push=push,
        is_silent=not (is_soon or shown.has_moved),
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


def ask_for_hour(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Members chose a day. A meeting begins at an hour, so a facilitator plans it."""
    tx, (group_id, _, poll_key) = context.tx, context.subject.partition("/")
    found, search = opening.found_time(tx, poll_key), meetings.time_search(tx, poll_key)
    if found is None:
        return None
    about = search.about if search else title_of(found.question)
    asked = cards.which_hour(int(group_id), found.at, about, search.link if search else "")
    return MessageContent(asked, people.get_group(tx, int(group_id)).reader)
