"""Who sees what of a poll outside its details: lists, the inbox, names and languages."""

import pytest

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import send_batch


async def test_only_members_can_see_names(world: World) -> None:
    ana, *_ = await create_group(world)
    zoe = world.get_actor("zoe")
    await ana.send('/poll open "Adopt?"')
    assert "Adopt?" in (await zoe.send("/poll P-1")).text
    for part in ("voters", "votes"):
        assert (await zoe.send(f"/poll show P-1 section:{part}", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_secret_votes_are_never_listed(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" votes:secret')
    await ben.send("/poll vote P-1 no")
    assert "You voted No." in (await ben.send("/poll P-1")).text
    await world.advance(days=7)
    assert "View votes" not in (await ana.send("/poll P-1")).text
    rejected = await ana.send("/poll show P-1 section:votes", expect="refusal")
    assert (rejected.error_code, rejected.text) == (
        ErrorCode.NOT_ALLOWED,
        "This is a secret ballot, so no one in the group can see individual votes.",
    )


async def test_long_voter_list_is_paginated(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    member_list = " | ".join(f"person {number:02}, government" for number in range(30))
    await ana.send(f'/member import "{member_list}"')
    await ana.send('/poll open "Adopt?"')
    first = await ana.send("/poll show P-1 section:voters")
    assert "person 23" in first.text
    assert "person 24" not in first.text
    second = await ana.click("Next")
    assert "person 24" in second.text
    assert "person 23" not in second.text
    assert (await ana.send("/poll show P-1 section:voters page:9", expect="refusal")).error_code is ErrorCode.NOT_FOUND


async def test_polls_are_listed_newest_first_and_can_be_filtered(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "First?" closes:"in 1 day"')
    await ana.send('/poll open "Second?"')
    await ana.send('/poll open "Third?" opens:"in 2 days"')
    await ana.send('/poll open "Fourth?"')
    await ana.send('/poll cancel P-4 reason:"not needed"')
    await ben.send("/poll vote P-2 yes")
    await world.advance(days=1)
    lines = (await ben.send("/poll list")).text.splitlines()
    prefixes = ["Fourth? Cancelled", "Third? Opens", "Second? Closes", "First? No result"]
    assert [line.startswith(prefix) for line, prefix in zip(lines[1:5], prefixes, strict=True)] == [True] * 4
    assert "You have responded." in lines[3]
    assert "First" not in (await ben.send("/poll list open")).text
    assert "Second" not in (await ben.send("/poll list search:first")).text
    assert "No matching polls were found in Tea." in (await ben.send("/poll list search:coffee")).text


async def test_long_poll_list_is_paginated(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT})
    await send_batch(world, ((ana, f'/poll open "Thing {number:02}?"') for number in range(1, 13)))
    first = await ana.send("/poll list open")
    assert "Thing 12?" in first.text
    assert "Thing 02?" not in first.text
    assert "Thing 02?" in (await ana.click("Next")).text


async def test_inbox_lists_polls_awaiting_a_vote_by_closing_time(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    zoe = world.get_actor("zoe")
    await zoe.send('/group create "Coffee"', "#coffee")
    await ben.send("/member join government", "#coffee")
    await zoe.send('/poll open "Beans?"', "#coffee")
    await ana.send('/poll open "Later?"')
    await ana.send('/poll open "Sooner?" closes:"in 2 days"')
    inbox = (await ben.send("/inbox")).text
    assert inbox.index("Sooner?") < inbox.index("Later?")
    assert "Coffee: Beans?\nVote by" in inbox
    for number in (1, 2):
        await ben.send(f"/poll vote P-{number} yes")
    assert "Later?" not in (await ben.send("/inbox")).text
    await ana.send('/poll edit P-1 question:"Later still?" confirmed:yes')
    assert "Later still?\nConfirm your vote" in (await ben.send("/inbox")).text


async def test_proposer_is_offered_to_close_when_everyone_has_voted(world: World) -> None:
    ana, ben, *others = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    for actor in (ana, ben, *others):
        assert "Everyone has responded" not in (await ana.send("/inbox")).text
        await actor.send("/poll vote P-1 yes")
    assert "Adopt?\nEveryone has responded" in (await ana.send("/inbox")).text
    response = await world.advance(days=1)
    assert any("Adopt?\nEveryone has responded" in message for message in response.list_dms("ana")), "and is told so"
    assert "Everyone has responded" not in (await ben.send("/inbox")).text
    prompt = await ana.click("Close now", expect="refusal")
    assert "Close this poll now? No further responses will be accepted." in prompt.text
    closed = await ana.click("Close poll")
    assert closed.text.startswith("✓ Passed. Yes: 4. No: 0.")
    late = await ana.click("Close now", expect="refusal")
    assert late.text.startswith("This item has changed since you opened it. The latest version is shown below.")
    assert "Passed, 4 to 0." in late.text


async def test_autocomplete_suggests_polls_awaiting_a_vote_first(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for question in ("One?", "Two?", "Three?", "Four?"):
        await ana.send(f'/poll open "{question}"')
    await ben.send("/poll vote P-4 yes")
    await ana.send('/poll cancel P-3 reason:"no need"')
    assert await ben.autocomplete("poll vote", "poll") == ["P-2", "P-1", "P-4"]
    assert await ben.autocomplete("poll show", "poll") == ["P-2", "P-1", "P-4", "P-3"]
    assert await ben.autocomplete("poll vote", "poll", "two") == ["P-2"]
    assert await ben.autocomplete("poll vote", "poll", "p-1") == ["P-1"]
    assert await ben.autocomplete("poll vote", "poll", "nothing") == []


async def test_questions_and_reasons_are_shown_verbatim(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    opened = await ana.send('/poll open "Is {poll} *fine* at 50%?"')
    assert "Is {poll} *fine* at 50%?" in opened.get_post()
    assert "“{n} reasons”" in (await ben.send('/poll vote P-1 no reason:"{n} reasons"')).text


@pytest.mark.parametrize("text", ["P-1", "p1", "1", "p 1"])
async def test_poll_id_is_accepted_in_several_spellings(world: World, text: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    await ben.send(f'/poll vote poll:"{text}" yes')


async def test_card_uses_the_group_language_and_a_reply_uses_the_readers(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await ben.send("/settings language:fr")
    assert "by Tue 8 Dec, 09:00" in (await ana.send('/poll open "Adopt?"')).get_post()
    response = await ben.send("/poll vote P-1 oui")
    assert "déc." in response.text


@pytest.mark.parametrize(
    ("method", "obstacle", "last"),
    [
        ("consensus", 'ben: object P-1 "Too soon"', "ben: vote P-1 yes"),
        ("vote", 'ben: object P-1 "Too soon"', "ben: objection withdraw O-1 confirmed:yes"),
        ("vote", 'ben: object P-1 "Too soon"', 'ana: objection respond O-1 "Noted" resolution:unchanged'),
        ("vote", 'ana: poll edit P-1 question:"Adopt it all?" confirmed:yes', "ben: vote P-1 yes"),
    ],
)
async def test_proposer_is_told_when_the_last_obstacle_to_closing_goes(
    world: World, method: str, obstacle: str, last: str
) -> None:
    async def play(step: str) -> None:
        name, line = step.split(": ")
        if "Confirm: Yes" in (await world.get_actor(name).send(f"/{line}", expect="any")).text:
            await world.get_actor(name).click("Confirm: Yes")

    ana, ben, *others = await create_group(world)
    await ana.send(f'/poll open "Adopt?" method:{method} closes:"in 20 days"')
    if method == "vote":
        await ben.send("/vote P-1 yes")
    for step in (obstacle, *(f"{actor.name}: vote P-1 yes" for actor in (ana, *others))):
        await play(step)
    await world.advance(days=7)
    assert "Everyone has responded" not in (await ana.send("/inbox")).text

    await play(last)

    messages = (await world.advance(days=1)).list_dms("ana")
    assert "Everyone has responded" in (await ana.send("/inbox")).text
    assert any("Everyone has responded" in message for message in messages)
