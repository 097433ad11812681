"""The changes to a caller's membership that their request reveals, such as the loss of a platform role."""

from collections.abc import Callable

from bot.addresses import AccountRef
from bot.domain.members import RoleSyncMode
from bot.framework.context import CommandContext
from bot.framework.member_events import MemberStatusReported
from bot.ports.store import Transaction

type ContextFactory[T: Transaction] = Callable[[], CommandContext[T]]
"""Reads the caller's context afresh, for use after an event may have changed their membership."""


def sync_membership[T: Transaction](make_context: ContextFactory[T]) -> CommandContext[T]:
    """Apply what the platform reports about the caller, and return their context. It needs a writing transaction."""
    ctx = make_context()
    if not may_change_membership(ctx):
        return ctx
    ctx.emit_event(MemberStatusReported())
    return make_context()


def may_change_membership[T: Transaction](ctx: CommandContext[T]) -> bool:
    """Return whether the platform's report may give the caller a membership or end it. It rarely does."""
    group = ctx.group_or_none
    membership = ctx.membership_or_none
    status = ctx.request.platform_info.member_status
    if group is None or not isinstance(ctx.request.actor, AccountRef):
        return False
    if group.role_sync_mode is RoleSyncMode.OFF:
        return has_membership_status_changed(ctx)
    if membership is None or status is None:
        return membership is None
    if group.role_sync_mode is RoleSyncMode.ALL_ROLES or membership.platform_role_id is None:
        return True
    return status.has_role(membership.platform_role_id) is not True


def has_membership_status_changed[T: Transaction](ctx: CommandContext[T]) -> bool:
    """Return whether the platform reports that a deactivated caller is back, or that a member lost their role."""
    status = ctx.request.platform_info.member_status
    membership = ctx.membership_or_none
    if status is None:
        return False
    if ctx.person.is_deactivated:
        return status.is_present is True
    return (
        membership is not None
        and membership.platform_role_id is not None
        and status.has_role(membership.platform_role_id) is False
    )
