"""Fixtures for tests of the engine and its background jobs."""

from collections.abc import AsyncIterator

import pytest

from bot.system import VirtualClock
from storage.groups import groups
from tests.support.chat.flaky_gateway import FlakyGateway
from tests.support.chat.outbox_harness import OutboxHarness
from tests.support.harness import START
from tests.support.samples import sample_feature


@pytest.fixture
async def outbox(pooled_database_url: str, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[OutboxHarness]:
    # This delay is in real time, so on a busy machine batches would overlap and change the order of attempts.
    monkeypatch.setattr("bot.jobs.outbox_dispatcher.START_PARALLEL_BATCH_AFTER_SECONDS", 3600)
    clock, gateway = VirtualClock(START), FlakyGateway()
    room = sample_feature.make_tea_room(pooled_database_url, {"console": gateway}, clock)
    outbox = OutboxHarness(pooled_database_url, gateway, clock, room)
    await outbox.app.store.write(lambda tx: groups.create_group(tx, "key", "Ceylon", "UTC", "en", START))
    yield outbox
    await outbox.app.close()
