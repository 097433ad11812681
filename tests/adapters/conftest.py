"""Fixtures that the tests of several adapters use."""

from collections.abc import AsyncIterator

import pytest
from aiohttp import web

from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.discord.harness import DiscordHarness, FixedStartClock, InMemoryVault
from tests.adapters.slack.fake_server import TIMEOUT_SECONDS, FakeSlack
from tests.adapters.slack.harness import SlackRig, open_rig
from tests.support.processes.program import get_free_port
from tests.support.web.site import Site, open_site
from tests.support.web.webhook_receiver import WebhookReceiver


@pytest.fixture
async def receiver() -> AsyncIterator[WebhookReceiver]:
    made = WebhookReceiver(get_free_port())
    runner = web.ServerRunner(web.Server(made.handle_request, access_log=None))
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", made.port).start()
    yield made
    await runner.cleanup()


@pytest.fixture
async def webhook_site(pooled_database_url: str) -> AsyncIterator[Site]:
    async with open_site(pooled_database_url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        yield site


@pytest.fixture
async def discord_bot(pooled_database_url: str, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[DiscordHarness]:
    monkeypatch.setattr("adapters.discord.messages.LOOKUP_TIMEOUT_SECONDS", TIMEOUT_SECONDS)
    discord = FakeDiscord()
    await discord.start()
    discord_bot = DiscordHarness(discord, pooled_database_url, InMemoryVault(), FixedStartClock())
    await discord_bot.start()
    yield discord_bot
    await discord_bot.stop()
    await discord.stop()
    assert discord.violations == []


@pytest.fixture
async def slack(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[FakeSlack]:
    # On a busy machine, the bot would otherwise go on without the user's profile.
    monkeypatch.setattr("adapters.slack.directory._LOOKUP_TIMEOUT_SECONDS", TIMEOUT_SECONDS)
    slack = FakeSlack()
    await slack.start()
    yield slack
    await slack.stop()
    assert slack.violations == []


@pytest.fixture
async def rig(slack: FakeSlack, pooled_database_url: str) -> AsyncIterator[SlackRig]:
    async with open_rig(slack, pooled_database_url) as rig:
        yield rig
