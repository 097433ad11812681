"""The next dates of a repeating reminder, and which of them a change reaches."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from bot.dates.predicates import is_time_only
from bot.errors import invalid_argument_error
from bot.framework.series import Occurrence, PartReach, Reach
from bot.i18n import ShortDay, Text
from bot.parse.schedule import ParsedSchedule, complete_reschedule_phrase, parse_schedule
from bot.parse.values import ArgumentConversionError
from commands.common.context import Context
from commands.reminders import domain, permissions, views
from commands.reminders.commands import NEW_TIME_PARAM, CancelReminder, EditReminder
from storage.reminders import Reminder


def find_occurrence(ctx: Context, reminder: Reminder) -> Occurrence | None:
    """Return the next date of a reminder, if another follows."""
    if reminder.due_at is None or find_following(ctx, reminder) is None:
        return None
    return Occurrence(ShortDay(reminder.due_at))


def find_following(ctx: Context, reminder: Reminder) -> datetime | None:
    """Return the date after the next one, or None if the series has none."""
    return domain.find_next_due_time(reminder, ctx.group, reminder.due_at) if reminder.due_at else None


def list_edit_reach(ctx: Context, command: EditReminder) -> Iterator[PartReach]:
    """Yield what an edit changes, or raise `CommandError` for an invalid time. All dates share the text."""
    reminder = command.reminder
    if command.text not in ("", reminder.text):
        yield Text("Text"), Reach.ALL_LATER
    if command.to is not None and not command.to.is_audience_of(reminder):
        yield Text("Recipients"), Reach.ALL_LATER
    if command.every or command.ends_series:
        yield Text("Repeats"), Reach.ALL_LATER
    elif is_new_time(ctx, command):
        is_once = is_time_only(command.when) or parse_new_time(ctx, reminder, command.when).series is None
        yield Text("Date and time"), Reach.EITHER if is_once else Reach.ALL_LATER


def list_cancel_reach(ctx: Context, command: CancelReminder) -> list[PartReach]:
    """Say what a cancellation ends. A recipient or a facilitator can only stop a reminder altogether."""
    return [(Text("Date"), Reach.EITHER if permissions.can_edit(ctx, command.reminder) else Reach.ALL_LATER)]


def is_new_time(ctx: Context, command: EditReminder) -> bool:
    """Return whether an edit gives a time or a schedule, other than the time that the reminder has."""
    return command.new_time not in ("", views.format_time_field(command.reminder, ctx.locale.timezone))


def parse_new_time(ctx: Context, reminder: Reminder, text: str) -> ParsedSchedule:
    """Parse a new time, or raise `CommandError`. What it leaves out is kept from the next date."""
    param = replace(NEW_TIME_PARAM, rescheduled_attribute="due_at") if reminder.series else NEW_TIME_PARAM
    try:
        text = complete_reschedule_phrase(ctx, param, text, reminder)
    except ArgumentConversionError as error:
        raise invalid_argument_error("when", error.text, *error.suggestions) from error
    return parse_schedule(ctx, text, reminder.timezone, reminder.series)
