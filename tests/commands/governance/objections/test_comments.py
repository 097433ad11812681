"""Outsiders comment only in a public comment period, which makes them guests."""

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group, publish_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.snapshot import cached_setup

COMMENT_COMMAND = '/comment P-1 "Clocks drift"'


@cached_setup
async def open_comment_period(world: World) -> list[Actor]:
    """Open P-1 for public comment. Ana, Ben, Cleo and Dan are members, and Zoe is not."""
    members = await create_group(world)
    await activate_group(world)
    await publish_group(members[0])
    await members[0].send('/call "The draft" asks:comments closes:"in 14 days"')
    return [*members, world.get_actor("zoe")]


@cached_setup
async def open_last_call(world: World) -> list[Actor]:
    """Open P-1 as a last call chaired by Ana. Ben, Cleo and Dan are members, and Zoe is not."""
    members = await create_group(world, members={"ana": TECHNICAL, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL})
    await members[0].send(f"/charter propose {IETF}")
    await activate_group(world)
    await members[0].send('/poll "Publish the draft?" kind:last-call closes:"in 14 days"')
    return [*members, world.get_actor("zoe")]


async def test_outsider_cannot_comment_on_a_proposal_if_joining_needs_approval(world: World) -> None:
    ana, *_, zoe = await open_last_call(world)
    await ana.send("/group settings joining:approved")
    await zoe.send(COMMENT_COMMAND, expect="refusal")
    assert "Clocks drift" not in (await ana.send("/comment list P-1")).text


@pytest.mark.all_modules
async def test_commenting_gives_a_guest_no_other_permissions(world: World) -> None:
    ana, *_, zoe = await open_comment_period(world)
    await ana.send('/poll "Adopt?"')
    await zoe.send(COMMENT_COMMAND)
    assert "zoe" not in (await ana.send("/member list")).text
    assert (await zoe.send("/vote P-2 yes", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await zoe.send("/member list", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await world.advance(days=14)
    for name in ("eve", "fay", "gus", "hal", "ida"):
        await world.get_actor(name).send("/join civil society")
    assert "asked to approve your request to join" in (await zoe.send("/join civil society")).text, (
        "a comment opens no door"
    )


async def test_chair_can_cite_outside_support_for_rough_consensus(world: World) -> None:
    ana, *_ = await open_last_call(world)
    await world.advance(days=14)
    await ana.send('/outcome P-1 "rough consensus" "Twelve people supported it on the list."')


@pytest.mark.all_modules
async def test_removed_member_cannot_comment(world: World) -> None:
    ana, *_, dan, _ = await open_comment_period(world)
    await ana.send('/member remove @dan "Spam"')
    assert (
        await dan.send(COMMENT_COMMAND, expect="refusal")
    ).text == "You cannot comment because a coordinator has removed you from Tea."


async def test_guest_who_objects_to_a_counted_vote_is_invited_to_join(world: World) -> None:
    ana, *_ = await create_group(world)
    await activate_group(world)
    await ana.send('/poll "Adopt?"')
    zoe = world.get_actor("zoe")
    await zoe.send('/object P-1 "Clocks drift"', expect="refusal")
    await zoe.click("Join")
