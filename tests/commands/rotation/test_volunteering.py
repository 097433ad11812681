"""Volunteering for the next turn, and taking it back."""

from __future__ import annotations

import asyncio
import re
from collections import Counter

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.rotations import (
    DAY,
    FIRST_TURN_START,
    ROTATION_MEMBERS,
    WEEK,
    list_turn_holders,
    start_rotation,
)


async def test_volunteer_moves_their_turn_earlier_until_it_is_taken_back(
    world: World, snapshot: SnapshotAssertion
) -> None:
    _, (first, second, third, fourth) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + DAY - DAY / 6)
    before = await list_turn_holders(world)
    views = [
        format_view(world.get_message("facilitates")),
        format_view(world.get_message("Can you facilitate from Tue 15", f"dm:{second.name}")),
    ]
    await fourth.click("Volunteer for Tue 15 Dec")
    views.append(format_view(world.last_response))
    assert (await list_turn_holders(world))[:4] == [first.name, fourth.name, second.name, third.name]
    await fourth.send('/poll open "May I already?"', expect="refusal")
    await world.advance(minutes=2)
    views.append(format_view(world.get_message("volunteered", f"dm:{second.name}")))

    await second.click("Keep my turn")
    assert await list_turn_holders(world) == before
    await world.advance(minutes=2)
    views.append(format_view(world.get_message("is keeping", f"dm:{fourth.name}")))
    await fourth.send("/rotation volunteer", expect="refusal")
    text = "\n\n".join(views)
    for place, actor in {"first": first, "second": second, "fourth": fourth}.items():  # The order is drawn by lot.
        text = re.sub(rf"\b{actor.name}\b", f"<{place}>", text)
        text = re.sub(f"(?i){ROTATION_MEMBERS[actor.name]}", f"<{place} group>", text)
    assert text == snapshot


async def test_second_of_two_volunteers_is_told_who_was_first(world: World) -> None:
    _, (_, _, *volunteers) = await start_rotation(world)
    results = await asyncio.gather(*(actor.send("/rotation volunteer", expect="any") for actor in volunteers))
    holder, *_ = await list_turn_holders(world)
    assert holder in {actor.name for actor in volunteers}
    assert [result.text for result in results if not result.ok] == [f"{holder} has accepted this turn."]


async def test_only_a_participant_who_is_due_can_volunteer_and_only_for_the_next_turn(world: World) -> None:
    people, (first, second, _, fourth) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + WEEK)
    await fourth.send("/rotation accept", expect="refusal")
    await fourth.send("/away since:2026-12-21 until:2026-12-23")
    for actor, line, reason in (
        (first, "volunteer", "next turn is Tue 5 Jan"),
        (second, "volunteer", "two turns in a row"),
        (people["zed"], "volunteer", "Only the rotation’s participants"),
        (fourth, "volunteer", "is away"),
        (fourth, "accept T-2", "only the next turn"),
        (fourth, "accept T-5", "only the next turn"),
    ):
        assert reason in (await actor.send(f"/rotation {line}", expect="refusal")).text
        assert "Volunteer" not in (await actor.send("/rotation show")).text


async def test_turn_returns_when_the_volunteer_withdraws(world: World) -> None:
    _, (first, *_, fourth) = await start_rotation(world)
    before = await list_turn_holders(world)
    await fourth.send("/rotation volunteer")
    await fourth.click("Undo")
    assert await list_turn_holders(world) == before
    await fourth.send("/rotation accept T-1")
    await first.send("/rotation accept T-1")
    assert await list_turn_holders(world) == before


@pytest.mark.parametrize("has_started", [False, True])
async def test_turn_is_not_taken_back_after_its_start_or_after_accepting_another(
    world: World, *, has_started: bool
) -> None:
    _, (first, *_, fourth) = await start_rotation(world)
    await fourth.send("/rotation volunteer")
    await (world.advance_to(FIRST_TURN_START) if has_started else first.send("/rotation accept T-2"))
    await first.send("/rotation accept T-1", expect="refusal")
    assert "Keep my turn" not in (await first.send("/rotation show")).text


@pytest.mark.postgres
async def test_each_holder_of_a_shared_turn_gets_their_own_seat_back(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" holders:2 pool:"@ana, @ben, @cleo, @dan"')
    await cleo.send("/rotation volunteer")
    await dan.send("/rotation volunteer")
    await cleo.click("Undo")
    assert (await list_turn_holders(world))[0] == "dan+ana"
    await ben.send("/rotation accept T-1")
    assert (await list_turn_holders(world))[:2] == ["ana+ben", "cleo+dan"]


async def test_displaced_holder_is_next_in_a_chosen_order(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" pool:"@ana, @ben, @cleo, @dan"')
    await cleo.send("/rotation volunteer")
    assert await list_turn_holders(world) == ["cleo", "ana", "ben", "dan", "ana", "ben"]


async def test_eager_volunteer_wins_no_turns_for_their_stakeholder_group(world: World) -> None:
    """Ana volunteers each Friday, when she may also have been asked as the backup."""
    weeks = 6
    members = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": "private sector"}
    ana, *_ = await create_group(world, members=members)
    await ana.send('/rotation create facilitator "every monday"')
    await world.advance(days=3)
    for _ in range(weeks):
        await ana.send("/rotation volunteer", expect="any")
        await world.advance(weeks=1)
    holders = (await list_turn_holders(world))[:weeks]
    counts = Counter(members[name] for name in holders)
    assert "ben" not in holders
    assert max(counts.values()) - min(counts[group] for group in members.values()) <= 1
