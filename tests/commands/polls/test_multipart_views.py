"""Multipart poll views, compared with the approved views."""

from __future__ import annotations

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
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
        await person.click_on_ballot("Agree to all", on="P-1")
        await person.send(f'/object P-1.{item} "It is too long"')
    return people


@pytest.mark.all_modules
async def test_multipart_call_matches_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, _, _, dan = await open_call_with_objections(world)
    assert format_view(await ana.open_form("/call")) == snapshot(name="call-form")
    assert format_view(world.get_message("P-1")) == snapshot(name="call-many")
    await dan.click_on_ballot("Object to an item", on="P-1", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="object-many")
    await dan.click_on_ballot("Agree to all", on="P-1")
    await world.advance(days=7)
    assert format_view(world.get_message("P-1")) == snapshot(name="closed-many")


async def test_outcome_form_for_all_items_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await open_call_with_objections(world, "gnso-working-group")
    await world.advance(days=7)
    await ana.send("/inbox")
    await ana.click("Determine outcome", expect="prompt")
    assert format_view(world.last_response) == snapshot


async def test_scored_multipart_poll_matches_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "chloé": CIVIL, "dan": CIVIL})
    question = "Grade the workshops"
    await ana.send(f'/poll "{question}" method:score items:"Access | Cables | Radio"')
    await ben.send("/vote P-1 1=1, 2=5, 3=4")
    assert format_view(world.get_message("P-1")) == snapshot(name="grade-many")
    await world.advance(days=7)
    assert format_view(world.get_message("P-1")) == snapshot(name="graded-many")
