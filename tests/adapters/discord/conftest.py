"""A town for each test, empty at first."""

from __future__ import annotations

import shutil
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from tests.adapters.discord.double import Discord
from tests.adapters.discord.people import Somebody
from tests.adapters.discord.town import Kept, Town, TownClock


@pytest.fixture
async def town(tmp_path: Path, sqlite_template: Path) -> AsyncIterator[Town]:
    shutil.copyfile(sqlite_template, tmp_path / "town.db")
    discord = Discord()
    await discord.start()
    town = Town(discord, tmp_path, Kept(), TownClock())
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
