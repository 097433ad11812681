"""A group that uses the sample feature."""

from __future__ import annotations

from storage import audit
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.harness import Actor, World


async def open_house(world: World) -> tuple[Actor, Actor]:
    """Ana has founded a tea house; Ben is a member of it."""
    ana, ben = world.people("ana", "ben")
    assert (await ana.says("/tea house Ceylon")).ok
    assert (await ben.says("/tea sit member")).ok
    return ana, ben


async def house(world: World, channel: str = "main") -> int:
    """The id of the group at home in a channel."""

    def look(tx: UnitOfWork) -> int:
        found = tx.context(None, sample_feature.channel(channel), None).group
        assert found is not None
        return found.id

    return await world.reads(look)


async def kinds(world: World, channel: str = "main") -> list[str]:
    """What stands on the record of the group at home in a channel."""
    group = await house(world, channel)
    return [entry.kind for entry in await world.reads(lambda tx: list(audit.entries(tx, group)))]
