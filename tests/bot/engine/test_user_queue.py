"""Who asks for much waits for themselves."""

from __future__ import annotations

import asyncio

import pytest

from bot.engine.user_queue import PerUserQueue
from bot.models.interactions import SystemActor


async def test_one_thing_at_a_time_for_each() -> None:
    turns, done, may_end = PerUserQueue(), list[str](), asyncio.Event()

    async def does(who: str | SystemActor, what: str) -> None:
        async with turns.of(who):
            done.append(what)
            await may_end.wait()

    async with asyncio.TaskGroup() as tasks:
        for who, what in (("ana", "1"), ("ana", "2"), ("ana", "3"), ("ben", "4")):
            tasks.create_task(does(who, what))
        for what in ("5", "6"):
            tasks.create_task(does(SystemActor.CLOCK, what))
        await asyncio.sleep(0)
        assert done == ["1", "4", "5", "6"]
        may_end.set()
    assert done == ["1", "4", "5", "6", "2", "3"], "in their order"


async def test_the_next_one_may_begin_before_the_end() -> None:
    turns = PerUserQueue(rests=True)
    async with turns.of("ana") as turn:
        turn.ends()
        async with asyncio.timeout(60), turns.of("ana"):
            pass


async def test_who_gives_up_holds_up_nobody() -> None:
    """Before the turn, and at the very moment when it comes."""
    turns = PerUserQueue()

    async def comes() -> None:
        async with turns.of("ana"):
            pass

    for wait in (False, True):
        async with turns.of("ana"):
            left = asyncio.create_task(comes())
            await asyncio.sleep(0)
            if not wait:
                left.cancel()
        left.cancel()
        with pytest.raises(asyncio.CancelledError):
            await left
        await asyncio.wait_for(comes(), 60)
