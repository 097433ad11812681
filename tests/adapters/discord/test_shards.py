"""Tests of sharding. One gateway connection serves up to 2,500 guilds."""

import asyncio
from typing import Any

import discord
import pytest

from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import InjectedFault
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import BotResponse, DiscordUser, get_text

GUILD_COUNT = 2600


async def run_in_guild(discord_bot: DiscordHarness, user: DiscordUser, guild_id: str, line: str) -> str:
    """Run a command in the guild's channel that has the same id as the guild."""
    data = payloads.make_command_data("convenor", {"command": line})
    payload = payloads.make_interaction(2, data, user.user_payload, administrator=True)
    payload |= {
        "guild_id": guild_id,
        "channel_id": guild_id,
        "channel": payload["channel"] | {"id": guild_id},
    }
    return BotResponse(
        await discord_bot.server.send_interaction(payload, "APIChatInputApplicationCommandInteraction")
    ).text


async def test_bot_opens_more_shards_when_required(
    discord_bot: DiscordHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def skip_identify_delay(*args: Any, **kwargs: Any) -> None:
        """Skip the five seconds that Discord requires between two connections."""

    monkeypatch.setattr(discord.Client, "before_identify_hook", skip_identify_delay)
    server, ana = discord_bot.server, discord_bot.add_user("ana")
    server.validates = False  # Validating this many guilds would dominate the run time.
    server.other_guilds = [str((1_000_000 + number) << 22) for number in range(GUILD_COUNT)]
    server.shard_count = 3
    await server.connections[-1].socket.close(code=4011)  # "Sharding required"
    await server.wait_until(
        lambda: (
            sorted(connection.shard for connection in server.connections) == [0, 1, 2] and server.identify_count == 4
        )
    )
    server.validates = True

    last = {server.get_shard_id(guild): guild for guild in server.other_guilds}
    for shard, guild in last.items():
        assert "is ready" in await run_in_guild(discord_bot, ana, guild, f"group create Tea{shard}")
        assert "poll posted" in await run_in_guild(discord_bot, ana, guild, f'poll open "Question{shard}?"')
        assert any(
            message["channel_id"] == guild and f"Question{shard}?" in get_text(message)
            for message in server.messages.values()
        )
    assert (await ana.run_command("inbox", private=True)).text, "direct messages arrive on shard 0"

    # A dropped shard resumes and receives the events that it missed.
    (dropped,) = (connection for connection in server.connections if connection.shard == 1)
    server.connections.remove(dropped)
    await dropped.socket.close(code=4000)
    for shard, guild in last.items():
        assert f"Question{shard}?" in await run_in_guild(discord_bot, ana, guild, "poll list")
    assert (server.identify_count, server.resume_count) == (4, 1)


async def test_operator_is_warned_if_another_instance_answers_first(
    discord_bot: DiscordHarness, caplog: pytest.LogCaptureFixture
) -> None:
    server = discord_bot.server
    refusal = {"message": "Interaction has already been acknowledged.", "code": 40060}
    server.faults.append(InjectedFault(path="/interactions", status=400, body=refusal))
    command = asyncio.create_task(discord_bot.add_user("ana").run_command("inbox"))
    await server.wait_until(lambda: any(request.path.endswith("/callback") for request in server.requests))
    await discord_bot.stop()  # It waits for the interaction's listener.
    command.cancel()
    assert "set DISCORD_PUBLIC_KEY on every instance" in caplog.text
    await discord_bot.start()
