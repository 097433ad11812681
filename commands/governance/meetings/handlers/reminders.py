"""Reminders of a meeting: in the daily message of the day before, and ten minutes before by its card."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.models.delivery_log import REMINDER_WINDOW
from bot.models.notifications import DAY
from commands.governance.meetings.commands import REMIND_JOB, Answer
from commands.governance.meetings.handlers.agenda import is_empty
from commands.governance.meetings.handlers.calendar import entry_of
from commands.governance.meetings.handlers.minutes import turn_of
from commands.governance.meetings.rules.timing import SOON
from commands.governance.meetings.views import cards
from storage.account import delivery_log
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import agenda_items, meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships, people
from storage.session import UnitOfWork

NEAR: Final = timedelta(days=4)
"""From then on it waits for people: there may be a weekend before."""
LAST_CALL: Final = timedelta(days=2)
"""From then on the inbox asks whether a meeting without topics takes place."""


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


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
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
