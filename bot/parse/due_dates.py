"""Due dates, whose day may end in another time zone than that of the person who set them."""

from __future__ import annotations

from datetime import datetime

from bot.dates.timezones import is_end_of_day, move_local_time
from bot.errors import past_date_error
from bot.framework.context import CommandContext
from bot.framework.hooks import meeting_dates_hook
from bot.ports.store import T


def resolve_due_date(ctx: CommandContext[T], field: str, requested: datetime, timezone: str) -> datetime:
    """Move an all-day due date from the caller's time zone to `timezone`, unless that puts it in the past.

    An exact time is returned unchanged. So is any date that **Undo** restores, even a past one.

    Raises:
        CommandError: The date has passed.
    """
    if ctx.is_undo:
        return requested
    if requested <= ctx.now:
        raise past_date_error(field, requested)
    if not is_end_of_day(requested, ctx.locale.timezone):
        return requested
    due = move_local_time(requested, ctx.locale.timezone, timezone)
    return due if due > ctx.now else requested


def find_next_meeting_start(ctx: CommandContext[T]) -> datetime | None:
    """Return the start of the group's next meeting that has not begun."""
    get_dates = ctx.registry.find_hook(meeting_dates_hook)
    starts = get_dates(ctx.tx, ctx.group, ctx.now) if get_dates and ctx.membership_or_none else {}
    return min(starts, default=None)
