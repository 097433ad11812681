"""Volunteering for the next turn, and taking it back."""

import asyncio
import re
from collections import Counter

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.rotations import (
    DAY,
    FIRST_TURN_START,
    ROTATION_MEMBERS,
    WEEK,
    list_turn_holders,
    read_inbox_text,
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
    assert (await list_turn_holders(world))[:4] == [first.name, fourth.name, third.name, second.name]
    await fourth.send('/poll open "May I already?"', expect="refusal")
    await world.advance(minutes=2)
    views.append(format_view(world.get_message("volunteered", f"dm:{second.name}")))

    await second.click("Keep my turn")
    assert await list_turn_holders(world) == before
    await world.advance(minutes=2)
    views.append(format_view(world.get_message("is keeping", f"dm:{fourth.name}")))
    await fourth.send("/rotation volunteer R-1", expect="refusal")
    text = "\n\n".join(views)
    for place, actor in {"first": first, "second": second, "fourth": fourth}.items():  # The order is drawn by lot.
        text = re.sub(rf"\b{actor.name}\b", f"<{place}>", text)
        text = re.sub(f"(?i){ROTATION_MEMBERS[actor.name]}", f"<{place} group>", text)
    assert text == snapshot


async def test_second_of_two_volunteers_is_told_who_was_first(world: World) -> None:
    _, (_, _, *volunteers) = await start_rotation(world)
    results = await asyncio.gather(*(actor.send("/rotation volunteer R-1", expect="any") for actor in volunteers))
    holder, *_ = await list_turn_holders(world)
    assert holder in {actor.name for actor in volunteers}
    assert [result.text for result in results if not result.ok] == [f"{holder} has accepted this turn."]


async def test_only_a_participant_who_is_due_can_volunteer_and_only_for_the_next_turn(world: World) -> None:
    people, (first, second, _, fourth) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + WEEK)
    await fourth.send("/rotation accept", expect="refusal")
    await fourth.send("/away since:2026-12-21 until:2026-12-23")
    for actor, line, reason in (
        (first, "volunteer R-1", "next turn is Tue 5 Jan"),
        (second, "volunteer R-1", "two turns in a row"),
        (people["zed"], "volunteer R-1", "Only the rotation’s participants"),
        (fourth, "volunteer R-1", "is away"),
        (fourth, "accept T-2", "only the next turn"),
        (fourth, "accept T-5", "only the next turn"),
    ):
        assert reason in (await actor.send(f"/rotation {line}", expect="refusal")).text
        assert "Volunteer" not in (await actor.send("/rotation show")).text


async def test_turn_returns_when_the_volunteer_withdraws(world: World) -> None:
    _, (first, *_, fourth) = await start_rotation(world)
    before = await list_turn_holders(world)
    await fourth.send("/rotation volunteer R-1")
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
    await fourth.send("/rotation volunteer R-1")
    await (world.advance_to(FIRST_TURN_START) if has_started else first.send("/rotation accept T-4"))
    await first.send("/rotation accept T-1", expect="refusal")
    assert "Keep my turn" not in (await first.send("/rotation show")).text


@pytest.mark.postgres
async def test_each_holder_of_a_shared_turn_gets_their_own_seat_back(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" holders:2 pool:"@ana, @ben, @cleo, @dan"')
    await cleo.send("/rotation volunteer R-1")
    await dan.send("/rotation volunteer R-1")
    await cleo.send("/rotation decline T-1")
    assert (await list_turn_holders(world))[0] == "dan+ana"
    await ben.send("/rotation accept T-1")
    assert (await list_turn_holders(world))[:2] == ["ana+ben", "cleo+dan"]


async def test_displaced_holder_is_next_in_a_chosen_order(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" pool:"@ana, @ben, @cleo, @dan"')
    await cleo.send("/rotation volunteer R-1")
    assert await list_turn_holders(world) == ["cleo", "ana", "ben", "dan", "ana", "ben"]


async def start_scribes(world: World, schedule: str = "every monday") -> list[Actor]:
    """Advance to Tuesday 8 December, in Ana's unanswered turn. No stakeholder groups rotate."""
    actors = await create_group(world)
    if schedule == "every meeting":
        await actors[0].send('/meet "Call" "every monday 14:00"')
    await actors[0].send(f'/rotation create "scribe" "{schedule}" pool:"@ana, @ben, @cleo, @dan"')
    await world.advance(days=7)
    return [*actors]


@pytest.mark.parametrize("words", ["scribe", "as scribe", "for the scribe rotation", "R-1"])
async def test_running_turn_in_a_plain_role_is_taken_and_taken_back(world: World, words: str) -> None:
    ana, _, cleo, dan = await start_scribes(world)
    await cleo.send(f"/wg volunteer {words}")
    assert (await list_turn_holders(world))[0] == "cleo"
    await world.advance(hours=1)
    await ana.click("Keep my turn")
    assert (await list_turn_holders(world))[:4] == ["ana", "ben", "cleo", "dan"]
    await dan.send("/rotation accept T-1", expect="refusal")


async def test_running_turn_returns_on_undo_and_counts_for_nobody_else(world: World) -> None:
    _, _, cleo, _ = await start_scribes(world)
    await world.advance(days=4)
    await cleo.send("/wg volunteer R-1")
    await cleo.click("Undo")
    assert (await list_turn_holders(world))[:4] == ["ana", "ben", "cleo", "dan"]


async def test_volunteer_covers_a_declined_turn_for_good(world: World) -> None:
    ana, _, cleo, _ = await start_scribes(world)
    await ana.send("/rotation decline T-1")
    await cleo.send("/wg volunteer R-1")
    await cleo.send("/rotation decline T-1")
    assert (await list_turn_holders(world))[0] == "cleo"


async def test_plain_role_is_served_twice_running_only_if_no_stakeholder_groups_rotate(world: World) -> None:
    ana, *_ = await start_scribes(world)
    await ana.send("/wg volunteer R-1")
    assert (await list_turn_holders(world))[:2] == ["ana", "ana"]
    await ana.send('/rotation create "host" "every monday" starts:today')
    host = world.get_actor((await list_turn_holders(world, 2))[0])
    assert "two turns in a row" in (await host.send("/wg volunteer host", expect="refusal")).text


@pytest.mark.all_modules
async def test_turn_for_a_past_meeting_needs_neither_cover_nor_a_volunteer(world: World) -> None:
    ana, ben, cleo, _ = await start_scribes(world, "every meeting")
    await world.advance(days=1)
    await ana.send("/away until:2026-12-20")
    assert "Can you take over" not in await read_inbox_text(ben)
    await cleo.send("/wg volunteer R-1")
    assert (await list_turn_holders(world))[:2] == ["ana", "cleo"]


@pytest.mark.slow
@pytest.mark.parametrize(("role", "days"), [("facilitator", 3), ("scribe", 0), ("scribe", 3)])
async def test_eager_volunteer_wins_no_turns_for_their_stakeholder_group(world: World, role: str, days: int) -> None:
    """Ana volunteers each Tuesday or Friday, in the first or the second half of the running turn."""
    weeks = 6
    members = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": "private sector"}
    ana, *_ = await create_group(world, members=members)
    await ana.send(f'/rotation create role:{role} every:"every monday"')
    await world.advance(days=days)
    for _ in range(weeks):
        await ana.send("/rotation volunteer R-1", expect="any")
        await world.advance(weeks=1)
    holders = (await list_turn_holders(world))[:weeks]
    counts = Counter(members[name] for name in holders)
    assert role == "scribe" or "ben" not in holders
    assert max(counts.values()) - min(counts[group] for group in members.values()) <= 1
