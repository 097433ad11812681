"""Scheduled work for reminders."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from bot.framework.context import CommandContext
from bot.models.delivery_log import Reason
from bot.models.members import GroupStatus
from commands.reminders import views
from commands.reminders.handlers import (
    MESSAGE,
    REJOIN_PERIOD,
    find_next_due_time,
    make_log_entry,
    schedule_reminder,
)
from storage import reminders
from storage.account import delivery_log, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.reminders import Reminder
from storage.session import UnitOfWork


def fire_reminder(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> None:
    """Fire a due reminder and schedule its next occurrence.

    Settings, quiet days and absences do not affect it. Occurrences missed during downtime are combined into one.
    """
    tx, now = ctx.tx, ctx.now
    people.lock_group(tx, reminder.group_id)
    tx.refresh(reminder)  # It may have changed while this timer waited for the lock.
    if reminder.due_at is None or reminder.due_at > now:
        return
    due_at = find_next_due_time(reminder, now)
    entry = delivery_log.find_held(tx, reminder.key) or make_log_entry(tx, reminder, reminder.due_at)
    person_id = notifications.person_of(tx, reminder.group_id, reminder.author)
    is_closed = people.get_group(tx, reminder.group_id).stage is GroupStatus.CLOSED
    if is_closed or (person_id is None and not reminder.for_group):
        delivery_log.save(tx, entry.as_dropped(Reason.NOT_A_MEMBER), now)
        is_kept = not is_closed and _has_left_recently(tx, reminder, now)
        reminder.due_at = due_at if is_kept else None
        schedule_reminder(ctx, reminder)
        return
    entry = replace(entry, person_id=person_id)  # It may have been planned before they rejoined.
    if reminder.for_group:
        addresses = groups.list_channel_addresses(tx, reminder.group_id)
    else:
        addresses = list(filter(None, [people.address_of(tx, person_id or 0)]))
    message = _enqueue(ctx, reminder, addresses) if addresses else ""
    entries = [entry.as_queued(message, address, now) for address in addresses]
    first, *others = entries or [entry.as_dropped(Reason.NO_ADDRESS)]
    for logged in (first, *(replace(other, id=None) for other in others)):
        delivery_log.save(tx, logged, now)
    reminder.told_at, reminder.due_at, reminder.message = reminder.due_at, due_at, message
    schedule_reminder(ctx, reminder)


def _has_left_recently(tx: UnitOfWork, reminder: Reminder, now: datetime) -> bool:
    seat = memberships.find_latest_by_number(tx, reminder.group_id, reminder.author)
    return seat is not None and seat.until is not None and now - seat.until < REJOIN_PERIOD


def _enqueue(ctx: CommandContext[UnitOfWork], reminder: Reminder, addresses: list[str]) -> str:
    """Queue the reminder and return the key of its message.

    Reminders of one group that are due together share a message, while it has room and no channel has it yet.
    """
    tx = ctx.tx
    tx.write_deferred()
    for unsent in reminders.list_unsent_messages(tx, MESSAGE, addresses[0]):
        others = [other for other in reminders.told_in(tx, unsent) if other.id != reminder.id]
        has_room = len(others) < views.MOST and all(other.group_id == reminder.group_id for other in others)
        if has_room and outbox.hold_back(tx, MESSAGE, unsent) == len(addresses):
            return unsent
    message = ctx.generate_key()
    for address in addresses:
        outbox.enqueue_message(tx, MESSAGE, message, address, ctx.now)
    return message
