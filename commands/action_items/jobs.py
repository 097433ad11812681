"""Scheduled work for action items."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.action_items.handlers import update_page_and_reminders
from storage import action_items
from storage.action_items import ActionView
from storage.members import people
from storage.session import UnitOfWork


def mark_overdue(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Show an action item as overdue on the pinned card, and wake the planners of its assignees."""
    tx, at = ctx.tx, ctx.now
    people.lock_group(tx, action.group_id)
    current = action_items.find_anywhere(tx, action.key)  # It may have changed while we waited for the lock.
    assert current is not None
    if current.is_late(at) and people.get_group(tx, action.group_id).stage is not GroupStatus.CLOSED:
        update_page_and_reminders(ctx, current)
