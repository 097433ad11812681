"""Per-user request queues, which stop one user from delaying others."""

from __future__ import annotations

import asyncio

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.engine.user_queue import PerUserQueue, TimeBudget
from bot.models.interactions import SystemActor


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


async def test_slot_can_be_released_early() -> None:
    queue = PerUserQueue(TimeBudget(burst_seconds=0))
    async with queue.acquire("ana") as slot:
        slot.release()
        async with asyncio.timeout(60), queue.acquire("ana"):
            pass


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


def test_pauses_begin_after_the_burst_and_end_after_a_rest() -> None:
    budget = TimeBudget(burst_seconds=2)
    assert [budget.charge_request("ana", start, start + 1) for start in (0, 1, 2, 5)] == [0, 0, 2, 2]
    assert budget.charge_request("ben", 6, 7) == 0
    assert budget.charge_request("ana", 8, 9) == 2
    assert [budget.charge_request("ana", start, start + 1) for start in (100, 101, 102)] == [0, 0, 2]


@given(st.lists(st.tuples(st.integers(0, 5), st.integers(0, 5))))
def test_key_gets_its_burst_and_a_third_of_the_remaining_time(requests: list[tuple[int, int]]) -> None:
    burst = 2
    budget = TimeBudget(burst)
    now = 0.0
    for rest, duration in requests:
        now += rest + duration
        now += budget.charge_request("ana", now - duration, now)
    assert 3 * (sum(duration for _, duration in requests) - burst) <= now - burst


def test_idle_keys_are_forgotten() -> None:
    budget = TimeBudget(burst_seconds=2)
    for second in range(100):
        budget.charge_request(f"client {second}", second, second + 1)
    assert len(budget._empty_at) == 3


@pytest.mark.parametrize(("burst_seconds", "is_paused"), [(0, True), (3600, False)])
async def test_consecutive_requests_wait_only_beyond_the_budget(burst_seconds: int, is_paused: bool) -> None:
    queue = PerUserQueue(TimeBudget(burst_seconds))
    async with queue.acquire("ana"):
        await asyncio.sleep(0)
    has_waited = asyncio.Event()
    asyncio.get_running_loop().call_soon(has_waited.set)
    async with queue.acquire("ana"):
        assert has_waited.is_set() is is_paused
