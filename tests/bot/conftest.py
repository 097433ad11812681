"""Fixtures for tests of the engine and its background jobs."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from bot.system import VirtualClock
from storage.groups import groups
from tests.support import sample_feature
from tests.support.flaky_gateway import Faulty
from tests.support.harness import START
from tests.support.outbox_harness import Post


@pytest.fixture
async def post(story_url: str) -> AsyncIterator[Post]:
    clock, gateway = VirtualClock(START), Faulty()
    room = sample_feature.build(story_url, {"console": gateway}, clock)
    post = Post(story_url, gateway, clock, room)
    await post.room.store.write(lambda tx: groups.create(tx, "key", "Ceylon", "UTC", "en", START))
    yield post
    await post.room.close()
