"""Implementation status: only facilitators close an item, and a decision is done only if all items are."""

from __future__ import annotations

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.adopted_report import adopted
from tests.support.scenarios.consensus_group import IETF, declared, declares
from tests.support.scenarios.offices import accept, cast, read, refuse
from tests.support.snapshot import played_once


async def test_status_survives_action_items(world: World) -> None:
    ana, ben, cleo = await adopted(world, (1, 2, 3))
    await accept(ana, '/decision status D-1 "done = 1 | stopped = 2 | passed on = 3"')
    for decision in ("D-1.1", "D-1.2", "D-1.3", "D-1"):
        await accept(cleo, f'/action add "Tell the press of {decision}" due:"in 2 days" decision:{decision}')
    await world.passes(days=5)
    listed = await read(ben, "/decision list")
    assert "1 done, 1 passed on, 1 stopped." in listed
    assert "late" not in listed
    await accept(cleo, "/action done A-1")
    await world.passes(days=100)
    assert "Adopt the review" not in await read(ana, "/inbox")


async def test_partly_implemented(world: World) -> None:
    ana, *_ = await adopted(world, (1, 2, 3, 4, 5))
    for status in ("partly implemented", "partly-implemented", "partly-implemented = 1"):
        await refuse(ana, f'/decision status D-1 state:"{status}"')
    assert "Partly implemented" in await read(ana, '/decision status D-1 "done = 1 | stopped = others"')
    assert "1 partly implemented" in await read(ana, '/report "this quarter"')
    assert "Partly implemented: 1 done, 4 stopped." in await read(ana, "/decision list")
    await accept(ana, '/decision status D-1 "done = 2 to 5"')
    assert "1 decision. 1 done." in await read(ana, '/report "this quarter"')


@played_once
async def superseded(world: World) -> list[Actor]:
    """Supersede D-1 while Ben has one action item for the decision and one for its second item."""
    ana, *_ = people = await adopted(world, (1, 2))
    await accept(ana, '/poll "A better plan?" closes:"in 1 hour"')
    await cast("P-2", "yes", *people)
    for decision in ("D-1", "D-1.2"):
        await accept(ana, f'/action add "Draft for {decision}" @ben due:"in 5 days" decision:{decision}')
    await world.passes(hours=1)
    await accept(ana, "/decision supersede D-1 by:D-2")
    return people


@pytest.mark.parametrize("button", ["Cancel them", "Keep them"])
async def test_action_items_of_a_superseded_decision_rest_until_a_facilitator_answers(
    world: World, button: str
) -> None:
    ana, ben, _ = await superseded(world)
    posts = (await world.passes(days=21)).step.posts
    assert not [post for post in posts if post.channel == "dm:ben" and "Draft" in post.text]
    assert not [post for post in posts if "late" in post.text.lower().split()]
    assert len([post for post in posts if "Cancel them" in post.text and not post.edited]) <= 1
    assert "Draft" not in await read(ben, "/inbox")
    await refuse(ben, "/decision actions D-1 keep")

    assert "has 2 open action items: A-1 and A-2." in await read(ana, "/inbox")
    assert (await ana.presses(button)).ok
    assert "no longer applies" not in await read(ana, "/inbox")
    inbox = await read(ben, "/inbox")
    assert ("Action cancelled: Draft" if button == "Cancel them" else "was due") in inbox
    assert ("Draft" in await read(ben, "/action list")) is (button == "Keep them")


async def test_action_items_rest_while_a_decision_is_set_aside(world: World) -> None:
    ana, ben, _, dan, eve = await declared(world, IETF, "rough consensus")
    await accept(ana, '/action add "Draft" @eve due:"in 2 days" decision:D-1')
    await accept(dan, '/decision challenge D-1 "Wrong"')
    await accept(ana, '/decision answer D-1 "It is right"')
    await accept(dan, '/decision appeal D-1 "Ask others"')
    await accept(ben, '/decision rule D-1 set-aside "Section 3"')
    assert "Draft" not in await read(eve, "/inbox")
    assert "Keep them" in await read(ben, "/inbox")
    assert (await declares(ana, "rough consensus")).ok
    assert "Draft" in await read(eve, "/inbox")
    assert "Keep them" not in await read(ben, "/inbox")
