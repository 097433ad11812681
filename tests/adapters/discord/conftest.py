"""Fixtures that run the bot against a fake Discord server."""

from __future__ import annotations
import pytest
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody


@pytest.fixture
async def ana(discord_bot: Town) -> Somebody:
    """The founder and only member of the group Tea."""
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    await discord_bot.shows("Tea decides here")
    return ana
