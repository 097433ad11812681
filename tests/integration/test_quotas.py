"""Quotas prevent flooding. Each error states the limit and what to do next."""

from __future__ import annotations
from collections.abc import AsyncIterator
from typing import Any
import pytest
from bot.errors import ErrorCode
from storage.objections import objections
from storage.session import UnitOfWork
from tests.support.harness import Actor
from tests.support.harness import World
from tests.support.harness import with_budgets
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.poll_group import four
from tests.support.scenarios.poll_group import in_a_row
from tests.support.snapshot import played_once


@pytest.fixture
async def world(story_url: str) -> AsyncIterator[World]:
    """Provide a world with quotas enabled."""
    world = World(story_url, with_budgets)
    await world.stage.open()
    yield world
    await world.stage.close()


@played_once
async def with_stranger(world: World) -> tuple[Actor, Actor, Actor]:
    """Return a coordinator, a member, and a newcomer who has just joined without approval."""
    ana, ben, *_ = await four(world)
    await formed(world)
    hal = world.person("hal")
    assert (await hal.says("/join government")).ok
    return ana, ben, hal


async def asks(actor: Actor, times: int) -> str:
    """Open `count` polls as an actor and return the reply to the last one, which may be an error."""
    *lines, last = (f'/poll "{actor.name} {number}?"' for number in range(times))
    await in_a_row(actor.world, ((actor, line) for line in lines))
    return (await actor.says(last)).text


async def test_open_polls_of_ones_own(world: World) -> None:
    ana, ben, hal = await with_stranger(world)
    assert "You have 3 open polls. Wait until one closes, or ask a facilitator." in await asks(ben, 4)
    assert "[1] Show polls" in (await ben.says('/poll "And this?"')).text
    assert "You have 1 open poll. Wait until it closes, or ask a facilitator." in await asks(hal, 2)
    assert (await ben.says("/poll withdraw P-1 sure:yes")).ok
    assert "Posted" in (await ben.says('/poll "And this?"')).text
    assert "Posted" in await asks(ana, 30), "who coordinates is free"


async def test_polls_a_day(world: World) -> None:
    _, ben, hal = await with_stranger(world)
    for number in range(5):
        assert "Posted" in await asks(ben, 1)
        assert (await ben.says(f"/poll withdraw P-{number + 1} sure:yes")).ok
    assert "You posted 5 polls today. You can post more tomorrow." in await asks(ben, 1)
    assert "Posted" in await asks(hal, 1)
    assert (await hal.says("/poll withdraw P-6 sure:yes")).ok
    assert "You posted 1 poll today. You can post more tomorrow." in await asks(hal, 1)
    await world.passes(days=1)
    assert "Posted" in await asks(ben, 1)


async def test_who_cannot_ask_is_told_before_they_write(world: World) -> None:
    _, _, hal = await with_stranger(world)
    await asks(hal, 1)
    assert "You have 1 open poll." in (await hal.says("/poll")).text


async def test_a_group_has_a_hundred_open_polls_at_most(world: World) -> None:
    ana, _, _ = await with_stranger(world)
    assert "100 polls are open in Tea. Wait until one closes." in await asks(ana, 101)


async def test_actions_for_others(world: World) -> None:
    _, ben, hal = await with_stranger(world)
    for actor, limit in ((ben, 10), (hal, 3)):
        for _ in range(limit):
            assert (await actor.says('/action "Brew" @ana friday')).ok
        rejected = await actor.says('/action "Brew" @ana friday')
        assert rejected.text == f"You gave {limit} actions to others today. You can add more tomorrow."
        assert (await actor.says('/action "Brew" friday')).ok, "their own"


async def test_comments(world: World) -> None:
    """Non-members have the same quota as new members."""
    ana, ben, hal = await with_stranger(world)
    await in_a_row(world, ((ana, f'/poll "Tea {number}?"') for number in range(12)))
    for actor, limit in ((ben, 10), (hal, 3), (world.person("zoe"), 3)):
        for number in range(1, limit + 1):
            result = await actor.says(f'/object P-{number} "Too hot" kind:comment')
            assert result.ok, result.text
        rejected = await actor.says('/object P-12 "Too hot" kind:comment')
        assert rejected.text == f"You posted {limit} comments today. You can post more tomorrow."
        assert (await actor.says('/object P-1 "Too cold" kind:comment')).ok, "the same one, in other words"


async def test_a_flood_from_many_networks_does_not_hold_up_the_next_call(world: World) -> None:
    ana, ben, _ = await with_stranger(world)
    assert (await ana.says("/group set public:yes")).ok
    await world.passes(days=2)
    for line in ('/call "Draft" asks:comments', '/call "Open letter" asks:signatures'):
        assert (await ana.says(line)).ok
    assert (await world.person("mal0").says('/comment P-1 "Spam"')).ok

    def insert_comments(tx: UnitOfWork) -> None:
        first = objections.by_number(tx, 1, 1)
        assert first is not None
        copied_fields = (
            "group_id",
            "poll_id",
            "kind",
            "state",
            "raised_at",
            "stakeholder",
            "text_seq",
            "is_public_comment",
        )
        for number in range(2, 501):
            unique_values = {"key": f"spam {number}", "number": 100 + number, "raised_by": 100 + number}
            values: dict[str, Any] = first.model_dump(include={*copied_fields}) | unique_values
            tx.add(objections.ObjectionRow(**values))

    await world.app.store.write(insert_comments)
    rejected = await world.person("mal1").says('/comment P-1 "More spam"')
    assert rejected.text == "500 comments wait for an answer here. Try again when some have one."
    assert (await ben.says('/comment P-1 "The islands are missing"')).ok, "members have room"
    for number in range(10):
        assert (await world.person("mal0").says(f'/poll sign P-2 organisation "Club {number}"')).ok
    rejected = await world.person("mal0").says("/poll sign P-2 myself")
    assert rejected.text == "You signed 10 times today. You can sign more tomorrow."


async def test_reminders(world: World) -> None:
    _, ben, hal = await with_stranger(world)
    rejected = await hal.says('/remind "Tea" tomorrow to:group')
    assert rejected.text == "You joined less than 7 days ago. A facilitator can remind the group."
    assert (await ben.says('/remind "Tea" tomorrow to:group')).ok
    rejected = await ben.says('/remind "Tea" tomorrow to:group')
    assert rejected.text == "You set 1 reminder for the group today. You can set more tomorrow."
    for _ in range(10):
        assert (await hal.says('/remind "Tea" tomorrow')).ok
    assert "You have 10 reminders. Stop one first:" in (await hal.says('/remind "Tea" tomorrow')).text


@pytest.mark.parametrize("closes", [False, True])
async def test_groups_that_somebody_starts(world: World, closes: bool) -> None:
    hal = world.person("hal")
    for number in range(3):
        assert (await hal.says(f"/group create Gold{number}", f"#c{number}")).ok
        if closes:
            assert (await hal.says("/group close reason:Done sure:yes", f"#c{number}")).ok
    rejected = await hal.says('/group create "Gold"', "#c9")
    assert rejected.text == "You started 3 groups today. You can start more tomorrow."
    assert rejected.why is ErrorCode.CONFLICT
    await world.passes(days=1)
    assert (await hal.says('/group create "Gold"', "#c9")).ok
