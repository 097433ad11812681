"""Choosing the item of a multipart poll that an objection or comment is about."""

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
"""Number of items offered as buttons, and characters of a button's label and of the quoted objection."""


def part_named(ctx: CommandContext[UnitOfWork], whole: Poll, typed: str) -> Poll:
    """Return the item with the given number or title, as the caller sees it.

    Raises:
        CommandError: No item matches. The error asks for the item.
    """
    items = polls.list_items(ctx.tx, whole.id, ctx.person.id)
    number = typed.strip().casefold().removeprefix(f"{whole.short.casefold()}.")
    match = next((item for item in items if number in (item.part, item.question.casefold())), None)
    if match is None:
        message = Text("There is no part {part} here.", part=typed)
        raise invalid_argument("part", message if typed else Text("Which part do you mean?"))
    return match


def which_part(ctx: CommandContext[UnitOfWork], whole: Poll, field: FormField) -> FormField:
    """Turn a form field into a required choice of item: a menu if the items fit, or else a number."""
    items = polls.list_items(ctx.tx, whole.id)
    if len(items) >= MOST_SUGGESTIONS:
        hint = Text("Its number, from {first} to {last}.", first=items[0].part, last=items[-1].part)
        return replace(field, required=True, hint=hint)
    choices = tuple(Suggestion(item.part, part_label(item)) for item in items)
    value = next(
        (item.part for item in items if item.question.casefold() == field.value.casefold()), field.value
    )
    return replace(field, input=FieldType.MENU, required=True, choices=choices, value=value)


def with_part(ctx: CommandContext[UnitOfWork], command: Raise) -> Raise:
    """Check that a typed objection to a multipart poll names an item.

    Raises:
        CommandError: It does not. The error offers items as buttons.
    """
    if command.part or ctx.request.source is RequestSource.PRESS:
        return command
    raise _which_part(ctx, command)


def _which_part(ctx: CommandContext[UnitOfWork], command: Raise) -> CommandError:
    """Return an error that offers items to object to, starting with those that the text mentions."""
    normalized = normalize_input(command.text)
    items = [item for item in polls.list_items(ctx.tx, command.poll.id) if item.ended_at is None]
    items.sort(
        key=lambda item: (
            normalize_input(item.question) not in normalized
            and item.part not in re.findall(r"[\d.]*\d", normalized)
        )
    )
    text = join_lines(Text("Which part do you object to?"), Text("“{text}”", text=command.text[:_SHOWN]))
    labels = (
        (Text("{n}. {topic}", n=item.part, topic=item.question[:_LABEL]), item.part)
        for item in items[:_OFFERED]
    )
    comment = voting.poll_button(
        command.poll, Text("Post as comment"), Raise.path, kind=ObjectionKind.COMMENT.value
    )
    return CommandError(
        text, ErrorCode.MALFORMED, (FieldError("part", text, tuple(labels), edits=True),), (comment,)
    )
