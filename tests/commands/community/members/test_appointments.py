"""Terms of appointed members, and imports from other tools."""

from collections import Counter
from datetime import UTC, datetime

import pytest

from bot.domain.members import Role
from bot.parse.member_lists import PastedMemberList, remove_passwords
from tests.support.database.database_dump import dump_cells, list_columns_containing
from tests.support.harness import World
from tests.support.samples.sample_member_lists import OPENSLIDES
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import read_memberships

MAG = {
    "government": (25, 16),
    "private sector": (10, 6),
    "civil society": (10, 6),
    "technical community": (10, 6),
}
"""The IGF's advisory group in 2012: each stakeholder group's seats, and how many of them turn over."""


def make_member_list(year: str, first_numbers: dict[str, int]) -> str:
    people = (
        (name, number)
        for name, (seat_count, _) in MAG.items()
        for number in range(first_numbers[name], first_numbers[name] + seat_count)
    )
    return "\n".join(f"{name.split()[0]}{number}, {name}, member, , , {year}" for name, number in people)


@pytest.mark.slow
async def test_advisory_group_replaces_34_of_55_members(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await ana.send("/member role @ana coordinator vote:no")
    assert (
        "Save this list?" in (await ana.send(f"/member import {make_member_list('2026', dict.fromkeys(MAG, 0))}")).text
    )
    assert len(await read_memberships(world)) == 1, "it is checked before anything changes"
    await ana.click("Save")

    response = await world.advance_to(datetime(2027, 1, 2, 12, tzinfo=UTC))
    assert "55 terms of office ended on Thu 31 Dec 2026." in "".join(response.posts)
    assert Counter(membership.role for membership in (await read_memberships(world)).values())[Role.MEMBER] == 55, (
        "nobody falls out"
    )

    await ana.send(f"/member import {make_member_list('2027', {name: new for name, (_, new) in MAG.items()})}")
    assert "34 terms of office ended" in (await ana.click("Save")).text
    await ana.click("End expired terms")
    members = [membership for membership in (await read_memberships(world)).values() if membership.role is Role.MEMBER]
    assert Counter(membership.stakeholder.lower() for membership in members) == {
        name: seat_count for name, (seat_count, _) in MAG.items()
    }
    assert Counter(membership.term_count for membership in members) == {1: 34, 2: 21}


async def test_third_term_is_flagged_and_a_date_correction_is_not_a_new_term(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    for until in ("2028-12-02", "2026-12-02", "2027-03-10"):
        await ana.send(f"/member add @ben government until:{until}")
    await world.advance(days=10)
    for until in ("2028-03-10", "2028-03-31"):
        await ana.send(f"/member role @ben member until:{until}")
    assert "Fri 31 Mar 2028.\nben: third term." in (await ana.send("/member show @ben")).text
    form = await ana.open_form("/member role @ben")
    await ana.submit_form(form, role="member", until="")
    assert (await read_memberships(world))["ben"].term_ends_at is None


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


def parse_member_list(pasted: str, limit: int) -> list[tuple[str, ...]]:
    member_list = PastedMemberList(pasted)
    people = (member_list.parse_row(row) for row in member_list.rows[:limit])
    return [(person.name, person.email, person.role, person.affiliation, person.stakeholder) for (person,) in people]


def test_loomio_and_openslides_exports_are_parsed() -> None:
    assert parse_member_list(LOOMIO, 9) == [
        ("Kaja Petersen", "kaja@pano.example", "coordinator", "", ""),
        ("Hla, Jr.", "hla@gov.example", "member", "", ""),
    ]
    redacted = remove_passwords(OPENSLIDES)
    assert "s3cret" not in redacted
    for pasted in (OPENSLIDES, redacted):
        assert parse_member_list(pasted, 3) == [
            ("Kaja Petersen", "kaja@pano.example", "coordinator", "Pano", ""),
            ("Hla", "hla@gov.example", "member", "Ministry", "Government"),
            ("kofi", "kofi@gov.example", "observer", "", ""),
        ]


async def test_imported_passwords_are_never_stored(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    for pasted in (OPENSLIDES, OPENSLIDES.replace('"', ""), f"Our list:\n{OPENSLIDES}"):
        await ana.send(f"/member import {pasted}")
        await ana.submit_form(await ana.open_form("/member import"), list=pasted)
        await ana.submit_form(
            await ana.open_form("/group create", "#side"), "#side", name="", people=pasted, expect="prompt"
        )
        assert not list_columns_containing(await world.read_db(dump_cells), "s3cret")
