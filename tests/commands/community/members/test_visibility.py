"""Who can see which memberships."""

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group


async def test_member_page_is_unavailable_for_and_to_non_members(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    zoe = world.get_actor("zoe")
    assert (await ana.send("/member show @zoe", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    assert (await zoe.send("/member show @ana", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await zoe.send("/member join government")
    await zoe.send("/member leave")
    assert (await ana.send("/member show @zoe", expect="refusal")).error_code is ErrorCode.NOT_FOUND
