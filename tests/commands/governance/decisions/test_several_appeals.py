"""Several members dispute one outcome: they share a stage, its supporters and its ruling."""

import pytest

from tests.support.database.verification import assert_verified
from tests.support.harness import START, Actor, World
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.consensus_group import (
    GNSO,
    IETF,
    create_closed_poll,
    create_determined_decision,
    determine_outcome,
)
from tests.support.scenarios.groups import create_group


async def challenge_twice(world: World, rules: str = IETF, outcome: str = "rough consensus") -> list[Actor]:
    """Let Dan and Eve challenge Ana's outcome, which she maintains. Ben and Cleo are neutral facilitators."""
    actors = await create_determined_decision(world, rules, outcome)
    ana, _, _, dan, eve = actors
    await dan.send('/decision challenge D-1 "No money"')
    await eve.send('/decision challenge D-1 "No time"')
    inbox = (await ana.send_dm("/inbox")).text
    assert all(part in inbox for part in ("dan wrote: “No money”", "eve wrote: “No time”", "Maintain outcome")), inbox
    await ana.send('/decision respond D-1 "It stands"')
    return actors


async def appeal(actor: Actor, reason: str = "Think again") -> str:
    return (await actor.send(f'/decision appeal D-1 "{reason}"')).text


@pytest.mark.slow
@pytest.mark.parametrize("ruling", ["confirmed", "set-aside"])
async def test_second_appeal_joins_the_first_and_gets_its_ruling(world: World, ruling: str) -> None:
    _, _, cleo, dan, eve = await challenge_twice(world)
    first = await appeal(dan, "Find the money")
    await world.advance(days=2)
    assert (await appeal(eve, "Find the time")).split(". ")[1] == first.split(". ")[1]

    for view in (await cleo.send_dm("/inbox"), await cleo.send("/appeal decide D-1", expect="any")):
        assert "dan wrote: “Find the money”" in view.text
        assert "eve wrote: “Find the time”" in view.text
    receipt = await cleo.send(f'/appeal decide D-1 {ruling} "The fund is named"')
    later = await world.advance(days=1)

    for name in ("dan", "eve"):
        assert any("The fund is named" in text for text in (*receipt.list_dms(name), *later.list_dms(name))), name
    assert "No appeal" in (await cleo.send('/appeal decide D-1 confirmed "Again"', expect="refusal")).text


async def test_both_appellants_go_through_every_stage_together(world: World) -> None:
    _, _, cleo, dan, eve = await challenge_twice(world)
    for body in ("The area director", "The IESG", "The IAB"):
        for appellant in (dan, eve):
            assert f"{body} will rule" in await appeal(appellant)
        await cleo.send('/appeal decide D-1 confirmed "No error"')
    for appellant in (dan, eve):
        assert "No further appeal" in (await appellant.send('/decision appeal D-1 "No"', expect="refusal")).text


async def test_late_stage_is_used_up_for_everybody_once_somebody_has_passed_it(world: World) -> None:
    _, _, cleo, dan, eve = await challenge_twice(world)
    await appeal(dan)
    await appeal(eve)
    await world.advance(days=8)
    assert "The IESG will rule" in await appeal(dan)
    assert "The IESG will rule" in await appeal(eve)
    await cleo.send('/appeal decide D-1 confirmed "No error"')
    assert "The IAB will rule" in await appeal(eve)


async def test_appellants_count_as_each_others_supporters(world: World) -> None:
    _, ben, cleo, dan, eve = await challenge_twice(world, GNSO, "consensus")
    assert "2 more members" in await appeal(dan)
    await eve.send("/appeal support D-1")
    assert "1 more member." in await appeal(eve), "she counts once"
    await dan.send("/appeal support D-1", expect="refusal")
    assert (await ben.send("/appeal support D-1")).text.startswith("3 of the 3")
    assert "2 members have appealed" in (await cleo.send_dm("/inbox")).text


async def test_appeal_needs_no_supporters_at_a_stage_that_is_open(world: World) -> None:
    _, ben, cleo, dan, eve = await challenge_twice(world, GNSO, "consensus")
    await appeal(dan)
    for supporter in (ben, cleo):
        await supporter.send("/appeal support D-1")
    assert "will rule on it by" in await appeal(eve)


async def test_changed_outcome_starts_at_the_first_stage(world: World) -> None:
    ana, ben, cleo, dan, eve = await challenge_twice(world)
    await eve.send("/decision accept D-1")
    await appeal(dan)
    await cleo.send('/appeal decide D-1 confirmed "No error"')
    await ben.send('/decision challenge D-1 "New facts"')
    await ana.send('/decision respond D-1 "Right" designation:"no rough consensus"')

    assert "The outcome was changed after a challenge." in (await ana.send("/poll show P-1")).text
    await eve.send('/decision challenge D-1 "I accepted the other outcome"')
    assert "The area director will rule" in await appeal(dan)


async def test_outcome_that_is_set_aside_is_announced_and_asked_for_again(world: World) -> None:
    ana, _, cleo, dan, _ = await challenge_twice(world)
    await appeal(dan)
    ruling = await cleo.send('/appeal decide D-1 set-aside "Say why"')
    later = await world.advance(days=1)

    assert "Overturned on appeal" in "".join((*ruling.posts, *later.posts))
    assert any("Determine the outcome by" in text for text in (*ruling.list_dms("ana"), *later.list_dms("ana")))
    assert any("Say why" in text for text in (*ruling.list_dms("eve"), *later.list_dms("eve"))), "her dispute ended too"
    assert "Overturned on appeal" in (await dan.send("/decision list")).text
    await determine_outcome(ana, "no rough consensus")
    assert "Determine the outcome" not in (await ana.send_dm("/inbox")).text


async def test_invited_facilitator_is_asked_to_accept_before_she_rules(pooled_database_url: str) -> None:
    async with open_chat_and_email_world(pooled_database_url, START) as tea:
        _, _, _, dan, _ = await challenge_twice(tea.world)
        await appeal(dan)
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "nuru", accepts=False)
        await tea.send("ana", "/member role @nuru facilitator")

        refusal = await tea.send("nuru", "/appeal decide D-1", expect="refusal")
        assert refusal.text.startswith("Accept your invitation")
        await tea.accept("nuru")
        await tea.send("nuru", '/appeal decide D-1 confirmed "No error"')


async def test_decision_that_adopted_the_present_rules_cannot_be_superseded(world: World) -> None:
    ana, *others = await create_group(world)

    async def decide(line: str, poll: str) -> None:
        await ana.send(line)
        for voter in (ana, *others):
            await voter.send(f"/vote {poll} yes")
        await world.advance(days=15)

    await decide('/poll open "Meet in May?"', "P-1")
    await decide('/charter propose majority overrides:"default_duration=5 days"', "P-2")
    await decide('/poll open "Meet in June?"', "P-3")
    assert "present decision rules" in (await ana.send("/decision supersede D-2 by:D-3", expect="refusal")).text
    await decide('/charter propose majority overrides:"default_duration=6 days"', "P-4")
    await ana.send("/decision supersede D-2 by:D-4")


async def test_member_can_challenge_while_another_appeals(world: World) -> None:
    ana, ben, cleo, dan, _ = await challenge_twice(world)
    await appeal(dan)
    assert "First select" in (await ben.send('/decision appeal D-1 "Me too"', expect="refusal")).text
    await ben.send('/decision challenge D-1 "New facts"')
    await ana.send('/decision respond D-1 "They are old"')
    assert "(under appeal)" in (await ana.send("/poll P-1")).text
    assert "The area director will rule" in await appeal(ben)
    assert "2 members have appealed" in (await cleo.send_dm("/inbox")).text


async def test_changed_outcome_answers_the_appeals_against_the_old_one(world: World) -> None:
    ana, ben, cleo, dan, _ = await challenge_twice(world)
    await appeal(dan)
    await cleo.send('/appeal decide D-1 confirmed "No error"')
    await appeal(dan)
    await ben.send('/decision challenge D-1 "New facts"')
    await ana.send('/decision respond D-1 "Right" designation:"no rough consensus"')

    assert "ana has changed the outcome." in (await dan.send_dm("/inbox")).text
    assert "No appeal" in (await cleo.send('/appeal decide D-1 confirmed "Again"', expect="refusal")).text
    assert "The area director will rule" in await appeal(dan)


async def test_chair_cannot_end_an_appeal_by_renaming_her_outcome(world: World) -> None:
    ana, ben, cleo, dan, _ = await challenge_twice(world, GNSO, "consensus")
    await appeal(dan)
    await ben.send('/decision challenge D-1 "It was less than that"')
    await ana.send(
        '/decision respond D-1 "Right" designation:"strong support but significant opposition" effect:adopted'
    )
    assert "(under appeal)" in (await cleo.send("/poll P-1")).text


async def test_changed_outcome_can_be_challenged_for_a_whole_period(world: World) -> None:
    ana, _, cleo, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await world.advance(days=61)
    await dan.send('/decision challenge D-1 "No money"')
    await world.advance(days=3)
    assert "has now passed" in (await eve.send('/decision appeal D-1 "Late"', expect="refusal")).text
    changed = await ana.send('/decision respond D-1 "Right" designation:"no rough consensus"')
    assert "can be challenged until Tue 4 May" in changed.get_poll_outcome()

    await world.advance(days=61)
    await eve.send('/decision challenge D-1 "There was consensus"')
    await world.advance(days=2)
    await cleo.send('/decision challenge D-1 "Late"', expect="refusal")
    await assert_verified(world)


async def test_appellant_is_told_the_ruling_and_can_go_on_from_there(world: World) -> None:
    _, _, cleo, dan, _ = await challenge_twice(world)
    await appeal(dan)
    await cleo.send('/appeal decide D-1 confirmed "No error"')
    assert "has been confirmed. You can appeal to the next level until" in (await dan.send_dm("/inbox")).text
    await dan.click("Appeal", expect="prompt")
    assert "The IESG will rule" in await appeal(dan)
    assert "You can appeal" not in (await dan.send_dm("/inbox")).text


async def test_changed_outcome_is_credited_to_whoever_changed_it(world: World) -> None:
    ana, _, cleo, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "No money"')
    await world.advance(days=15)
    await cleo.send('/decision respond D-1 "Right" designation:"no rough consensus"')
    assert "as determined by cleo" in (await ana.send("/decision list")).text


@pytest.mark.slow
async def test_correction_supersedes_its_record_whenever_a_response_adopts_it(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world, charter=IETF)
    for line in ('/agreed "Rent the hall" present:all', '/poll edit P-1 question:"Rent the barn"'):
        await ana.send(line)
        await world.advance(days=30)
    for challenger, outcome in ((ben, "no rough consensus"), (cleo, "rough consensus")):
        await challenger.send('/decision challenge D-2 "It was otherwise"')
        await ana.send(f'/decision respond D-2 "Right" designation:"{outcome}"')
        assert ("D-1 Rent the hall. Superseded" in (await ana.send("/decision list")).text) is (challenger is cleo)


@pytest.mark.slow
async def test_objector_gets_an_unsent_response_once_the_outcome_is_set_aside(world: World) -> None:
    ana, _, cleo, _, eve = await create_closed_poll(world, IETF, ana="live", eve="live", dan='object reason:"No money"')
    await world.advance(hours=15)  # The outcome overtakes the response, which waits for the morning.
    await ana.send('/objection respond O-1 "Page 4" unchanged')
    await determine_outcome(ana, "rough consensus")
    await eve.send('/decision challenge D-1 "No time"')
    await ana.send('/decision respond D-1 "It stands"')
    await appeal(eve)
    assert not any("Page 4" in text for text in (await world.advance(days=1, hours=12)).list_dms("dan"))

    results = (await cleo.send('/appeal decide D-1 set-aside "Say why"'), await world.advance(hours=1))

    assert any("Page 4" in text for result in results for text in result.list_dms("dan"))
