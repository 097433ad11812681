"""Tests that rate limits are respected and delay only the affected requests."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import discord
import pytest
from discord.http import Route

from adapters.discord.listeners import Client
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import PATIENCE, Discord, Fault
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, text_of

OTHER = "400000000000000002"
LIMITED = 3000.0
"""Longer than any test runs."""


def limit(path: str, wait: float, *, everywhere: bool = False, method: str = "POST") -> Fault:
    """Build a 429 response as shown in Discord's documentation."""
    headers = {"Via": "1.1 google", "Retry-After": str(wait), "X-RateLimit-Scope": "user"}
    if everywhere:
        headers |= {"X-RateLimit-Scope": "global", "X-RateLimit-Global": "true"}
    body = {"message": "You are being rate limited.", "retry_after": wait, "global": everywhere}
    return Fault(path, 429, headers=headers, body=body, method=method)


async def opened(ana: Somebody, question: str) -> None:
    assert "Posted:" in (await ana.uses("poll", question=question)).text


def stands(discord_bot: Town, channel: str, words: str) -> bool:
    return any(
        message["channel_id"] == channel and words in text_of(message)
        for message in discord_bot.discord.messages.values()
    )


async def two_groups(discord_bot: Town) -> tuple[Somebody, Somebody]:
    """Create a group in each of two channels, and return their founders."""
    ana = discord_bot.person("ana", administrator=True)
    ben = discord_bot.person("ben", administrator=True)
    ben.channel = OTHER
    for user, name in ((ana, "Tea"), (ben, "Coffee")):
        await user.uses("group create", name=name)
        await user.uses("join", stakeholder="government")
    await discord_bot.discord.until(
        lambda: (
            stands(discord_bot, OTHER, "Coffee decides") and stands(discord_bot, payloads.HOME, "Tea decides")
        )
    )
    return ana, ben


async def test_one_channel_waits_and_the_others_go_on(discord_bot: Town) -> None:
    ana, ben = await two_groups(discord_bot)
    discord_bot.discord.faults.append(limit(f"/channels/{payloads.HOME}/messages", LIMITED))
    delayed = await ana.uses("poll", question="Green tea?")
    assert delayed.text.startswith("**Not posted yet:** Green tea?")
    assert f"<#{payloads.HOME}> did not take it yet. Next try: <t:" in delayed.text
    await discord_bot.discord.until(lambda: not discord_bot.discord.faults)
    await opened(ben, "Black coffee?")
    await opened(ben, "With milk?")
    await discord_bot.discord.until(
        lambda: stands(discord_bot, OTHER, "Black coffee?") and stands(discord_bot, OTHER, "With milk?")
    )
    assert not stands(discord_bot, payloads.HOME, "0 of 1 voted")
    posts = [request.path for request in discord_bot.discord.requests if request.method == "POST"]
    assert posts.count(f"/channels/{payloads.HOME}/messages") == 2, "no request during the rate limit"


@pytest.fixture
async def client(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[tuple[Discord, Client]]:
    server = Discord()
    await server.start()
    monkeypatch.setattr(Route, "BASE", f"{server.base}/api/v10")
    async with Client() as connected:
        await connected.login(server.token)
        yield server, connected
    await server.stop()


async def ask(client: Client, channel: str = payloads.HOME) -> Any:
    return await client.http.request(Route("GET", "/channels/{channel_id}/messages", channel_id=channel))


@pytest.mark.logs_errors("asyncio")
async def test_what_discord_says_is_left_is_kept_to(client: tuple[Discord, Client]) -> None:
    server, connected = client
    server.limits = {
        "X-RateLimit-Bucket": "b",
        "X-RateLimit-Limit": "2",
        "X-RateLimit-Reset-After": f"{LIMITED}",
    }
    server.left = [1, 0]
    results = await asyncio.gather(*(ask(connected) for _ in range(4)), return_exceptions=True)
    assert [type(result) for result in results] == [list, list, discord.RateLimited, discord.RateLimited]
    assert isinstance(results[2], discord.RateLimited)
    assert 2000 < results[2].retry_after <= LIMITED
    before = len(server.requests)
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    assert len(server.requests) == before, "no request is sent"
    assert await ask(connected, OTHER) == []


async def test_a_moment_is_waited(client: tuple[Discord, Client]) -> None:
    server, connected = client
    server.limits = {"X-RateLimit-Bucket": "b", "X-RateLimit-Limit": "1", "X-RateLimit-Reset-After": "0.2"}
    server.left = [0, 0]
    loop = asyncio.get_running_loop()
    started_at = loop.time()
    assert tuple(await asyncio.gather(ask(connected), ask(connected))) == ([], [])
    assert loop.time() - started_at >= 0.2


async def test_all_of_discord_may_be_closed(client: tuple[Discord, Client]) -> None:
    server, connected = client
    server.faults.append(limit(f"/channels/{payloads.HOME}", LIMITED, everywhere=True, method="GET"))
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    before = len(server.requests)
    with pytest.raises(discord.RateLimited) as raised:
        await ask(connected, OTHER)
    assert 2000 < raised.value.retry_after <= LIMITED
    assert len(server.requests) == before


async def test_who_stands_before_discord_may_close_all_of_it(client: tuple[Discord, Client]) -> None:
    server, connected = client
    headers = {"Content-Type": "text/html", "Retry-After": f"{LIMITED}"}
    server.faults.append(Fault(f"/channels/{payloads.HOME}", 429, headers=headers, method="GET"))
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    with pytest.raises(discord.RateLimited) as raised:
        await ask(connected, OTHER)
    assert 2000 < raised.value.retry_after <= LIMITED


async def test_people_are_answered_while_all_of_discord_is_closed(discord_bot: Town, ana: Somebody) -> None:
    discord_bot.discord.faults.append(limit(f"/channels/{payloads.HOME}/messages", LIMITED, everywhere=True))
    assert "Not posted yet:" in (await ana.uses("poll", question="Green tea?")).text
    assert "Green tea?" in (await ana.uses("poll list")).text


async def test_whoever_gives_up_keeps_nobody_waiting(client: tuple[Discord, Client]) -> None:
    """Regression test: discord.py sent no more requests after being cancelled during a rate limit wait."""
    server, connected = client
    server.faults.append(limit(f"/channels/{payloads.HOME}", 0.5, everywhere=True, method="GET"))
    with pytest.raises((TimeoutError, discord.RateLimited)):
        async with asyncio.timeout(0.05):
            await ask(connected)
    async with asyncio.timeout(PATIENCE):
        assert await ask(connected) == []
