"""Due dates, whose day may end in another time zone than that of the person who set them."""

from datetime import datetime

from bot.dates.timezones import is_end_of_day, move_local_time, to_local_date
from bot.errors import invalid_argument_error, past_date_error
from bot.framework.context import CommandContext
from bot.framework.hooks import next_meeting_start_hook
from bot.i18n import Text
from bot.parse.matchers import is_next_meeting
from bot.ports.store import Transaction


def resolve_due_date[T: Transaction](
    ctx: CommandContext[T], field: str, requested: datetime, timezone: str
) -> datetime:
    """Move an all-day due date from the caller's time zone to `timezone`, unless that puts it in the past.

    An exact time is returned unchanged.

    Raises:
        CommandError: The date has passed.
    """
    if requested <= ctx.now:
        raise past_date_error(field, requested)
    if not is_end_of_day(requested, ctx.locale.timezone):
        return requested
    due = move_local_time(requested, ctx.locale.timezone, timezone)
    return due if due > ctx.now else requested


def find_next_meeting_start[T: Transaction](ctx: CommandContext[T], origin: str | None = None) -> datetime | None:
    """Return the start of the next meeting. See `next_meeting_start_hook` for `origin`."""
    find_start = ctx.registry.find_hook(next_meeting_start_hook)
    return find_start(ctx, origin) if find_start and ctx.membership_or_none else None


def replace_next_meeting[T: Transaction](
    ctx: CommandContext[T], text: str, field: str, *, date_only: bool = False, origin: str | None = None
) -> str:
    """Replace the phrase "next meeting" by that meeting's start or day. Return any other text unchanged.

    Raises:
        CommandError: No meeting is scheduled.
    """
    if not is_next_meeting(text):
        return text
    starts_at = find_next_meeting_start(ctx, origin)
    if starts_at is None:
        raise invalid_argument_error(field, Text("No meeting is scheduled. Enter a date instead."))
    if not date_only:
        return starts_at.isoformat()
    day = to_local_date(starts_at, ctx.locale.timezone)
    if field == "due":  # It may become a day of the group's, on which the meeting must not be over already.
        group_day = to_local_date(starts_at, ctx.group.timezone)
        day = max(min(day, group_day), to_local_date(ctx.now, ctx.locale.timezone))
    return day.isoformat()
