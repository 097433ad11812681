"""One connection serves up to 2,500 servers. For more, Discord asks for several: shards."""

from __future__ import annotations

from typing import Any

import discord
import pytest

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard, Somebody, text_of

SERVERS = 2600


async def types(town: Town, who: Somebody, guild: str, line: str) -> str:
    """In a channel of that server, which has the server's id."""
    data = {"id": "1", "name": "wg", "type": 1, "options": [{"name": "line", "type": 3, "value": line}]}
    payload = payloads.interaction(2, data, who.user, administrator=True)
    payload |= {"guild_id": guild, "channel_id": guild, "channel": payload["channel"] | {"id": guild}}
    return Heard(await town.discord.interact(payload, "APIChatInputApplicationCommandInteraction")).text


async def test_a_bot_that_outgrows_one_connection_opens_more(
    town: Town, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def at_once(*given: Any, **more: Any) -> None:
        """Discord wants five seconds between two connections."""

    monkeypatch.setattr(discord.Client, "before_identify_hook", at_once)
    double, ana = town.discord, town.person("ana")
    double.checks = False  # For so many servers it takes longer than all the rest.
    double.other_guilds = [str((1_000_000 + number) << 22) for number in range(SERVERS)]
    double.shards = 3
    await double.lines[-1].socket.close(code=4011)  # "Sharding required"
    await double.until(
        lambda: sorted(line.shard for line in double.lines) == [0, 1, 2] and double.identified == 4
    )
    double.checks = True

    last = {double.shard_of(guild): guild for guild in double.other_guilds}
    for shard, guild in last.items():
        assert f"Tea{shard} is ready." in await types(town, ana, guild, f"group create Tea{shard}")
        assert "Posted:" in await types(town, ana, guild, f'poll open "Question{shard}?"')
        assert any(
            each["channel_id"] == guild and f"Question{shard}?" in text_of(each)
            for each in double.messages.values()
        )
    assert (await ana.uses("inbox", private=True)).text, "private conversations come on the first"

    # One of them is cut, and gets what it has missed.
    (cut,) = (line for line in double.lines if line.shard == 1)
    double.lines.remove(cut)
    await cut.socket.close(code=4000)
    for shard, guild in last.items():
        assert f"Question{shard}?" in await types(town, ana, guild, "poll list")
    assert (double.identified, double.resumed) == (4, 1)
