"""Questions that members answer in words."""

from __future__ import annotations

from datetime import timedelta

import pytest

from adapters.discord.rendering import render_card
from adapters.slack.rendering import render_message
from bot.contracts.interactions import Form
from storage.polls import polls
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def members(world: World) -> list[Actor]:
    """Ana, who coordinates; Ben, who has asked P-1; Cleo, who has answered it; and Dan."""
    actors = await create_group(world)
    await actors[1].send('/ask "Who can review?"')
    await actors[2].send('/answer P-1 "Chapter 2"')
    return actors


def read_card(world: World) -> str:
    return str(world.get_message("Asked by").blocks)


@pytest.mark.postgres
async def test_members_are_asked_once_and_only_the_asker_hears_of_the_close(world: World, members: list[Actor]) -> None:
    week = await world.advance(days=9)
    assert sum("Answer by" in message for message in week.list_dms("dan")) == 1
    assert [actor.name for actor in members if "from cleo" in str(week.list_dms(actor.name))] == ["ben"]
    assert "Chapter 2" in read_card(world)
    assert "Answer from cleo" in (await members[0].send("/search chapter")).text


async def test_answering_again_edits_the_text_even_if_the_question_changes(world: World, members: list[Actor]) -> None:
    _, ben, cleo, _ = members
    form = await cleo.open_form("/answer P-1")
    assert form.get_value("text") == "Chapter 2"
    await ben.send('/poll edit P-1 "Who will pay?" confirmed:yes')
    await cleo.submit_form(form, text="Chapter 3", expect="any")
    assert "Chapter" not in read_card(world)
    again = world.last_response
    assert isinstance(again, Form)
    assert again.get_value("text") == "Chapter 3"
    await cleo.submit_form(again, text="Chapter 3")
    assert "Chapter 3" in read_card(world)


@pytest.mark.parametrize("days", [0, 8])
async def test_facilitator_deletes_an_answer_on_the_record(world: World, members: list[Actor], days: int) -> None:
    ana, ben, *_ = members
    await world.advance(days=days)
    await ben.send("/answer remove P-1 @cleo confirmed:yes", expect="refusal")
    await ana.send("/poll P-1")
    await ana.click("cleo", expect="prompt")
    await ana.click("Delete answer")
    assert "Chapter 2" not in read_card(world)
    assert "Answer deleted" in (await ana.send("/audit show")).text
    assert "intact" in (await ana.send("/audit verify")).text


async def test_erasure_clears_the_card(world: World, members: list[Actor]) -> None:
    await world.advance(days=8)
    await members[2].send("/privacy erase confirmed:yes")
    await world.advance(days=31)
    assert "Chapter 2" not in read_card(world)
    assert "cleo" not in read_card(world)


async def test_question_is_not_a_vote(members: list[Actor]) -> None:
    for line in (
        '/vote P-1 answer reason:"I resign" for:@dan',
        '/vote P-1 abstain reason:"Unseen"',
        "/vote P-1 answer",
        *(f'/poll "Why?" method:answers {setting}' for setting in ("secret", "draft:yes", "binding:yes", "quorum:2")),
    ):
        await members[0].send(line, expect="refusal")


async def test_repeating_question_is_asked_at_once_and_undone_as_a_whole(world: World) -> None:
    _, ben, *_ = await create_group(world, charter="gnso-working-group")
    await ben.send("/ask Any news? every monday", expect="prompt")
    await ben.click("Confirm")
    second, first = await world.read_db(lambda tx: polls.list_polls(tx, 1, None, 9))
    assert (first.opens_at, first.closes_at) == (world.now, second.opens_at)
    assert second.closes_at - second.opens_at == timedelta(weeks=1)
    await ben.click("Undo")
    assert not await world.read_db(lambda tx: polls.list_unfinished(tx, 1))


async def test_long_hostile_answers_fit_one_card_and_ping_nobody(world: World) -> None:
    actors = await create_group(world, members={f"member{number}": "government" for number in range(10)})
    await actors[0].send(f'/ask "{"Why " * 74}?"')
    for actor in actors:
        await actor.send(f'/answer P-1 "<!channel> @everyone {"*_" * 200}"')
    card = world.get_message("Read all 10")
    slack = render_message(card.blocks, card.locale)
    assert slack.fits_without_truncation
    assert "<!channel>" not in str(slack.blocks)
    discord = render_card(card, 5)
    assert len(discord.pages) == 1
    assert not discord.allowed_mentions.everyone
