"""Regression scenarios for how outcomes are reported on cards, in lists and in minutes."""

from __future__ import annotations

from dataclasses import replace

from bot.models.interactions import RequestSource
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.consensus_group import GNSO, IETF, closed, declared, declares
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, four, seated
from tests.support.snapshot import played_once

PARTS = 'parts:"1 Purpose | 2 Costs | 3 Review"'


async def does(who: Actor, *lines: str) -> None:
    for line in lines:
        response = await who.says(line)
        assert response.ok, f"{line}: {response.text}"


async def reads(who: Actor, line: str) -> str:
    return " ".join((await who.says(line)).text.split())


async def page(who: Actor, line: str) -> str:
    return " ".join(
        text_of(await who.world.sends(replace(who.request(line), source=RequestSource.PAGE))).split()
    )


@played_once
async def report(world: World) -> list[Actor]:
    """Close a three-item call under the GNSO charter. Dan has objected to item 2, and Ben is neutral."""
    actors = await seated(world, ana=GOVERNMENT, ben=TECHNICAL, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)
    ana, ben, cleo, dan, eve = actors
    await does(ana, "/member role @ben facilitator", f"/group charter propose {GNSO}")
    await does(ana, f'/call "Adopt the report" {PARTS} closes:"in 28 days"')
    for actor in (ben, cleo, dan, eve):
        await does(actor, "/vote P-1 agree")
    await does(dan, '/object P-1.2 "Too dear"')
    await does(ana, '/objection answer O-1 "It is worth it" stays')
    await world.passes(days=28)
    return actors


async def test_a_report_with_a_rejected_part_is_not_adopted_as_a_whole(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await does(ana, f'/poll open "Adopt the report" {PARTS}')
    for actor in (ben, cleo, dan):
        await does(actor, '/vote P-1 "yes 1, 3, no 2"')
    expected = "2 of 3 passed. Passed: 1 and 3. Did not pass: 2."
    assert (await world.passes(days=7)).outcome() == expected
    minutes = f"The group was asked: “Adopt the report.” {expected} 3 of 4 members voted."
    assert (await reads(ben, "/poll P-1 minutes")).endswith(minutes)
    shown = await page(ben, "/decision show D-1")
    assert "2 of 3 passed 8 December 2026. Passed: 1 and 3. Did not pass: 2." in shown
    assert "D-1 Adopt the report. 2 of 3 passed." in await reads(ben, "/decision list")


async def test_a_cancelled_part_is_no_decision_whatever_was_voted(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await does(ana, f'/poll open "Adopt the report" {PARTS}')
    for actor in (ben, cleo, dan):
        await does(actor, "/vote P-1 yes")
    await does(ana, '/poll withdraw P-1.2 "It comes next year"')
    assert (await world.passes(days=7)).outcome() == "2 of 3 passed. Passed: 1 and 3. Cancelled: 2."
    assert "2 Costs: Cancelled" in await reads(ben, "/poll P-1")
    assert not (await ben.says("/decision show D-1.2")).ok
    minutes = await reads(ben, "/poll P-1.2 minutes")
    assert minutes.endswith("Cancelled. ana cancelled it. ana wrote: “It comes next year”")


async def test_the_chair_reads_the_turnout_of_a_whole_and_lists_name_its_levels(world: World) -> None:
    ana, ben, *_ = await report(world)
    assert "Adopt the report 4 of 5 voted." in await reads(ana, "/outcome")
    await does(ana, '/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    expected = "Adopt the report. 3 of 3 passed. Full consensus: 1 and 3. Consensus: 2."
    assert expected in await reads(ben, "/decision list")
    assert (await page(ben, "/poll P-1")).count("All was weighed") == 1, "below the whole, and at no part"


async def test_who_agreed_and_supports_an_objection_is_taken_off_once(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await does(ana, f"/group charter propose {GNSO}", '/poll open "Adopt?" closes:"in 28 days"')
    for actor in (ana, ben, cleo):
        await does(actor, "/vote P-1 agree")
    await does(dan, '/object P-1 "Too dear"')
    await does(cleo, "/objection support O-1")
    await world.passes(days=28)
    assert "2 agreed, 1 objection is open." in await reads(ana, "/outcome")


async def test_a_challenged_part_changes_alone_and_the_whole_keeps_its_reasons(world: World) -> None:
    ana, ben, _, dan, _ = await report(world)
    await does(ana, '/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    assert "such as D-1.1" in await reads(dan, '/decision challenge D-1 "Wrong"')
    challenged = await dan.says('/decision challenge D-1.2 "Wrong"')
    assert "Consensus, but challenged: 2." in challenged.outcome()
    changed = await ana.says('/decision answer D-1.2 "Dan is right" designation:divergence')
    assert changed.outcome().startswith("2 of 3 passed. Full consensus: 1 and 3. Divergence: 2.")
    assert changed.post() == "✗ Divergence: P-1.2 Costs"
    details = await reads(ben, "/decision show D-1")
    assert "All was weighed" in details
    assert "Dan is right" not in details


async def test_parts_that_are_declared_one_by_one_give_the_whole_no_reasons(world: World) -> None:
    ana, ben, *_ = await report(world)
    await does(ana, '/outcome P-1.1 "full consensus" "First"', '/outcome P-1.3 "full consensus" "Third"')
    last = await ana.says('/outcome P-1.2 consensus "Only about costs"')
    assert last.post() == "✓ 3 of 3 passed: Adopt the report"
    details = await reads(ben, "/decision show D-1")
    assert "Only about costs" not in details
    assert "erased" not in details


async def test_the_parts_of_a_replaced_decision_cannot_be_contested(world: World) -> None:
    ana, ben, cleo, dan, eve = await report(world)
    await does(ana, '/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    await does(ana, '/call "Adopt the new report" closes:"in 28 days"')
    await does(dan, '/decision challenge D-1.2 "Wrong"')
    for actor in (ben, cleo, eve):
        await does(actor, "/vote P-2 agree")
    await world.passes(days=28)
    await does(ana, '/outcome P-2 "full consensus" "All agree"')
    assert "has to be answered first" in await reads(ana, "/decision supersede D-1 by:D-2")
    await does(ana, '/decision answer D-1.2 "It is right"')
    replaced = await ana.says("/decision supersede D-1 by:D-2")
    assert replaced.outcome() == "Replaced by D-2. It was: 3 of 3 passed."
    assert replaced.post() == "Replaced by D-2: Adopt the report"
    for line in ('appeal D-1.2 "Ask others"', 'challenge D-1.1 "Wrong"', "accept D-1.2"):
        assert await reads(dan, f"/decision {line}") == "D-2 has replaced this decision."
    assert "Replaced by D-2. It was: Consensus." in (part := await reads(ben, "/decision show D-1.2"))
    assert "Challenge from dan: Wrong" in part, "nothing is lost"
    assert "D-1.2" not in await reads(ben, "/decision list")
    assert "Adopt the report. Replaced by D-2." in await reads(ben, "/digest now")


async def test_what_was_set_aside_stays_so_until_it_is_declared_again(world: World) -> None:
    ana, ben, _, dan, eve = await declared(world, IETF, "rough consensus")
    await world.passes(days=8)
    for actor in (dan, eve):
        await does(actor, '/decision challenge D-1 "Wrong"')
    await does(ana, '/decision answer D-1 "It is right"')
    appealed = await dan.says('/decision appeal D-1 "Ask others"')
    assert appealed.outcome().startswith("Rough consensus, but appealed. dan appeals.")
    ruled = await ben.says('/decision rule D-1 "set aside" "Section 3"')
    assert ruled.outcome() == "Set aside on appeal. It was: Rough consensus."
    assert ruled.post() == "✗ Set aside on appeal: Adopt?"
    assert await reads(eve, "/decision accept D-1") == "This outcome was set aside."
    assert "Adopt? Set aside on appeal." in await reads(eve, "/digest now"), "it closed before this week"
    assert (await reads(eve, "/poll P-1 minutes")).endswith("ben wrote: “Section 3”")
    again = await declares(ana, "no rough consensus")
    assert again.outcome().startswith("No rough consensus. Declared by ana.")
    await does(dan, '/decision challenge D-1 "Wrong again"')


async def test_a_decision_is_replaced_only_while_the_later_one_is_adopted(world: World) -> None:
    ana, ben, cleo, dan, eve = await report(world)
    await does(ana, '/outcome P-1 "full consensus = others | consensus = 2" "All was weighed"')
    await does(ana, '/call "Adopt the new report" closes:"in 28 days"')
    for actor in (ben, cleo, eve):
        await does(actor, "/vote P-2 agree")
    await does(dan, '/object P-2 "Worse"')
    await does(ana, '/objection answer O-2 "Better" stays')
    await world.passes(days=28)
    await does(ana, '/outcome P-2 consensus "Most agree"', "/decision supersede D-1 by:D-2")
    await does(dan, '/decision challenge D-2 "Wrong"')
    changed = await ana.says('/decision answer D-2 "You are right" designation:divergence')
    assert "3 of 3 passed: Adopt the report" in " ".join(changed.posts)
    assert "D-1 Adopt the report. 3 of 3 passed." in await reads(ben, "/decision list")
    assert "Replaced" not in await reads(ben, "/decision show D-1.2")
    assert "D-2 was not adopted, so it replaces nothing." in await reads(
        ana, "/decision supersede D-1 by:D-2"
    )


async def test_an_appeal_goes_on_when_somebody_else_accepts_the_answer(world: World) -> None:
    ana, ben, _, dan, eve = await declared(world, IETF, "rough consensus")
    for actor in (dan, eve):
        await does(actor, '/decision challenge D-1 "Wrong"')
    await does(ana, '/decision answer D-1 "It is right"')
    await does(dan, '/decision appeal D-1 "Ask others"')
    await does(eve, "/decision accept D-1")
    assert "Rough consensus, but appealed." in await reads(eve, "/decision list")
    await does(ben, '/decision rule D-1 confirmed "All were heard"')


async def test_new_rules_are_decided_by_votes_alone(world: World) -> None:
    ana, *others = await closed(world, IETF, ana="live", ben="live", cleo="live")
    await does(ana, "/group charter propose majority")
    for actor in others:
        assert any([(await actor.says(f"/vote P-2 {vote}")).ok for vote in ("yes", "agree")])
    assert (await world.passes(days=28)).outcome().startswith("Passed.")


async def test_a_meeting_has_decided_only_what_has_passed(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await does(ana, '/meet "Call" "in 1 hour"')
    await world.passes(hours=1)
    await does(ana, "/meeting come here", '/meeting decide "Plant trees"', '/meeting decide "Sell the hall"')
    assert "came. 2 proposals." in " ".join((await ana.says("/meeting take end")).posts)
    for actor in (ben, cleo):
        await does(actor, "/vote P-1 agree", "/vote P-2 agree")
    await does(dan, '/object P-2 "We need it"')
    await world.passes(days=10)
    decisions, _, agenda_items = (await reads(ben, "/meeting show M-1 text")).partition("Anything else")
    assert "Plant trees" in decisions
    assert "Sell the hall" not in decisions
    assert "Did not pass. 2 agreed, but 1 objection is open." in agenda_items


async def test_advice_elections_and_grades_have_words_of_their_own(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await does(
        ana,
        f'/poll open "Advise us" {PARTS} binding:no',
        '/poll open "Who speaks?" Ann, Bob, Cy method:ranked rule:scottish-stv seats:2',
        '/poll open "Grade them" parts:"Cables | Radio" method:score',
        '/poll open "Adopt both" parts:"One | Two"',
    )
    for actor, order in ((ben, "Ann, Bob"), (cleo, "Bob, Ann"), (dan, "Ann, Bob")):
        await does(
            actor, '/vote P-1 "yes 1, 3, no 2"', f"/vote P-2 {order}", "/vote P-3 1=4, 2=2", "/vote P-4 yes"
        )
    await world.passes(days=7)
    for short, expected in (
        ("P-1", "2 of 3 in favour. In favour: 1 and 3. Against: 2. This is advice."),
        ("P-2", "Elected: Ann and Bob."),
        ("P-3.1", "Average 4.0. 3 people graded it."),
        ("P-4", "Passed. Both parts."),
    ):
        assert expected in await reads(ben, f"/poll {short} minutes")
