"""Seat limits of stakeholder groups, regions and organisations."""

from __future__ import annotations

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from commands.common.offices.seat_limits import list_shortages
from storage.db.normalize import strip_legal_suffixes
from storage.offices.seat_limits import SeatHolder, SeatLimit, SeatLimitKind
from tests.support.harness import World
from tests.support.scenarios.elections import (
    OPEN_ELECTION_LINE,
    cast_election_votes,
    import_electorate,
    nominate_selves,
)
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds

LIMITS = st.lists(
    st.builds(
        lambda limit, seats: limit._replace(maximum=seats),
        st.sampled_from(
            [
                SeatLimit(SeatLimitKind.STAKEHOLDER_GROUP, 1, "government", 1),
                SeatLimit(SeatLimitKind.REGION, 1, "West"),
                SeatLimit(SeatLimitKind.ORGANIZATION, 1),
            ]
        ),
        st.integers(1, 3),
    ),
    unique_by=lambda limit: limit.kind,
)
PEOPLE = st.lists(
    st.builds(
        SeatHolder,
        st.sampled_from([None, 1, 2]),
        st.sampled_from(["", "West", "west", "East"]),
        st.sampled_from(["", "Acme", "ACME, Inc.", "Bolt"]),
    ),
    max_size=6,
)


@given(LIMITS, PEOPLE, PEOPLE)
def test_there_is_room_for_several_people_only_if_there_is_room_for_each_in_turn(
    limits: list[SeatLimit], holders: list[SeatHolder], applicants: list[SeatHolder]
) -> None:
    one_by_one = any(
        list_shortages(limits, [*holders, *applicants[:index]], [applicant])
        for index, applicant in enumerate(applicants)
    )
    assert bool(list_shortages(limits, holders, applicants)) == one_by_one


@given(LIMITS, PEOPLE)
def test_admitting_everyone_who_fits_never_exceeds_a_limit(
    limits: list[SeatLimit], applicants: list[SeatHolder]
) -> None:
    seated: list[SeatHolder] = []
    for applicant in applicants:
        seated += [] if list_shortages(limits, seated, [applicant]) else [applicant]
    organizations = Counter(holder.affiliation[:4].lower() for holder in seated if holder.affiliation)
    held = {
        SeatLimitKind.STAKEHOLDER_GROUP: sum(holder.stakeholder_id == 1 for holder in seated),
        SeatLimitKind.REGION: sum(holder.region.lower() == "west" for holder in seated),
        SeatLimitKind.ORGANIZATION: max(organizations.values(), default=0),
    }
    assert all(held[limit.kind] <= limit.maximum for limit in limits)


@pytest.mark.parametrize(
    ("name", "stripped"),
    [
        *((f"Acme{suffix}", "Acme") for suffix in (", Inc.", " LTD", " S.A.", " GmbH & Co. KG", " Co., Ltd.")),
        *((name, name) for name in ("Cisco", "Visa", "SAS", "Limited Editions")),
    ],
)
def test_legal_suffixes_are_ignored(name: str, stripped: str) -> None:
    assert strip_legal_suffixes(name) == stripped


ADVISERS = {
    "sec": "",
    "a1": "government region:West affiliation:Acme",
    "a2": "civil society region:West affiliation:Bolt",
    "b1": "private sector region:East",
}


async def test_seats_by_region(world: World) -> None:
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"West 2, East 2"')
    before = await list_audit_kinds(world)
    for actor, line in (
        (sec, '/member add @a3 "technical community" region:West'),
        (sec, "/member import @a3, government, member, west"),
        (world.get_actor("a3"), "/join government region:WEST"),
    ):
        result = await actor.send(line, expect="refusal")
        assert "West is limited to 2 seats, but this change would bring its total to 3." in result.text
    assert await list_audit_kinds(world) == before
    assert "One seat is vacant: East." in (await sec.send("/member list")).text
    await sec.send("/member add @a3 government region:West role:observer")
    await sec.send("/member role @a3 member", expect="refusal")
    await sec.send("/member add @b2 government region:East")
    assert "vacant" not in (await sec.send("/member list")).text


@pytest.mark.parametrize(
    ("limits", "left_out"),
    [("region North 2", "z"), ("region North 2, organisation 1", "x"), ("region North 30%", "yz")],
)
async def test_list_fills_the_free_seats_in_order(world: World, limits: str, left_out: str) -> None:
    """30% would be two seats with everybody on the list, but is one without those who have none."""
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send(f'/group settings seats:"{limits}"')

    preview = await sec.send(
        "/member import @x1, government, member, North, Acme | @y1, government, member, North"
        " | @z1, government, member, North | @o1, government, observer, North"
    )
    receipt = await sec.click("Save")

    members = (await sec.send("/member list")).text
    for letter in "xyzo":
        assert (f"{letter}1" in members) != (letter in left_out)
        for reply in (preview, receipt):
            assert (f"no seat for {letter}1" in reply.text) == (letter in left_out)


@pytest.mark.parametrize("is_removed", [False, True])
async def test_undo_does_not_restore_a_seat_that_was_filled(world: World, is_removed: bool) -> None:
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"West 2"')
    actor, line = (
        (sec, '/member remove @a1 reason:"Absent"') if is_removed else (world.get_actor("a1"), "/member leave")
    )
    await actor.send(line)
    await world.get_actor("a3").send("/join government region:West")
    assert "West is limited to 2 seats" in (await actor.click("Undo", expect="refusal")).text
    await world.get_actor("a3").send("/member leave")
    await actor.click("Undo")


async def test_limits_of_all_kinds_are_read_and_shown(world: World) -> None:
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"government 40%, west 2, region North 2, organization 1"')
    shown = " ".join((await sec.send("/group settings")).text.split())
    assert "government 40%, West 2, North 2 and 1 per organisation" in shown
    assert "2 seats are vacant: North." in (await sec.send("/member list")).text
    refused = await sec.send('/group settings seats:"Wset 2"', expect="refusal")
    assert all(name in refused.text for name in ("civil society", "West", "East", "region Wset 2"))
    added = await sec.send('/member add @c1 "civil society" affiliation:"ACME, Inc."', expect="refusal")
    assert "ACME, Inc. is limited to 1 seat" in added.text


async def test_change_of_employer_or_region_is_saved_and_reported_until_resolved(world: World) -> None:
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"East 1, organisation 1"')
    a1 = world.get_actor("a1")
    assert "The limit is" not in (await sec.send("/inbox")).text
    assert "Region: East · Organisation: Bolt Ltd" in (await a1.send('/join affiliation:"Bolt Ltd" region:East')).text
    inbox = (await sec.send("/inbox")).text
    assert "Bolt Ltd holds 2 seats. The limit is 1." in inbox
    assert "East holds 2 seats. The limit is 1." in inbox
    assert "The limit is" not in (await a1.send("/inbox")).text
    await a1.send('/join "technical community"')  # The other limits do not hold her back.
    await a1.send("/member leave")
    assert "The limit is" not in (await sec.send("/inbox")).text


@pytest.mark.all_modules
async def test_change_of_employer_is_reported_under_the_limit_of_an_election(world: World) -> None:
    ana, ben, chi = people = await import_electorate(world, "ben Bolt", "chi Acme")
    await ana.send(OPEN_ELECTION_LINE.replace("coordinator seats", "facilitator per_organisation:1 seats"))
    await nominate_selves(ben, chi)
    await world.advance(hours=1)
    await cast_election_votes("yes", *people)
    await world.advance(hours=1)
    await chi.send('/join affiliation:"Bolt GmbH"')
    assert "Bolt holds 2 seats. The limit is 1." in (await ana.send("/inbox")).text


@pytest.mark.postgres
@pytest.mark.all_modules
async def test_election_and_vacancy_respect_overlapping_limits(world: World) -> None:
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"region North 1, organisation 1"')
    await sec.send(
        "/member import @ben, government, observer, North, Cord | @chi, government, observer, North, Cord Ltd"
        " | @dan, government, observer, North | @eve, government, observer, South"
    )
    ben, chi, dan, eve = world.get_actors("ben", "chi", "dan", "eve")
    await sec.send(OPEN_ELECTION_LINE.replace("coordinator", "member"))
    await nominate_selves(ben, chi, dan, eve)
    await world.advance(hours=1)
    await cast_election_votes("ben > dan > chi > eve", *world.get_actors("a1", "a2", "b1"))
    outcome = (await world.advance(hours=1)).get_poll_outcome()
    assert outcome.startswith("Elected: ben and eve.")
    assert "dan was not elected because their region has reached its seat limit." in outcome
    await eve.send("/member leave")
    assert "offered" not in (await sec.send("/inbox")).text
    await ben.send("/member leave")
    assert "offered to the runner-up, dan" in (await sec.send("/inbox")).text


@pytest.mark.all_modules
async def test_percentage_limit_in_an_election_does_not_grow_with_the_candidates(world: World) -> None:
    """30% of the group is one seat once both winners have joined. With all four candidates, it would be two."""
    sec, *_ = await create_group(world, name="Advisory group", members=ADVISERS)
    await sec.send('/group settings seats:"region North 30%"')
    await sec.send(
        "/member import @ben, government, observer, North | @chi, government, observer, North"
        " | @dan, government, observer, South | @eve, government, observer, South"
    )
    await sec.send(OPEN_ELECTION_LINE.replace("coordinator", "member"))
    await nominate_selves(*world.get_actors("ben", "chi", "dan", "eve"))
    await world.advance(hours=1)
    await cast_election_votes("ben > chi > dan > eve", *world.get_actors("a1", "a2", "b1"))
    assert (await world.advance(hours=1)).get_poll_outcome().startswith("Elected: ben and dan.")


@pytest.mark.all_modules
@pytest.mark.parametrize("is_limit_first", [False, True])
async def test_coordinator_is_notified_of_an_exceeded_limit(world: World, *, is_limit_first: bool) -> None:
    ana, ben = await create_group(world, members={"ana": "government region:West", "ben": "government"})
    steps = [(ben, "/member join region:West"), (ana, '/group settings seats:"region West 1"')]
    for actor, line in reversed(steps) if is_limit_first else steps:
        await world.advance(hours=25)
        await actor.send(line)

    assert any("A seat limit is exceeded" in text for text in (await world.advance(days=1)).list_dms("ana"))
