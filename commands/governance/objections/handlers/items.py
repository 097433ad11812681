"""Which part of a poll an objection or a comment is about."""

from __future__ import annotations

from dataclasses import replace

from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.framework.form_limits import MOST_SUGGESTIONS
from bot.i18n import Text
from bot.models.interactions import FieldType, FormField, Suggestion
from commands.polls.api.voting import part_label
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def part_named(ctx: CommandContext[UnitOfWork], whole: Poll, typed: str) -> Poll:
    """The part with this number or title, as the caller sees it. Raises CommandError, which asks for it."""
    every = polls.list_items(ctx.tx, whole.id, ctx.person.id)
    number = typed.strip().casefold().removeprefix(f"{whole.short.casefold()}.")
    found = next((part for part in every if number in (part.part, part.question.casefold())), None)
    if found is None:
        wrong = Text("There is no part {part} here.", part=typed)
        raise invalid_argument("part", wrong if typed else Text("Which part do you mean?"))
    return found


def which_part(ctx: CommandContext[UnitOfWork], whole: Poll, field: FormField) -> FormField:
    """Asks for one of the parts: in a menu, if that can hold them."""
    every = polls.list_items(ctx.tx, whole.id)
    if len(every) >= MOST_SUGGESTIONS:
        hint = Text("Its number, from {first} to {last}.", first=every[0].part, last=every[-1].part)
        return replace(field, required=True, hint=hint)
    offered = tuple(Suggestion(part.part, part_label(part)) for part in every)
    value = next(
        (part.part for part in every if part.question.casefold() == field.value.casefold()), field.value
    )
    return replace(field, input=FieldType.MENU, required=True, choices=offered, value=value)
