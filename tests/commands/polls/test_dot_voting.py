"""Dot voting: a score poll in which each voter has a budget."""

import pytest

from bot.contracts.interactions import Reply
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World, format_response


async def open_poll(world: World, arguments: str) -> list[Actor]:
    actors = world.get_actors("ana", "ben")
    await actors[0].send("/group create Tea")
    await actors[0].send("/member add @ben government")
    await actors[0].send(f'/poll "Which topic?" {arguments}')
    return actors


@pytest.mark.parametrize("votes", ["after", "never"])
async def test_ballot_cannot_exceed_five_dots(world: World, votes: str) -> None:
    ana, ben = await open_poll(world, f"Access, Skills, Languages method:dots binding:yes votes:{votes}")
    assert "You have 5 dots to distribute" in format_response(Reply(world.get_message("Which topic?").blocks))
    assert "You have 5 dots and used 15." in (await ben.send("/vote 5, 5, 5", expect="prompt")).text
    assert read_turnout(format_response(Reply(world.get_message("Which topic?").blocks))) == (0, 2)
    await ben.send("/vote 3, 2, 0")
    await ana.send("/vote P-1 Skills=4")


async def test_one_option_can_get_the_whole_budget(world: World) -> None:
    ana, ben = await open_poll(world, "Access, Skills method:dots budget:12 binding:yes")
    assert "Your dots: Access 12" in (await ben.send("/vote 12, 0")).text
    await ana.send("/vote 2, 7")
    await world.advance(days=8)
    assert "Access.\nScores\nAccess: 14" in (await ana.send("/poll show P-1")).text


async def test_budget_covers_all_pages_of_a_ballot(world: World) -> None:
    _, ben = await open_poll(world, "A, B, C, D, E, F method:dots")
    await ben.send("/vote P-1 A=4 position:1")
    assert "You have 5 dots and used 6." in (await ben.send("/vote P-1 F=2 position:6", expect="prompt")).text
    await ben.send("/vote P-1 F=1 position:6")


@pytest.mark.parametrize(
    "arguments",
    [
        "A, B method:dots budget:0",
        "A, B method:dots budget:21",
        "A, B method:ranked budget:3",
    ],
)
async def test_invalid_budget_opens_no_poll(world: World, arguments: str) -> None:
    ana, _ = await open_poll(world, "")
    await ana.send(f'/poll "Other" {arguments}', expect="refusal")
    assert "Other" not in (await ana.send("/poll list")).text
