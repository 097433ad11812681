"""Decisions: made by vote or determined by a facilitator, then challenged, appealed or superseded."""

from __future__ import annotations

from bot.errors import ErrorCode
from bot.models.interactions import Reply
from tests.support.harness import World, text_of
from tests.support.scenarios.consensus_group import GNSO, IETF, W3C, closed, declared, declares
from tests.support.scenarios.poll_group import entries, facts, four


def card(world: World) -> str:
    return text_of(Reply(world.card("P-1").blocks))


# Decided by vote


async def test_what_passes_is_a_decision_at_once(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    for actor in (ana, ben):
        await actor.says("/vote P-1 yes")
    await world.passes(days=7)
    assert "D-1 Adopt? Passed." in (await ben.says("/decision list")).text
    assert "The votes have decided" in (await declares(ana, "consensus")).text
    assert (await ben.says('/decision minority P-1 "Too soon"')).text == "Saved: “Too soon”"
    assert (await ana.says('/decision status D-1 under-way "With the editors"')).ok
    assert (await ana.says('/decision review P-1 "in 30 days"')).text == "Saved: review on Thu 7 Jan 2027."
    shown = (await ben.says("/decision show D-1")).text
    assert "Minority view from ben: Too soon" in shown
    assert "Follow-up: Under way\nWith the editors" in shown
    assert "Review: Thu 7 Jan 2027" in shown
    assert "The votes decided this." in (await ben.says('/decision challenge D-1 "No"')).text


async def test_what_fails_or_advises_is_none(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    await ana.says('/poll open "Advise?" binding:no')
    for line in ("/vote P-1 no", "/vote P-2 yes"):
        await ana.says(line)
    await world.passes(days=7)
    assert "There are no decisions yet." in (await ana.says("/decision list")).text


async def test_a_later_decision_replaces_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    for question in ("Adopt?", "Adopt the second draft?"):
        await ana.says(f'/poll open "{question}"')
    for number in (1, 2):
        for voter in (ana, ben):
            await voter.says(f"/vote P-{number} yes")
    await world.passes(days=7)
    assert (await ben.says("/decision supersede D-1 by:D-2")).why is ErrorCode.NOT_ALLOWED
    assert (await ana.says("/decision supersede D-2 by:D-1")).why is ErrorCode.MALFORMED
    assert (await ana.says("/decision supersede D-1 by:D-2")).ok
    assert "D-1 Adopt? Replaced by D-2." in (await ben.says("/decision list")).text
    assert (await ben.says('/decision minority D-1 "No"')).text == "D-2 has replaced this decision."


async def test_it_is_reviewed(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    for voter in (ana, ben):
        await voter.says("/vote P-1 yes")
    await world.passes(days=7)
    await ana.says('/decision review D-1 "in 10 days"')
    assert "Review" not in (await ana.whispers("/me")).text
    await world.passes(days=10)
    assert "Review this decision: Adopt?" in (await ana.whispers("/me")).text


# Determined by a facilitator


async def test_the_only_chair_may_declare_the_outcome_of_their_own_call(world: World) -> None:
    """RFC 2418, ripe-781, the GNSO and the W3C leave the determination to the chair."""
    for number, rules in enumerate((IETF, GNSO, W3C, "ripe-pdp")):
        name, channel = f"Group {number}", f"#group{number}"
        ana = world.person("ana")
        await ana.says(f'/group create "{name}"', channel)
        await ana.says("/member join government", channel)
        await ana.says(f"/group charter propose {rules}", channel)
        await ana.says('/poll open "Adopt?" closes:"in 28 days"', channel)
        yes = "live" if rules in (IETF, "ripe-pdp") else "agree"
        assert (await ana.says(f"/vote P-1 {yes}", channel)).ok
        response = await world.passes(days=28)
        posts = "".join(response.posts)
        assert "Passed" not in posts, (rules, posts)
        assert "Did not pass" not in posts, (rules, posts)
        outcome = "rough consensus" if yes == "live" else "consensus"
        response = await ana.says(f'/outcome P-1 "{outcome}" "Nobody is against it"', channel)
        assert response.ok, (rules, response.text)


async def test_elsewhere_a_neutral_facilitator_does(world: World) -> None:
    actors = await closed(world, "majority", ana="yes")
    ana, ben, cleo, dan, _ = actors
    await ana.says('/poll open "Rough?" method:rough-consensus')
    await dan.says('/object P-2 "No budget"')
    await ben.says("/object O-1 support")
    await world.passes(days=7)
    assert (
        "You asked the question. Only they can do it: cleo."
        in (await ana.says('/outcome P-2 consensus "Yes"')).text
    )
    assert "You supported an objection." in (await ben.says('/outcome P-2 consensus "Yes"')).text
    assert (await dan.says('/outcome P-2 consensus "Yes"')).why is ErrorCode.NOT_ALLOWED
    assert "Declare the outcome: Rough?" in (await cleo.whispers("/me")).text
    assert (await dan.says("/outcome")).text.startswith("Rough? waits for its outcome.\ncleo can declare it.")
    assert (await cleo.says('/outcome P-2 "no consensus" "One objection"')).ok


async def test_an_outcome_has_to_fit_votes_and_objections(world: World) -> None:
    ana, *_ = await closed(world, IETF, ben="live", dan='object reason:"No budget"')
    response = await declares(ana, "rough consensus")
    assert response.why is ErrorCode.MALFORMED
    assert "“Rough consensus” does not fit. An objection has no answer yet." in response.text
    assert "“sugar” is not an outcome here." in (await declares(ana, "sugar")).text
    assert await ana.wonders("decision determine", "designation", poll="P-1") == ["no rough consensus"]
    await ana.says('/object O-1 answer "Page 4" stays')
    assert (await declares(ana, "rough consensus")).ok
    assert "You have declared the outcome already." in (await declares(ana, "rough consensus")).text
    assert "D-1 Adopt? Rough consensus." in (await ana.says("/decision list")).text


async def test_who_supports_an_objection_and_keeps_silent_is_not_in_favour(world: World) -> None:
    """Silence counts as agreement under the GNSO charter, except from those who support an objection."""
    ana, *people = await closed(world, GNSO)
    await ana.says('/call "Again?" closes:"in 3 days"')
    await people[2].says('/object P-2 "No budget"')
    for actor in (people[0], people[1], people[3]):
        await actor.says("/object O-1 support")
    await world.passes(days=3)
    response = await ana.says('/outcome P-2 consensus "Nobody else said anything"')
    assert "No more are for it than against it." in response.text


async def test_a_hum_on_several_answers_ends_in_one_of_them(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(f"/group charter propose {IETF}")
    await ana.says('/poll "Which encoding?" CBOR, JSON method:hum closes:"in 14 days"')
    for actor in (ana, ben):
        assert (await actor.says("/vote P-1 loud none")).ok
    await world.passes(days=14)
    response = await ana.says('/outcome P-1 "rough consensus" "It is smaller."')
    assert response.text.startswith("What does it mean?"), response.text
    assert (await ana.presses("CBOR")).ok
    assert "Rough consensus for CBOR. Declared by ana." in card(world)
    assert "D-1 Which encoding? Rough consensus for CBOR." in (await ben.says("/decision list")).text
    assert (await facts(world, "decision.determined"))[0]["answers"] == ["CBOR"]


async def test_an_outcome_says_if_the_proposal_is_adopted(world: World) -> None:
    ana, *_ = await closed(world, W3C, ana="agree", ben="agree", dan='object reason:"No budget"')
    assert await ana.wonders("decision determine", "means", poll="P-1") == ["adopted", "not adopted"]
    assert (await declares(ana, "dissent")).text.startswith("What does it mean?")
    assert (await declares(ana, "dissent", "perhaps")).text.startswith("What does it mean?")
    assert (await declares(ana, "dissent", "adopted")).ok
    assert "Adopted, with dissent. Declared by ana." in card(world)
    await world.person("dan").says('/decision challenge D-1 "Money"')
    response = await ana.says('/decision answer D-1 "You are right" means:"not adopted"')
    assert response.text.startswith("Changed: Not adopted (Dissent).")
    assert [entry["adopted"] for entry in await facts(world, "decision.answered")] == ["no"]


async def test_a_casting_vote_is_a_declared_outcome(world: World) -> None:
    """Debian's rule leaves a tie to the holder of the casting vote."""
    actors = await four(world)
    ana = actors[0]
    await ana.says('/poll open "Where?" options:"Lima | Nairobi | Neither" method:ranked rule:debian')
    for actor, order in zip(actors, ("1>2>3", "2>1>3") * 2, strict=True):
        assert (await actor.says(f"/poll vote P-1 {order}")).ok
    await world.passes(days=7)
    assert "Tie. Lima, Nairobi. ana decides by Tue 15 Dec" in card(world)
    assert "Lima and Nairobi tie. You have the casting vote." in (await ana.says("/inbox")).text
    response = await ana.says('/outcome P-1 Nairobi "We were in Lima last year"')
    assert response.ok, response.text
    assert "Nairobi. Declared by ana." in card(world)


# Challenges and appeals


async def test_the_whole_way_of_the_ietf(world: World) -> None:
    """One member can appeal from the chairs to the area director, the IESG and the IAB."""
    ana, ben, cleo, dan, eve = await declared(world, IETF, "rough consensus")
    assert "Challenge the outcome first." in (await dan.says('/decision appeal D-1 "No"')).text
    response = await dan.says('/decision challenge D-1 "Page 4 names no money"')
    assert response.text == "Challenged. ana is asked to answer by Tue 5 Jan 2027, 09:00."
    assert "ana answers this challenge." in (await ben.says('/decision answer D-1 "Yes"')).text
    await world.restarts()
    assert (await ana.says('/decision answer D-1 "It names the fund"')).ok
    for body in ("The area director", "The IESG", "The IAB"):
        response = await dan.says('/decision appeal D-1 "Find the money first"')
        assert response.text.startswith(f"Appealed. {body} decides by"), response.text
        for actor in (ana, dan, eve):
            assert (await actor.says('/decision rule D-1 confirmed "Yes"')).why is ErrorCode.NOT_ALLOWED
        assert (await cleo.says(f'/decision rule D-1 confirmed "{body} finds no error"')).ok
    assert "There is no further appeal." in (await dan.says('/decision appeal D-1 "No"')).text
    assert (await entries(world, "D-1")).count("decision.ruled") == 3
    assert "fit together" in (await eve.says("/record verify")).text


async def test_too_late_names_the_rule(world: World) -> None:
    _, _, _, dan, _ = await declared(world, IETF, "rough consensus")
    await world.passes(days=100)
    response = await dan.says('/decision challenge D-1 "Page 4 names no money"')
    assert response.why is ErrorCode.CONFLICT
    assert response.text == (
        "Too late: this was possible until Mon 1 Mar, 09:00"
        " (RFC 2026 section 6.5.4: within two months of public knowledge)."
    )


async def test_the_answer_can_be_another_outcome(world: World) -> None:
    ana, _, _, dan, _ = await declared(world, GNSO, "consensus")
    await dan.says('/decision challenge D-1 "One of five is many"')
    assert "Consensus, but challenged." in (await ana.says("/digest now")).text
    response = await ana.says('/decision answer D-1 "Right" designation:"strong support" means:adopted')
    new_outcome = "Adopted (Strong support but significant opposition)"
    assert response.text == f"Changed: {new_outcome}. dan can accept or appeal."
    assert f"{new_outcome}. Changed after a challenge." in card(world)
    assert "Right" in (await world.person("eve").says("/poll P-1")).text
    assert "ana changed the outcome: Adopt?\nRight" in (await dan.whispers("/me")).text
    assert (await dan.says("/decision accept D-1")).text == "Accepted. Thank you."
    assert "No answer waits for you here." in (await dan.says("/decision accept D-1")).text
    assert "Challenge the outcome first." in (await dan.says("/decision appeal D-1")).text, (
        "before the window"
    )


async def test_an_appeal_in_the_gnso_needs_support(world: World) -> None:
    ana, ben, cleo, dan, eve = await declared(world, GNSO, "consensus")
    await dan.says('/decision challenge D-1 "Money"')
    await ana.says('/decision answer D-1 "Enough"')
    response = await dan.says('/decision appeal D-1 "Not enough"')
    assert response.text == "Appealed. 2 more members have to support it."
    assert "dan appeals. 1 of 3 supporters." in card(world)
    assert "No appeal waits" in (await cleo.says('/decision rule D-1 confirmed "Early"')).text
    assert (await eve.says("/decision sign D-1")).text == "2 of 3 supporters."
    assert (await ana.says("/decision sign D-1")).why is ErrorCode.NOT_ALLOWED
    await ben.says("/decision sign D-1")
    assert "The liaison of the chartering organization decides by" in card(world)
    assert (await cleo.says('/decision rule D-1 set-aside "Say why the fund is enough"')).ok
    assert "Set aside on appeal." in card(world)
    assert await facts(world, "decision.ruled") == [{"disposition": "set-aside", "appeal_until": ""}]
    assert (await declares(ana, "divergence")).ok, "it can be declared anew"


async def test_an_appeal_without_enough_support_lapses(world: World) -> None:
    ana, _, _, dan, eve = await declared(world, GNSO, "consensus", "challenge=7 days")
    await dan.says('/decision challenge D-1 "Money"')
    await ana.says('/decision answer D-1 "Enough"')
    await dan.says('/decision appeal D-1 "No"')
    await world.passes(days=7)
    assert "Consensus. Kept after a challenge." in card(world)
    assert "No appeal needs support here." in (await eve.says("/decision sign D-1")).text


async def test_a_challenge_that_nobody_answers_goes_on(world: World) -> None:
    _, ben, _, dan, _ = await declared(world, W3C, "dissent", means="adopted")
    await dan.says('/decision challenge D-1 "Money"')
    assert "ana has until" in (await dan.says('/decision appeal D-1 "Now"')).text
    await world.passes(days=7)
    assert "Nobody answered your challenge: Adopt?" in (await dan.whispers("/me")).text
    assert (await dan.says('/decision appeal D-1 "Silence"')).ok
    assert "dan appeals: Adopt?" in (await ben.whispers("/me")).text


async def test_nobody_decides_an_appeal_against_their_own_answer(world: World) -> None:
    _, _, cleo, dan, _ = await declared(world, IETF, "rough consensus")
    await dan.says('/decision challenge D-1 "Money"')
    await world.passes(days=7)
    assert (await cleo.says('/decision answer D-1 "ana is late. It stays."')).ok
    await dan.says('/decision appeal D-1 "Still"')
    assert (await cleo.says('/decision rule D-1 confirmed "Yes"')).why is ErrorCode.NOT_ALLOWED


async def test_who_erases_everything_leaves_a_challenge_without_name_and_words(world: World) -> None:
    _, _, _, dan, eve = await declared(world, IETF, "rough consensus")
    await dan.says('/decision challenge D-1 "Money"')
    assert (await dan.whispers("/privacy erase sure:yes")).ok
    assert "participant 4 challenges it" in card(world)
    shown = (await eve.says("/decision show D-1")).text
    assert "(the text was erased)" in shown
    assert "Money" not in shown


async def test_an_appeal_goes_on_where_no_facilitator_is_neutral(world: World) -> None:
    ana, _, cleo, dan = await four(world)
    await ana.says("/group charter propose ietf-rough-consensus")
    await ana.says('/poll "Publish?" closes:"in 14 days"')
    await dan.says("/vote P-1 live")
    await world.passes(days=14)
    await ana.says('/outcome P-1 rough "Nobody objects."')
    await cleo.says('/outcome P-1 challenge "It has no author."')
    await ana.says('/decision answer D-1 "It has one."')
    response = await cleo.says('/outcome P-1 appeal "Wait."')
    assert "The area director decides by" in response.text
    assert "No facilitator is neutral, so ana can appoint one." in response.text
    assert "Appoint facilitator" in (await ana.says("/inbox")).text
    await world.passes(days=8)
    assert "Nobody has decided your appeal: Publish?" in (await cleo.says("/inbox")).text
    assert "The IESG decides by" in (await cleo.says('/outcome P-1 appeal "Wait."')).text
    await ana.says("/member role @dan facilitator")
    assert (await dan.says('/decision rule D-1 confirmed "The IESG agrees."')).ok
    minutes = (await ana.says("/poll P-1 minutes")).text
    assert "Rough consensus. Confirmed on appeal." in minutes
