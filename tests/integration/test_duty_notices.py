"""Whoever gains or loses a duty or a right hears of it once."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def read_messages(world: World, name: str) -> str:
    """Let four days pass, and return the private messages that a person received in them."""
    return "\n".join((await world.advance(days=4)).list_dms(name))


async def test_gain_and_loss_of_a_role_are_announced_once(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member role @ben facilitator")
    assert (await read_messages(world, "ben")).count("Your role in Tea is facilitator") == 1
    await ana.send("/member role @ben member")
    assert (await read_messages(world, "ben")).count("Your role in Tea is member") == 1
    assert not await read_messages(world, "ben")
