"""A group's own kinds of decision, and rules with houses."""

from datetime import timedelta

import pytest

from bot.domain.charters import Charter
from bot.domain.polls.poll_rules import PollRules
from commands.governance.charters.domain.overrides import apply_overrides, parse_overrides
from commands.governance.charters.selectors import load_presets
from storage.charters import charters
from storage.polls import polls
from storage.polls.polls import Poll
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, make_first_decision

FORUM = {"ana": "issuers", "ben": "issuers", "cleo": "issuers", "dan": "consumers", "eva": "issuers"}
LATE_CHANGE = '/charter kind "Late change" threshold:unanimous quorum:">3/4 yes or no" duration:"15 minutes"'
BALLOT = '/charter kind Ballot threshold:"issuers: 2/3, consumers: majority" quorum:2'


async def create_forum(world: World, charter: str = "") -> list[Actor]:
    return await create_group(world, members=FORUM, stakeholders="Issuers | Consumers | Auditors", charter=charter)


async def read_charter(world: World) -> Charter:
    return await world.read_db(lambda tx: charters.get_current(tx, 1).rules)


async def read_poll(world: World, number: int) -> Poll:
    return await world.read_db(lambda tx: polls.find_by_number(tx, 1, number))


def adapt(preset: str, overrides: str) -> Charter:
    return apply_overrides(load_presets()[preset], parse_overrides(overrides))


async def test_kind_sets_the_rule_and_the_period_and_hides_its_progress(world: World) -> None:
    ana, ben, cleo, dan, eva = await create_forum(world)
    assert "New kind of decision: Late change." in (await ana.send(LATE_CHANGE)).text
    card = (await ben.send('/poll "Adopt the correction?" kind:"LATE  change"')).get_post()
    assert "Late change. Passes with no votes against, if at least 4 members vote Yes or No." in card
    for voter, choice in ((ana, "yes"), (ben, "yes"), (cleo, "yes"), (dan, "abstain"), (eva, "abstain")):
        await voter.send(f"/vote P-1 {choice}")
    assert "3 of 5" not in (await ana.send("/poll show P-1")).text

    await world.advance(minutes=16)

    result = (await ana.send("/poll show P-1")).text
    assert "No result. 3 of 5 members voted Yes or No. The quorum of 4 was not met." in result


async def test_kind_is_changed_and_removed_without_touching_anything_else(world: World) -> None:
    ana, *_ = await create_forum(world, 'majority overrides:"proposer_role=facilitator"')
    for line in (LATE_CHANGE, BALLOT, '/charter kind "late change" quorum:none threshold:3/4'):
        await ana.send(line)
    charter = await read_charter(world)
    late = charter.get_policy("Late change")
    assert (late.threshold, late.quorum, late.min_duration) == (">=3/4 of voting", "", timedelta(minutes=15))
    assert late.decision_quorum == charter.default_poll_policy.decision_quorum

    await ana.send("/charter kind ballot remove:yes")

    charter = await read_charter(world)
    assert (charter.listed_kinds, charter.default_poll_policy.proposer_role) == (["Late change"], "facilitator")
    await ana.send("/charter kind ballot remove:yes", expect="refusal")


async def test_own_kinds_outlast_a_new_preset_and_a_new_one_is_named(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send(BALLOT)
    receipt = await ana.send('/charter propose consent overrides:"Balot.quorum=3 | ballot.quorum=4"')
    assert "New kind of decision: Balot." in receipt.text
    ballot = (await read_charter(world)).get_policy("Ballot")
    assert (ballot.methods, ballot.quorum, bool(ballot.houses)) == (("vote",), "4", True)


async def test_kind_needs_a_vote_after_the_first_decision_under_the_kind_charter(world: World) -> None:
    ana, ben, cleo, dan, _ = await create_forum(world)
    await ana.send("/charter kind Charter threshold:3/4 quorum:2")
    await make_first_decision(ana, ben, cleo, dan)
    await ben.submit_form(await ben.open_form("/charter kind"), name="Quick fix", quorum="2")
    await ben.click("Put to a vote")
    rules = (await read_poll(world, 2)).rules
    assert (str(rules.threshold), rules.decision_quorum) == (">=3/4 of voting", 3)
    assert not (await read_charter(world)).listed_kinds
    for voter in (ana, ben, cleo):
        await voter.send("/vote P-2 yes")

    await world.advance(days=8)

    assert (await read_charter(world)).listed_kinds == ["Quick fix"]


async def test_quorum_of_a_kind_replaces_the_usual_one_but_two_must_vote(world: World) -> None:
    ana, ben, *_ = await create_forum(world, "un-general-assembly")
    await ana.send('/charter kind Small quorum:1/5 duration:"1 hour"')
    for number, voters in enumerate(([ben], [ana, ben]), 1):
        await ana.send(f'/poll "Adopt text {number}?" kind:Small')
        for voter in voters:
            await voter.send(f"/vote P-{number} yes")
    await world.advance(hours=2)
    assert [(await read_poll(world, number)).get_result().has_passed for number in (1, 2)] == [False, True]


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ('/charter kind "v1.2" quorum:3', "without a full stop"),
        ("/charter kind Minority threshold:1/3", "below half"),
        ('/charter kind Hasty duration:"5 minutes"', "15 to 120 minutes"),
        ('/charter kind Typo threshold:"isuers: 2/3"', "no stakeholder group called “isuers”"),
        ("/charter kind Empty quorum:none", "Enter a threshold"),
        ('/charter propose majority overrides:"sugar=2"', "affiliation_cap"),
        ('/group settings stakeholders:"Issuers > Authorities | Consumers | Auditors"', "cannot be renamed"),
        ('/group settings stakeholders:"Issuers | Consumers"', "cannot be renamed or removed"),
        ('/poll "Audit?" kind:Audit', "support of auditors"),
        ('/poll "Adopt?" kind:Large', "quorum of 9"),
    ],
)
async def test_refusal_names_its_cause(world: World, line: str, message: str) -> None:
    rules = 'majority overrides:"Audit.threshold=issuers: 2/3, auditors: 2/3 | Large.quorum=9"'
    ana, *_ = await create_forum(world, rules)
    assert message in (await ana.send(line, expect="refusal")).text


def test_kind_with_its_own_methods_keeps_the_cap() -> None:
    assert load_presets()["itu-t-approval"].get_policy("traditional").affiliation_cap == 1


def test_threshold_and_houses_of_a_kind_replace_each_other() -> None:
    assert not adapt("ca-browser-forum", "Officers.threshold=majority").get_policy("Officers").houses
    assert not adapt("roberts-majority", "Ballot.threshold=a: 2/3").get_policy("Ballot").threshold


def test_stored_kind_still_adds_its_quorum_to_that_of_the_roll() -> None:
    stored = load_presets()["un-general-assembly"].to_json()
    stored["kinds"]["important"]["quorum"] = {"is": "2/3", "from": "override"}
    rules = PollRules.from_json(Charter.from_json(stored).get_policy("important").to_rule_values("vote"))
    assert [*map(str, rules.result_quorums)] == [">1/2 of roll", "2/3"]


@pytest.mark.parametrize(
    "houses", ["2/3 of voting each", "issuers: 2/3, consumers: majority, auditors: majority", "auditors: 2/3"]
)
async def test_coordinator_cannot_veto_her_recall_as_a_house_of_one(world: World, houses: str) -> None:
    members = {"dan": "consumers"} | FORUM
    rules = f'majority overrides:"houses={houses} | quorum=9"'
    dan, ana, ben, cleo, eva = await create_group(
        world, members=members, stakeholders="issuers | consumers | auditors", charter=rules
    )
    await world.advance(days=15)
    await ana.send("/member recall @dan")
    for voter in (dan, ana, ben, cleo, eva):
        await voter.send(f"/vote P-1 {'no' if voter is dan else 'yes'}")
    await world.advance(days=8)
    assert (await read_poll(world, 1)).get_result().has_passed


async def test_kind_election_states_its_period_as_the_shortest(world: World) -> None:
    ana, *_ = await create_forum(world)

    reply = await ana.send('/charter kind election duration:"2 days"')

    assert "Voting lasts at least 2 days." in " ".join(reply.text.split())


async def test_kind_election_governs_an_uncontested_election_but_no_recall(world: World) -> None:
    ana, ben, cleo, *_ = await create_forum(world, "ca-browser-forum")
    await ana.send("/charter kind election quorum:3")
    await ana.send("/group modules on:elections")
    await world.advance(days=15)
    await ana.send('/election open "Who chairs?" facilitator seats:2 until:2030-12-31')
    for candidate in (ben, cleo):
        await candidate.send('/election nominate P-1 "I can."')
    await world.advance(days=15)
    await cleo.send("/member recall @ana")
    election, recall = [(await read_poll(world, number)).rules for number in (2, 3)]
    assert election.is_uncontested_election
    assert election.house_thresholds
    assert ([*map(str, election.quorums)], recall.quorums) == (["3"], ())


async def test_scheduled_vote_is_posted_at_once_and_announced_again_when_it_opens(world: World) -> None:
    ana, *_ = await create_forum(world)
    assert "Opens" in (await ana.send('/poll "Adopt?" opens:"in 2 days"')).get_post()
    opened = await world.advance(days=2, hours=1)
    assert "Read and vote" in opened.get_post()
