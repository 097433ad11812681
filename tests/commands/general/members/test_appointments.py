"""Terms of appointed members, seat limits of stakeholder groups, and imports from other tools."""

from __future__ import annotations

from collections import Counter
from datetime import UTC, datetime

from bot.models.members import Role
from bot.parse.member_lists import PastedList
from tests.support.database_dump import dump, holding
from tests.support.harness import World
from tests.support.sample_member_lists import OPENSLIDES
from tests.support.scenarios.new_groups import seats_of, tea

MAG = {
    "government": (25, 16),
    "private sector": (10, 6),
    "civil society": (10, 6),
    "technical community": (10, 6),
}
"""The IGF's advisory group in 2012: each stakeholder group's seats, and how many of them turn over."""


def listed(year: str, first: dict[str, int]) -> str:
    people = (
        (name, number)
        for name, (seat_count, _) in MAG.items()
        for number in range(first[name], first[name] + seat_count)
    )
    return "\n".join(f"{name.split()[0]}{number}, {name}, member, , , {year}" for name, number in people)


async def test_the_advisory_group_changes_34_of_55(world: World) -> None:
    ana = await tea(world)
    await ana.says("/member role @ana coordinator vote:no")
    seat_limits = ", ".join(f"{name} {seat_count}" for name, (seat_count, _) in MAG.items())
    assert (await ana.says(f'/group set places:"{seat_limits}"')).ok
    assert (
        "Save this list?" in (await ana.says(f"/member import {listed('2026', dict.fromkeys(MAG, 0))}")).text
    )
    assert len(await seats_of(world)) == 1, "it is checked before anything changes"
    assert (await ana.presses("Save")).ok
    assert (
        "There are 25 places for government, not 26."
        in (await world.person("zoe").says("/join government")).text
    )

    response = await world.passes_until(datetime(2027, 1, 2, 12, tzinfo=UTC))
    assert "55 terms ended Thu 31 Dec 2026." in "".join(response.posts)
    assert Counter(membership.role for membership in (await seats_of(world)).values())[Role.MEMBER] == 55, (
        "nobody falls out"
    )

    await ana.says(f"/member import {listed('2027', {name: new for name, (_, new) in MAG.items()})}")
    assert "34 terms ended" in (await ana.presses("Save")).text
    assert (await ana.presses("Let them go")).ok
    members = [
        membership for membership in (await seats_of(world)).values() if membership.role is Role.MEMBER
    ]
    assert Counter(membership.stakeholder.lower() for membership in members) == {
        name: seat_count for name, (seat_count, _) in MAG.items()
    }
    assert Counter(membership.terms for membership in members) == {1: 34, 2: 21}


async def test_a_third_term_is_shown_and_a_corrected_date_is_none(world: World) -> None:
    ana = await tea(world)
    for until in ("2028-12-02", "2026-12-02", "2027-03-10"):
        assert (await ana.says(f"/member add @ben government until:{until}")).ok
    await world.passes(days=10)
    for until in ("2028-03-10", "2028-03-31"):
        assert (await ana.says(f"/member role @ben member until:{until}")).ok
    assert "Fri 31 Mar 2028.\nben: third term." in (await ana.says("/member show @ben")).text
    form = await ana.opens("/member role @ben")
    assert (await ana.fills(form, role="member", until="")).ok
    assert (await seats_of(world))["ben"].term_until is None


async def test_places_are_numbers_or_shares(world: World) -> None:
    ana, zoe, yan = await tea(world), *world.people("zoe", "yan")
    assert not (await ana.says('/group set places:"pirates 2"')).ok
    await ana.says('/group set places:"government 40%, civil society 2"')
    await ana.says("/member import @a, government | @b, civil society | @c, private sector")
    assert "One place is free: civil society." in (await zoe.says("/join")).text
    assert (await zoe.says("/join government")).ok, "2 of 5"
    assert not (await yan.says("/join government")).ok
    assert (await yan.presses("Join as observer")).ok
    for line in ("/member role @yan member", "/member add @d government", "/member import @d, government"):
        assert "There are 2 places for government, not 3." in (await ana.says(line)).text
    assert not (await yan.says("/join role:member")).ok
    await ana.says("/group set places:none")
    assert (await yan.says("/join role:member")).ok


# The columns are those of Loomio's `group_exporter.rb`, and of `participantColumns` in the client of OpenSlides.

LOOMIO = """Export for Harmattan

Groups (2)
Id,Key,Name,Description,Created at
7,aB3,Harmattan,"We meet,
each week",2024-01-05 10:00:00 UTC

Memberships (3)
Group,User,User name,User email,Admin,Created at,Accepted at
7,31,Kaja Petersen,kaja@pano.example,true,2024-01-05 10:00:00 UTC,2024-01-05 10:00:00 UTC
7,32,"Hla, Jr.",hla@gov.example,false,2024-01-06 10:00:00 UTC,
8,32,"Hla, Jr.",hla@gov.example,true,2024-02-06 10:00:00 UTC,

Discussions (0)
Id,Topic,Author,Author name,Title,Description,Created at
"""


def read(pasted: str, most: int) -> list[tuple[str, ...]]:
    member_list = PastedList(pasted)
    people = (
        member_list.people(line, lambda name: name == "Government") for _, line in member_list.lines[:most]
    )
    return [
        (person.who, person.address, person.role, person.affiliation, person.stakeholder)
        for (person,) in people
    ]


def test_lists_of_loomio_and_openslides_are_pasted_as_they_are() -> None:
    assert read(LOOMIO, 9) == [
        ("Kaja Petersen", "kaja@pano.example", "coordinator", "", ""),
        ("Hla, Jr.", "hla@gov.example", "member", "", ""),
    ]
    redacted = PastedList(OPENSLIDES).without_passwords()
    assert "s3cret" not in redacted
    for pasted in (OPENSLIDES, redacted):
        assert read(pasted, 3) == [
            ("Kaja Petersen", "kaja@pano.example", "coordinator", "Pano", ""),
            ("Hla", "hla@gov.example", "member", "Ministry", "Government"),
            ("kofi", "kofi@gov.example", "observer", "", ""),
        ]


async def test_no_password_is_stored_however_the_list_comes(world: World) -> None:
    ana = await tea(world)
    for pasted in (OPENSLIDES, OPENSLIDES.replace('"', ""), f"Our list:\n{OPENSLIDES}"):
        await ana.says(f"/member import {pasted}")
        await ana.fills(await ana.opens("/member import"), list=pasted)
        await ana.fills(await ana.opens("/group create", "#side"), "#side", name="", people=pasted)
        assert not holding(await world.reads(dump), "s3cret")
