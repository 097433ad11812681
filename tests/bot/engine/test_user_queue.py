"""Per-user request queues, which stop one user from delaying others."""

from __future__ import annotations

import asyncio

import pytest

from bot.engine.user_queue import PerUserQueue
from bot.models.interactions import SystemActor


async def test_one_thing_at_a_time_for_each() -> None:
    queue, done, may_end = PerUserQueue(), list[str](), asyncio.Event()

    async def run_request(user: str | SystemActor, label: str) -> None:
        async with queue.of(user):
            done.append(label)
            await may_end.wait()

    async with asyncio.TaskGroup() as tasks:
        for user, label in (("ana", "1"), ("ana", "2"), ("ana", "3"), ("ben", "4")):
            tasks.create_task(run_request(user, label))
        for label in ("5", "6"):
            tasks.create_task(run_request(SystemActor.CLOCK, label))
        await asyncio.sleep(0)
        assert done == ["1", "4", "5", "6"]
        may_end.set()
    assert done == ["1", "4", "5", "6", "2", "3"], "in their order"


async def test_the_next_one_may_begin_before_the_end() -> None:
    queue = PerUserQueue(rests=True)
    async with queue.of("ana") as slot:
        slot.ends()
        async with asyncio.timeout(60), queue.of("ana"):
            pass


async def test_who_gives_up_holds_up_nobody() -> None:
    """The request is cancelled either while it waits or at the moment it gets its slot."""
    queue = PerUserQueue()

    async def take_slot() -> None:
        async with queue.of("ana"):
            pass

    for wait in (False, True):
        async with queue.of("ana"):
            task = asyncio.create_task(take_slot())
            await asyncio.sleep(0)
            if not wait:
                task.cancel()
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task
        await asyncio.wait_for(take_slot(), 60)
