"""Tests that rate limits are respected and delay only the affected requests."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import discord
import pytest
from discord.http import Route

from adapters.discord.listeners import DiscordClient
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import TIMEOUT_SECONDS, FakeDiscord, InjectedFault
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import DiscordUser, get_text

OTHER_CHANNEL_ID = "400000000000000002"
LONG_DELAY_SECONDS = 3000.0
"""Longer than any test runs."""


def make_rate_limit_fault(
    path: str, retry_after: float, *, is_global: bool = False, method: str = "POST"
) -> InjectedFault:
    """Build a 429 response as shown in Discord's documentation."""
    headers = {"Via": "1.1 google", "Retry-After": str(retry_after), "X-RateLimit-Scope": "user"}
    if is_global:
        headers |= {"X-RateLimit-Scope": "global", "X-RateLimit-Global": "true"}
    body = {"message": "You are being rate limited.", "retry_after": retry_after, "global": is_global}
    return InjectedFault(path, 429, headers=headers, body=body, method=method)


async def open_poll(ana: DiscordUser, question: str) -> None:
    assert "poll posted" in (await ana.run_command("poll open", question=question)).text


def has_message(discord_bot: DiscordHarness, channel: str, text: str) -> bool:
    return any(
        message["channel_id"] == channel and text in get_text(message)
        for message in discord_bot.server.messages.values()
    )


@pytest.fixture
async def founders(discord_bot: DiscordHarness) -> tuple[DiscordUser, DiscordUser]:
    """The founders of two groups in different channels."""
    ana = discord_bot.add_user("ana", administrator=True)
    ben = discord_bot.add_user("ben", administrator=True)
    ben.channel_id = OTHER_CHANNEL_ID
    for user, name in ((ana, "Tea"), (ben, "Coffee")):
        await user.run_command("setup", name=name)
        await user.run_command("join", stakeholder="government")
    await discord_bot.server.wait_until(
        lambda: (
            has_message(discord_bot, OTHER_CHANNEL_ID, "Coffee uses this channel to make decisions")
            and has_message(discord_bot, payloads.CHANNEL_ID, "Tea uses this channel to make decisions")
        )
    )
    return ana, ben


async def test_rate_limited_channel_does_not_delay_others(
    discord_bot: DiscordHarness, founders: tuple[DiscordUser, DiscordUser]
) -> None:
    ana, ben = founders
    discord_bot.server.faults.append(
        make_rate_limit_fault(f"/channels/{payloads.CHANNEL_ID}/messages", LONG_DELAY_SECONDS)
    )
    delayed = await ana.run_command("poll open", question="Green tea?")
    assert delayed.text.startswith("**Not yet posted:** Green tea?")
    assert f"not yet been delivered to <#{payloads.CHANNEL_ID}>. Next attempt: <t:" in delayed.text
    await discord_bot.server.wait_until(lambda: not discord_bot.server.faults)
    await open_poll(ben, "Black coffee?")
    await open_poll(ben, "With milk?")
    await discord_bot.server.wait_until(
        lambda: (
            has_message(discord_bot, OTHER_CHANNEL_ID, "Black coffee?")
            and has_message(discord_bot, OTHER_CHANNEL_ID, "With milk?")
        )
    )
    assert not has_message(discord_bot, payloads.CHANNEL_ID, ": 0 of 1")
    posts = [request.path for request in discord_bot.server.requests if request.method == "POST"]
    assert posts.count(f"/channels/{payloads.CHANNEL_ID}/messages") == 2, "no request during the rate limit"


@pytest.fixture
async def client(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[tuple[FakeDiscord, DiscordClient]]:
    server = FakeDiscord()
    await server.start()
    monkeypatch.setattr(Route, "BASE", f"{server.base_url}/api/v10")
    async with DiscordClient() as connected:
        await connected.login(server.token)
        yield server, connected
    await server.stop()


async def fetch_messages(client: DiscordClient, channel: str = payloads.CHANNEL_ID) -> Any:
    return await client.http.request(Route("GET", "/channels/{channel_id}/messages", channel_id=channel))


@pytest.mark.logs_errors("asyncio")
async def test_exhausted_bucket_blocks_further_requests(client: tuple[FakeDiscord, DiscordClient]) -> None:
    server, connected = client
    server.rate_limit_headers = {
        "X-RateLimit-Bucket": "b",
        "X-RateLimit-Limit": "2",
        "X-RateLimit-Reset-After": f"{LONG_DELAY_SECONDS}",
    }
    server.remaining_requests = [1, 0]
    results = await asyncio.gather(*(fetch_messages(connected) for _ in range(4)), return_exceptions=True)
    assert [type(result) for result in results] == [list, list, discord.RateLimited, discord.RateLimited]
    assert isinstance(results[2], discord.RateLimited)
    assert 2000 < results[2].retry_after <= LONG_DELAY_SECONDS
    before = len(server.requests)
    with pytest.raises(discord.RateLimited):
        await fetch_messages(connected)
    assert len(server.requests) == before, "no request is sent"
    assert await fetch_messages(connected, OTHER_CHANNEL_ID) == []


async def test_short_rate_limit_is_waited_out(client: tuple[FakeDiscord, DiscordClient]) -> None:
    server, connected = client
    server.rate_limit_headers = {
        "X-RateLimit-Bucket": "b",
        "X-RateLimit-Limit": "1",
        "X-RateLimit-Reset-After": "0.2",
    }
    server.remaining_requests = [0, 0]
    loop = asyncio.get_running_loop()
    started_at = loop.time()
    assert tuple(await asyncio.gather(fetch_messages(connected), fetch_messages(connected))) == ([], [])
    assert loop.time() - started_at >= 0.2


async def test_global_rate_limit_blocks_all_routes(client: tuple[FakeDiscord, DiscordClient]) -> None:
    server, connected = client
    server.faults.append(
        make_rate_limit_fault(f"/channels/{payloads.CHANNEL_ID}", LONG_DELAY_SECONDS, is_global=True, method="GET")
    )
    with pytest.raises(discord.RateLimited):
        await fetch_messages(connected)
    before = len(server.requests)
    with pytest.raises(discord.RateLimited) as raised:
        await fetch_messages(connected, OTHER_CHANNEL_ID)
    assert 2000 < raised.value.retry_after <= LONG_DELAY_SECONDS
    assert len(server.requests) == before


async def test_proxy_rate_limit_blocks_all_routes(client: tuple[FakeDiscord, DiscordClient]) -> None:
    server, connected = client
    headers = {"Content-Type": "text/html", "Retry-After": f"{LONG_DELAY_SECONDS}"}
    server.faults.append(InjectedFault(f"/channels/{payloads.CHANNEL_ID}", 429, headers=headers, method="GET"))
    with pytest.raises(discord.RateLimited):
        await fetch_messages(connected)
    with pytest.raises(discord.RateLimited) as raised:
        await fetch_messages(connected, OTHER_CHANNEL_ID)
    assert 2000 < raised.value.retry_after <= LONG_DELAY_SECONDS


async def test_interactions_are_answered_during_global_rate_limit(
    discord_bot: DiscordHarness, ana: DiscordUser
) -> None:
    discord_bot.server.faults.append(
        make_rate_limit_fault(f"/channels/{payloads.CHANNEL_ID}/messages", LONG_DELAY_SECONDS, is_global=True)
    )
    assert "Not yet posted:" in (await ana.run_command("poll open", question="Green tea?")).text
    assert "Green tea?" in (await ana.run_command("poll list")).text


async def test_canceled_request_does_not_block_later_requests(
    client: tuple[FakeDiscord, DiscordClient],
) -> None:
    """Regression test: discord.py sent no more requests after being cancelled during a rate limit wait."""
    server, connected = client
    server.faults.append(make_rate_limit_fault(f"/channels/{payloads.CHANNEL_ID}", 0.5, is_global=True, method="GET"))
    with pytest.raises((TimeoutError, discord.RateLimited)):
        async with asyncio.timeout(0.05):
            await fetch_messages(connected)
    async with asyncio.timeout(TIMEOUT_SECONDS):
        assert await fetch_messages(connected) == []
