"""Join approval and the claiming of invitations. A matching name alone grants nothing."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.models.members import JoinPolicy
from tests.support.harness import World
from tests.support.scenarios.new_groups import chartered, formed, seats_of, tea

LISTED = "/member import Kaja Petersen, government, facilitator | Ben, civil society"


async def test_a_crowd_waits_for_a_coordinator(world: World) -> None:
    """The limit is five a day, and applies once the group's first poll has closed."""
    ana = await tea(world)
    people = world.people(*(f"p{number}" for number in range(16)))
    for person in people[:6]:
        assert "Welcome" in (await person.says("/join government")).text
    await formed(world)
    for person in people[6:11]:
        assert "Welcome" in (await person.says("/join government")).text
    for person in people[11:13]:
        assert (await person.says("/join government")).text == "ana is asked to let you in."
    inbox = (await ana.says("/inbox")).text
    assert "5 people joined Tea WG today. Who comes now waits for you." in inbox
    assert "p11" not in inbox, "a crowd is one line"
    assert "p11 wants to join. Government." in (await ana.presses("See them")).text
    await ana.says("/inbox")
    await ana.presses("Let everybody in")
    assert "Let in: p11 and p12" in (await ana.presses("Let everybody in")).text
    assert "Welcome" in (await people[13].says("/join government")).text
    assert (await seats_of(world))["p11"].is_new(world.now), "nobody has looked at them"
    await world.passes(days=1, hours=1)
    assert "Welcome" in (await people[14].says("/join government")).text


async def test_a_large_group_takes_more_people_in_a_day(world: World) -> None:
    ana = await chartered(world, joining=JoinPolicy.OPEN)
    await ana.says("/member import " + " | ".join(f"@m{number}, government" for number in range(27)))
    people = world.people(*(f"p{number}" for number in range(8)))
    replies = [(await person.says("/join government")).text for person in people]
    assert ["Welcome" in reply for reply in replies] == [True] * 7 + [False]


async def test_new_members_take_no_turns(world: World) -> None:
    """A facilitator has considerable power, so a coordinator must vouch for a newcomer."""
    ana, hal = await chartered(world, JoinPolicy.OPEN), world.person("hal")
    await ana.says("/join government")
    await hal.says("/join civil society")
    await ana.says('/rota create "facilitator" "every monday 10:00"')
    assert "hal" not in (await ana.says("/rota show")).text
    assert (await ana.says("/member confirm @hal")).text == "Let in: hal (civil society)"
    await ana.says('/rota create "minutes" "every tuesday 10:00"')
    assert "hal" in (await ana.says("/rota show R-2")).text


async def test_who_was_not_let_in_does_not_ask_again_at_once(world: World) -> None:
    ana, ben = await chartered(world), world.person("ben")
    await ben.says("/join government")
    await ana.says("/inbox")
    assert (await ana.presses("Do not let in")).text == "Not let in: ben"
    assert "Tea WG did not let you in." in (await ben.whispers("/inbox")).text
    rejected = await ben.says("/join government")
    assert rejected.text == "You were not let in to Tea WG. Please talk to ana."
    await world.passes(days=7)
    assert "asked to let you in" in (await ben.says("/join government")).text


@pytest.mark.parametrize(
    "name", ["Kaja Petersen", "kaja  petersen", "Кaja Petersen", "Kaja Petersen (chair)"]
)
async def test_a_name_opens_no_seat(world: World, name: str) -> None:
    ana, kaja = await tea(world), world.person(name)
    await ana.says(LISTED)
    await ana.says('/poll "Now?"')
    assert (await kaja.says("/vote P-1 yes")).why is ErrorCode.NOT_ALLOWED
    assert "Welcome" in (await kaja.says("/join civil society")).text
    members = await seats_of(world)
    assert (members["Kaja Petersen"].expected, members[f"{name} 4"].role) == (True, "member")
    assert (await kaja.says("/poll close P-1")).why is ErrorCode.NOT_ALLOWED


async def test_a_coordinator_gives_the_seat_with_what_it_has(world: World) -> None:
    ana, kaja = await tea(world), world.person("Kaja Petersen")
    await ana.says(LISTED)
    await ana.says('/poll "Now?"')
    await ana.says('/poll "In secret?" secret:yes')
    await kaja.says("/join civil society")
    for poll in ("P-1", "P-2"):
        assert (await kaja.says(f"/vote {poll} yes")).ok
    assert (
        "Tea WG: Kaja Petersen 4 joined. Civil society.\n"
        "On your list: Kaja Petersen, facilitator, government."
    ) in (await ana.says("/inbox")).text
    assert (await ana.presses("Give this seat")).text == "Let in: Kaja Petersen (government)"
    members = await seats_of(world)
    assert {name: (membership.number, membership.role) for name, membership in members.items()} == {
        "ana": (1, "coordinator"),
        "Kaja Petersen": (2, "facilitator"),
        "Ben": (3, "member"),
    }
    for poll in ("P-1", "P-2"):
        assert (await kaja.says(f"/vote {poll} no")).ok
        assert "Votes so far: 1 of 3" in (await ana.says(f"/poll {poll}")).text
    await world.passes(days=8)
    assert "Yes: 0. No: 1" in (await ana.says("/poll P-1")).text


async def test_somebody_else_has_the_same_name(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ana.says(LISTED)
    await ben.says("/join government")
    await ana.says("/inbox")
    assert (await ana.presses("Somebody else")).ok
    assert "On your list" not in (await ana.says("/inbox")).text
    assert set(await seats_of(world)) == {"ana", "Kaja Petersen", "Ben", "ben 4"}


async def test_a_stranger_who_was_first_does_not_take_a_place_on_the_list(world: World) -> None:
    ana, kaja = await chartered(world), world.person("Kaja  Petersen")
    await kaja.says("/join government")
    assert "Added: Kaja Petersen and Ben" in (await ana.says(LISTED)).text
    inbox = (await ana.says("/inbox")).text
    assert "On your list: Kaja Petersen, facilitator, government." in inbox
    assert "[1] Let in as member  [2] Give this seat  [3] Do not let in" in inbox
    assert (await ana.presses("Let in as member")).ok
    assert set(await seats_of(world)) == {"ana", "Kaja Petersen", "Ben", "Kaja  Petersen 2"}


async def test_everybody_is_let_in_only_after_a_question(world: World) -> None:
    ana = await chartered(world)
    response = await ana.says("/group set joining:everybody")
    assert response.why is ErrorCode.INCOMPLETE
    assert "One person can join with several addresses." in response.text
    assert "Saved" in (await ana.presses("Let everybody join")).text
    assert "Welcome" in (await world.person("ben").says("/join government")).text


async def test_names_that_look_alike_carry_a_number(world: World) -> None:
    await tea(world)
    alike = ("Ána", "аna", "A\u200bna", "Ana (coordinator)", "Zed (coordinator)")
    for name in (*alike, "Anna"):
        assert (await world.person(name).says("/join government")).ok
    names = [
        membership.name
        for membership in sorted((await seats_of(world)).values(), key=lambda membership: membership.number)
    ]
    assert names == ["ana", *(f"{name} {number}" for number, name in enumerate(alike, 2)), "Anna"]


async def test_a_name_with_an_armenian_look_alike_letter_carries_a_number(world: World) -> None:
    await tea(world)
    imitation = "T\N{ARMENIAN SMALL LETTER OH}m"
    for name in ("Tom", imitation):
        assert (await world.person(name).says("/join government")).ok
    assert {membership.name for membership in (await seats_of(world)).values()} == {
        "ana",
        "Tom",
        f"{imitation} 3",
    }


async def test_only_coordinators_see_who_waits(world: World) -> None:
    """The list shows the email addresses of people who apply on the web."""
    ana, (ben, zoe) = await chartered(world), world.people("ben", "zoe")
    await ana.says("/member add @ben government")
    await zoe.says("/join government")
    for actor in (ben, zoe, world.person("hal")):
        response = await actor.says("/member confirm")
        assert response.why is ErrorCode.NOT_ALLOWED, response.text
    assert "zoe wants to join" in (await ana.says("/member confirm")).text
    assert (await ana.says("/member confirm", "#elsewhere")).why is ErrorCode.NOT_FOUND
