"""Fixtures that run the bot against a fake Discord server."""

import pytest

from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import DiscordUser


@pytest.fixture
async def ana(discord_bot: DiscordHarness) -> DiscordUser:
    """The founder and only member of the group Tea."""
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("join", stakeholder="government")
    await discord_bot.wait_for_message("Tea uses this channel")
    return ana
