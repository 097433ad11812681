"""Features that came after the tests which look at all commands. These tests make room for them by themselves."""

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
"""The surface book has their entries in menus, and the tests have lines for them. A new feature need not be here."""
_COMMANDS = {
    handler.command.path: handler.command
    for feature in FEATURES
    if feature.name not in KNOWN
    for handler in feature.commands
}


def examples() -> Iterator[str]:
    """The examples of their commands that add or change something, in the order of `Feature.commands`. One may be
    refused, as it was written for the help."""
    for command in _COMMANDS.values():
        if command.permission.of_people and not command.read_only and not command.confirm.ends_entity:
            example = command.example
            yield example if isinstance(example, str) else source_of(example)


def without_their_entries(reply: Reply) -> Reply:
    """The reply with its menus as the surface book has them."""

    def known(block: Block) -> Block:
        if not isinstance(block, Select) or block.path != PICK:
            return block
        return replace(
            block,
            options=tuple(each for each in block.options if decode_payload(each.value)[0] not in _COMMANDS),
        )

    return replace(reply, blocks=tuple(map(known, reply.blocks)))
