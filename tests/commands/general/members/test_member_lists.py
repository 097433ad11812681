"""Importing member lists: validation, atomicity and invited members."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.new_groups import chartered, seats_of, tea


async def test_a_pasted_list_gives_seats_and_says_how_many(world: World) -> None:
    ana = await chartered(world)
    pasted = (
        "@ben, government, facilitator, Africa, ACME\n@cleo; civil society\nDora, civil society, observer"
    )
    imported = await ana.says(f'/member import "{pasted}"')
    assert imported.ok
    assert imported.text.startswith("Added: ben, cleo and Dora\n1 person is known by name only.")
    members = await seats_of(world)
    assert (members["ben"].role, members["ben"].region, members["ben"].affiliation) == (
        "facilitator",
        "Africa",
        "ACME",
    )
    assert (members["Dora"].role, members["Dora"].expected) == ("observer", True)
    assert "Dora (not here yet)" in (await ana.says("/member list")).text


async def test_several_people_in_one_line_are_asked_for_one_each(world: World) -> None:
    ana = await tea(world)
    rejected = await ana.says("/member import @ben, government; @cleo, civil society")
    assert "Each person needs a line, or a | before the next." in rejected.text
    assert (await ana.says("/member import @ben, government | @cleo, civil society")).ok


async def test_who_is_known_by_name_only_needs_a_surname(world: World) -> None:
    ana = await tea(world)
    rejected = await ana.says('/member import "Paul, civil society | paul, government"')
    assert "Line 2: The same name is in line 1. Add a surname if this is somebody else." in rejected.text
    rejected = await ana.says("/member add Maria civil society")
    assert "To add many at once: /member import" in rejected.text
    assert (await ana.says('/member import "Maria, civil society"')).ok


async def test_faulty_lines_are_told_together_and_nothing_is_done(world: World) -> None:
    ana = await tea(world)
    await world.person("ben").says("/member join government")
    pasted = "@cleo, government\n@dora, press\n@eve,,boss\n@ben, civil society\n@cleo, government\n@f, government, x"
    rejected = await ana.says(f"/member import {pasted}")
    assert rejected.why is ErrorCode.MALFORMED
    for line in (2, 3, 4, 5, 6):
        assert f"Line {line}:" in rejected.text
    assert "Line 1:" not in rejected.text
    assert "is in line 1" in rejected.text
    assert set(await seats_of(world)) == {"ana", "ben"}
    skipping = await ana.says(f"/member import {pasted} skip:yes")
    assert skipping.ok
    assert "Added: cleo" in skipping.text
    assert "5 faulty lines were left out" in skipping.text
    assert set(await seats_of(world)) == {"ana", "ben", "cleo"}


async def test_a_list_pasted_twice_changes_nothing_the_second_time(world: World) -> None:
    ana = await tea(world)
    pasted = "@ana, government | @ben, civil society | Cleo Diaz, private sector"
    assert "Added: ana, ben and Cleo Diaz" in (await ana.says(f"/member import {pasted}")).text
    before = (await ana.says("/record verify")).text
    again = await ana.says(f"/member import {pasted}")
    assert again.ok
    assert "Already members: ana, ben and Cleo Diaz" in again.text
    assert (await ana.says("/record verify")).text == before


async def test_many_faults_are_counted_not_recited(world: World) -> None:
    ana = await tea(world)
    rejected = await ana.says("/member import " + " | ".join(f"@p{n}, nowhere" for n in range(40)))
    assert "Line 15:" in rejected.text
    assert "Line 16:" not in rejected.text
    assert "25 more lines do not fit." in rejected.text


@pytest.mark.slow
async def test_a_list_has_two_thousand_lines_at_most(world: World) -> None:
    ana = await tea(world)
    form = await ana.opens("/member import")
    too_many = await ana.fills(form, list="\n".join(f"p{n},government" for n in range(2001)))
    assert too_many.why is ErrorCode.MALFORMED
    assert "2,000" in too_many.text
    at_limit = await ana.fills(form, list="\n".join(f"p{n},government" for n in range(2000)))
    assert at_limit.ok
    assert "1,980 more" in at_limit.text
    assert "All 2,002 entries" in (await ana.says("/record verify")).text


async def test_who_is_added_gets_the_seat_that_waits_for_that_name(world: World) -> None:
    """The claim is automatic only if it grants no additional privileges."""
    ana = await chartered(world)
    await ana.says("/member import Ben, government, member, Africa | Cleo, civil society, facilitator")
    assert (await ana.says("/member add @ben")).ok
    membership = (await seats_of(world))["Ben"]
    assert (membership.number, membership.region, membership.expected) == (2, "Africa", False)
    added = await ana.says("/member add @cleo civil society")
    assert "On your list: Cleo, facilitator, civil society." in added.text
    assert (await ana.presses("Give this seat")).ok
    assert {name: membership.role for name, membership in (await seats_of(world)).items()} == {
        "ana": "coordinator",
        "Ben": "member",
        "Cleo": "facilitator",
    }


async def test_an_expected_coordinator_does_not_count_as_one(world: World) -> None:
    ana = await tea(world)
    await ana.says("/member import Ben, government, coordinator")
    assert (await ana.says("/member leave")).why is ErrorCode.CONFLICT
