"""Let the tests that cover all commands accommodate newly added features without being edited."""

from collections.abc import Iterator
from dataclasses import replace

from bot.blocks import Block, Select
from bot.contracts.interactions import Reply
from bot.framework.buttons import COMMAND_MENU_PATH
from bot.framework.payloads import decode_payload
from bot.i18n import get_source_text
from commands import FEATURES

KNOWN_FEATURES = {
    "action",
    "charter",
    "decision",
    "digest",
    "group",
    "email",
    "inbox",
    "meeting",
    "member",
    "objection",
    "workspace",
    "poll",
    "privacy",
    "audit",
    "reminder",
    "rotation",
}
"""Features that the reference views and those tests cover explicitly. A new feature need not be listed."""
_NEW_COMMANDS = {
    handler.command.path: handler.command
    for feature in FEATURES
    if feature.name not in KNOWN_FEATURES
    for handler in feature.commands
}


def list_example_lines() -> Iterator[str]:
    """Yield the example of each new command that adds or changes something, in declaration order.

    The examples were written for the help text, so some may be rejected.
    """
    for command in _NEW_COMMANDS.values():
        if command.permission.is_requestable_by_users and not command.read_only and not command.confirm.ends_entity:
            example = command.example
            yield example if isinstance(example, str) else get_source_text(example)


def remove_new_menu_options(reply: Reply) -> Reply:
    """Return a reply without the menu options of new features, which the reference views do not list."""

    def filter_options(block: Block) -> Block:
        if not isinstance(block, Select) or block.path != COMMAND_MENU_PATH:
            return block
        return replace(
            block,
            options=tuple(option for option in block.options if decode_payload(option.value)[0] not in _NEW_COMMANDS),
        )

    return replace(reply, blocks=tuple(map(filter_options, reply.blocks)))
