"""Regression scenarios for how outcomes are reported on cards, in lists and in minutes."""

from __future__ import annotations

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

PARTS = 'items:"1 Purpose | 2 Costs | 3 Review"'

SILENCE = "Government did not vote."


@cached_setup
async def close_call_on_report(world: World) -> list[Actor]:
    """Close a three-item call under the GNSO charter. Dan has objected to item 2, and Ben is neutral."""
    actors = await create_group(
        world, members={"ana": GOVERNMENT, "ben": TECHNICAL, "cleo": PRIVATE, "dan": CIVIL, "eve": CIVIL}
    )
    ana, ben, cleo, dan, eve = actors
    await ana.send("/member role @ben facilitator")
    await ana.send(f"/charter propose {GNSO}")
    await ana.send(f'/call "Adopt the report" {PARTS} closes:"in 28 days"')
    for actor in (ben, cleo, dan, eve):
        await actor.send("/vote P-1 agree")
    await dan.send('/object P-1.2 "Too dear"')
    await ana.send('/objection respond O-1 "It is worth it" unchanged')
    await world.advance(days=28)
    return actors


async def test_multipart_poll_with_a_rejected_item_is_not_reported_as_adopted(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f'/poll open "Adopt the report" {PARTS}')
    for actor in (ben, cleo, dan):
        await actor.send('/vote P-1 "yes 1, 3, no 2"')
    expected = "2 of 3 items passed. Passed: items 1 and 3. Rejected: item 2."
    assert (await world.advance(days=7)).get_poll_outcome() == expected
    minutes = f"The question put to the group was: “Adopt the report.” {expected} 3 of 4 members voted."
    assert (await read_reply(ben, "/poll P-1 minutes")).endswith(minutes)
    shown = await read_reply(ben, "/decision show D-1")
    assert "2 of 3 items passed. Passed: items 1 and 3. Rejected: item 2." in shown
    assert "D-1 Adopt the report. 2 of 3 items passed, by vote." in await read_reply(ben, "/decision list")


async def test_canceled_item_is_not_a_decision_regardless_of_votes(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f'/poll open "Adopt the report" {PARTS}')
    for actor in (ben, cleo, dan):
        await actor.send("/vote P-1 yes")
    await ana.send('/poll cancel P-1.2 "It comes next year"')
    assert (
        await world.advance(days=7)
    ).get_poll_outcome() == "2 of 3 items passed. Passed: items 1 and 3. Cancelled: item 2."
    assert "2 Costs: Cancelled" in await read_reply(ben, "/poll P-1")
    await ben.send("/decision show D-1.2", expect="refusal")
    minutes = await read_reply(ben, "/poll P-1.2 minutes")
    assert minutes.endswith("Cancelled. ana cancelled this poll. ana wrote: “It comes next year”")


async def test_multipart_poll_shows_its_turnout_and_each_designation(world: World) -> None:
    ana, ben, *_ = await close_call_on_report(world)
    assert "Adopt the report Determine the outcome. 4 of 5 members voted." in await read_reply(ana, "/outcome")
    await ana.send('/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    expected = "3 of 3 items passed, as determined by ana. Full consensus: items 1 and 3. Consensus: item 2."
    assert expected in await read_reply(ben, "/decision list")
    page = (await fetch_page_as(ben, "/~1/P-1")).partition("Summary for minutes")[0]
    assert page.count("All was weighed") == 1, "below the whole, and at no part"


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


async def test_challenge_changes_only_its_item_and_keeps_the_overall_reasons(world: World) -> None:
    ana, ben, _, dan, _ = await close_call_on_report(world)
    await ana.send('/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    assert "such as D-1.1" in await read_reply(dan, '/decision challenge D-1 "Wrong"', expect="refusal")
    challenged = await dan.send('/decision challenge D-1.2 "Wrong"')
    assert "Consensus (challenged): item 2." in challenged.get_poll_outcome()
    changed = await ana.send('/decision respond D-1.2 "Dan is right" designation:divergence')
    assert changed.get_poll_outcome().startswith(
        "2 of 3 items passed. Full consensus: items 1 and 3. Divergence: item 2."
    )
    assert changed.get_post() == f"✗ P-1.2 Costs\nDivergence. The outcome was changed after a challenge. {SILENCE}"
    details = await read_reply(ben, "/decision show D-1")
    assert "All was weighed" in details
    assert "Dan is right" not in details


async def test_reasons_for_single_items_are_not_shown_for_the_multipart_poll(world: World) -> None:
    ana, ben, *_ = await close_call_on_report(world)
    await ana.send('/outcome P-1.1 "full consensus" "First"')
    await ana.send('/outcome P-1.3 "full consensus" "Third"')
    last = await ana.send('/outcome P-1.2 consensus "Only about costs"')
    assert last.get_post() == (
        f"✓ Adopt the report\n3 of 3 items passed. Full consensus: items 1 and 3. Consensus: item 2. {SILENCE}"
    )
    details = await read_reply(ben, "/decision show D-1")
    assert "Only about costs" not in details
    assert "erased" not in details


async def test_items_of_a_superseded_decision_cannot_be_challenged(world: World) -> None:
    ana, ben, cleo, dan, eve = await close_call_on_report(world)
    await ana.send('/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    await ana.send('/call "Adopt the new report" closes:"in 28 days"')
    await dan.send('/decision challenge D-1.2 "Wrong"')
    for actor in (ben, cleo, eve):
        await actor.send("/vote P-2 agree")
    await world.advance(days=28)
    await ana.send('/outcome P-2 "full consensus" "All agree"')
    assert "under challenge or appeal, which must be settled first" in await read_reply(
        ana, "/decision supersede D-1 by:D-2", expect="refusal"
    )
    await ana.send('/decision respond D-1.2 "It is right"')
    replaced = await ben.send("/decision supersede D-1 by:D-2")
    assert (
        replaced.get_poll_outcome()
        == f"Superseded by D-2. Previous outcome: 3 of 3 items passed. {SILENCE} Its only member was notified."
    )
    assert (
        replaced.get_post() == f"Adopt the report\nSuperseded by D-2. Previous outcome: 3 of 3 items passed. {SILENCE}"
    )
    for line in ('appeal D-1.2 "Ask others"', 'challenge D-1.1 "Wrong"', "accept D-1.2"):
        assert (
            await read_reply(dan, f"/decision {line}", expect="refusal") == "This decision has been superseded by D-2."
        )
    assert "Superseded by D-2. Previous outcome: Consensus." in (part := await read_reply(ben, "/decision show D-1.2"))
    assert "Challenge from dan: Wrong" in part, "nothing is lost"
    assert "D-1.2" not in await read_reply(ben, "/decision list")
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
    assert ruled.get_poll_outcome() == "Overturned on appeal. Previous outcome: Rough consensus."
    assert (
        ruled.get_post()
        == "✗ Adopt?\nOverturned on appeal. Previous outcome: Rough consensus. All 4 stakeholder groups voted."
    )
    assert (
        await read_reply(eve, "/decision accept D-1", expect="refusal") == "This outcome has been set aside on appeal."
    )
    assert "Adopt? · Overturned on appeal." in await read_reply(eve, "/digest show"), "it closed before this week"
    assert (await read_reply(eve, "/poll P-1 minutes")).endswith("ben wrote: “Section 3”")
    again = await determine_outcome(ana, "no rough consensus")
    assert again.get_poll_outcome().startswith("No rough consensus. Determined by ana.")
    await dan.send('/decision challenge D-1 "Wrong again"')


async def test_decision_is_superseded_only_while_its_successor_is_adopted(world: World) -> None:
    ana, ben, cleo, dan, eve = await close_call_on_report(world)
    await ana.send('/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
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
    assert "✓ Adopt the report\n3 of 3 items passed." in " ".join(changed.posts)
    assert "D-1 Adopt the report. 3 of 3 items passed," in await read_reply(ben, "/decision list")
    assert "Superseded" not in await read_reply(ben, "/decision show D-1.2")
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
    decisions, _, agenda_items = (await read_reply(ben, "/meeting show M-1 text")).partition("Any other business")
    assert "Plant trees" in decisions
    assert "Sell the hall" not in decisions
    assert "Disputed. No decision." in agenda_items


async def test_non_binding_polls_elections_and_scored_polls_have_their_own_wording(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f'/poll open "Advise us" {PARTS} binding:no')
    await ana.send('/poll open "Who speaks?" Ann, Bob, Cy method:ranked rule:scottish-stv seats:2 binding:yes')
    await ana.send('/poll open "Grade them" items:"Cables | Radio" method:score')
    await ana.send('/poll open "Adopt both" items:"One | Two"')
    for actor, order in ((ben, "Ann, Bob"), (cleo, "Bob, Ann"), (dan, "Ann, Bob")):
        await actor.send('/vote P-1 "yes 1, 3, no 2"')
        await actor.send(f"/vote P-2 {order}")
        await actor.send("/vote P-3 1=4, 2=2")
        await actor.send("/vote P-4 yes")
    await world.advance(days=7)
    for short, expected in (
        (
            "P-1",
            "2 of 3 items supported. In favour: items 1 and 3. Against: item 2. The result is non-binding.",
        ),
        ("P-2", "Elected: Ann and Bob."),
        ("P-3.1", "Average score: 4.0. Scored by 3 people."),
        ("P-4", "Passed. This outcome applies to both items."),
    ):
        assert expected in await read_reply(ben, f"/poll {short} minutes")
