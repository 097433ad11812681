"""Destructive commands run immediately only if their arguments are unambiguous, and they can be undone."""

from __future__ import annotations

from datetime import timedelta

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import entries, facts, four
from tests.support.snapshot import played_once

KEPT = timedelta(hours=1)


@played_once
async def with_poll_and_action(world: World) -> Actor:
    """Create a group with a poll that has two votes and an action item, and return Ana."""
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Adopt?" "in 5 days"')
    for actor in (ana, ben):
        await actor.says("/vote P-1 yes")
    await ana.says('/action "Write the report"')
    return ana


@pytest.mark.parametrize(
    "line",
    [
        "/member remove @dan as facilitator",
        "/member remove @dan reason: as facilitator",
        "/member remove @dan until january sure:yes",
        "/poll P-1 cancel my vote",
        "/action A-1 done except the annex",
        '/action drop "Write the report"',
    ],
)
async def test_words_that_may_mean_something_else_are_asked_about(world: World, line: str) -> None:
    ana = await with_poll_and_action(world)
    before = await entries(world)
    assert (await ana.says(line)).text.startswith("Is this what you mean?")
    assert await entries(world) == before


@pytest.mark.parametrize(
    "line",
    [
        '/member remove @dan "as facilitator"',
        '/member remove @dan reason:"as facilitator"',
    ],
)
async def test_words_in_quotes_or_behind_their_name_are_clear(world: World, line: str) -> None:
    ana, *_ = await four(world)
    assert (await ana.says(line)).text == "Removed: dan. “as facilitator”\n[1] Undo"


async def test_who_was_removed_by_mistake_has_everything_back(world: World) -> None:
    ana, _, _, dan = await four(world)
    await ana.says('/poll "Adopt?" "in 5 days"')
    await dan.says("/vote P-1 yes")
    await ana.says('/action "Write the report" @dan')
    await ana.says('/member remove @dan "Has left"')
    assert not (await dan.says("/vote P-1 no")).ok
    assert (await ana.presses("Undo")).text == "Undone. dan: a member again."
    assert (await dan.says("/vote P-1 no")).ok
    await world.passes(hours=2)
    assert not await facts(world, "action.returned")
    assert "dan" in (await ana.says("/action list")).text


async def test_a_removal_is_taken_back_for_an_hour(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action "Write the report" @dan')
    await ana.says('/member remove @dan "Has left"')
    await world.passes(hours=KEPT.total_seconds() / 3600)
    assert await facts(world, "action.returned")
    assert (await ana.presses("Undo")).text == "Too late to undo this. An hour has passed."
    rejected = await ana.says("/member restore @dan")
    assert "was removed in the last hour" in rejected.text


async def test_lengths_of_time_count_to_the_minute(world: World) -> None:
    ana, *_ = await four(world)
    await world.passes_until(world.now.replace(hour=23, minute=30))
    assert "4 people can vote until" in (await ana.says('/poll "Adopt?" 1 day')).text
    (opened,) = await facts(world, "poll.opened")
    assert str(opened["closes"]).startswith(f"{world.now + timedelta(days=1):%Y-%m-%dT%H:%M}")


async def test_more_time_counts_from_the_present_date(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll "Adopt?" friday')
    assert (await ana.says('/poll P-1 extend 2 days "Holidays"')).text.startswith("New date: Sun 6 Dec")
    await ana.says('/action "Write the report" friday')
    assert (await ana.says("/action postpone A-1 1 week")).text.startswith("New date: Fri 11 Dec.")


async def test_a_scottish_vote_names_one_answer_at_each_place(world: World) -> None:
    ana, ben, *_ = await four(world)
    opened = await ana.says('/poll "Who leads?" "Ann" "Bob" "Cem" method:ranked rule:scottish-stv')
    assert opened.ok, opened.text
    prompt = await ben.says('/vote P-1 "Ann = Bob > Cem"')
    assert prompt.text == "One answer at each place. Who comes first?\n[1] Ann  [2] Bob"
    assert "1. Bob 2. Ann 3. Cem" in (await ben.presses("Bob")).text
