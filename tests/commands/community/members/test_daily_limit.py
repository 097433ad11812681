"""The daily limit counts and binds only the taking-up of a vote. What somebody attempts meanwhile waits for it."""

import pytest
from sqlmodel import select

from storage.members import memberships
from storage.members.memberships import Member
from storage.objections.objections import Objection
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, create_group, make_first_decision

FIVE = ("eve", "fay", "gus", "hal", "ida")


async def start(world: World, *lines: str) -> list[Actor]:
    """Open P-2, let five strangers send some lines, and return the coordinator and Kim, a non-voting member."""
    ana, *others = await create_group(world)
    await make_first_decision(ana, *others)
    await ana.send('/consensus "Drop the charter?"')
    for stranger in world.get_actors(*FIVE):
        for line in lines:
            await stranger.send(line)
    kim = world.get_actor("kim")
    await kim.send('/remind me "Dentist" tomorrow')
    return [ana, kim]


async def start_with_waiting_objection(world: World) -> list[Actor]:
    ana, kim = await start(world, "/join government")
    await kim.send('/object P-2 "We need it"', expect="any")
    await kim.click("Civil society")
    assert not await list_objecting_stakeholders(world)
    return [ana, kim]


async def list_objecting_stakeholders(world: World) -> list[str]:
    return await world.read_db(lambda tx: list(tx.exec(select(Objection.stakeholder))))


async def read_member(world: World, name: str) -> Member:
    members = await world.read_db(lambda tx: memberships.list_current(tx, 1))
    return next(member for member in members if member.name == name)


async def test_observers_are_not_counted(world: World) -> None:
    _, kim = await start(world, "/join government role:observer")
    await kim.send("/join government")
    assert (await read_member(world, "kim")).is_voter


async def test_observer_waits_only_for_a_vote(world: World) -> None:
    await start(world, "/join government")
    zed = world.get_actor("zed")
    await zed.send("/join government role:observer")
    assert (await read_member(world, "zed")).is_active
    await zed.send("/join government role:member")
    assert not (await read_member(world, "zed")).is_voter


@pytest.mark.parametrize("line", ["/join government role:observer", "/member leave"])
async def test_giving_up_a_vote_frees_no_place(world: World, line: str) -> None:
    _, kim = await start(world, "/join government", line)
    await kim.send("/join government")
    assert (await read_member(world, "kim")).is_awaiting_vote


@pytest.mark.parametrize(
    ("line", "stakeholder"),
    [
        pytest.param("/member approve @kim", CIVIL, marks=pytest.mark.postgres),
        ("/member approve all:yes", CIVIL),
        ("/member role @kim facilitator", CIVIL),
        ("/member move @kim government", "government"),
    ],
)
async def test_objection_is_posted_however_its_author_gets_a_vote(world: World, line: str, stakeholder: str) -> None:
    ana, _ = await start_with_waiting_objection(world)
    await ana.send(line)
    assert await list_objecting_stakeholders(world) == [stakeholder]
    assert "intact" in (await ana.send("/audit verify")).text


async def test_objection_is_posted_if_its_author_joins_after_the_limit_has_lapsed(world: World) -> None:
    _, kim = await start_with_waiting_objection(world)
    await world.advance(days=2)
    await kim.send("/join civil society")
    assert await list_objecting_stakeholders(world) == [CIVIL]


async def test_waiting_vote_is_cast_once_its_author_is_on_the_roll(world: World) -> None:
    ana, kim = await start_with_waiting_objection(world)
    await ana.send('/poll "Adopt the draft?" method:rough-consensus')
    await kim.click("Abstain", on="P-3", expect="refusal")
    await ana.send("/member approve @kim")
    await kim.send("/vote P-3 withdraw")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("ana", "/member approve @kim decline:yes"),
        ("kim", "/join civil society role:observer"),
        ("kim", "/member leave"),
    ],
)
async def test_objection_ends_with_its_request(world: World, name: str, line: str) -> None:
    ana, kim = await start_with_waiting_objection(world)
    await world.get_actor(name).send(line)
    await world.advance(days=2)
    await kim.send("/join civil society role:member")
    await ana.send("/member approve @kim")
    assert not await list_objecting_stakeholders(world)


async def test_objection_is_posted_if_a_platform_role_gives_the_vote(world: World) -> None:
    ana, ben, kim = world.get_actors("ana", "ben", "kim")
    await ben.add_platform_role("@delegates")
    await ana.send('/group create Tea stakeholders:"@delegates, ngo"')
    await make_first_decision(ana, ana, ben)
    await ana.send("/group settings joining:open")
    await kim.send('/remind me "Dentist" tomorrow')
    await ana.send("/group settings joining:approved")
    await ana.send('/consensus "Drop the charter?"')
    await kim.send("/join ngo")
    await kim.send('/object P-2 "We need it"', expect="refusal")
    await kim.add_platform_role("@delegates")
    await world.advance(days=1)
    assert await list_objecting_stakeholders(world) == ["delegates"]
