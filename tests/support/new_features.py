"""Let the tests that cover all commands accommodate newly added features without being edited."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from bot.blocks import Block, Select
from bot.framework.buttons import PICK
from bot.framework.payloads import decode_payload
from bot.i18n import source_of
from bot.models.interactions import Reply
from commands import FEATURES

KNOWN = {
    "action",
    "charter",
    "decision",
    "digest",
    "group",
    "letter",
    "me",
    "meeting",
    "member",
    "objection",
    "place",
    "poll",
    "privacy",
    "record",
    "reminder",
    "rota",
}
"""Features that the reference views and those tests cover explicitly. A new feature need not be listed."""
_COMMANDS = {
    handler.command.path: handler.command
    for feature in FEATURES
    if feature.name not in KNOWN
    for handler in feature.commands
}


def examples() -> Iterator[str]:
    """Yield the example of each new command that adds or changes something, in declaration order.

    The examples were written for the help text, so some may be rejected.
    """
    for command in _COMMANDS.values():
        if command.permission.of_people and not command.read_only and not command.confirm.ends_entity:
            example = command.example
            yield example if isinstance(example, str) else source_of(example)


def without_their_entries(reply: Reply) -> Reply:
    """Return a reply without the menu options of new features, which the reference views do not list."""

    def filter_options(block: Block) -> Block:
        if not isinstance(block, Select) or block.path != PICK:
            return block
        return replace(
            block,
            options=tuple(
                option for option in block.options if decode_payload(option.value)[0] not in _COMMANDS
            ),
        )

    return replace(reply, blocks=tuple(map(filter_options, reply.blocks)))
