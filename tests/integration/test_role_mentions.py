"""Tests of mentions for more people than a post can name."""

from __future__ import annotations

import pytest
from sqlmodel import col, func, select

from commands.delivery import mentions
from storage.polls.voter_rolls import RollEntryRow
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

NAMES = ("ben", "cleo", "dev", "eli")


@pytest.fixture(autouse=True)
def small_posts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mentions, "MAX_MENTIONS", 3)


async def open_poll_for_mentioned_members(world: World) -> str:
    for actor in world.get_actors(*NAMES):
        await actor.send("/settings messages:channel")
    reply = await world.get_actor("ana").send('/poll "Adopt?"')
    await world.advance(days=1)
    return reply.text


async def count_not_notified(world: World) -> int:
    query = select(func.count()).where(col(RollEntryRow.notified_at).is_(None))
    return await world.read_db(lambda tx: tx.exec(query).one())


async def test_large_audience_is_mentioned_by_role(world: World) -> None:
    for actor, role in zip(world.get_actors(*NAMES), ("@delegates", "@ngo") * 2, strict=True):
        await actor.add_platform_role(role)
    await world.get_actor("ana").send('/group create "Tea" stakeholders:"@delegates, @ngo"')
    assert "4 people will be notified" in await open_poll_for_mentioned_members(world)
    assert world.get_message("Voting on “Adopt?”").notified_role_ids == ("@delegates", "@ngo")
    assert await count_not_notified(world) == 0


async def test_sender_is_warned_of_anybody_left_over(world: World) -> None:
    await create_group(world, members=dict.fromkeys(("ana", *NAMES), "government"))
    assert "eli cannot be reached." in await open_poll_for_mentioned_members(world)
    assert world.get_message("@dev: Voting on “Adopt?”").notified_role_ids == ()
    assert await count_not_notified(world) == 1
    assert "too many people to mention" in (await world.get_actor("eli").send("/settings")).text
