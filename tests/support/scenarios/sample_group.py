"""A group that uses the sample feature."""

from __future__ import annotations

from storage import audit
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.harness import Actor, World


async def open_house(world: World) -> tuple[Actor, Actor]:
    """Create a group with the sample feature, and return its founder Ana and the member Ben."""
    ana, ben = world.people("ana", "ben")
    assert (await ana.says("/tea house Ceylon")).ok
    assert (await ben.says("/tea sit member")).ok
    return ana, ben


async def house(world: World, channel: str = "main") -> int:
    """Return the id of the group in a channel."""

    def query(tx: UnitOfWork) -> int:
        group = tx.context(None, sample_feature.channel(channel), None).group
        assert group is not None
        return group.id

    return await world.reads(query)


async def kinds(world: World, channel: str = "main") -> list[str]:
    """List the kinds of the audit entries of the group in a channel."""
    group = await house(world, channel)
    return [entry.kind for entry in await world.reads(lambda tx: list(audit.entries(tx, group)))]
