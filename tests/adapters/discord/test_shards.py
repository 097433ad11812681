"""Tests of sharding. One gateway connection serves up to 2,500 guilds."""

from __future__ import annotations

from typing import Any

import discord
import pytest

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard, Somebody, text_of

SERVERS = 2600


async def types(discord_bot: Town, who: Somebody, guild: str, line: str) -> str:
    """Run a `/wg` line in the guild's channel that has the same id as the guild."""
    data = {"id": "1", "name": "wg", "type": 1, "options": [{"name": "line", "type": 3, "value": line}]}
    payload = payloads.interaction(2, data, who.user, administrator=True)
    payload |= {"guild_id": guild, "channel_id": guild, "channel": payload["channel"] | {"id": guild}}
    return Heard(
        await discord_bot.discord.interact(payload, "APIChatInputApplicationCommandInteraction")
    ).text


async def test_a_bot_that_outgrows_one_connection_opens_more(
    discord_bot: Town, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def skip_identify_delay(*args: Any, **kwargs: Any) -> None:
        """Skip the five seconds that Discord requires between two connections."""

    monkeypatch.setattr(discord.Client, "before_identify_hook", skip_identify_delay)
    server, ana = discord_bot.discord, discord_bot.person("ana")
    server.checks = False  # Validating this many guilds would dominate the run time.
    server.other_guilds = [str((1_000_000 + number) << 22) for number in range(SERVERS)]
    server.shards = 3
    await server.lines[-1].socket.close(code=4011)  # "Sharding required"
    await server.until(
        lambda: (
            sorted(connection.shard for connection in server.lines) == [0, 1, 2] and server.identified == 4
        )
    )
    server.checks = True

    last = {server.shard_of(guild): guild for guild in server.other_guilds}
    for shard, guild in last.items():
        assert f"Tea{shard} is ready." in await types(discord_bot, ana, guild, f"group create Tea{shard}")
        assert "Posted:" in await types(discord_bot, ana, guild, f'poll open "Question{shard}?"')
        assert any(
            message["channel_id"] == guild and f"Question{shard}?" in text_of(message)
            for message in server.messages.values()
        )
    assert (await ana.uses("inbox", private=True)).text, "direct messages arrive on shard 0"

    # A dropped shard resumes and receives the events that it missed.
    (dropped,) = (connection for connection in server.lines if connection.shard == 1)
    server.lines.remove(dropped)
    await dropped.socket.close(code=4000)
    for shard, guild in last.items():
        assert f"Question{shard}?" in await types(discord_bot, ana, guild, "poll list")
    assert (server.identified, server.resumed) == (4, 1)
