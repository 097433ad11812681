"""Per-user request queues, which stop one user from delaying others."""

import asyncio

import pytest

from bot.contracts.interactions import SystemActor
from bot.engine.user_queue import PerUserQueue


async def test_each_user_runs_one_request_at_a_time() -> None:
    queue, done, may_end = PerUserQueue(), list[str](), asyncio.Event()

    async def run_request(user: str | SystemActor, label: str) -> None:
        async with queue.acquire(user):
            done.append(label)
            await may_end.wait()

    async with asyncio.TaskGroup() as tasks:
        for user, label in (("ana", "1"), ("ana", "2"), ("ana", "3"), ("ben", "4")):
            tasks.create_task(run_request(user, label))
        for label in ("5", "6"):
            tasks.create_task(run_request(SystemActor.SCHEDULER, label))
        await asyncio.sleep(0)
        assert done == ["1", "4", "5", "6"]
        may_end.set()
    assert done == ["1", "4", "5", "6", "2", "3"], "in their order"


async def test_cancelled_request_does_not_block_the_queue() -> None:
    """The request is cancelled either while it waits or at the moment it gets its slot."""
    queue = PerUserQueue()

    async def take_slot() -> None:
        async with queue.acquire("ana"):
            pass

    for wait in (False, True):
        async with queue.acquire("ana"):
            task = asyncio.create_task(take_slot())
            await asyncio.sleep(0)
            if not wait:
                task.cancel()
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task
        await asyncio.wait_for(take_slot(), 60)


async def test_only_a_request_that_has_queued_is_paused() -> None:
    queue = PerUserQueue(pause_seconds=3600)

    async def take_slot() -> None:
        async with queue.acquire("ana"):
            pass

    await take_slot()
    async with queue.acquire("ana"):
        queued = asyncio.create_task(take_slot())
        await asyncio.sleep(0)
    for _ in range(5):
        await asyncio.sleep(0)
    assert queued.cancel(), "it is still paused"
