"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta

from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.models.interactions import MessageContent
from bot.models.members import GroupStatus
from bot.models.notifications import DAY
from commands.reminders import views
from storage import reminders
from storage.engine import outbox
from storage.members import people
from storage.reminders import Reminder
from storage.session import UnitOfWork

MESSAGE = "reminder told"
UNDELIVERED_SHOWN = timedelta(days=8)


def enqueue_reminder(ctx: CommandContext[UnitOfWork], reminder: Reminder, addresses: list[str]) -> str:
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


def render_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the reminders of a message that have not been marked as done in the meantime."""
    due = reminders.told_in(context.tx, context.subject)
    if not due:
        return None
    group = people.get_group(context.tx, due[0].group_id)
    reader = people.reader_at(context.tx, context.address, group)
    if group.stage is GroupStatus.CLOSED or reader is None:
        return None
    return MessageContent(
        views.due_now(due, context.now),
        reader,
        deleted_after=DAY if due[0].for_group else None,
        mentioned=frozenset(reminder.key for reminder in due),
    )


def list_needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield the caller's recent reminders that no message could deliver. Only the inbox shows them."""
    if ctx.person.id is None or ctx.is_planning:
        return
    for reminder in reminders.list_undelivered(ctx.tx, ctx.person.id, ctx.now - UNDELIVERED_SHOWN):
        yield views.need(reminder)
