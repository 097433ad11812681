"""A group's glossary."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group

PROPOSAL_QUESTION, MEMBER_QUESTION = "Who is affected and not here?", "For whom do you speak?"


# Glossary


async def test_glossary_terms_appear_in_help_and_can_be_edited_and_removed(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add PDP "Policy development process"')
    await ben.send('/glossary add "call for volunteers" "We look for people"')
    for line in ("/help pdp", "/help PDP?", "/help what is a PDP?", "/glossary", "/glossary policy"):
        assert "Policy development process" in (await cleo.send(line)).text, line
    assert (await cleo.send("/help call for volunteers")).text.startswith("call for volunteers")
    assert "Term added by ben" in (await cleo.send_dm("/help pdp")).text
    assert "/help pdp" in (await cleo.send("/help pdpp", expect="refusal")).text
    await world.get_actor("zoe").send_dm("/help pdp", expect="refusal")
    assert "already in the glossary" in (await cleo.send('/glossary add pdp "Else"', expect="refusal")).text
    form = await cleo.open_form("/glossary add SOI statement of interest")
    assert [field.value for field in form.fields] == ["SOI", "statement of interest", ""]
    await cleo.send('/glossary edit PDP "Else"', expect="refusal")
    await cleo.send("/glossary remove PDP", expect="refusal")
    assert "PDP: How policy is made" in (await ana.send('/glossary edit pdp "How policy is made"')).text
    assert "Term added by ben" in (await cleo.send("/help pdp")).text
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


async def test_term_stays_with_its_author_when_a_facilitator_edits_it(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send('/glossary add PDP "Policy process"')
    await ana.send('/glossary edit PDP "Policy development process"')
    await ana.send('/glossary edit PDP "Policy development process" link:https://example.org/pdp')
    assert "How policy is made" in (await ben.send('/glossary edit PDP "How policy is made"')).text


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
