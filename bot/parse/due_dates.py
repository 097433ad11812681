"""A day by which something is due ends where its group is, not where the person is who named it."""

from __future__ import annotations

from datetime import datetime

from bot.dates.timezones import is_whole_day, local, rules_of
from bot.errors import in_the_past
from bot.framework.feature import Call
from bot.ports import T


def due_in(call: Call[T], field: str, typed: datetime, zone: str) -> datetime:
    """When it is due for a group in `zone`. **Undo** may bring back what has passed. Else raises Refusal."""
    if call.is_undo:
        return typed
    if typed <= call.at:
        raise in_the_past(field, typed)
    if not is_whole_day(typed, call.reader.zone):
        return typed
    due = local(typed.astimezone(rules_of(call.reader.zone)).replace(tzinfo=None), zone)
    return due if due > call.at else typed
