"""A day by which something is due ends where its group is, not where the person is who named it."""

from __future__ import annotations

from datetime import datetime

from bot.dates.timezones import get_timezone, is_whole_day, local_to_utc
from bot.errors import past_date_error
from bot.framework.context import CommandContext
from bot.ports import T


def resolve_due_date(ctx: CommandContext[T], field: str, typed: datetime, zone: str) -> datetime:
    """When it is due for a group in `zone`. **Undo** may bring back what has passed. Else raises CommandError."""
    if ctx.is_undo:
        return typed
    if typed <= ctx.now:
        raise past_date_error(field, typed)
    if not is_whole_day(typed, ctx.locale.zone):
        return typed
    due = local_to_utc(typed.astimezone(get_timezone(ctx.locale.zone)).replace(tzinfo=None), zone)
    return due if due > ctx.now else typed
