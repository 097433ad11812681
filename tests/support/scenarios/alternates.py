"""A group in which one member has an alternate."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, create_group_with
from tests.support.snapshot import cached_setup


@cached_setup
async def create_group_with_alternate(world: World, *, agreed: bool = True) -> list[Actor]:
    """Create a group and return Ana, Ben (both government), Dan (civil society) and the observer Eve.

    If `agreed`, Eve is Ben's alternate.
    """
    ana, ben, dan = await create_group_with(world, ana=GOVERNMENT, ben=GOVERNMENT, dan=CIVIL)
    eve = world.get_actor("eve")
    assert (await eve.send("/member join government role:observer")).ok
    if agreed:
        assert (await ben.send("/member alternate @eve")).ok
        assert (await eve.send("/member alternate @ben change:accept")).ok
    return [ana, ben, dan, eve]
