"""Implementation status: only facilitators close an item, and a decision is done only if all items are."""

from __future__ import annotations

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.adopted_report import adopt_report
from tests.support.scenarios.consensus_group import IETF, create_determined_decision, determine_outcome
from tests.support.scenarios.offices import cast_ballots, read_refusal, read_reply
from tests.support.snapshot import cached_setup


@cached_setup
async def supersede_first_decision(world: World) -> list[Actor]:
    """Supersede D-1 while Ben has one action item for the decision and one for its second item."""
    ana, *_ = people = await adopt_report(world, (1, 2))
    await ana.send('/poll "A better plan?" closes:"in 1 hour"')
    await cast_ballots("P-2", "yes", *people)
    for decision in ("D-1", "D-1.2"):
        await ana.send(f'/action add "Draft for {decision}" @ben due:"in 5 days" decision:{decision}')
    await world.advance(hours=1)
    await ana.send("/decision supersede D-1 by:D-2")
    return people


@pytest.mark.parametrize("button", ["Cancel action items", "Keep them"])
async def test_action_items_of_a_superseded_decision_are_suspended_until_a_facilitator_decides(
    world: World, button: str
) -> None:
    ana, ben, _ = await supersede_first_decision(world)
    posts = (await world.advance(days=21)).step.posts
    assert not [post for post in posts if post.channel_name == "dm:ben" and "Draft" in post.text]
    assert not [post for post in posts if "late" in post.text.lower().split()]
    notices = [post for post in posts if not post.is_edited and "Audit log hash" not in post.text]
    assert len([post for post in notices if "Cancel action items" in post.text]) <= 1
    assert "Draft" not in await read_reply(ben, "/inbox")
    await read_refusal(ben, "/decision actions D-1 keep")

    assert "Cancel or keep 2 open action items." in await read_reply(ana, "/inbox")
    await ana.click(button)
    assert "no longer in force" not in await read_reply(ana, "/inbox")
    inbox = await read_reply(ben, "/inbox")
    assert ("Action item cancelled" if button == "Cancel action items" else "Overdue") in inbox
    assert ("Draft" in await read_reply(ben, "/action list")) is (button == "Keep them")


async def test_action_items_are_suspended_while_a_decision_is_set_aside(world: World) -> None:
    ana, ben, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await ana.send('/action add "Draft" @eve due:"in 2 days" decision:D-1')
    await dan.send('/decision challenge D-1 "Wrong"')
    await ana.send('/decision respond D-1 "It is right"')
    await dan.send('/decision appeal D-1 "Ask others"')
    await ben.send('/appeal decide D-1 set-aside "Section 3"')
    assert "Draft" not in await read_reply(eve, "/inbox")
    assert "Keep them" in await read_reply(ben, "/inbox")
    await determine_outcome(ana, "rough consensus")
    assert "Draft" in await read_reply(eve, "/inbox")
    assert "Keep them" not in await read_reply(ben, "/inbox")
