"""Decisions: made by vote or determined by a facilitator, then challenged, appealed or superseded."""

import pytest

from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from tests.support.harness import World, format_response
from tests.support.scenarios.consensus_group import (
    GNSO,
    IETF,
    W3C,
    create_closed_poll,
    create_determined_decision,
    determine_outcome,
)
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds


def read_poll_card(world: World) -> str:
    return format_response(Reply(world.get_message("P-1").blocks))


# Decided by vote


async def test_passed_poll_becomes_a_decision_immediately(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    for actor in (ana, ben):
        await actor.send("/vote P-1 yes")
    await world.advance(days=7)
    assert "D-1 Adopt? Passed by vote" in (await ben.send("/decision list")).text
    assert "nobody determines its outcome" in (await determine_outcome(ana, "consensus", expect="refusal")).text
    assert (await ben.send('/decision minority P-1 "Too soon"')).text == "Your minority view has been recorded."
    shown = (await ben.send("/decision show D-1")).text
    assert "Minority view from ben: Too soon" in shown
    assert (
        "This decision was made by vote and cannot be challenged."
        in (await ben.send('/decision challenge D-1 "No"', expect="refusal")).text
    )


async def test_failed_or_non_binding_poll_creates_no_decision(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    await ana.send('/poll open "Advise?" binding:no')
    for line in ("/vote P-1 no", "/vote P-2 yes"):
        await ana.send(line)
    await world.advance(days=7)
    assert "There are no decisions yet." in (await ana.send("/decision list")).text


async def test_later_decision_can_supersede_an_earlier_one(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for question in ("Adopt?", "Adopt the second draft?"):
        await ana.send(f'/poll open "{question}"')
    for number in (1, 2):
        for voter in (ana, ben):
            await voter.send(f"/vote P-{number} yes")
    await world.advance(days=7)
    assert (await ben.send("/decision supersede D-1 by:D-2", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await ana.send("/decision supersede D-2 by:D-1", expect="refusal")).error_code is ErrorCode.MALFORMED
    await ana.send("/decision supersede D-1 by:D-2")
    assert "D-1 Adopt? Superseded by D-2." in (await ben.send("/decision list")).text
    assert (
        await ben.send('/decision minority D-1 "No"', expect="refusal")
    ).text == "This decision has been superseded by D-2."


# Determined by a facilitator


@pytest.mark.slow
async def test_sole_chair_can_determine_the_outcome_of_their_own_call(world: World) -> None:
    """RFC 2418, ripe-781, the GNSO and the W3C leave the determination to the chair."""
    for number, rules in enumerate((IETF, GNSO, W3C, "ripe-pdp")):
        name, channel = f"Group {number}", f"#group{number}"
        ana = world.get_actor("ana")
        await ana.send(f'/group create "{name}"', channel)
        await ana.send("/member join government", channel)
        await ana.send(f"/charter propose {rules}", channel)
        await ana.send('/poll open "Adopt?" closes:"in 28 days"', channel)
        yes = "live" if rules in (IETF, "ripe-pdp") else "agree"
        await ana.send(f"/vote P-1 {yes}", channel)
        response = await world.advance(days=28)
        posts = "".join(response.posts)
        assert "Passed" not in posts, (rules, posts)
        assert "Rejected" not in posts, (rules, posts)
        outcome = "rough consensus" if yes == "live" else "consensus"
        await ana.send(f'/outcome P-1 "{outcome}" "Nobody is against it"', channel)


async def test_other_charters_require_a_neutral_facilitator(world: World) -> None:
    actors = await create_closed_poll(world, "majority", ana="yes")
    ana, ben, cleo, dan, _ = actors
    await ana.send('/poll open "Rough?" method:rough-consensus')
    await dan.send('/object P-2 "No budget"')
    await ben.send("/object O-1 support confirmed:yes")
    await world.advance(days=7)
    assert (
        "You proposed this poll. Only cleo can determine the outcome."
        in (await ana.send('/outcome P-2 consensus "Yes"', expect="refusal")).text
    )
    assert "You have supported an objection." in (await ben.send('/outcome P-2 consensus "Yes"', expect="refusal")).text
    assert (await dan.send('/outcome P-2 consensus "Yes"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "Rough?\nDetermine the outcome" in (await cleo.send_dm("/inbox")).text
    assert (await dan.send("/outcome")).text.startswith(
        "Rough?\nThe outcome has not been determined yet.\ncleo can determine the outcome."
    )
    await cleo.send('/outcome P-2 "no consensus" "One objection"')


async def test_outcome_must_be_consistent_with_votes_and_objections(world: World) -> None:
    ana, *_ = await create_closed_poll(world, IETF, ben="live", dan='object reason:"No budget"')
    response = await determine_outcome(ana, "rough consensus", expect="refusal")
    assert response.error_code is ErrorCode.MALFORMED
    assert (
        "The outcome cannot be recorded as “Rough consensus”. An objection is still awaiting a response."
        in response.text
    )
    assert (
        "“sugar” is not a valid outcome for this poll."
        in (await determine_outcome(ana, "sugar", expect="refusal")).text
    )
    assert await ana.autocomplete("decision determine", "designation", poll="P-1") == ["no rough consensus"]
    await ana.send('/objection respond O-1 "Page 4" unchanged')
    await determine_outcome(ana, "rough consensus")
    assert (
        "You have already determined the outcome."
        in (await determine_outcome(ana, "rough consensus", expect="refusal")).text
    )
    assert "D-1 Adopt? Rough consensus, as determined by ana." in (await ana.send("/decision list")).text


async def test_silent_supporter_of_an_objection_does_not_count_as_in_favor(world: World) -> None:
    """Silence counts as agreement under the GNSO charter, except from those who support an objection."""
    ana, *people = await create_closed_poll(world, GNSO)
    await ana.send('/call "Again?" closes:"in 3 days"')
    await people[2].send('/object P-2 "No budget"')
    for actor in (people[0], people[1], people[3]):
        await actor.send("/object O-1 support confirmed:yes")
    await world.advance(days=3)
    response = await ana.send('/outcome P-2 consensus "Nobody else said anything"', expect="refusal")
    assert "The votes in favour do not outnumber the votes against." in response.text


async def test_outcome_of_a_poll_with_several_options_names_one(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/charter propose {IETF} overrides:"methods=rough-consensus, choice"')
    await ana.send('/poll "Which encoding?" CBOR, JSON closes:"in 14 days"')
    for actor in (ana, ben):
        await actor.send("/vote P-1 CBOR")
    await world.advance(days=14)
    response = await ana.send('/outcome P-1 "rough consensus" "It is smaller."', expect="refusal")
    assert response.text.startswith("Effect of the outcome"), response.text
    await ana.click("CBOR")
    assert "Rough consensus for CBOR. Determined by ana." in read_poll_card(world)
    assert (
        "D-1 Which encoding? Rough consensus for CBOR, as determined by ana." in (await ben.send("/decision list")).text
    )
    assert (await list_audit_facts(world, "decision.determined"))[0]["options"] == ["CBOR"]


async def test_ambiguous_designation_must_say_whether_the_proposal_is_adopted(world: World) -> None:
    ana, *_ = await create_closed_poll(world, W3C, ana="agree", ben="agree", dan='object reason:"No budget"')
    assert await ana.autocomplete("decision determine", "effect", poll="P-1") == ["adopted", "not adopted"]
    assert (await determine_outcome(ana, "dissent", expect="refusal")).text.startswith("Effect of the outcome")
    assert (await determine_outcome(ana, "dissent", "perhaps", expect="refusal")).text.startswith(
        "Effect of the outcome"
    )
    await determine_outcome(ana, "dissent", "adopted")
    assert "Adopted, with dissent. Determined by ana." in read_poll_card(world)
    await world.get_actor("dan").send('/decision challenge D-1 "Money"')
    response = await ana.send('/decision respond D-1 "You are right" effect:"not adopted"')
    assert response.text.startswith("Outcome changed: Not adopted (Dissent).")
    assert [entry["adopted"] for entry in await list_audit_facts(world, "decision.challenge_answered")] == ["no"]


# Challenges and appeals


@pytest.mark.postgres
@pytest.mark.all_modules
async def test_ietf_appeal_goes_through_every_stage(world: World) -> None:
    """One member can appeal from the chairs to the area director, the IESG and the IAB."""
    ana, ben, cleo, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    assert (
        "First select “Challenge” on the decision, then appeal if you disagree with the response."
        in (await dan.send('/decision appeal D-1 "No"', expect="refusal")).text
    )
    response = await dan.send('/decision challenge D-1 "Page 4 names no money"')
    assert response.text == ("Challenge submitted. Response due by Tue 5 Jan 2027, 09:00. ana will be notified.")
    assert (
        "ana is responsible for responding to this challenge."
        in (await ben.send('/decision respond D-1 "Yes"', expect="refusal")).text
    )
    await world.restart()
    await ana.send('/decision respond D-1 "It names the fund"')
    for body in ("The area director", "The IESG", "The IAB"):
        response = await dan.send('/decision appeal D-1 "Find the money first"')
        assert response.text.startswith(f"Your appeal has been submitted. {body} will rule on it by"), response.text
        for actor in (ana, dan, eve):
            assert (
                await actor.send('/appeal decide D-1 confirmed "Yes"', expect="refusal")
            ).error_code is ErrorCode.NOT_ALLOWED
        await cleo.send(f'/appeal decide D-1 confirmed "{body} finds no error"')
    assert "No further appeal is possible." in (await dan.send('/decision appeal D-1 "No"', expect="refusal")).text
    assert (await list_audit_kinds(world, "D-1")).count("decision.appeal_decided") == 3
    assert "The audit log is intact (all 28 entries checked)" in (await eve.send("/audit verify")).text


@pytest.mark.slow
async def test_late_challenge_error_cites_the_rule(world: World) -> None:
    _, _, _, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await world.advance(days=100)
    response = await dan.send('/decision challenge D-1 "Page 4 names no money"', expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert response.text == (
        "The deadline for a challenge or appeal was Mon 1 Mar, 09:00 and has now passed (RFC 2026 section"
        " 6.5.4: within two months of public knowledge)."
    )


async def test_response_to_a_challenge_can_change_the_outcome(world: World) -> None:
    ana, _, _, dan, _ = await create_determined_decision(world, GNSO, "consensus")
    await dan.send('/decision challenge D-1 "One of five is many"')
    assert "Consensus (challenged)." in (await ana.send("/digest show")).text
    response = await ana.send('/decision respond D-1 "Right" designation:"strong support" effect:adopted')
    new_outcome = "Adopted (Strong support but significant opposition)"
    assert response.text.startswith(f"Outcome changed: {new_outcome}. dan will be notified.")
    assert f"{new_outcome}. The outcome was changed after a challenge." in read_poll_card(world)
    assert "Right" in (await world.get_actor("eve").send("/poll P-1")).text
    assert "ana has changed the outcome.\n  Right" in (await dan.send_dm("/inbox")).text
    assert (await dan.send("/decision accept D-1")).text == "You have accepted the response to your challenge."
    assert (
        "You have no challenge with a response that is waiting for you to accept it."
        in (await dan.send("/decision accept D-1", expect="refusal")).text
    )
    assert (
        "You have accepted the response to your challenge, so you can no longer appeal."
        in (await dan.send("/decision appeal D-1", expect="refusal")).text
    ), "before the window"


async def test_gnso_appeal_needs_support(world: World) -> None:
    ana, ben, cleo, dan, eve = await create_determined_decision(world, GNSO, "consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    response = await dan.send('/decision appeal D-1 "Not enough"')
    assert response.text == "Your appeal has been submitted. The appeal needs the support of 2 more members."
    assert "dan has appealed. 1 of the 3 required supporters so far." in read_poll_card(world)
    assert (
        "No appeal against this decision is awaiting"
        in (await cleo.send('/appeal decide D-1 confirmed "Early"', expect="refusal")).text
    )
    assert (await eve.send("/appeal support D-1")).text == "2 of the 3 required supporters so far."
    assert (await ana.send("/appeal support D-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.send("/appeal support D-1")
    assert "The liaison of the chartering organization will decide by" in read_poll_card(world)
    await cleo.send('/appeal decide D-1 set-aside "Say why the fund is enough"')
    assert "Overturned on appeal." in read_poll_card(world)
    assert await list_audit_facts(world, "decision.appeal_decided") == [
        {"disposition": "set-aside", "appeal_until": ""}
    ]
    await determine_outcome(ana, "divergence")  # It can be declared anew.


async def test_appeal_without_enough_support_lapses(world: World) -> None:
    ana, _, _, dan, eve = await create_determined_decision(world, GNSO, "consensus", "challenge_period=7 days")
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    await dan.send('/decision appeal D-1 "No"')
    await world.advance(days=7)
    assert "Consensus. The outcome was challenged but remains unchanged." in read_poll_card(world)
    assert "lack of support" in (await dan.send_dm("/inbox")).text
    assert (
        "No appeal against this decision is currently seeking support."
        in (await eve.send("/appeal support D-1", expect="refusal")).text
    )


async def test_unanswered_challenge_can_be_appealed_after_the_deadline(world: World) -> None:
    _, ben, _, dan, _ = await create_determined_decision(world, W3C, "dissent", effect="adopted")
    await dan.send('/decision challenge D-1 "Money"')
    assert "ana has until" in (await dan.send('/decision appeal D-1 "Now"', expect="refusal")).text
    await world.advance(days=7)
    assert "The response to your challenge is overdue" in (await dan.send_dm("/inbox")).text
    await dan.send('/decision appeal D-1 "Silence"')
    assert "dan has submitted an appeal" in (await ben.send_dm("/inbox")).text


async def test_nobody_can_decide_an_appeal_against_their_own_response(world: World) -> None:
    _, _, cleo, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await world.advance(days=7)
    await cleo.send('/decision respond D-1 "ana is late. It stays."')
    await dan.send('/decision appeal D-1 "Still"')
    assert (await cleo.send('/appeal decide D-1 confirmed "Yes"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_erasure_removes_the_name_and_text_from_a_challenge(world: World) -> None:
    _, _, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await dan.send_dm("/privacy erase confirmed:yes")
    assert "participant 4 has challenged this outcome" in read_poll_card(world)
    shown = (await eve.send("/decision show D-1")).text
    assert "(text erased)" in shown
    assert "Money" not in shown


@pytest.mark.slow
async def test_appeal_proceeds_when_no_facilitator_is_neutral(world: World) -> None:
    ana, _, cleo, dan = await create_group(world)
    await ana.send("/charter propose ietf-rough-consensus")
    await ana.send('/poll "Publish?" closes:"in 14 days"')
    await dan.send("/vote P-1 live")
    await world.advance(days=14)
    await ana.send('/outcome P-1 rough "Nobody objects."')
    await cleo.send('/outcome P-1 challenge "It has no author."')
    await ana.send('/decision respond D-1 "It has one."')
    response = await cleo.send('/outcome P-1 appeal "Wait."')
    assert "The area director will rule on it by" in response.text
    assert "No neutral facilitator is available, but ana can appoint one." in response.text
    assert "Appoint facilitator" in (await ana.send("/inbox")).text
    await world.advance(days=8)
    assert "The ruling on your appeal is overdue" in (await cleo.send("/inbox")).text
    assert "The IESG will rule on it by" in (await cleo.send('/outcome P-1 appeal "Wait."')).text
    await ana.send("/member role @dan facilitator")
    await dan.send('/appeal decide D-1 confirmed "The IESG agrees."')
    minutes = (await ana.send("/poll P-1 minutes")).text
    assert "Rough consensus. The outcome was upheld on appeal." in minutes


async def test_other_facilitators_are_asked_when_an_outcome_is_overdue(world: World) -> None:
    ana, *_ = await create_group(world, charter=IETF)
    await ana.send("/member role @ben facilitator")
    await ana.send('/poll open "Adopt?" closes:"in 14 days"')
    await world.advance(days=21, minutes=-1)

    overdue = await world.advance(days=2)

    assert any("Determine the outcome" in text for text in overdue.list_dms("ben"))


async def test_facilitator_appointed_after_the_poll_is_asked_when_its_outcome_is_overdue(world: World) -> None:
    ana, *_ = await create_group(world, charter=IETF)
    await ana.send('/poll open "Adopt?" closes:"in 14 days"')
    await world.advance(days=15)
    await ana.send("/member role @ben facilitator")
    await world.advance(days=6, minutes=-1)

    overdue = await world.advance(days=2)

    assert any("Determine the outcome" in text for text in overdue.list_dms("ben"))


@pytest.mark.slow
async def test_deleting_a_minority_view_does_not_make_an_old_result_news(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for number, question in enumerate(("Adopt?", "Take the second draft?"), 1):
        await ana.send(f'/poll open "{question}"')
        for voter in (ana, ben):
            await voter.send(f"/vote P-{number} yes")
    await world.advance(days=7)
    await ben.send('/decision minority D-1 "Too soon"')
    await ana.send("/decision supersede D-1 by:D-2")
    await world.advance(days=70)
    await ben.send('/action add "Book the hall" who:@ana')
    await world.advance(days=7)

    await ben.send("/minority delete D-1 confirmed:yes")

    results = (await ben.send('/action add "Print it" who:@ana'), await world.advance(days=1))
    messages = "".join(text for result in results for text in result.list_dms("ana"))
    assert "Print it" in messages
    assert "Superseded by D-2" not in messages + (await ana.send("/digest")).text
