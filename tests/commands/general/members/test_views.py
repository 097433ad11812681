"""Views of joining, join approval and member removal."""

from __future__ import annotations

from bot.models.interactions import Form, Reply
from bot.models.members import JoinPolicy
from tests.support.expected_views import as_in_book, written
from tests.support.harness import World
from tests.support.scenarios.new_groups import chartered


def read(world: World) -> list[str]:
    """Return the last reply in the notation of the expected views."""
    assert isinstance(world.answer, Reply)
    return written(world.answer)


async def test_one_press_joins(world: World) -> None:
    ana, ben = world.people("Ana", "Ben")
    await ana.says('/group create "Tea"')
    assert (await ben.presses("Civil society")).ok
    as_in_book("welcome", world.answer, group="Tea", seat="civil society")
    await ben.says("/join")
    assert read(world) == [
        "You are already a member. You represent: civil society.",
        "[Change stakeholder] [Leave group]",
    ]
    await ben.presses("Change stakeholder")
    assert written(world.answer)[:2] == [
        "= Change stakeholder",
        "Stakeholder group: <menu: government; private sector; civil society; technical community>",
    ]


async def test_typed_alone_it_asks_for_whom_one_speaks(world: World) -> None:
    ana, ben = world.people("Ana", "Ben")
    await ana.says('/group create "Tea"')
    assert (await ben.says("/join")).ok
    assert read(world) == [
        "Join Tea to vote with one tap.",
        "[[Join as|Government; Private sector; Civil society; Technical community]]",
    ]
    assert (await ben.presses("Government")).ok


async def test_who_was_added_is_greeted_at_the_first_press(world: World) -> None:
    ana, ben = world.people("Ana", "Ben")
    await ana.says('/group create "Tea"')
    await ana.says("/member add @Ben government")
    await ana.says('/poll open "More tea?"')
    assert (await ben.presses("Yes", on="P-1")).ok
    assert read(world)[0] == "**Welcome.** Ana added you to Tea."
    await ben.presses("No", on="P-1")
    assert "Welcome" not in read(world)[0]


async def test_a_coordinator_says_who_somebody_is(world: World) -> None:
    ana = await chartered(world)
    await ana.says('/member import "Kaja Petersen, government, facilitator"')
    (kaja,) = world.people("Kaja Petersen")
    await kaja.says("/join civil society")
    await ana.says("/member confirm")
    assert isinstance(world.answer, Reply)
    names = {"who": "Kaja Petersen", "seat": "Civil society", "address": "a@b"}
    numbered = {"**Kaja Petersen wants": "**Kaja Petersen 3 wants", " E-mail: a@b.": ""}
    as_in_book("let-in", world.answer.blocks[1:], change=numbered, **names)


async def test_a_crowd_is_one_line(world: World) -> None:
    ana = await chartered(world, JoinPolicy.OPEN)
    for person in world.people(*(f"p{number}" for number in range(6))):
        await person.says("/join government")
    await ana.says("/inbox")
    assert isinstance(world.answer, Reply)
    as_in_book("crowd", world.answer.blocks[1:3], group="Tea WG", change={"6 people": "5 people"})


async def test_who_never_belonged_here_can_be_removed_with_their_votes(world: World) -> None:
    ana = await chartered(world, JoinPolicy.OPEN)
    await world.person("hal").says("/join government")
    await ana.says("/member show @hal")
    await ana.presses("Remove")
    assert isinstance(world.answer, Form)
    as_in_book("remove-window", world.answer, who="hal")


async def test_somebody_waits_to_be_let_in(world: World) -> None:
    ana = await chartered(world)
    (ben,) = world.people("Ben")
    await ben.presses("Join")
    assert (await ben.presses("Government")).ok
    assert read(world) == ["ana is asked to let you in."]
    (pending_line,) = [
        line for line in (await ana.says("/inbox")).text.splitlines() if "wants to join" in line
    ]
    assert pending_line == "Tea WG: Ben wants to join. Government."
    assert (await ana.presses("Let in")).ok
    assert read(world) == ["**Let in:** Ben (government)"]
