"""Nominations, uncontested elections, counts and vacancies."""

from __future__ import annotations

import pytest

from bot.models.interactions import Form
from bot.models.members import Role
from tests.support.harness import Actor, World
from tests.support.scenarios.offices import (
    accept,
    cast,
    established,
    finish,
    list_holders,
    open_nominations,
    read,
    refuse,
    with_elected,
)
from tests.support.scenarios.poll_group import in_a_row
from tests.support.snapshot import played_once


async def test_nomination_by_another_member(world: World) -> None:
    ana, ben, chi, dan, eve, *_ = await established(world)
    await open_nominations(ana, role="facilitator")
    response = await accept(ben, '/election nominate @chi "She listens."')
    (message,) = (" ".join(text.split()) for text in response.told("chi"))
    assert "ben has nominated you: Who?" in message
    assert "She listens." in message
    assert "You stand" not in (await accept(dan, "/election stand @eve")).text
    for line in ("/poll show P-2", "/record show"):
        assert not {"chi", "eve"} & {*(await read(ana, line)).split()}, "the question is private"

    await chi.says("/inbox")
    assert (await chi.presses("Accept")).ok
    await eve.says("/inbox")
    assert "declined" in (await eve.presses("Decline")).text
    assert "1 person stands: chi" in await read(ana, "/poll show P-2")
    assert "nominated" not in await read(eve, "/inbox")


async def test_a_nomination_without_a_nominee_makes_nobody_a_candidate(world: World) -> None:
    ana, ben, *_ = await established(world)
    await open_nominations(ana, role="facilitator")
    for line in ("/election nominate", "/election nominate P-2", '/election nominate "She listens."'):
        assert not (await ben.says(line)).ok, line
    form = await ben.opens("/election stand @chi she listens")
    assert {field.name: field.value for field in form.fields}["who"] == "@chi"


async def test_what_a_nomination_is_refused_for(world: World) -> None:
    ana, ben, chi, dan, eve, *_ = await established(world)
    await open_nominations(ana, dan, role="facilitator")
    await accept(ben, "/election nominate @chi")
    assert "already been nominated" in await refuse(eve, "/election nominate @chi")
    assert "already a candidate" in await refuse(ben, "/election nominate @dan")
    assert "not a member" in await refuse(ben, "/election nominate P-2 @zoe")
    assert "higher role" in await refuse(ben, "/election nominate @ana")
    await finish(world)
    assert "Too late" in await refuse(ben, "/election nominate P-2 @eve")
    await refuse(chi, "/election stand P-2")
    assert "Do you elect dan as facilitator" in await read(ben, "/poll show P-3")


async def test_a_nomination_has_a_button(world: World) -> None:
    ana, ben, chi, *_ = await established(world)
    await open_nominations(ana)
    await ben.says("/poll show P-2")
    await ben.presses("Nominate somebody")
    assert isinstance(world.answer, Form)
    assert [field.name for field in world.answer.fields] == ["who", "reason"]
    assert (await ben.fills(world.answer, who="@chi", reason="She listens.")).ok
    assert "nominated you" in await read(chi, "/inbox")


@pytest.mark.parametrize(
    ("ballots", "elected"),
    [
        (["ben"] * 4, {"ben"}),
        (["yes"] * 4, {"ben", "chi"}),
        (["no"] * 4, set()),
        (["yes", "ben, chi", "ben", "no"], {"ben"}),
        (["ben", "ben", "chi", "chi"], set()),
        (["ben", "ben", "no", "abstain"], {"ben"}),
        (["yes"] * 2, set()),
    ],
)
async def test_uncontested_election(world: World, ballots: list[str], elected: set[str]) -> None:
    ana, ben, chi, *voters = await established(world)
    await open_nominations(ana, ben, chi, role="facilitator", options="seats:2")
    await finish(world)
    for voter, ballot in zip(voters, ballots, strict=False):
        await cast("P-3", ballot, voter)
    outcome = (await finish(world)).outcome()
    assert await list_holders(world, Role.FACILITATOR) == elected
    assert ("1 seat stays vacant." in outcome) is (len(elected) == 1)
    if elected == {"ben"}:
        await accept(ben, "/member resign")
        assert "vacant" not in await read(chi, "/inbox"), "somebody who was rejected is no runner-up"


async def test_the_ballot_of_an_uncontested_election_can_reject_everybody(world: World) -> None:
    ana, ben, chi, dan, *_ = await established(world)
    await open_nominations(ana, ben, chi, options="seats:2")
    await finish(world)
    assert "Each candidate is decided separately." in await read(dan, "/poll show P-3")
    form = await dan.opens("/vote P-3")
    assert [choice.value for choice in form.fields[0].choices] == ["#1", "#2", "no"]
    assert not (await dan.fills(form, choice="#1|no")).ok
    assert (await dan.fills(await dan.opens("/vote P-3"), choice="no")).ok


async def test_the_threshold_of_the_charter_applies_to_each_candidate(world: World) -> None:
    ana, ben, chi, dan, eve = world.people("ana", "ben", "chi", "dan", "eve")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, "/member add @ben @chi @dan @eve")
    await accept(ana, "/group charter propose roberts-two-thirds")
    await open_nominations(ana, ben, chi, options="seats:2", poll="P-1")
    await finish(world)
    await cast("P-2", "yes", ana, ben, chi)
    await cast("P-2", "ben", dan, eve)
    await finish(world)
    assert await list_holders(world) == {"ana", "ben"}


@pytest.mark.parametrize(
    ("seats", "candidates", "majority", "minority", "count"),
    [
        (1, 1, "yes", "no", "Count Yes 4 No 1"),
        (2, 2, "yes", "ben", "Approvals ben 5 chi 4 None of them 0"),
        (1, 2, "chi > ben", "ben > chi", "beats ben 4 1"),
    ],
)
@pytest.mark.parametrize("ballots", [4, 5])
async def test_the_count_is_shown_from_five_secret_ballots(
    world: World, seats: int, candidates: int, majority: str, minority: str, count: str, ballots: int
) -> None:
    ana, *others = await established(world)
    await open_nominations(ana, *others[:candidates], options=f"seats:{seats}")
    await finish(world)
    await cast("P-3", majority, *others[: ballots - 1])
    await cast("P-3", minority, ana)
    await finish(world)
    details = await read(ana, "/poll show P-3")
    assert (count in details) if ballots == 5 else count.split(maxsplit=1)[0] not in details, details
    assert ("fewer than 5 secret ballots" in details) is (ballots < 5)


# Vacancies


@played_once
async def three_of_acme_lead(world: World) -> list[Actor]:
    """Elect Dan, Eve and Gus in P-2. Fay of Acme was passed over, and Ana came last."""
    chi, *others = people = world.people("chi", "dan", "eve", "fay", "gus", "ana")
    await accept(chi, '/group create "Steering" zone:UTC stakeholders:none')
    await accept(
        chi, '/member import "@ana,,,,Gov | @dan,,,,Acme | @eve,,,,Acme | @fay,,,,Acme | @gus,,,,Cord"'
    )
    await open_nominations(chi, *others, role="facilitator", options="seats:3 per_organisation:2", poll="P-1")
    await finish(world)
    await cast("P-2", "dan > eve > fay > gus > ana", *people)
    outcome = (await finish(world)).outcome()
    assert outcome.startswith("Elected: dan, eve and gus.")
    assert "fay was passed over: Acme has 2 seats." in outcome
    return people


async def test_vacancy_follows_the_voters_order(world: World) -> None:
    chi, dan, _, fay, _, ana = await three_of_acme_lead(world)
    await accept(dan, "/member leave")
    inbox = await read(chi, "/inbox")
    assert "dan has vacated a seat. It has been offered to fay" in inbox
    assert "ana" not in inbox.split()
    await refuse(ana, "/election stand P-2")
    assert "offered a vacant seat" in await refuse(chi, '/member remove @fay "I prefer Ana"')
    await fay.says("/inbox")
    assert (
        await fay.presses("Accept")
    ).post() == "fay has filled a vacant seat as facilitator until Sun 31 Dec 2028."
    await dan.says("/undo")
    assert await list_holders(world, Role.FACILITATOR) == {"eve", "fay", "gus"}
    assert "Only a vote" in await refuse(chi, "/member role @fay member")


async def test_resignation_and_vacancy(world: World) -> None:
    *_, fay, gus, ana = await three_of_acme_lead(world)
    await accept(gus, "/member role @gus member")
    await refuse(fay, "/election stand P-2")
    await accept(ana, "/election stand P-2")
    shown = await read(gus, "/member show @ana")
    assert "Facilitator." in shown
    assert "Last day of the term: Sun 31 Dec 2028." in shown


@pytest.mark.parametrize("answer", ["decline", "none"])
async def test_the_next_is_asked_after_a_refusal_or_14_days(world: World, answer: str) -> None:
    _, dan, _, fay, _, ana = await three_of_acme_lead(world)
    await accept(dan, "/member resign")
    await world.passes(days=14, minutes=-1)
    assert "vacant" not in await read(ana, "/inbox")
    if answer == "decline":
        await accept(fay, "/election withdraw P-2")
    else:
        await world.passes(minutes=1)
    await refuse(fay, "/election stand P-2")
    assert "A seat is vacant" in await read(ana, "/inbox")


async def test_two_vacancies_are_offered_at_once_within_the_limit(world: World) -> None:
    _, dan, _, fay, gus, ana = await three_of_acme_lead(world)
    await accept(gus, "/member resign")
    await accept(dan, "/member resign")
    await accept(fay, "/election stand P-2")
    await accept(ana, "/election stand P-2")
    assert await list_holders(world, Role.FACILITATOR) == {"ana", "eve", "fay"}


async def test_an_offer_ends_if_the_holder_returns(world: World) -> None:
    ana, *_, fay, gus = await with_elected(world, "facilitator")
    await accept(gus, "/member leave")
    await accept(gus, "/undo")
    await refuse(fay, "/election stand P-3")
    assert "Only a vote" in await refuse(ana, "/member role @gus member")


async def test_the_count_of_25_candidates_fits_every_platform(world: World) -> None:
    ana, *others = people = await established(world)
    names = [f"candidate-with-a-long-name-{number}" for number in range(25)]
    await accept(ana, f"/member add {' '.join(f'@{name}' for name in names)} role:observer")
    await open_nominations(ana, role="facilitator")
    await in_a_row(world, ((world.person(name), "/election stand P-2") for name in names))
    await finish(world)
    await cast("P-3", " > ".join(names), *people)
    await finish(world)
    details = await read(others[0], "/poll show P-3")
    assert details.count(f"{names[0]} beats") == 24
    assert "255 more pairs are on the web page" in details
