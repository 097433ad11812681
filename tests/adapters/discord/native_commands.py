"""The manifest of all built-in commands, and their definitions as Discord stores them."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import Any

from adapters.discord.command_mentions import CommandMentions
from adapters.discord.command_tree import make_manifest_payload
from adapters.discord.manifest import CommandManifest
from bot.framework.registry import Registry
from bot.parse.parser import CommandParser
from commands import FEATURES
from tests.adapters.discord import payloads
from tests.support.chat.parsing import SIGNATURES

TYPED_PATHS = [
    path
    for path, signature in SIGNATURES.items()
    if signature.command.permission.is_requestable_by_users and not signature.command.hidden
]
"""The commands that people can type."""


@cache
def get_command_mentions() -> CommandMentions:
    """Return the converter for hints. It knows no command ids."""
    parser = CommandParser(Registry(FEATURES))
    return CommandMentions(CommandManifest(parser.signatures), parser)


def get_manifest() -> CommandManifest:
    """Return the manifest of all built-in commands."""
    manifest = get_command_mentions().manifest
    assert manifest is not None
    return manifest


@cache
def get_command_payload() -> list[dict[str, Any]]:
    """Return the definitions that the bot sends to Discord. The caller must not change them."""
    with ThreadPoolExecutor(1) as executor:  # The calling thread may already run an event loop.
        return executor.submit(asyncio.run, make_manifest_payload(get_manifest())).result()


def list_registered_commands() -> list[dict[str, Any]]:
    """Return the commands as Discord lists them after a sync."""
    return [payloads.make_command(command, index) for index, command in enumerate(get_command_payload())]
