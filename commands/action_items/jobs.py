"""Scheduled work for action items."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.action_items.rules import next_reminder
from storage import action_items
from storage.account import delivery_log
from storage.action_items import ActionView
from storage.digests import pinned_card
from storage.engine import outbox
from storage.members import people
from storage.session import UnitOfWork

OVERDUE_JOB = "action follow"


def mark_overdue(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Show an action item as overdue on the pinned card, and wake the planners of its assignees."""
    tx, at = ctx.tx, ctx.now
    people.lock_group(tx, action.group_id)
    current = action_items.find_anywhere(tx, action.key)  # It may have changed while we waited for the lock.
    assert current is not None
    if current.is_late(at) and people.get_group(tx, action.group_id).stage is not GroupStatus.CLOSED:
        update_page_and_reminders(ctx, current)


def update_page_and_reminders(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Refresh the pinned card, wake the assignees' planners, and wake them again when it becomes overdue."""
    tx, at, due = ctx.tx, ctx.now, action.due_at
    outbox.cancel_jobs(tx, OVERDUE_JOB, action.key)
    if action.ended_at is None and due is not None:
        outbox.schedule_job(tx, OVERDUE_JOB, action.key, next_reminder(due, at))
    delivery_log.wake_all(tx, action_items.persons(tx, action.id), at)
    pinned_card.refresh(tx, action.group_id)
