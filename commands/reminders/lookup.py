"""How reminders are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import not_found
from bot.framework.feature import CommandContext, SuggestionFilter
from bot.i18n import Code, Text
from bot.models.interactions import Suggestion
from bot.parse.tokenizer import parse_id_number
from storage import reminders
from storage.db.normalize import filter_matches
from storage.reminders import Reminder
from storage.session import UnitOfWork

SUGGESTED = 100


def find(call: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Reminder:
    """A reminder of this group that the caller can see. A timer finds all."""
    if is_key:
        found = reminders.find_anywhere(call.tx, typed)
    else:
        found = reminders.by_number(call.tx, call.group.id, parse_id_number(typed, "n"))
    by = call.seat_or_none.number if call.seat_or_none else 0
    if found is not None and (
        call.group_or_none is None
        or (found.group_id == call.group.id and (found.for_group or found.author == by))
    ):
        return found
    raise not_found(Text("I cannot find this reminder. To see yours: {list}", list=Code("/reminder list")))


def suggest(call: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if call.seat_or_none is None:
        return ()
    ahead = reminders.coming(call.tx, call.group.id, call.seat.number, SUGGESTED)
    matches = filter_matches(ahead, typed, suits, lambda each: f"{each.short} {each.text}")
    return [Suggestion(each.short, Text("{id} {text}", id=each.short, text=each.text)) for each in matches]
