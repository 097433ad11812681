"""A town for each test, empty at first."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from tests.adapters.discord.fake_server import Discord
from tests.adapters.discord.harness import Kept, Town, TownClock
from tests.adapters.discord.users import Somebody


@pytest.fixture
async def town(story_url: str) -> AsyncIterator[Town]:
    discord = Discord()
    await discord.start()
    town = Town(discord, story_url, Kept(), TownClock())
    await town.starts()
    yield town
    await town.stops()
    await discord.stop()
    assert discord.wrong == []


@pytest.fixture
async def ana(town: Town) -> Somebody:
    """She has started Tea in the home, and is its only member."""
    ana = town.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    await town.shows("Tea decides here")
    return ana
