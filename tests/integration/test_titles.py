"""Titles in place of short ids, in lines that have another reading or no noun."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.postgres
async def test_title_tells_the_noun(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/action "Write Ben’s report" @ben')
    await ana.send('/action "Budget" @ben')
    await ana.send('/poll "Budget" Small, Large')
    assert "Completed" in (await ben.send('/done "write Ben\'s report"')).text
    await ben.send('/reopen "Write Ben’s report"')
    assert "Completed" in (await ben.send('/mark "Write Ben’s report" as done')).text

    assert "P-1" in (await ana.send('/close "Budget"', expect="refusal")).text
    assert "Completed" in (await ana.click("A-2 Mark as done")).text
    assert "Vote by" in (await ana.send('/show "Budget"')).text


async def test_invisible_title_is_treated_like_a_missing_one(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send('/remind "Doctor" tomorrow')
    for line in ('/cancel "{}"', '/reminder cancel "{}"'):
        hidden = await ana.send(line.format("Doctor"), expect="refusal")
        missing = await ana.send(line.format("Lawyer"), expect="refusal")
        assert hidden.text == missing.text.replace("Lawyer", "Doctor")
    await ana.send('/action "Doctor"')
    await ana.send('/done "Doctor" group:Other', expect="refusal")
    assert "Completed" in (await ana.send('/done "Doctor"')).text


async def test_vote_tells_a_title_from_a_choice(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Where to meet" Rome, Lima')
    await ana.send('/poll "Rome"')
    form = await ben.open_form('/vote "Where to meet"')
    assert not any(field.error for field in form.fields)
    for line in ('/vote "Rome"', '/vote "Rome" "It is near"'):
        offer = await ben.send(line, expect="refusal")
        assert "P-1" in offer.text
        assert "P-2" not in offer.text
    assert "You voted Yes" in (await ben.send('/vote "Rome" yes')).text


async def test_mistyped_title_does_not_turn_a_vote_into_a_reason(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt it?" secret')
    assert "No poll matches “Adopt?”" in (await ben.send('/vote "Adopt?" yes', expect="refusal")).text
    await ben.click("Vote")
    assert "1 of " in (await ana.send("/poll show P-1")).text


async def test_question_is_not_posted_as_its_own_answer(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/ask "Any news?"')
    await ben.open_form('/answer "Any news?"')


async def test_only_the_title_of_an_open_question_is_no_answer(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/ask "Budget"')
    await ben.submit_form(await ben.open_form('/answer "budget"'), text="Too small")
    await ana.send("/poll close P-1")
    await ana.send('/ask "Topics"')
    assert "Answer posted" in (await ben.send('/answer "Budget"')).text
    await ana.send('/poll "Venue" Rome, Lima')
    assert "Topics" in (await ben.send('/answer "Venue"', expect="refusal")).text


async def test_text_that_is_no_title_is_kept_for_review(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt it?"')
    await ana.send('/poll cancel "Wrong text"', expect="refusal")
    assert "Wrong text" in (await ana.click("Cancel poll", expect="prompt")).text
    await ana.send('/action "Write"')
    await ana.send('/action done "Sent by post"', expect="refusal")
    assert "Sent by post" in (await ana.click("Edit", expect="prompt")).text


@pytest.mark.slow
async def test_title_is_compared_beyond_the_reach_of_autocomplete(world: World) -> None:
    ana, *_ = await create_group(world)
    for title in ("Launch", "Budget", *(f"Call {number}" for number in range(25)), "Budget"):
        await ana.send(f'/meet "{title}" tomorrow 14:00')
        await ana.send(f'/meeting cancel "{title}" confirmed:yes')
        await world.advance(days=1)
    assert "M-1" in (await ana.send('/meeting show "Launch"')).text
    offer = await ana.send('/meeting show "Budget"', expect="refusal")
    assert "M-2 " in offer.text
    assert "M-28 " in offer.text


async def test_decisions_accept_titles(world: World) -> None:
    ana, *others = await create_group(world)
    await ana.send('/poll "Adopt it?"')
    for member in others:
        await member.send("/vote yes")
    await world.advance(days=8)
    assert "D-1" in (await ana.send('/decision show "Adopt it?"')).text
