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
"""The kind of the job for an overdue item. It is stored, so changing it needs a migration."""


def mark_overdue(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Show an action item as overdue on the pinned card, and have its assignees reminded."""
    tx, now = ctx.tx, ctx.now
    people.lock_group(tx, action.group_id)
    # The item may have changed while this job waited for the lock.
    current = action_items.find_anywhere(tx, action.key)
    assert current is not None
    if current.is_late(now) and people.get_group(tx, action.group_id).stage is not GroupStatus.CLOSED:
        update_page_and_reminders(ctx, current)


def update_page_and_reminders(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Reschedule the overdue job, wake the assignees' notification planners and refresh the pinned card.

    Call this after every change to an action item.
    """
    tx, now, due_at = ctx.tx, ctx.now, action.due_at
    outbox.cancel_jobs(tx, OVERDUE_JOB, action.key)
    if action.ended_at is None and due_at is not None:
        outbox.schedule_job(tx, OVERDUE_JOB, action.key, next_reminder(due_at, now))
    delivery_log.wake_all(tx, action_items.persons(tx, action.id), now)
    pinned_card.refresh(tx, action.group_id)
