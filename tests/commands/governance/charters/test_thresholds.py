"""Charter requirements in polls: stakeholder majorities, affiliation caps and majority ratios."""

import pytest

from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import World
from tests.support.scenarios.charter_group import TEN_MEMBERS, cast_votes_by_choice
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group, map_by_name
from tests.support.scenarios.poll_group import list_audit_facts


def collapse_spaces(text: str) -> str:
    return " ".join(text.split())


async def test_balanced_charter_needs_a_majority_in_each_voting_stakeholder_group(world: World) -> None:
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter="balanced"))
    await actors["ana"].send('/poll open "Adopt the draft?"')
    await cast_votes_by_choice(actors, "P-1", yes="ana ben cleo carl cora dan", no="cid")
    await actors["ana"].send('/poll open "Adopt it soon?"')
    await cast_votes_by_choice(actors, "P-2", yes="ana ben bob dan dora eva cleo", no="cid")
    await actors["ana"].send('/poll open "Adopt it now?"')
    await cast_votes_by_choice(actors, "P-3", yes="ana ben bob cleo carl cora")
    await world.restart()
    await world.advance(days=10)
    passed, against, few = [
        collapse_spaces((await actors["ana"].send(f"/poll show P-{number}")).text) for number in (1, 2, 3)
    ]
    assert "Passed, with 3 of 4 stakeholder groups voting. Yes: 6. No: 1." in passed
    assert "Rejected. Yes: 7. No: 1. There was no majority in private sector." in against
    assert "No result. 2 stakeholder groups voted, but the minimum is 3." in few
    closed = (await list_audit_facts(world, "poll.closed"))[1]["result"]
    assert isinstance(closed, dict)
    assert [line.get("meets_threshold") for line in closed["stakeholder_groups"]] == ["yes", "yes", "yes", None]
    assert "The audit log is intact (all 45 entries checked)" in (await actors["ana"].send("/audit verify")).text


@pytest.mark.parametrize("charter", ["balanced", "consent"])
async def test_custom_options_cannot_bypass_the_charters_rule(world: World, charter: str) -> None:
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter=charter))
    choice = '/poll open "What now?" options:"Adopt | Reject"'
    assert "Quick poll by ana" in (await actors["ana"].send(choice)).get_post()
    assert (await actors["ana"].send(f"{choice} binding:yes", expect="refusal")).error_code is ErrorCode.MALFORMED


async def test_consent_needs_at_least_one_agreement(world: World) -> None:
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter="consent"))
    for name in ("ana", "dan"):  # Ordinary members can open polls too.
        await actors[name].send(f'/poll open "Does {name} adopt?"')
    await actors["ben"].send("/poll vote P-1 agree")
    for poll, name in (("P-1", "dan"), ("P-2", "dan"), ("P-2", "ben")):
        await actors[name].send(f"/poll vote {poll} stand-aside")
    await world.advance(days=8)
    assert "Passed. 1 agreed." in collapse_spaces((await actors["ana"].send("/poll show P-1")).text)
    assert "Rejected." in (await actors["ana"].send("/poll show P-2")).text


async def test_one_organization_has_one_vote(world: World) -> None:
    """Leaf's three delegates vote, and the last one's vote stands."""
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter="w3c-vote"))
    for number, order in ((1, "cora carl cleo"), (2, "cleo carl cora")):
        await actors["ana"].send(f'/poll open "Adopt {number}?"')
        for name in order.split():
            choice = "no" if name == "cora" else "yes"
            await actors[name].send(f"/poll vote P-{number} {choice} confirmed:yes")
        await cast_votes_by_choice(actors, f"P-{number}", yes="ana", no="cid")
    await world.advance(days=10)
    passed, lost = [collapse_spaces((await actors["ana"].send(f"/poll show P-{number}")).text) for number in (1, 2)]
    assert "Passed, 2 to 1." in passed
    assert "Rejected, with 1 in favour and 2 against." in lost


# Incompatible settings


async def test_consent_charter_cannot_be_made_secret(world: World) -> None:
    actors = map_by_name(await create_group(world, members=TEN_MEMBERS, charter="roberts-majority"))
    response = await actors["ana"].send(
        '/charter propose sociocratic-consent overrides:"visibility=secret"', expect="refusal"
    )
    assert response.error_code is ErrorCode.CONFLICT
    assert (
        "The setting visibility=secret cannot be used, because not every poll can be secret under these rules."
        " Any open objection blocks the proposal. At least one member must agree. Remove the setting or"
        " choose another voting method"
    ) in collapse_spaces(response.text)


async def test_poll_that_could_never_pass_is_not_opened(world: World) -> None:
    actors = map_by_name(
        await create_group(world, members=TEN_MEMBERS, charter='roberts-majority overrides:"min_votes_for=11"')
    )
    response = await actors["ana"].send('/poll open "Adopt?"', expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "This poll needs 11 votes in favour, but the number of eligible voters is 10" in collapse_spaces(
        response.text
    )


async def test_affiliation_cap_can_be_added_as_an_override(world: World) -> None:
    actors = map_by_name(
        await create_group(
            world, members=TEN_MEMBERS, charter='roberts-majority overrides:"affiliation_cap=2 | min_votes_for=3"'
        )
    )
    await actors["ana"].send('/poll open "Adopt?"')
    await cast_votes_by_choice(actors, "P-1", yes="cleo carl cora", abstain="ana")
    await world.advance(days=8)
    shown = collapse_spaces((await actors["ana"].send("/poll show P-1")).text)
    assert "Rejected. Yes: 2. No: 0. Abstained: 1. Votes in favour required: 3." in shown


# New groups


async def test_members_who_join_before_the_first_poll_closes_can_vote_in_it(world: World) -> None:
    ana, ben, cleo = world.get_actors("ana", "ben", "cleo")
    await ana.send('/group create "Tea"')
    await ana.send('/poll open "Meet on Friday?" closes:"in 3 days"')
    joined = await ben.send(f'/member join "{GOVERNMENT}"')
    assert read_turnout(joined.get_post()) == (0, 2)
    await ben.send("/poll vote P-1 yes")
    await ana.send("/poll vote P-1 no")
    await world.advance(days=3)
    await ana.send('/poll open "Meet on Monday?"')
    await cleo.send(f'/member join "{CIVIL}"')
    await cleo.send("/poll vote P-2 yes", expect="refusal")
    assert "The audit log is intact (all 11 entries checked)" in (await ana.send("/audit verify")).text


async def test_poll_can_require_votes_from_several_stakeholder_groups(world: World) -> None:
    people = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL, "cleo": PRIVATE})
    await people[0].send('/poll "Adopt?" friday groups:3')
    assert "At least 3 stakeholder groups must vote." in (await people[0].send("/poll P-1")).text
    for actor in people[:2]:
        await actor.click("Yes", on="P-1")
    response = await world.advance(days=4)
    assert "2 stakeholder groups voted, but the minimum is 3." in response.get_poll_outcome()


async def test_poll_cannot_require_fewer_stakeholder_groups_than_the_charter(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL, "cleo": PRIVATE})
    await ana.send("/charter propose balanced")
    assert (
        "Your group’s decision rules require 3"
        in (await ana.send('/poll "Adopt?" friday groups:1', expect="refusal")).text
    )
