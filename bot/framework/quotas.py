"""Daily quotas, which stop one member from flooding a group.

Usage is counted from the group's audit log. Coordinators and scheduled jobs are exempt.
"""

from collections.abc import Callable
from datetime import datetime

from bot.blocks import Button
from bot.dates.timezones import start_of_day
from bot.domain.audit_chain import AuditKind
from bot.domain.members import Role
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.ports.store import Transaction


@frozen(kw_only=True)
class DailyQuota:
    """The number of times per day that a person may do something, by role."""

    member_limit: int
    """The daily limit for established members."""
    new_member_limit: int
    """The limit for non-members, and for members within `bot.domain.members.NEW_MEMBER_PERIOD`."""
    facilitator_limit: int
    format_limit_reached: Callable[[int], LazyText]
    """`(count)`: the error message for a caller who has reached the limit, including what to do next."""
    audit_kinds: tuple[AuditKind, ...] = ()
    """The kinds of audit entry that count towards the quota."""

    def get_limit(self, role: Role, *, is_new: bool) -> int:
        """Return the daily limit for a role. `is_new` does not affect facilitators and coordinators."""
        if role.rank >= Role.FACILITATOR.rank:
            return self.facilitator_limit
        return self.new_member_limit if is_new else self.member_limit


def require_remaining_quota[T: Transaction](
    ctx: CommandContext[T], quota: DailyQuota, *buttons: Button, used: int | None = None, exempt_count: int = 0
) -> None:
    """Check that the caller has not used up a daily quota.

    Coordinators are exempt, and so is everyone if the registry does not enforce quotas. Non-members have
    the limit for new members.

    Args:
        ctx: The caller's context, which must have a group.
        *buttons: Buttons to offer with the error.
        used: Today's usage, if it cannot be counted from the audit log.
        exempt_count: How many of today's audit entries do not count.

    Raises:
        CommandError: The limit has been reached.
    """
    if ctx.is_coordinator or not ctx.registry.enforces_quotas:
        return
    membership = ctx.membership_or_none
    if membership is None:  # Non-members have the quota of a new member.
        count = used or 0
        limit = quota.new_member_limit
    else:
        logged, is_new = ctx.tx.count_recent_audit_entries(
            ctx.group.id, membership, quota.audit_kinds, get_quota_day_start(ctx), ctx.now
        )
        count = logged - exempt_count if used is None else used
        limit = quota.get_limit(membership.effective_role, is_new=is_new)
    if count >= limit:
        raise CommandError(quota.format_limit_reached(count), buttons=buttons)


def get_quota_day_start[T: Transaction](ctx: CommandContext[T]) -> datetime:
    """Return the start of the current day in the group's time zone, from which quotas are counted."""
    return start_of_day(ctx.now, ctx.group.timezone)
