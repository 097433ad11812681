"""The part of a proposal that an objection is about."""

from __future__ import annotations

import re

from bot.errors import CommandError, ErrorCode, FieldError
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.i18n.input_words import normalize_input
from bot.models.interactions import RequestSource
from bot.rendering.phrases import join_lines
from commands.governance.objections.commands import ObjectionKind, Raise
from commands.polls.api import voting
from storage.polls import polls
from storage.session import UnitOfWork

_OFFERED, _LABEL, _SHOWN = 4, 40, 300
"""Parts on buttons, characters of each, and of a text that is asked about."""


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
