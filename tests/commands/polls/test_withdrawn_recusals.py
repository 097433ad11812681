"""A recusal can be withdrawn while its poll is open."""

import pytest

from tests.support.database.verification import assert_verified
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import activate_group, read_memberships
from tests.support.scenarios.offices import read_reply

RECUSE = "/poll recuse P-1 confirmed:yes"
WITHDRAW = "/poll recuse P-1 withdraw:yes"


@pytest.mark.postgres
@pytest.mark.parametrize("options", ["", "votes:secret"])
async def test_member_returns_to_the_roll_without_their_earlier_vote(world: World, options: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member add @eve government")
    await ana.send(f'/poll "Adopt?" {options}')
    await ben.send("/vote P-1 yes")
    await ben.send("/poll recuse P-1 confirmed:yes")
    assert "Withdraw recusal" in await read_reply(ben, "/poll show P-1")
    await ben.send("/vote P-1 no", expect="refusal")
    await ben.click("Withdraw recusal")
    await ben.send("/poll recuse P-1 withdraw:yes", expect="refusal")
    assert "0 of 5" in await read_reply(ben, "/poll show P-1")
    await ben.send("/vote P-1 no")
    await world.advance(days=15)
    await assert_verified(world)


async def test_recusal_is_final_after_the_deadline_but_not_after_a_removal(world: World) -> None:
    ana, _, _, dan = await create_group(world)
    await ana.send('/poll "Adopt?"')
    for member in (ana, dan):
        await member.send(RECUSE)
    await ana.send('/member remove @dan "Has left."')
    await dan.send(WITHDRAW)
    await world.advance(days=15)
    await ana.send(WITHDRAW, expect="refusal")


async def test_recusal_does_not_avoid_the_approval_of_a_first_choice(world: World) -> None:
    ana, *_ = await create_group(world, charter="balanced")
    await activate_group(world)
    await ana.send("/member add @eve")
    await ana.send('/poll "Adopt?"')
    for line in (RECUSE, "/join private sector", WITHDRAW):
        await world.get_actor("eve").send(line)
    assert (await read_memberships(world))["eve"].has_requested_move


async def test_first_choice_during_a_recusal_counts_afterwards(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member add @eve")
    await ana.send('/poll "Adopt?"')
    for line in (
        "/poll recuse P-1 confirmed:yes",
        "/join technical community",
        "/poll recuse P-1 withdraw:yes",
    ):
        await world.get_actor("eve").send(line)
    await world.get_actor("eve").send("/vote P-1 no")
    assert "Technical community: 1 of 1" in await read_reply(ana, "/poll show P-1")
    await assert_verified(world)
