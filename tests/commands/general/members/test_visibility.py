"""Who can see which memberships."""

from __future__ import annotations

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.new_groups import tea


async def test_whose_seat_is_not_there_is_said(world: World) -> None:
    ana = await tea(world)
    zoe = world.person("zoe")
    assert (await ana.says("/member show @zoe")).why is ErrorCode.NOT_FOUND
    assert (await zoe.says("/member show @ana")).why is ErrorCode.NOT_ALLOWED
    await zoe.says("/member join government")
    await zoe.says("/member leave")
    assert (await ana.says("/member show @zoe")).why is ErrorCode.NOT_FOUND
