"""Multipart poll views, compared with the expected views."""

from __future__ import annotations

import pytest

from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.snapshot import cached_setup

PROPOSAL = "Adopt the final report?"
ITEMS = "1 Purpose | 2 Retention | 3 Access | 4 Costs | 5 Review"


@cached_setup
async def open_call_with_objections(world: World, rules: str = "") -> list[Actor]:
    """Open Ana's call on five items. Ben and Chloé each object to one and agree to the rest."""
    people = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "chloé": CIVIL, "dan": CIVIL})
    ana, ben, chloe, _ = people
    if rules:
        await ana.send(f"/charter propose {rules}")
    await ana.send(f'/call "{PROPOSAL}" items:"{ITEMS}"')
    for person, item in ((ben, 2), (chloe, 5)):
        await person.click("Agree to all", on="P-1")
        await person.send(f'/object P-1.{item} "It is too long"')
    return people


@pytest.mark.optional
async def test_multipart_call_matches_expected_views(world: World) -> None:
    ana, _, _, dan = await open_call_with_objections(world)
    assert_matches_view("call-window", await ana.open_form("/call"))
    closes = "Tue 8 Dec, 09:00"
    assert_matches_view("call-many", world.get_message("P-1"), closes=closes, proposal=PROPOSAL, name="ana", id="P-1")
    await dan.click("Object to an item", on="P-1", expect="prompt")
    assert_matches_view("object-many", world.last_response)
    await dan.click("Agree to all", on="P-1")
    await world.advance(days=7)
    assert_matches_view("closed-many", world.get_message("P-1"), closed="Tue 8 Dec", proposal=PROPOSAL, id="P-1")


async def test_outcome_form_for_all_items_matches_expected_view(world: World) -> None:
    ana, *_ = await open_call_with_objections(world, "gnso-working-group")
    await world.advance(days=7)
    await ana.send("/inbox")
    await ana.click("Determine outcome", expect="prompt")
    assert_matches_view("outcome-many", world.last_response)


async def test_scored_multipart_poll_matches_expected_views(world: World) -> None:
    ana, ben, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "chloé": CIVIL, "dan": CIVIL})
    question = "Grade the workshops"
    await ana.send(f'/poll "{question}" method:score items:"Access | Cables | Radio"')
    await ben.send("/vote P-1 1=1, 2=5, 3=4")
    closes = "Tue 8 Dec, 09:00"
    assert_matches_view(
        "grade-many",
        world.get_message("P-1"),
        closes=closes,
        question=question,
        n=1,
        m=4,
        name="ana",
        id="P-1",
    )
    await world.advance(days=7)
    assert_matches_view("graded-many", world.get_message("P-1"), closed="Tue 8 Dec", question=question, id="P-1")
