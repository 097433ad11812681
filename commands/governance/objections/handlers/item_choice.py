"""The part of a proposal that an objection is about."""

from __future__ import annotations

import re

from bot.errors import Fault, Refusal, Why
from bot.framework.feature import Call
from bot.i18n import Text
from bot.i18n.input_words import spelt_out
from bot.models.interactions import Door
from bot.rendering.phrases import lines
from commands.governance.objections.commands import Kind, Raise
from commands.polls.api import voting
from storage.polls import polls
from storage.session import Session

_OFFERED, _LABEL, _SHOWN = 4, 40, 300
"""Parts on buttons, characters of each, and of a text that is asked about."""


def with_part(call: Call[Session], command: Raise) -> Raise:
    """A typed line without a part is asked which. Raises Refusal."""
    if command.part or call.request.door is Door.PRESS:
        return command
    raise _which_part(call, command)


def _which_part(call: Call[Session], command: Raise) -> Refusal:
    """One press says for which part, and that it is an objection. First stand those that the text names."""
    said = spelt_out(command.text)
    parts = [part for part in polls.parts(call.tx, command.poll.id) if part.ended_at is None]
    parts.sort(
        key=lambda part: (
            spelt_out(part.question) not in said and part.part not in re.findall(r"[\d.]*\d", said)
        )
    )
    text = lines(Text("Which part do you object to?"), Text("“{text}”", text=command.text[:_SHOWN]))
    labels = (
        (Text("{n}. {topic}", n=part.part, topic=part.question[:_LABEL]), part.part)
        for part in parts[:_OFFERED]
    )
    comment = voting.poll_button(command.poll, Text("Post as comment"), Raise.path, kind=Kind.COMMENT.value)
    return Refusal(text, Why.MALFORMED, (Fault("part", text, tuple(labels), edits=True),), (comment,))
