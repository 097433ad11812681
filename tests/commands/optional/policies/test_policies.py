"""A group's participation policy and glossary."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from tests.support.chat.notation import format_view
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import create_group

TERMS_NOTICE = "Participation policy: All is under CC BY 4.0."
PROPOSAL_QUESTION, MEMBER_QUESTION = "Who is affected and not here?", "For whom do you speak?"


@pytest.mark.postgres
async def test_contribution_terms_are_shown_on_meeting_cards_and_on_joining(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    zoe, gus = world.get_actors("zoe", "gus")
    await ana.send('/meet "Monthly call" "in 3 days"')
    await ben.send('/policy set terms:"Mine"', expect="refusal")
    assert "200" in (await ana.send(f'/policy set terms:"{"x" * 201}"', expect="refusal")).text
    response = await ana.send('/policy set terms:"All is under CC BY 4.0."')
    assert any(TERMS_NOTICE in post and "Monthly call" in post for post in response.posts), "the meeting's card"
    await ana.send('/poll "Adopt?"')
    assert TERMS_NOTICE in (await zoe.send("/vote P-1 yes", expect="refusal")).text
    for line in ("/join", "/join government"):
        assert TERMS_NOTICE in (await zoe.send(line)).text, line
    await ana.send("/member add @gus government")
    assert TERMS_NOTICE in (await gus.send("/vote P-1 yes")).text, "who was added reads them at their first step"


async def test_card_of_a_new_group_shows_the_contribution_terms(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea"')
    assert TERMS_NOTICE in (await ana.send('/policy set terms:"All is under CC BY 4.0."')).get_post()


async def test_policy_form_is_prefilled_and_an_empty_field_clears_a_text(
    world: World, snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = await create_group(world)
    assert format_view(await ana.open_form("/policy set")) == snapshot
    await ana.send(f'/policy set terms:"CC BY" proposal:"{PROPOSAL_QUESTION}"')
    form = await ana.open_form("/policy set")
    assert [field.value for field in form.fields] == ["CC BY", PROPOSAL_QUESTION, "", ""]
    await ana.submit_form(form, terms="", proposal=PROPOSAL_QUESTION, member="")
    assert "CC BY" not in (await ben.send("/policy show")).text
    await ana.click("Undo")
    assert "CC BY" in (await ben.send("/policy show")).text
    assert "CC BY" not in (await ana.send("/policy set terms:-")).text


async def test_proposal_keeps_the_policy_question_in_force_at_opening(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/poll "Before?"')
    await ana.send(f'/policy set proposal:"{PROPOSAL_QUESTION}"')
    assert PROPOSAL_QUESTION in (await ben.send('/poll "Adopt the draft?"')).text
    assert f"{PROPOSAL_QUESTION} Not stated" in (await cleo.send("/poll show P-2")).text
    await cleo.send('/disclose P-2 proposal "Nobody"', expect="refusal")
    await ben.click("Respond", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert PROPOSAL_QUESTION in format_response(form)
    await ben.submit_form(form, answer="Small providers")
    await ana.send('/policy set proposal:"Did a machine write this?"')
    assert f"{PROPOSAL_QUESTION} Small providers" in (await cleo.send("/poll show P-2")).text
    assert "Not stated" not in (await cleo.send("/poll show P-1")).text
    assert "machine" not in (await ana.send('/poll "How are you?" every:monday')).text
    await world.advance(days=8)
    assert "has closed" in (await ben.send('/disclose P-2 proposal "Everybody"', expect="refusal")).text
    await ben.send("/privacy erase confirmed:yes")
    assert "Small providers" not in (await cleo.send("/poll show P-2")).text


async def test_member_question_is_put_to_current_and_new_members(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/policy set member:"{MEMBER_QUESTION}"')
    await world.get_actor("zoe").send("/join government")
    for member in world.get_actors("ben", "zoe"):
        assert MEMBER_QUESTION in (await member.send("/inbox")).text
    assert MEMBER_QUESTION in format_response(await ben.open_form("/disclose interest"))
    await ben.send('/disclose interest "The ministry"')
    assert MEMBER_QUESTION not in (await ben.send("/inbox")).text


async def test_statements_of_interest_are_renewed_yearly(world: World) -> None:
    """GNSO Operating Procedures, 5.3: a statement made in March 2027 gets one renewal request in March 2028."""
    world.simulation.clock.advance_to(datetime(2027, 3, 10, 12, tzinfo=UTC))
    ana, ben = world.get_actors("ana", "ben")
    for actor, line in (
        (ana, '/group create "Tea"'),
        (ana, "/digest schedule never"),
        (ana, f'/policy set member:"{MEMBER_QUESTION}"'),
        (ben, "/join government"),
        (ben, '/disclose interest "The ministry"'),
    ):
        await actor.send(line)

    async def count_renewal_requests(year: int, month: int) -> int:
        response = await world.advance_to(datetime(year, month, 1, tzinfo=UTC))
        return sum("Is this statement still accurate?" in text for text in response.list_dms("ben"))

    assert await count_renewal_requests(2028, 3) == 0
    assert await count_renewal_requests(2028, 4) == 1
    assert f"{MEMBER_QUESTION}\nIs this statement still accurate?\n  The ministry" in (await ben.send("/inbox")).text
    assert await count_renewal_requests(2029, 3) == 0, "also without an answer"
    assert await count_renewal_requests(2029, 4) == 1
    await ben.click("Confirm statement")
    assert "still accurate" not in (await ben.send("/inbox")).text
    assert "Statement of interest confirmed" in (await ana.send("/audit show")).text


async def test_new_statement_of_interest_postpones_the_yearly_request(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    for actor, line in (
        (ana, '/group create "Tea"'),
        (ana, "/digest schedule never"),
        (ben, "/join government"),
        (ben, '/disclose interest "The ministry"'),
    ):
        await actor.send(line)
    await world.advance(days=30)
    await ben.send('/disclose interest "The regulator"')
    await world.advance(days=360)
    assert "still accurate" not in (await ben.send("/inbox")).text
    await world.advance(days=10)
    assert "Is this statement still accurate?\n  The regulator" in (await ben.send("/inbox")).text


# Glossary


async def test_glossary_terms_appear_in_help_and_can_be_edited_and_removed(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add PDP "Policy development process"')
    await ben.send('/glossary add "call for volunteers" "We look for people"')
    for line in ("/help pdp", "/help PDP?", "/help what is a PDP?", "/glossary", "/glossary policy"):
        assert "Policy development process" in (await cleo.send(line)).text, line
    assert (await cleo.send("/help call for volunteers")).text.startswith("call for volunteers")
    assert "Definition added by ben" in (await cleo.send_dm("/help pdp")).text
    assert "/help pdp" in (await cleo.send("/help pdpp", expect="refusal")).text
    await world.get_actor("zoe").send_dm("/help pdp", expect="refusal")
    assert "already in the glossary" in (await cleo.send('/glossary add pdp "Else"', expect="refusal")).text
    form = await cleo.open_form("/glossary add SOI statement of interest")
    assert [field.value for field in form.fields] == ["SOI", "statement of interest", ""]
    await cleo.send('/glossary edit PDP "Else"', expect="refusal")
    await cleo.send("/glossary remove PDP", expect="refusal")
    await ana.send('/glossary edit pdp "How policy is made"')
    assert "Definition added by ana" in (await cleo.send("/help pdp")).text
    await ana.click("Undo")
    await ben.send("/glossary remove PDP")
    await cleo.send("/help pdp", expect="refusal")
    await ben.click("Undo")
    assert "Policy development process" in (await cleo.send("/help pdp")).text


async def test_undo_restores_the_meaning_and_author_of_a_term(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add PDP "Policy development process"')
    before = (await cleo.send("/help pdp")).text
    await ana.send('/glossary edit PDP "How policy is made"')
    assert (await cleo.send("/help pdp")).text != before
    await ana.click("Undo")
    assert (await cleo.send("/help pdp")).text == before


async def test_undo_removes_a_term_that_was_just_added(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add PDP "Policy development process"')
    await ben.click("Undo")
    await cleo.send("/help pdp", expect="refusal")


async def test_group_term_does_not_replace_a_built_in_definition(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add quorum "One vote is enough"')
    text = (await cleo.send("/help quorum")).text
    assert text.index("The minimum number of members who must vote") < text.index("In Tea: One vote is enough")


async def test_long_glossary_is_paginated(world: World) -> None:
    ana, *_ = await create_group(world)
    for number in range(11):
        await ana.send(f'/glossary add W{number:02} "{"Очень длинное объяснение " * 19}"')
    assert "W10" not in (await ana.send('/glossary "очень длинное объяснение"')).text
    assert "W10" not in (await ana.send("/glossary")).text
    assert "W10" in (await ana.click("Next")).text
