"""Clock correction from the Date header of Slack and Discord responses."""

from datetime import timedelta
from typing import Any

import pytest

from adapters.discord.platform import DiscordPlatform
from adapters.slack.platform import SlackPlatform
from bot.engine.platform import Platform
from bot.settings import Settings
from bot.system import SystemClock
from storage.session import UnitOfWork
from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.slack.fake_server import BOT_TOKEN, FakeSlack
from tests.support.chat.parsing import SIGNATURES
from tests.support.processes.fake_system_time import FakeSystemTime


@pytest.mark.parametrize("name", ["slack", "discord"])
async def test_platform_response_corrects_skewed_clock(name: str) -> None:
    machine, discord, slack = FakeSystemTime(), FakeDiscord(), FakeSlack()
    skewed_time = machine.clock.now()
    await discord.start()
    await slack.start()
    variables: dict[str, Any] = {
        "DISCORD_TOKEN": discord.token,
        "SLACK_BOT_TOKEN": BOT_TOKEN,
        "CONVENOR_DISCORD_API_URL": discord.base_url,
        "CONVENOR_SLACK_API_URL": f"{slack.address}/api",
    }
    settings = Settings(**variables)
    platforms: dict[str, Platform[UnitOfWork]] = {
        "slack": SlackPlatform(settings, SIGNATURES, machine.clock),
        "discord": DiscordPlatform(settings, SIGNATURES, machine.clock),
    }
    await platforms[name].check(())
    real_time = SystemClock().now()
    assert abs(real_time - skewed_time) > timedelta(days=1)
    assert abs(real_time - machine.clock.now()) < timedelta(minutes=1)
    await slack.stop()
    await discord.stop()
