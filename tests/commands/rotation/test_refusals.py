"""Who may swap turns."""

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.refusals import assert_refused
from tests.support.scenarios.rotations import start_rotation


async def test_member_cannot_swap_another_members_turn(world: World) -> None:
    _, (_, second, third, _) = await start_rotation(world)
    await assert_refused(
        second, f"/rotation swap T-1 @{third.name}", "This turn is not assigned to you.", code=ErrorCode.CONFLICT
    )


async def test_member_cannot_ask_for_their_own_turn_in_exchange(world: World) -> None:
    _, (first, second, *_) = await start_rotation(world)
    await assert_refused(
        first, f"/rotation swap T-1 @{second.name} for:T-1", "either yours or unassigned", code=ErrorCode.CONFLICT
    )
