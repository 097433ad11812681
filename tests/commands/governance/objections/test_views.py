"""Views of raising, responding to and resolving an objection."""

from __future__ import annotations

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.pending_items import waiting
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

PROPOSAL, REASON = "Adopt the draft on rural access?", "The chapter on prices is missing."


@played_once
async def proposal(world: World) -> list[Actor]:
    """Open Ana's consent poll. Ben is a facilitator, and Chloé and Dan are members."""
    actors = await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloé=CIVIL, dan=CIVIL)
    assert (await actors[0].says("/member role @ben facilitator")).ok
    assert (await actors[0].says(f'/poll open "{PROPOSAL}" method:consent')).ok
    return actors


async def test_object_opens_its_window_and_is_the_vote(world: World) -> None:
    ana, _, chloe, _ = await proposal(world)
    await chloe.presses("Object", on="P-1")
    as_in_book("object-window", world.answer, change={"P-2": "P-1"})
    assert isinstance(world.answer, Form)
    response = await chloe.fills(world.answer, text=REASON, resolve="Add the chapter.")
    assert response.ok
    as_in_book("objected", world.answer, reason=REASON, name="ana")
    as_in_book(
        "poll-consent",
        world.card("P-1"),
        proposal=PROPOSAL,
        closes="Tue 8 Dec, 09:00",
        n=1,
        m=4,
        who="chloé",
        reason=REASON,
        name="ana",
        id="P-1",
    )
    inbox_item = await waiting(world, ana, "objects")
    as_in_book("objection-asks", inbox_item, who="chloé", proposal=PROPOSAL, reason=REASON)


async def test_it_is_answered_and_whoever_objected_says_if_that_is_enough(world: World) -> None:
    ana, _, chloe, _ = await proposal(world)
    await chloe.says(f'/object P-1 "{REASON}"')
    await ana.says("/objection show O-1")
    await ana.presses("Answer")
    as_in_book("answer-window", world.answer, change={"Chloé": "chloé"})
    assert isinstance(world.answer, Form)
    await ana.fills(world.answer, text="Chapter 4 has them now.", resolution="changes")
    answered = await waiting(world, chloe, "answered")
    as_in_book("objection-answered", answered, name="ana", reply="Chapter 4 has them now.")
    response = await chloe.says("/objection accept O-1")
    assert (
        response.text
        == f"Resolved. Thank you. Do you agree now?\n{REASON}\n[1] Agree  [2] Stand aside  [3] Undo"
    )
    assert "Blocked" not in response.post()


async def test_what_each_press_answers(world: World) -> None:
    ana, ben, chloe, dan = await proposal(world)
    await chloe.says(f'/object P-1 "{REASON}"')
    response = await dan.says("/object O-1 support")
    assert response.text == "You support this objection."
    assert f"chloé and 1 other object. {REASON}" in response.post()
    await dan.says("/objection withdraw O-1")
    await ana.says('/object O-1 answer "No." stays')
    response = await chloe.says("/object O-1 open")
    assert response.text == "Your objection stays open.\n[1] Ask a mediator"
    assert f"chloé still objects. {REASON}" in response.post()
    response = await ben.says('/object O-1 overrule "Page 4 has the prices."')
    assert response.text == (
        f"Overruled. chloé is told, with your reason.\nObjection: {REASON}\nReason: Page 4 has the prices.\n[1] Undo"
    )
    assert "Blocked" not in response.post()
    assert "Overruled by ben: Page 4 has the prices." in (await dan.says("/object O-1")).text
