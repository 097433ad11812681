"""Finding and suggesting reminders."""

from collections.abc import Sequence

from bot.contracts.form_fields import Suggestion
from bot.errors import not_found_error
from bot.framework.feature import SuggestionFilter
from bot.i18n import Code, Text
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from commands.reminders import permissions
from storage import reminders
from storage.db.base import EPOCH
from storage.db.normalize import filter_matches
from storage.reminders import Reminder

MAX_SUGGESTION_CANDIDATES = 100
"""The number of upcoming reminders that are searched for suggestions."""


def get_reminder(ctx: Context, text: str, *, is_key: bool) -> Reminder:
    """Return the reminder that a short id such as "N-1", or the key of a button or job, refers to.

    Raises:
        CommandError: It does not exist in this group, or is neither by nor for the caller.
    """
    if is_key:
        reminder = reminders.find_by_key(ctx.tx, text)
    else:
        reminder = reminders.find_by_number(ctx.tx, ctx.group.id, parse_short_id_number(text, "n"))
    if reminder is not None and _is_visible(ctx, reminder):
        return reminder
    raise not_found_error(
        Text("That reminder was not found. To view your reminders, use {list}", list=Code("/reminder list"))
        if is_key
        else Text("No reminder matches “{input}”.", input=text)
    )


def _is_visible(ctx: Context, reminder: Reminder) -> bool:
    if ctx.group_or_none is None:  # Jobs run outside any group.
        return True
    is_author = ctx.membership_or_none is not None and ctx.membership.participant_number == reminder.author_number
    return reminder.group_id == ctx.group.id and (
        reminder.is_for_group or is_author or permissions.is_recipient(ctx, reminder)
    )


def suggest_reminders(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the visible reminders that match the input: upcoming ones, and, given a text, those not yet done."""
    if ctx.membership_or_none is None:
        return ()
    upcoming = reminders.list_upcoming(
        ctx.tx, ctx.group.id, ctx.membership.participant_number, MAX_SUGGESTION_CANDIDATES
    )
    due = reminders.list_due(ctx.tx, ctx.group.id, ctx.membership.participant_number, EPOCH) if text else ()
    by_id = {reminder.id: reminder for reminder in (*upcoming, *due)}
    matches = filter_matches(by_id.values(), text, is_suitable, lambda reminder: f"{reminder.short_id} {reminder.text}")
    return [
        Suggestion(reminder.short_id, Text("{id} {text}", id=reminder.short_id, text=reminder.text))
        for reminder in matches
    ]
