"""A group that is open to public comment."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated
from tests.support.snapshot import played_once


@played_once
async def public(world: World) -> tuple[Actor, Actor]:
    """Create a group, wait until it has become public, and return Ana (coordinator) and Ben."""
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    assert (await ana.says("/group set public:yes")).ok
    await world.passes(hours=48)
    return ana, ben
