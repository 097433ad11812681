"""Holidays, stand-ins and members who are left out."""

from datetime import UTC, datetime

import pytest

from storage.rotation import turns
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.rotations import list_turn_holders, start_rotation

CREATE_LIST = '/rotation create "scribe" "every monday" pool:"@ben, @cleo, @dan"'
"""Ben is offered Monday 7 December in his next daily message. The later turns are only planned."""


async def list_next_turns(world: World) -> list[str]:
    """List the next three turns, as "14 cleo" for one that starts on the 14th."""
    rows = await world.read_db(lambda tx: turns.list_unfinished(tx, 1))
    return [f"{turn.starts_at.day} {turn.holders[0].participant.name}" for turn in rows[:3]]


# Holidays


@pytest.mark.parametrize(("last_day", "expected"), [(17, ["18 cleo", "21 dan"]), (18, ["21 cleo", "28 dan"])])
@pytest.mark.parametrize("pause", ["/group pause ", "/rotation edit R-1 pause:"])
async def test_nobody_spends_a_turn_on_a_weekend(world: World, pause: str, last_day: int, expected: list[str]) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await world.advance(days=7)

    await ana.send(f'{pause}"14 december to {last_day} december"')

    assert await list_next_turns(world) == ["7 ben", *expected]


@pytest.mark.parametrize(("day", "expected"), [(11, "11"), (12, "14")])
async def test_holiday_that_ends_early_leaves_no_turn_of_one_weekend(world: World, day: int, expected: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await ana.send('/group pause "7 december to 13 december"')
    await world.advance_to(datetime(2026, 12, day, 10, tzinfo=UTC))

    await ana.send("/group resume")

    assert (await list_next_turns(world))[0].startswith(expected)


# Who can stand in


async def assign_to_observer(world: World) -> tuple[Actor, Actor]:
    ana, *_ = await create_group(world)
    await ana.send("/member add @finn role:observer")
    await ana.send('/rotation create "scribe" "every monday"')
    await ana.send("/rotation assign T-1 @finn")
    return ana, world.get_actor("finn")


@pytest.mark.postgres
async def test_observer_is_asked_and_serves_only_the_assigned_turn(world: World) -> None:
    _, finn = await assign_to_observer(world)
    assert (await world.advance(hours=1)).list_dms("finn")

    await finn.send("/rotation accept T-1")
    await world.advance(days=7)

    await finn.send("/rotation accept T-2", expect="refusal")
    first, *later = await list_turn_holders(world)
    assert first == "finn"
    assert "finn" not in later


@pytest.mark.parametrize(("name", "line"), [("finn", "decline T-1"), ("ana", "edit R-1 role:facilitator")])
async def test_observer_loses_a_turn_by_declining_or_if_it_gains_permissions(
    world: World, name: str, line: str
) -> None:
    await assign_to_observer(world)

    await world.get_actor(name).send(f"/rotation {line}")

    assert "finn" not in await list_turn_holders(world)


async def test_only_a_coordinator_gives_an_observer_a_turn_and_never_a_facilitators(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member add @finn role:observer")
    await ana.send(CREATE_LIST)
    await ben.send("/rotation swap T-1 @finn", expect="refusal")
    await ana.send("/rotation add R-1 @finn", expect="refusal")
    await ana.send("/rotation edit R-1 role:facilitator")
    await ana.send("/rotation assign T-1 @finn", expect="refusal")


async def test_member_without_an_account_can_stand_in(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/member import "Uma Rao, government"')
    await ana.send(CREATE_LIST)
    await ana.send('/rotation assign T-1 "Uma Rao"')
    await ana.click("Undo")
    await ana.send('/rotation assign T-1 "Uma Rao"')
    await world.advance(days=7)
    assert await list_next_turns(world) == ["7 Uma Rao", "14 cleo", "21 dan"]


# The stand-in's own turn


@pytest.mark.parametrize("way", ["assign", "handover", "decline"])
async def test_offered_turn_of_a_stand_in_comes_later(world: World, way: str) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await world.advance(days=8)
    sender = people["zed"] if way == "assign" else first

    await sender.send(f"/rotation {way} T-1" + ("" if way == "decline" else f" @{second.name}"))
    await second.send("/rotation accept T-1")

    holders = await list_turn_holders(world)
    assert holders[0] == second.name
    assert len(set(holders[:4])) == 4, "each stakeholder group serves once in the round"
    day = await world.advance(days=1)
    assert "No longer your turn" in "".join(day.list_dms(second.name))
    assert day.list_dms(holders[1])


async def test_undo_gives_a_stand_in_their_own_turn_back(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await world.advance(days=8)

    assert "dan" in (await ana.send("/rotation assign T-1 @cleo")).text
    assert await list_next_turns(world) == ["7 cleo", "14 dan", "21 ben"]
    await ana.click("Undo")

    assert await list_next_turns(world) == ["7 ben", "14 cleo", "21 dan"]
    assert not (await world.advance(days=1)).list_dms("dan")


async def test_backup_who_has_accepted_the_next_turn_keeps_it(world: World) -> None:
    ana, ben, cleo, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await world.advance(days=8)
    await cleo.send("/rotation accept T-2")

    await ben.send("/rotation decline T-1")
    await cleo.send("/rotation accept T-1")

    assert await list_next_turns(world) == ["7 cleo", "14 cleo", "21 dan"]
    assert "No longer your turn" not in "".join((await world.advance(days=1)).list_dms("cleo"))


async def test_undo_leaves_a_stand_ins_turn_with_whoever_has_accepted_it_since(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await world.advance(days=8)
    await ana.send("/rotation assign T-1 @cleo")
    await world.get_actor("dan").send("/rotation accept T-2")

    await ana.click("Undo", expect="refusal")

    assert (await list_turn_holders(world))[:2] == ["cleo", "dan"]


async def test_coordinator_can_assign_two_turns_running(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(CREATE_LIST)
    await ana.send("/rotation assign T-2 @dan")

    await ana.send("/rotation assign T-1 @dan")

    assert (await list_turn_holders(world))[:2] == ["dan", "dan"]


# Who is left out, and who is told


async def test_explanation_says_when_regions_take_turns(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member add @eve government region:Africa")
    await ana.send('/rotation create "scribe" "every monday"')
    assert "only if all" in (await ana.send("/rotation show section:order")).text


async def test_observer_is_not_the_reason_for_a_declined_turn(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/member add @finn role:observer")
    await ana.send('/rotation create "scribe" "every monday"')
    await ana.send("/rotation decline T-1")
    assert "finn" not in (await ana.send("/rotation show")).text


async def test_new_rotation_names_the_members_and_stakeholder_groups_without_turns(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send(f'/member import "Uma Rao, {PRIVATE}"')
    await ana.send(f'/member add @finn "{CIVIL}" role:observer')

    reply = (await ana.send('/rotation create "scribe" "every monday"')).text

    assert "Uma Rao cannot be reached" in reply
    assert "finn has no vote" in reply
    assert f"take a turn for {PRIVATE}." in reply.lower()
    assert "reached" not in (await ben.send("/rotation show section:order")).text
    assert "Uma" not in (await ana.send('/rotation create "host" "every monday" pool:"@ana, @ben"')).text


@pytest.mark.parametrize(("sender", "line"), [("ana", "assign T-1 @dan"), ("dan", "accept T-1"), ("ana", "end R-1")])
@pytest.mark.parametrize("was_offered", [False, True])
async def test_loss_is_told_only_after_the_offer(world: World, sender: str, line: str, *, was_offered: bool) -> None:
    ana, *_ = await create_group(world)
    await world.advance(days=1, hours=1)
    await ana.send(CREATE_LIST)
    await world.advance(days=int(was_offered))

    await world.get_actor(sender).send(f"/rotation {line}")

    assert bool((await world.advance(days=1)).list_dms("ben")) == was_offered


@pytest.mark.parametrize("name", ["ana", "cleo"])
@pytest.mark.parametrize("has_accepted", [False, True])
async def test_loss_of_a_planned_turn_is_told_only_if_it_was_accepted(
    world: World, name: str, *, has_accepted: bool
) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/rotation create "scribe" "every monday" pool:"@ben, @{name}"')
    if has_accepted:
        await world.get_actor(name).send("/rotation accept T-2")

    await ana.send("/rotation assign T-2 @dan")

    assert ("No longer your turn" in "".join((await world.advance(days=2)).list_dms(name))) == has_accepted
