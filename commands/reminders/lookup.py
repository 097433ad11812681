"""How reminders are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Code, Text
from bot.models.interactions import Suggestion
from bot.parse.tokenizer import parse_id_number
from storage import reminders
from storage.db.normalize import filter_matches
from storage.reminders import Reminder
from storage.session import UnitOfWork

SUGGESTED = 100


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Reminder:
    """A reminder of this group that the caller can see. A timer finds all."""
    if is_key:
        found = reminders.find_anywhere(ctx.tx, typed)
    else:
        found = reminders.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "n"))
    if found is not None and _is_visible(ctx, found):
        return found
    raise not_found(Text("I cannot find this reminder. To see yours: {list}", list=Code("/reminder list")))


def _is_visible(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> bool:
    if ctx.group_or_none is None:  # Jobs run outside any group.
        return True
    is_author = ctx.membership_or_none is not None and ctx.membership.number == reminder.author
    return reminder.group_id == ctx.group.id and (reminder.for_group or is_author)


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if ctx.membership_or_none is None:
        return ()
    ahead = reminders.coming(ctx.tx, ctx.group.id, ctx.membership.number, SUGGESTED)
    matches = filter_matches(ahead, typed, suits, lambda each: f"{each.short} {each.text}")
    return [Suggestion(each.short, Text("{id} {text}", id=each.short, text=each.text)) for each in matches]
