"""A group in which one member has an alternate."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated
from tests.support.snapshot import played_once


@played_once
async def with_eve(world: World, *, agreed: bool = True) -> list[Actor]:
    """Create a group and return Ana, Ben (both government), Dan (civil society) and the observer Eve.

    If `agreed`, Eve is Ben's alternate.
    """
    ana, ben, dan = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, dan=CIVIL)
    eve = world.person("eve")
    assert (await eve.says("/member join government role:observer")).ok
    if agreed:
        assert (await ben.says("/member alternate @eve")).ok
        assert (await eve.says("/member alternate @ben change:accept")).ok
    return [ana, ben, dan, eve]
