"""Who sees what of a poll outside its details: lists, the inbox, names and languages."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, four, in_a_row, seated


async def test_names_are_for_members(world: World) -> None:
    ana, *_ = await four(world)
    zoe = world.person("zoe")
    await ana.says('/poll open "Adopt?"')
    assert "Adopt?" in (await zoe.says("/poll P-1")).text
    for part in ("voters", "votes"):
        assert (await zoe.says(f"/poll show P-1 part:{part}")).why is ErrorCode.NOT_ALLOWED


async def test_nobody_ever_sees_a_secret_vote(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" secret:yes')
    await ben.says("/poll vote P-1 no")
    assert "You voted no." in (await ben.says("/poll P-1")).text
    await world.passes(days=7)
    assert "See votes" not in (await ana.says("/poll P-1")).text
    rejected = await ana.says("/poll show P-1 part:votes")
    assert (rejected.why, rejected.text) == (
        ErrorCode.NOT_ALLOWED,
        "This ballot is secret: nobody in the group can see a vote.",
    )


async def test_long_lists_of_names_have_pages(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    member_list = " | ".join(f"person {number:02}, government" for number in range(30))
    assert (await ana.says(f'/member import "{member_list}"')).ok
    await ana.says('/poll open "Adopt?"')
    first = await ana.says("/poll show P-1 part:voters")
    assert "person 23" in first.text
    assert "person 24" not in first.text
    second = await ana.presses("Next")
    assert "person 24" in second.text
    assert "person 23" not in second.text
    assert (await ana.says("/poll show P-1 part:voters page:9")).why is ErrorCode.NOT_FOUND


async def test_polls_are_listed_newest_first(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "First?" closes:"in 1 day"')
    await ana.says('/poll open "Second?"')
    await ana.says('/poll open "Third?" opens:"in 2 days"')
    await ana.says('/poll open "Fourth?"')
    await ana.says('/poll withdraw P-4 reason:"not needed"')
    await ben.says("/poll vote P-2 yes")
    await world.passes(days=1)
    lines = (await ben.says("/poll list")).text.splitlines()
    prefixes = ["Fourth? Cancelled", "Third? Opens", "Second? Closes", "First? No result"]
    assert [line.startswith(prefix) for line, prefix in zip(lines[1:5], prefixes, strict=True)] == [True] * 4
    assert "You have voted." in lines[3]
    assert "First" not in (await ben.says("/poll list open")).text
    assert "Second" not in (await ben.says("/poll list search:first")).text
    assert "There are no such polls in Tea." in (await ben.says("/poll list search:coffee")).text


async def test_a_long_list_of_polls_has_pages(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT)
    await in_a_row(world, ((ana, f'/poll open "Thing {number:02}?"') for number in range(1, 13)))
    first = await ana.says("/poll list open")
    assert "Thing 12?" in first.text
    assert "Thing 02?" not in first.text
    assert "Thing 02?" in (await ana.presses("Next")).text


async def test_what_waits_for_a_vote_stands_in_the_inbox(world: World) -> None:
    ana, ben, *_ = await four(world)
    zoe = world.person("zoe")
    await zoe.says('/group create "Coffee"', "#coffee")
    await ben.says("/member join government", "#coffee")
    await zoe.says('/poll open "Beans?"', "#coffee")
    await ana.says('/poll open "Later?"')
    await ana.says('/poll open "Sooner?" closes:"in 2 days"')
    inbox = (await ben.says("/me")).text
    assert inbox.index("Sooner? Closes") < inbox.index("Later? Closes")
    assert "Coffee: Beans? Closes" in inbox
    for number in (1, 2):
        await ben.says(f"/poll vote P-{number} yes")
    assert "Later?" not in (await ben.says("/me")).text
    await ana.says('/poll amend P-1 question:"Later still?"')
    assert "Later still? It changed: please vote again." in (await ben.says("/me")).text


async def test_who_asked_can_close_when_everybody_has_voted(world: World) -> None:
    ana, ben, *others = await four(world)
    await ana.says('/poll open "Adopt?"')
    for actor in (ana, ben, *others):
        assert "Everybody has voted" not in (await ana.says("/me")).text
        await actor.says("/poll vote P-1 yes")
    assert "Everybody has voted: Adopt?" in (await ana.says("/me")).text
    response = await world.passes(days=1)
    assert any("Everybody has voted: Adopt?" in message for message in response.told("ana")), "and is told so"
    assert "Everybody has voted" not in (await ben.says("/me")).text
    prompt = await ana.presses("Close now")
    assert "Close this poll now? Nobody can vote after that." in prompt.text
    closed = await ana.presses("Close poll")
    assert closed.text.startswith("✓ Passed. Yes: 4. No: 0.")
    late = await ana.presses("Close now")
    assert late.text.startswith("This has changed since. Here is the new state.")
    assert "Passed." in late.text


async def test_polls_that_need_the_reader_are_suggested_first(world: World) -> None:
    ana, ben, *_ = await four(world)
    for question in ("One?", "Two?", "Three?", "Four?"):
        await ana.says(f'/poll open "{question}"')
    await ben.says("/poll vote P-4 yes")
    await ana.says('/poll withdraw P-3 reason:"no need"')
    assert await ben.wonders("poll vote", "poll") == ["P-2", "P-1", "P-4"]
    assert await ben.wonders("poll show", "poll") == ["P-2", "P-1", "P-4", "P-3"]
    assert await ben.wonders("poll vote", "poll", "two") == ["P-2"]
    assert await ben.wonders("poll vote", "poll", "p-1") == ["P-1"]
    assert await ben.wonders("poll vote", "poll", "nothing") == []


async def test_questions_and_reasons_are_shown_as_they_were_typed(world: World) -> None:
    ana, ben, *_ = await four(world)
    opened = await ana.says('/poll open "Is {poll} *fine* at 50%?"')
    assert "Is {poll} *fine* at 50%?" in opened.post()
    assert "“{n} reasons”" in (await ben.says('/poll vote P-1 no reason:"{n} reasons"')).text


@pytest.mark.parametrize("text", ["P-1", "p1", "1", "p 1"])
async def test_a_poll_is_named_as_people_type_it(world: World, text: str) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    assert (await ben.says(f'/poll vote poll:"{text}" yes')).ok


async def test_a_card_is_in_the_language_of_its_group_and_an_answer_in_its_readers(world: World) -> None:
    ana, ben, _ = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    await ben.says("/settings language:fr")
    assert "Closes Tue 8 Dec, 09:00" in (await ana.says('/poll open "Adopt?"')).post()
    response = await ben.says("/poll vote P-1 oui")
    assert response.ok
    assert "déc." in response.text
