"""Who is told of two roles at once, and how two equal lists are moved apart."""

import pytest

from bot.ids import ParticipantNumber
from storage.rotation import rotations
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.rotations import list_turn_holders

MEMBERS = {"ana": TECHNICAL, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL}
PEOPLE = "@ben, @cleo, @dan"
GROUPS = ", ".join(MEMBERS[name] for name in ("ben", "cleo", "dan"))
SHIFT = "Start one place later"


async def create_pair(world: World, every: str, pool: str, second_pool: str = "") -> list[Actor]:
    ana, *others = await create_group(world, members=MEMBERS)
    await ana.send(f'/rotation create role:host every:"every {every}" pool:"{pool}"')
    await ana.send(f'/rotation create role:scribe every:"every {every}" pool:"{second_pool or pool}"')
    return [ana, *others]


@pytest.mark.parametrize(
    ("every", "pool"), [("monday", PEOPLE), ("day", PEOPLE), pytest.param("month", GROUPS, marks=pytest.mark.postgres)]
)
async def test_newer_list_starts_one_place_later_until_that_is_undone(world: World, every: str, pool: str) -> None:
    ana, *_ = await create_pair(world, every, pool)

    await ana.click(SHIFT)
    await ana.click(SHIFT, expect="refusal")

    assert (await list_turn_holders(world, 1))[:6] == ["ben", "cleo", "dan"] * 2
    assert (await list_turn_holders(world, 2))[:6] == ["cleo", "dan", "ben"] * 2
    await ana.click("Undo")
    assert await list_turn_holders(world, 2) == await list_turn_holders(world, 1)


async def test_later_shift_keeps_the_running_turn_and_tells_whoever_was_asked(world: World) -> None:
    ana, _, cleo, _ = await create_pair(world, "monday", PEOPLE)
    week = await world.advance(days=8)
    assert "also host" in "".join(week.list_dms("cleo"))
    assert SHIFT not in "".join(week.list_dms("ana")), "she has read the reply"
    assert SHIFT not in (await cleo.send("/rotation show")).text
    assert (await ana.send("/rotation show")).text.count(SHIFT) == 1
    assert SHIFT in (await ana.send("/rotation show R-1")).text

    await ana.click(SHIFT)

    assert (await list_turn_holders(world, 2))[:5] == ["ben", "dan", "ben", "cleo", "dan"]
    assert "No longer your turn" in "".join((await world.advance(days=1)).list_dms("cleo"))


async def test_shift_keeps_an_accepted_turn(world: World) -> None:
    ana, ben, *_ = await create_pair(world, "monday", PEOPLE)
    await ben.send("/rotation accept T-7")
    await ana.click(SHIFT)
    assert (await list_turn_holders(world, 2))[:4] == ["ben", "dan", "ben", "cleo"]


async def test_occasional_double_role_is_named_without_the_button(world: World) -> None:
    ana, *_ = await create_pair(world, "monday", PEOPLE, "@ana")
    reply = (await ana.send('/rotation edit R-2 pool:"@cleo, @ana"')).text
    assert "cleo is both scribe and host on Mon 14 Dec" in reply
    assert SHIFT not in reply


async def test_coordinator_hears_once_that_lists_which_0_5_0_kept_apart_coincide(world: World) -> None:
    ana, *_ = await create_pair(world, "monday", "@ana, @ben, @cleo, @dan", "@ben, @ana, @dan, @cleo")

    def make_lists_equal(tx: UnitOfWork) -> None:
        rotations.set_participants(rotations.get_by_id(tx, 2), [ParticipantNumber(number) for number in (1, 2, 3, 4)])

    await world.app.store.write(make_lists_equal)
    messages = (await world.advance(days=15)).list_dms("ana")

    assert sum(SHIFT in text for text in messages) == 1
    await ana.click(SHIFT)
    assert "both" not in (await ana.send("/rotation show")).text


async def test_coordinator_hears_once_of_a_double_role_that_a_refusal_causes(world: World) -> None:
    _, ben, cleo, _ = await create_pair(world, "monday", PEOPLE, "@cleo, @ana, @ben")
    await world.advance(days=1)
    await ben.send("/rotation decline T-1")

    first = await world.advance(days=2)
    await cleo.send("/rotation accept T-1")
    later = await world.advance(days=5)

    assert sum("cleo is both" in text for text in first.list_dms("ana")) == 1
    assert "Two roles at once" not in "".join([*later.list_dms("ana"), *first.list_dms("ben")])


async def test_coordinator_hears_that_shifted_lists_coincide_again(world: World) -> None:
    ana, *_ = await create_pair(world, "monday", PEOPLE)
    await ana.click(SHIFT)
    await world.advance(hours=2)
    await ana.send('/rotation skip R-2 "14 december"')

    messages = "".join((await world.advance(days=15)).list_dms("ana"))

    assert messages.count(SHIFT) == 1
    assert "Two roles at once" not in messages


async def test_volunteer_learns_of_their_other_role_and_that_they_may_give_way(world: World) -> None:
    _, ben, *_ = await create_pair(world, "monday", PEOPLE, "@cleo, @dan, @ben")
    assert "also host" in (await ben.send("/volunteer R-2")).text
    await ben.send("/rotation show R-2")
    assert "gives way" in (await ben.click("Explain turn order")).text


async def test_double_role_is_told_once_the_lists_no_longer_coincide(world: World) -> None:
    ana, *_ = await create_pair(world, "monday", GROUPS)
    await ana.send(f'/member add @eve "{TECHNICAL}"')
    await world.advance(days=1)
    for number in (10, 11, 12):
        await ana.send(f"/rotation assign T-{number} @eve")
    assert "Two roles at once" in "".join((await world.advance(days=1)).list_dms("ana"))
