"""Which part of a poll an objection or a comment is about."""

from __future__ import annotations

import re
from dataclasses import replace

from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.form_limits import MOST_SUGGESTIONS
from bot.i18n import Text
from bot.i18n.input_words import normalize_input
from bot.models.interactions import FieldType, FormField, RequestSource, Suggestion
from bot.rendering.phrases import join_lines
from commands.governance.objections.commands import ObjectionKind, Raise
from commands.polls.api import voting
from commands.polls.api.voting import part_label
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

_OFFERED, _LABEL, _SHOWN = 4, 40, 300
"""Parts on buttons, characters of each, and of a text that is asked about."""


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


def with_part(ctx: CommandContext[UnitOfWork], command: Raise) -> Raise:
    """A typed line without a part is asked which. Raises CommandError."""
    if command.part or ctx.request.source is RequestSource.PRESS:
        return command
    raise _which_part(ctx, command)


def _which_part(ctx: CommandContext[UnitOfWork], command: Raise) -> CommandError:
    """One press says for which part, and that it is an objection. First stand those that the text names."""
    said = normalize_input(command.text)
    parts = [part for part in polls.list_items(ctx.tx, command.poll.id) if part.ended_at is None]
    parts.sort(
        key=lambda part: (
            normalize_input(part.question) not in said and part.part not in re.findall(r"[\d.]*\d", said)
        )
    )
    text = join_lines(Text("Which part do you object to?"), Text("“{text}”", text=command.text[:_SHOWN]))
    labels = (
        (Text("{n}. {topic}", n=part.part, topic=part.question[:_LABEL]), part.part)
        for part in parts[:_OFFERED]
    )
    comment = voting.poll_button(
        command.poll, Text("Post as comment"), Raise.path, kind=ObjectionKind.COMMENT.value
    )
    return CommandError(
        text, ErrorCode.MALFORMED, (FieldError("part", text, tuple(labels), edits=True),), (comment,)
    )
