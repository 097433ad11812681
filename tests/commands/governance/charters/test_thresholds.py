"""Charter requirements in polls: stakeholder majorities, affiliation caps and majority ratios."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.charter_group import tea, votes
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, facts, seated


def plain(text: str) -> str:
    return " ".join(text.split())


async def test_each_stakeholder_group_that_votes_needs_a_majority(world: World) -> None:
    actors = await tea(world, "balanced")
    await actors["ana"].says('/poll open "Adopt the draft?"')
    await votes(actors, "P-1", yes="ana ben cleo carl cora dan", no="cid")
    assert (await actors["ana"].says('/poll open "Adopt it soon?"')).ok
    await votes(actors, "P-2", yes="ana ben bob dan dora eva cleo", no="cid")
    assert (await actors["ana"].says('/poll open "Adopt it now?"')).ok
    await votes(actors, "P-3", yes="ana ben bob cleo carl cora")
    await world.restarts()
    await world.passes(days=8)
    passed, against, few = [
        plain((await actors["ana"].says(f"/poll show P-{number}")).text) for number in (1, 2, 3)
    ]
    assert "Passed. Yes: 6. No: 1." in passed
    assert "Did not pass. Yes: 7. No: 1. No majority in private sector." in against
    assert "No result. 2 stakeholder groups voted, 3 were needed." in few
    closed = (await facts(world, "poll.closed"))[0]["result"]
    assert isinstance(closed, dict)
    assert [line.get("enough") for line in closed["lines"]] == ["yes", "yes", "yes", None]
    assert "fit together" in (await actors["ana"].says("/record verify")).text


@pytest.mark.parametrize("charter", ["balanced", "consent"])
async def test_nobody_gets_round_the_rule_by_answers_of_their_own(world: World, charter: str) -> None:
    actors = await tea(world, charter)
    choice = '/poll open "What now?" options:"Adopt | Reject"'
    assert "Advisory" in (await actors["ana"].says(choice)).post()
    assert (await actors["ana"].says(f"{choice} binding:yes")).why is ErrorCode.MALFORMED


async def test_consent_needs_somebody_who_agrees(world: World) -> None:
    actors = await tea(world, "consent")
    for name in ("ana", "dan"):  # Ordinary members can open polls too.
        assert (await actors[name].says(f'/poll open "Does {name} adopt?"')).ok
    assert (await actors["ben"].says("/poll vote P-1 agree")).ok
    for poll, name in (("P-1", "dan"), ("P-2", "dan"), ("P-2", "ben")):
        assert (await actors[name].says(f"/poll vote {poll} stand-aside")).ok
    await world.passes(days=8)
    assert "Passed. 1 agreed." in plain((await actors["ana"].says("/poll show P-1")).text)
    assert "Did not pass." in (await actors["ana"].says("/poll show P-2")).text


async def test_one_organisation_has_one_vote(world: World) -> None:
    """Leaf's members vote two to one, which counts as one yes in any order."""
    actors = await tea(world, "w3c-vote")
    for number, order in ((1, "cleo carl cora"), (2, "cora carl cleo")):
        assert (await actors["ana"].says(f'/poll open "Adopt {number}?"')).ok
        for name in order.split():
            choice = "no" if name == "cora" else "yes"
            assert (await actors[name].says(f"/poll vote P-{number} {choice}")).ok
    await votes(actors, "P-2", no="cid")
    await world.passes(days=8)
    passed, tied = [plain((await actors["ana"].says(f"/poll show P-{number}")).text) for number in (1, 2)]
    assert "Passed. Yes: 1. No: 0." in passed
    assert "Did not pass. Yes: 1. No: 1." in tied


async def test_an_affiliation_that_is_divided_counts_for_nothing(world: World) -> None:
    actors = await tea(world, "w3c-vote")
    await actors["ana"].says('/poll open "Adopt?"')
    await votes(actors, "P-1", yes="cleo", no="carl", abstain="ana")
    await world.passes(days=8)
    shown = plain((await actors["ana"].says("/poll show P-1")).text)
    assert "Did not pass." in shown


# Incompatible settings


async def test_affiliations_and_secrets_do_not_go_together(world: World) -> None:
    actors = await tea(world, "w3c-vote")
    response = await actors["ana"].says('/poll open "Adopt?" secret:yes')
    assert response.why is ErrorCode.MALFORMED
    assert (
        "Your rules limit the votes of each organisation (section 5.2.3: one organisation, one vote)"
        in plain(response.text)
    )
    response = await actors["ana"].says('/group charter propose w3c-vote overrides:"visibility=secret"')
    assert response.why is ErrorCode.CONFLICT
    assert "no poll could be secret, as visibility=secret asks" in plain(response.text)


async def test_no_charter_makes_polls_by_consent_secret(world: World) -> None:
    actors = await tea(world, "roberts-majority")
    response = await actors["ana"].says(
        '/group charter propose sociocratic-consent overrides:"visibility=secret"'
    )
    assert response.why is ErrorCode.CONFLICT
    assert "no poll could be secret" in plain(response.text)


# Majority ratios, as in Debian

EIGHT = "ana ben bob cleo cid dan dora eva"


async def ranks(world: World, actors: dict[str, Actor], poll: str, against: str) -> str:
    """Cast eight ballots and return the result. Those named in `against` prefer the default option."""
    for name in EIGHT.split():
        choice = "2 > 1" if name in against.split() else "1 > 2"
        response = await actors[name].says(f'/poll vote {poll} "{choice}"')
        assert response.ok, response.text
    await world.passes(days=15)
    return plain((await actors["ana"].says(f"/poll show {poll}")).text)


async def test_foundation_documents_need_three_to_one(world: World) -> None:
    """Six to two meets the ratio, and five to three does not."""
    actors = await tea(world, "debian-resolution")
    resolution = '/poll open "Amend it?" options:"Amend | None of the above" kind:foundation'
    await actors["ana"].says(resolution)
    assert "Amend. 6 of 8 prefer it to None of the above." in await ranks(world, actors, "P-1", "dora eva")
    await actors["ana"].says(resolution)
    shown = await ranks(world, actors, "P-2", "dora eva dan")
    assert "None of the above. 5 to 3 for Amend, 3 to 1 was needed." in shown


async def test_a_poll_may_ask_for_a_ratio(world: World) -> None:
    actors = await tea(world, "debian-resolution")
    resolution = '/poll open "Amend it?" options:"Amend | None of the above"'
    assert (await actors["ana"].says(f"{resolution} threshold:2:1")).ok
    response = await actors["ana"].says(f"{resolution} kind:foundation threshold:2:1")
    assert response.why is ErrorCode.MALFORMED
    assert "Your rules ask for 3:1" in plain(response.text)


@pytest.mark.parametrize("rule", ["", " rule:irv"])
async def test_a_ratio_is_held_against_a_default_option_only(world: World, rule: str) -> None:
    actors = await tea(world, "roberts-majority")
    response = await actors["ana"].says(
        f'/poll open "Who?" method:ranked options:"A | B" threshold:3:1{rule}'
    )
    assert response.why is ErrorCode.MALFORMED
    assert "A ratio compares with the last answer" in plain(response.text)
    ranked = '/poll open "Who?" method:ranked options:"A | B" rule:debian'
    assert (await actors["ana"].says(f"{ranked} threshold:3:1")).ok
    for threshold in ("3:1", '"2/3 each | 3/4 and 1/2"'):
        response = await actors["ana"].says(f'/poll open "Adopt?" threshold:{threshold}')
        assert response.why is ErrorCode.MALFORMED
        assert "Write one fraction, such as 2/3." in plain(response.text)


async def test_what_could_never_pass_is_not_opened(world: World) -> None:
    actors = await tea(world, 'roberts-majority overrides:"least=11"')
    response = await actors["ana"].says('/poll open "Adopt?"')
    assert response.why is ErrorCode.CONFLICT
    assert "11 people must agree, and 10 can vote" in plain(response.text)


async def test_a_group_may_cap_affiliations_under_any_charter(world: World) -> None:
    actors = await tea(world, 'roberts-majority overrides:"cap=2 | least=3"')
    await actors["ana"].says('/poll open "Adopt?"')
    await votes(actors, "P-1", yes="cleo carl cora")
    await world.passes(days=8)
    shown = plain((await actors["ana"].says("/poll show P-1")).text)
    assert "Did not pass. Yes: 2. No: 0. Yes needed: 3." in shown


# New groups


async def test_who_joins_before_the_first_poll_has_closed_can_vote_on_what_is_open(world: World) -> None:
    ana, ben, cleo = world.people("ana", "ben", "cleo")
    assert (await ana.says('/group create "Tea"')).ok
    assert (await ana.says('/poll open "Meet on Friday?" closes:"in 3 days"')).ok
    joined = await ben.says(f'/member join "{GOVERNMENT}"')
    assert "0 of 2 voted" in joined.post()
    assert (await ben.says("/poll vote P-1 yes")).ok
    assert (await ana.says("/poll vote P-1 no")).ok
    await world.passes(days=3)
    assert (await ana.says('/poll open "Meet on Monday?"')).ok
    assert (await cleo.says(f'/member join "{CIVIL}"')).ok
    assert not (await cleo.says("/poll vote P-2 yes")).ok
    assert "fit together" in (await ana.says("/record verify")).text


async def test_a_poll_can_ask_for_votes_from_several_stakeholder_groups(world: World) -> None:
    people = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=PRIVATE)
    await people[0].says('/poll "Adopt?" friday groups:3')
    assert "At least 3 groups must vote." in (await people[0].says("/poll P-1")).text
    for actor in people[:2]:
        await actor.presses("Yes", on="P-1")
    response = await world.passes(days=4)
    assert "2 stakeholder groups voted, 3 were needed." in response.outcome()


async def test_a_poll_cannot_ask_for_fewer_stakeholder_groups_than_the_rules(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=PRIVATE)
    await ana.says("/group charter propose balanced")
    assert "Your rules ask for 3" in (await ana.says('/poll "Adopt?" friday groups:1')).text
