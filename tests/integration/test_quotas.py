"""Quotas prevent flooding. Each error states the limit and what to do next."""

from collections.abc import AsyncIterator
from typing import Any

import pytest

from bot.errors import ErrorCode
from storage.db.base import copy_row
from storage.objections import objections
from storage.session import UnitOfWork
from tests.support.harness import Actor, Expectation, World, make_app_with_quotas
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.snapshot import cached_setup


@pytest.fixture
async def world(pooled_database_url: str) -> AsyncIterator[World]:
    """Provide a world with quotas enabled."""
    world = World(pooled_database_url, make_app_with_quotas)
    await world.simulation.open()
    yield world
    await world.simulation.close()


@cached_setup
async def admit_newcomer(world: World) -> Actor:
    """End the group's forming stage, and return Hal, who then joins without approval."""
    await activate_group(world)
    hal = world.get_actor("hal")
    await hal.send("/join government")
    return hal


async def open_polls(actor: Actor, count: int, *, expect: Expectation = "success") -> str:
    """Open `count` polls as an actor and return the reply to the last one, to which `expect` applies."""
    *lines, last = (f'/poll "{actor.name} {number}?"' for number in range(count))
    await send_batch(actor.world, ((actor, line) for line in lines))
    return (await actor.send(last, expect=expect)).text


async def test_open_polls_per_member_are_limited(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    hal = await admit_newcomer(world)
    assert (
        "You already have 3 open polls. Wait until one closes, or ask a facilitator to open this one."
        in await open_polls(ben, 4, expect="refusal")
    )
    assert "[1] View polls" in (await ben.send('/poll "And this?"', expect="refusal")).text
    assert (
        "You already have 1 open poll. Wait until it closes, or ask a facilitator to open this one."
        in await open_polls(hal, 2, expect="refusal")
    )
    await ben.send("/poll cancel P-1 confirmed:yes")
    assert "poll posted" in (await ben.send('/poll "And this?"')).text
    assert "poll posted" in await open_polls(ana, 30), "who coordinates is free"


async def test_polls_per_day_are_limited(world: World) -> None:
    _, ben, *_ = await create_group(world)
    hal = await admit_newcomer(world)
    for number in range(5):
        assert "poll posted" in await open_polls(ben, 1)
        await ben.send(f"/poll cancel P-{number + 1} confirmed:yes")
    assert "You have reached the daily limit of 5 polls. Try again tomorrow." in await open_polls(
        ben, 1, expect="refusal"
    )
    assert "poll posted" in await open_polls(hal, 1)
    await hal.send("/poll cancel P-6 confirmed:yes")
    assert "You have reached the daily limit of 1 poll. Try again tomorrow." in await open_polls(
        hal, 1, expect="refusal"
    )
    await world.advance(days=1)
    assert "poll posted" in await open_polls(ben, 1)


async def test_exceeded_poll_quota_is_reported_before_the_form_opens(world: World) -> None:
    await create_group(world)
    hal = await admit_newcomer(world)
    await open_polls(hal, 1)
    assert "You already have 1 open poll." in (await hal.send("/poll", expect="refusal")).text


@pytest.mark.slow
async def test_group_is_limited_to_a_hundred_open_polls(world: World) -> None:
    ana, *_ = await create_group(world)
    await admit_newcomer(world)
    assert "Tea has reached the limit of 100 open polls. Try again when one has closed." in await open_polls(
        ana, 101, expect="refusal"
    )


async def test_action_items_assigned_to_others_are_limited_per_day(world: World) -> None:
    _, ben, *_ = await create_group(world)
    hal = await admit_newcomer(world)
    for actor, limit in ((ben, 30), (hal, 10)):
        for _ in range(limit):
            await actor.send('/action "Brew" @ana friday')
        rejected = await actor.send('/action "Brew" @ana friday', expect="refusal")
        assert (
            rejected.text
            == f"You have reached the daily limit of {limit} action items assigned to others. Try again tomorrow."
        )
        await actor.send('/action "Brew" friday')  # Their own.


async def test_comments_per_day_are_limited(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    hal = await admit_newcomer(world)
    await send_batch(world, ((ana, f'/poll "Tea {number}?"') for number in range(4)))
    for actor, limit in ((ben, 30), (hal, 10)):
        await send_batch(world, ((actor, f'/comment P-{number % 3 + 1} "Too hot"') for number in range(limit)))
        rejected = await actor.send('/comment P-4 "Too hot"', expect="refusal")
        assert rejected.text == f"You have reached the daily limit of {limit} comments. Try again tomorrow."
    await ben.send('/comment edit O-1 "Too cold"', expect="refusal")


async def test_public_comments_of_a_guest_are_limited_per_day(world: World) -> None:
    ana, *_ = await create_group(world)
    zoe = world.get_actor("zoe")
    await ana.send("/group settings public:yes")
    await world.advance(days=2)
    await send_batch(world, ((ana, f'/call "Draft {number}" asks:comments') for number in range(4)))
    await send_batch(world, ((zoe, f'/comment P-{number} "Too hot"') for number in (1, 2, 3)))
    assert "daily limit of 3 comments" in (await zoe.send('/comment P-4 "Too hot"', expect="refusal")).text
    await zoe.send('/comment P-1 "Too cold"')  # A guest rewords their only comment.


async def test_comment_flood_blocks_neither_members_nor_other_polls(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await admit_newcomer(world)
    await ana.send("/group settings public:yes")
    await world.advance(days=2)
    await ana.send('/call "Draft" asks:comments')
    await world.get_actor("mal0").send('/comment P-1 "Spam"')

    def insert_comments(tx: UnitOfWork) -> None:
        first = objections.find_by_number(tx, 1, 1)
        assert first is not None
        copied_fields = (
            "group_id",
            "poll_id",
            "kind",
            "state",
            "raised_at",
            "stakeholder",
            "text_seq",
        )
        for number in range(2, 501):
            tx.save(copy_row(first.author, number=100 + number))
            unique_values = {"key": f"spam {number}", "number": 100 + number, "author_number": 100 + number}
            values: dict[str, Any] = first.model_dump(include={*copied_fields}) | unique_values
            tx.add(objections.Objection(**values))

    await world.app.store.write(insert_comments)
    rejected = await world.get_actor("mal1").send('/comment P-1 "More spam"', expect="refusal")
    assert rejected.text == (
        "This poll cannot accept more comments for now, because 500 are still awaiting a response."
        " Please try again later."
    )
    await ben.send('/comment P-1 "The islands are missing"')  # Members have room.


async def test_reminders_for_the_group_and_for_members_share_a_daily_limit(world: World) -> None:
    await create_group(world)
    hal = await admit_newcomer(world)
    for audience in ("group", "@ben", "group"):
        await hal.send(f'/remind "Tea" tomorrow to:{audience}')
    assert "daily limit of 3" in (await hal.send('/remind "Tea" tomorrow to:group', expect="refusal")).text
    await hal.send('/remind "Tea" tomorrow')


@pytest.mark.parametrize("closes", [False, True])
async def test_new_groups_per_day_are_limited(world: World, closes: bool) -> None:
    hal = world.get_actor("hal")
    for number in range(3):
        await hal.send(f"/group create Gold{number}", f"#c{number}")
        if closes:
            await hal.send("/group close reason:Done confirmed:yes", f"#c{number}")
    rejected = await hal.send('/group create "Gold"', "#c9", expect="refusal")
    assert rejected.text == "You have reached the daily limit of 3 new groups. Try again tomorrow."
    assert rejected.error_code is ErrorCode.CONFLICT
    await world.advance(days=1)
    await hal.send('/group create "Gold"', "#c9")
