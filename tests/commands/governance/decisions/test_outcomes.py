"""Regression scenarios for how outcomes are reported on cards, in lists and in minutes."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import (
    GNSO,
    IETF,
    create_closed_poll,
    create_determined_decision,
    determine_outcome,
)
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.offices import read_reply
from tests.support.snapshot import cached_setup
from tests.support.web.site import fetch_page_as


@cached_setup
async def close_call_on_report(world: World) -> list[Actor]:
    """Close a call under the GNSO charter. Dan has objected, and Ben is neutral."""
    actors = await create_group(
        world, members={"ana": GOVERNMENT, "ben": TECHNICAL, "cleo": PRIVATE, "dan": CIVIL, "eve": CIVIL}
    )
    ana, ben, cleo, dan, eve = actors
    await ana.send("/member role @ben facilitator")
    await ana.send(f"/charter propose {GNSO}")
    await ana.send('/call "Adopt the report" closes:"in 28 days"')
    for actor in (ben, cleo, eve):
        await actor.send("/vote P-1 agree")
    await dan.send('/object P-1 "Too dear"')
    await ana.send('/objection respond O-1 "It is worth it" unchanged')
    await world.advance(days=28)
    return actors


@pytest.mark.slow
async def test_determined_poll_shows_its_turnout_and_designation(world: World) -> None:
    ana, ben, *_ = await close_call_on_report(world)
    assert "Adopt the report Determine the outcome. 3 voted in favour" in await read_reply(ana, "/outcome")
    await ana.send('/outcome P-1 consensus "All was weighed"')
    expected = "Consensus, as determined by ana."
    assert expected in await read_reply(ben, "/decision list")
    page = (await fetch_page_as(ben, "/~1/P-1")).partition("Summary for minutes")[0]
    assert page.count("All was weighed") == 1


async def test_voter_who_agreed_and_supports_an_objection_is_subtracted_once(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f"/charter propose {GNSO}")
    await ana.send('/poll open "Adopt?" closes:"in 28 days"')
    for actor in (ana, ben, cleo):
        await actor.send("/vote P-1 agree")
    await dan.send('/object P-1 "Too dear"')
    await cleo.send("/objection support O-1 confirmed:yes")
    await world.advance(days=28)
    assert "2 voted in favour, with 1 unresolved objection." in await read_reply(ana, "/outcome")


async def test_challenge_changes_the_outcome(world: World) -> None:
    ana, _, _, dan, _ = await close_call_on_report(world)
    await ana.send('/outcome P-1 consensus "All was weighed"')
    challenged = await dan.send('/decision challenge D-1 "Wrong"')
    assert "(challenged)" in challenged.get_poll_outcome()
    changed = await ana.send('/decision respond D-1 "Dan is right" designation:divergence')
    assert changed.get_poll_outcome().startswith("Divergence.")
    assert "The outcome was changed after a challenge." in changed.get_post()


async def test_superseded_decision_cannot_be_challenged(world: World) -> None:
    ana, ben, cleo, dan, eve = await close_call_on_report(world)
    await ana.send('/outcome P-1 consensus "All was weighed"')
    await ana.send('/call "Adopt the new report" closes:"in 28 days"')
    await dan.send('/decision challenge D-1 "Wrong"')
    for actor in (ben, cleo, eve):
        await actor.send("/vote P-2 agree")
    await world.advance(days=28)
    await ana.send('/outcome P-2 "full consensus" "All agree"')
    assert "under challenge or appeal, which must be settled first" in await read_reply(
        ana, "/decision supersede D-1 by:D-2", expect="refusal"
    )
    await ana.send('/decision respond D-1 "It is right"')
    replaced = await ben.send("/decision supersede D-1 by:D-2")
    assert replaced.get_poll_outcome().startswith("Superseded by D-2. Previous outcome: Consensus.")
    assert replaced.get_post().startswith("Adopt the report\nSuperseded by D-2. Previous outcome: Consensus.")
    for line in ('appeal D-1 "Ask others"', 'challenge D-1 "Wrong"', "accept D-1"):
        assert (
            await read_reply(dan, f"/decision {line}", expect="refusal") == "This decision has been superseded by D-2."
        )
    assert "Challenge from dan: Wrong" in await read_reply(ben, "/decision show D-1"), "nothing is lost"
    assert "Adopt the report · Superseded by D-2." in await read_reply(ben, "/digest show")


async def test_outcome_stays_set_aside_until_it_is_determined_again(world: World) -> None:
    ana, ben, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await world.advance(days=8)
    for actor in (dan, eve):
        await actor.send('/decision challenge D-1 "Wrong"')
    await ana.send('/decision respond D-1 "It is right"')
    appealed = await dan.send('/decision appeal D-1 "Ask others"')
    assert appealed.get_poll_outcome().startswith("Rough consensus (under appeal). dan has appealed.")
    ruled = await ben.send('/appeal decide D-1 "set aside" "Section 3"')
    outcome = "Overturned on appeal. Previous outcome: Rough consensus. ana will determine the outcome by Wed 13 Jan,"
    assert ruled.get_poll_outcome() == f"{outcome} 09:00."
    assert ruled.get_post() == f"✗ Adopt?\n{outcome} 09:00. All 4 stakeholder groups voted."
    assert (
        await read_reply(eve, "/decision accept D-1", expect="refusal") == "This outcome has been set aside on appeal."
    )
    assert "Adopt? · Overturned on appeal." in await read_reply(eve, "/digest show"), "it closed before this week"
    assert (await read_reply(eve, "/poll P-1 minutes")).endswith("set aside by ben, on appeal from dan: Section 3")
    again = await determine_outcome(ana, "no rough consensus")
    assert again.get_poll_outcome().startswith("No rough consensus. Determined by ana.")
    await dan.send('/decision challenge D-1 "Wrong again"')


async def test_decision_is_superseded_only_while_its_successor_is_adopted(world: World) -> None:
    ana, ben, cleo, dan, eve = await close_call_on_report(world)
    await ana.send('/outcome P-1 consensus "All was weighed"')
    await ana.send('/call "Adopt the new report" closes:"in 28 days"')
    for actor in (ben, cleo, eve):
        await actor.send("/vote P-2 agree")
    await dan.send('/object P-2 "Worse"')
    await ana.send('/objection respond O-2 "Better" unchanged')
    await world.advance(days=28)
    await ana.send('/outcome P-2 consensus "Most agree"')
    await ana.send("/decision supersede D-1 by:D-2")
    await dan.send('/decision challenge D-2 "Wrong"')
    changed = await ana.send('/decision respond D-2 "You are right" designation:divergence')
    assert "✓ Adopt the report\nConsensus." in " ".join(changed.posts)
    assert "D-1 Adopt the report. Consensus," in await read_reply(ben, "/decision list")
    assert (await read_reply(ben, "/decision show D-1")).startswith("D-1 Adopt the report ✓ Consensus.")
    assert "D-2 was not adopted, so it cannot supersede another decision." in await read_reply(
        ana, "/decision supersede D-1 by:D-2", expect="refusal"
    )


async def test_appeal_continues_when_another_challenger_accepts_the_response(world: World) -> None:
    ana, ben, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    for actor in (dan, eve):
        await actor.send('/decision challenge D-1 "Wrong"')
    await ana.send('/decision respond D-1 "It is right"')
    await dan.send('/decision appeal D-1 "Ask others"')
    await eve.send("/decision accept D-1")
    assert "Rough consensus (under appeal), as determined" in await read_reply(eve, "/decision list")
    await ben.send('/appeal decide D-1 confirmed "All were heard"')


@pytest.mark.slow
async def test_charter_change_needs_no_determination(world: World) -> None:
    ana, *others = await create_closed_poll(world, IETF, ana="live", ben="live", cleo="live")
    await ana.send("/charter propose majority")
    for actor in others:
        assert any([(await actor.send(f"/vote P-2 {vote}", expect="any")).ok for vote in ("yes", "agree")])
    assert (await world.advance(days=28)).get_poll_outcome().startswith("Passed.")


@pytest.mark.all_modules
async def test_minutes_list_only_undisputed_records_as_decisions(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/meet "Call" "in 1 hour"')
    await world.advance(hours=1)
    await ana.send("/meeting rsvp present")
    await ana.send('/meeting decide "Plant trees"')
    await ana.send('/meeting decide "Sell the hall"')
    assert "members attended. 2 provisional decisions." in " ".join((await ana.send("/meeting adjourn")).posts)
    for actor in (ben, cleo):
        await actor.send("/vote P-1 agree")
        await actor.send("/vote P-2 agree")
    await dan.send('/object P-2 "We need it"')
    await world.advance(days=10)
    decisions, _, notes = (await read_reply(ben, "/meeting show M-1 text")).partition("Notes")
    assert "Plant trees" in decisions
    assert "Sell the hall" not in decisions
    assert "Disputed. No decision." in notes


async def test_non_binding_polls_and_elections_have_their_own_wording(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/poll open "Advise us" binding:no')
    await ana.send('/poll open "Who speaks?" Ann, Bob, Cy method:ranked rule:scottish-stv seats:2 binding:yes')
    for actor, order in ((ben, "Ann, Bob"), (cleo, "Bob, Ann"), (dan, "Ann, Bob")):
        await actor.send("/vote P-1 yes")
        await actor.send(f"/vote P-2 {order}")
    await world.advance(days=7)
    for short, expected in (
        ("P-1", "In favour."),
        ("P-2", "Elected: Ann and Bob."),
    ):
        assert expected in await read_reply(ben, f"/poll {short} minutes")
