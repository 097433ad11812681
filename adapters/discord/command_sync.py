"""Registration of the application commands with Discord."""

import asyncio
import logging
from collections.abc import Mapping, Sequence
from http import HTTPStatus
from typing import Any, Final

import discord

from adapters.discord import internals
from adapters.discord.command_diff import describe_registered_command_diff
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.command_tree import ManifestCommandTree, ManifestTranslator
from adapters.discord.errors import REQUEST_ERRORS, describe_error
from bot.rendering.truncation import truncate_text

log = logging.getLogger(__name__)

_MAX_REFUSAL_LENGTH: Final = 1000


async def fetch_commands(client: discord.Client) -> Sequence[Mapping[str, Any]]:
    """Fetch the registered commands with their translations."""
    route = internals.Route("GET", "/applications/{id}/commands", id=client.application_id)
    registered: Sequence[Mapping[str, Any]] = await internals.send_request(
        client, route, params={"with_localizations": "true"}
    )
    return registered


def describe_sync_error(error: BaseException) -> str:
    """Explain why commands were not registered. A refusal is quoted, because the list holds no users' text."""
    if isinstance(error, discord.app_commands.CommandSyncFailure):
        return truncate_text(" ".join(str(error).split()), _MAX_REFUSAL_LENGTH)
    return describe_error(error)


class CommandSync:
    """The registration of the commands. It stores Discord's command ids in `mentions`."""

    def __init__(self, mentions: CommandMentions) -> None:
        self._mentions = mentions
        self._last_error = "they are being registered"

    def describe_problem(self) -> str:
        """Return why Discord has no commands, or "" if it has some, even those of an earlier version."""
        return "" if self._mentions.command_ids_by_name else f"Discord has no commands: {self._last_error}"

    async def register(self, tree: ManifestCommandTree) -> str:
        """Register the commands if they differ from Discord's. If it refuses them, try without translations.

        Returns:
            Discord's reason for refusing the translations, or "" if it has them.

        Raises:
            discord.DiscordException: Discord is unavailable, or has refused both lists.
        """
        registered = await fetch_commands(tree.client)
        self._mentions.command_ids_by_name = {command["name"]: int(command["id"]) for command in registered}
        if not describe_registered_command_diff(await tree.make_payload(), registered):
            return ""
        refusal = ""
        try:
            await tree.set_translator(ManifestTranslator())
            commands = await tree.sync()
        except discord.HTTPException as error:
            if error.status != HTTPStatus.BAD_REQUEST:
                raise
            refusal = describe_sync_error(error)
            await tree.set_translator(None)
            commands = await tree.sync()
        self._mentions.command_ids_by_name = {command.name: command.id for command in commands}
        log.info("registered %d commands with Discord", len(commands), extra={"action": "discord_commands_synced"})
        return refusal

    async def register_with_retries(self, tree: ManifestCommandTree, delays_seconds: tuple[float, float]) -> None:
        """Try to register the commands until it succeeds. `delays_seconds` are the first and the longest pause."""
        delay, max_delay = delays_seconds
        while True:
            try:
                if refusal := await self.register(tree):
                    log.warning(
                        "commands are in English only: %s", refusal, extra={"action": "discord_translations_refused"}
                    )
                return
            except RuntimeError:
                if tree.client.is_closed():  # Its session was closed during a request. The next client starts again.
                    return
                raise
            except REQUEST_ERRORS as error:
                self._last_error = describe_sync_error(error)
                wait = error.retry_after if isinstance(error, discord.RateLimited) else delay
            log.warning(
                "commands not registered: %s. Trying again in %.0f s.",
                self._last_error,
                wait,
                extra={"action": "discord_commands_refused"},
            )
            await asyncio.sleep(wait)
            delay = min(delay * 2, max_delay)
