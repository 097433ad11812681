"""Fixtures that run the bot on SimCord."""

from collections.abc import AsyncIterator, Iterator

import pytest
from discord.webhook.async_ import async_context

from tests.adapters.discord.simulation import Member, Simulation, open_simulation


@pytest.fixture(autouse=True)
def restore_webhook_adapter() -> Iterator[None]:
    """Remove SimCord's adapter, which pytest-asyncio leaves behind if a teardown fails. Later tests would time out."""
    adapter = async_context.get()
    yield
    async_context.set(adapter)


@pytest.fixture
async def simulation(pooled_database_url: str) -> AsyncIterator[Simulation]:
    """A server without a group."""
    async with open_simulation(pooled_database_url) as simulation:
        yield simulation
    simulation.env.raise_errors()


@pytest.fixture
async def ana(simulation: Simulation) -> Member:
    """The founder and only member of the group Tea."""
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.run_command("setup", name="Tea")
    await ana.run_command("join", stakeholder="government")
    return ana
