"""How often people may do something in a day. So nobody floods a group.

What was done is counted from the record of the group. Coordinators are free, and so is time.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from bot.blocks import Button
from bot.dates.timezones import start_of_day
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.members import Role
from bot.ports import T


@frozen(kw_only=True)
class DailyQuota:
    """How often: `new` is for new members (`bot.models.members.NEW_MEMBER_PERIOD`)."""

    member: int
    new: int
    facilitator: int
    text: Callable[[int], LazyText]
    """What somebody reads who did it so often: the number, and what to do next."""
    kinds: tuple[str, ...] = ()
    """The entries of the record that tell of it."""

    def of(self, role: Role, *, is_new: bool) -> int:
        if role.rank >= Role.FACILITATOR.rank:
            return self.facilitator
        return self.new if is_new else self.member


def require_quota(
    ctx: CommandContext[T], budget: DailyQuota, *buttons: Button, spent: int | None = None
) -> None:
    """Raises CommandError where the budget of the caller is spent. `spent`: how much of it, where the record does not tell
    that."""
    if ctx.is_coordinator or not ctx.registry.has_budgets:
        return
    seat, since, done, most = ctx.membership_or_none, get_quota_start(ctx), spent or 0, budget.new
    if seat is not None:  # Who comes from outside has as much as a new member.
        told, is_new = ctx.tx.done(ctx.group.id, seat, budget.kinds, since, ctx.now)
        done, most = told if spent is None else spent, budget.of(seat.acts_as, is_new=is_new)
    if done >= most:
        raise CommandError(budget.text(done), buttons=buttons)


def get_quota_start(ctx: CommandContext[T]) -> datetime:
    """When the day began from which budgets are counted."""
    return start_of_day(ctx.now, ctx.group.zone)
