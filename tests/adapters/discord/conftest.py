"""A town for each test, empty at first."""

from __future__ import annotations

import pytest

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody


@pytest.fixture
async def ana(town: Town) -> Somebody:
    """She has started Tea in the home, and is its only member."""
    ana = town.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    await town.shows("Tea decides here")
    return ana
