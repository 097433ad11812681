"""Scheduled work for elections."""

from dataclasses import replace

from bot.domain.members import GroupProfile
from commands.common.context import Context
from commands.optional.elections.services import handover
from storage.groups import group_locks


def seat_winners(ctx: Context, group: GroupProfile) -> None:
    """Seat a group's winners whose day has come."""
    group_locks.lock_group(ctx.tx, group.id)
    now = max(ctx.now, ctx.tx.get_last_audit_entry_time(group))
    handover.seat_due_winners(replace(ctx, group_or_none=group, membership_or_none=None, now=now))
