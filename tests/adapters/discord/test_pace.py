"""Limits: what has to wait holds up nobody else, and nobody is asked before they may be."""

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
"""Seconds: longer than any test takes."""


def limit(path: str, wait: float, *, everywhere: bool = False, method: str = "POST") -> Fault:
    """Discord asks to wait, as its documentation shows it."""
    headers = {"Via": "1.1 google", "Retry-After": str(wait), "X-RateLimit-Scope": "user"}
    if everywhere:
        headers |= {"X-RateLimit-Scope": "global", "X-RateLimit-Global": "true"}
    body = {"message": "You are being rate limited.", "retry_after": wait, "global": everywhere}
    return Fault(path, 429, headers=headers, body=body, method=method)


async def opened(ana: Somebody, question: str) -> None:
    assert "Posted:" in (await ana.uses("poll", question=question)).text


def stands(town: Town, channel: str, words: str) -> bool:
    return any(
        each["channel_id"] == channel and words in text_of(each) for each in town.discord.messages.values()
    )


async def two_groups(town: Town) -> tuple[Somebody, Somebody]:
    """One in each channel; the second person sits in the other."""
    ana = town.person("ana", administrator=True)
    ben = town.person("ben", administrator=True)
    ben.channel = OTHER
    for somebody, name in ((ana, "Tea"), (ben, "Coffee")):
        await somebody.uses("group create", name=name)
        await somebody.uses("join", stakeholder="government")
    await town.discord.until(
        lambda: stands(town, OTHER, "Coffee decides") and stands(town, payloads.HOME, "Tea decides")
    )
    return ana, ben


async def test_one_channel_waits_and_the_others_go_on(town: Town) -> None:
    ana, ben = await two_groups(town)
    town.discord.faults.append(limit(f"/channels/{payloads.HOME}/messages", LIMITED))
    waits = await ana.uses("poll", question="Green tea?")
    assert waits.text.startswith("**Not posted yet:** Green tea?")
    assert f"<#{payloads.HOME}> did not take it yet. Next try: <t:" in waits.text
    await town.discord.until(lambda: not town.discord.faults)
    await opened(ben, "Black coffee?")
    await opened(ben, "With milk?")
    await town.discord.until(
        lambda: stands(town, OTHER, "Black coffee?") and stands(town, OTHER, "With milk?")
    )
    assert not stands(town, payloads.HOME, "0 of 1 voted")
    posts = [each.path for each in town.discord.requests if each.method == "POST"]
    assert posts.count(f"/channels/{payloads.HOME}/messages") == 2, "refused once, and not asked meanwhile"


@pytest.fixture
async def client(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[tuple[Discord, Client]]:
    double = Discord()
    await double.start()
    monkeypatch.setattr(Route, "BASE", f"{double.base}/api/v10")
    async with Client() as connected:
        await connected.login(double.token)
        yield double, connected
    await double.stop()


async def ask(client: Client, channel: str = payloads.HOME) -> Any:
    return await client.http.request(Route("GET", "/channels/{channel_id}/messages", channel_id=channel))


@pytest.mark.logs_errors("asyncio")
async def test_what_discord_says_is_left_is_kept_to(client: tuple[Discord, Client]) -> None:
    double, connected = client
    double.limits = {
        "X-RateLimit-Bucket": "b",
        "X-RateLimit-Limit": "2",
        "X-RateLimit-Reset-After": f"{LIMITED}",
    }
    double.left = [1, 0]
    asked = await asyncio.gather(*(ask(connected) for _ in range(4)), return_exceptions=True)
    assert [type(each) for each in asked] == [list, list, discord.RateLimited, discord.RateLimited]
    assert isinstance(asked[2], discord.RateLimited)
    assert 2000 < asked[2].retry_after <= LIMITED
    before = len(double.requests)
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    assert len(double.requests) == before, "Discord is not even asked"
    assert await ask(connected, OTHER) == []


async def test_a_moment_is_waited(client: tuple[Discord, Client]) -> None:
    double, connected = client
    double.limits = {"X-RateLimit-Bucket": "b", "X-RateLimit-Limit": "1", "X-RateLimit-Reset-After": "0.2"}
    double.left = [0, 0]
    loop = asyncio.get_running_loop()
    began = loop.time()
    assert tuple(await asyncio.gather(ask(connected), ask(connected))) == ([], [])
    assert loop.time() - began >= 0.2


async def test_all_of_discord_may_be_closed(client: tuple[Discord, Client]) -> None:
    double, connected = client
    double.faults.append(limit(f"/channels/{payloads.HOME}", LIMITED, everywhere=True, method="GET"))
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    before = len(double.requests)
    with pytest.raises(discord.RateLimited) as closed:
        await ask(connected, OTHER)
    assert 2000 < closed.value.retry_after <= LIMITED
    assert len(double.requests) == before


async def test_who_stands_before_discord_may_close_all_of_it(client: tuple[Discord, Client]) -> None:
    double, connected = client
    page = {"Content-Type": "text/html", "Retry-After": f"{LIMITED}"}
    double.faults.append(Fault(f"/channels/{payloads.HOME}", 429, headers=page, method="GET"))
    with pytest.raises(discord.RateLimited):
        await ask(connected)
    with pytest.raises(discord.RateLimited) as closed:
        await ask(connected, OTHER)
    assert 2000 < closed.value.retry_after <= LIMITED


async def test_people_are_answered_while_all_of_discord_is_closed(town: Town, ana: Somebody) -> None:
    town.discord.faults.append(limit(f"/channels/{payloads.HOME}/messages", LIMITED, everywhere=True))
    assert "Not posted yet:" in (await ana.uses("poll", question="Green tea?")).text
    assert "Green tea?" in (await ana.uses("poll list")).text


async def test_whoever_gives_up_keeps_nobody_waiting(client: tuple[Discord, Client]) -> None:
    """discord.py never asked anything again when it was interrupted while it waited."""
    double, connected = client
    double.faults.append(limit(f"/channels/{payloads.HOME}", 0.5, everywhere=True, method="GET"))
    with pytest.raises((TimeoutError, discord.RateLimited)):
        async with asyncio.timeout(0.05):
            await ask(connected)
    async with asyncio.timeout(PATIENCE):
        assert await ask(connected) == []
