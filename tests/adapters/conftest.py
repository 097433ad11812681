"""Fixtures that the tests of several adapters use."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest
from aiohttp import web

from tests.adapters.discord.fake_server import Discord
from tests.adapters.discord.harness import Kept, Town, TownClock
from tests.adapters.slack.fake_server import Loopback
from tests.adapters.slack.harness import Rig, rigged
from tests.support.program import free_port
from tests.support.site import Site, opened
from tests.support.webhook_receiver import Receiver


@pytest.fixture
async def receiver() -> AsyncIterator[Receiver]:
    made = Receiver(free_port())
    runner = web.ServerRunner(web.Server(made.answer, access_log=None))
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", made.port).start()
    yield made
    await runner.cleanup()


@pytest.fixture
async def allowing(story_url: str) -> AsyncIterator[Site]:
    async with opened(story_url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        yield site


@pytest.fixture
async def discord_bot(story_url: str) -> AsyncIterator[Town]:
    discord = Discord()
    await discord.start()
    discord_bot = Town(discord, story_url, Kept(), TownClock())
    await discord_bot.starts()
    yield discord_bot
    await discord_bot.stops()
    await discord.stop()
    assert discord.wrong == []


@pytest.fixture
async def slack() -> AsyncIterator[Loopback]:
    slack = Loopback()
    await slack.start()
    yield slack
    await slack.stop()
    assert slack.wrong == []


@pytest.fixture
async def rig(slack: Loopback, story_url: str) -> AsyncIterator[Rig]:
    async with rigged(slack, story_url) as rig:
        yield rig
