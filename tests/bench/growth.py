"""Scaling: a vote and an inbox among many groups, a vote while a large poll opens, and daily messages."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from datetime import timedelta

from adapters.console.gateway import PLATFORM, RecordingGateway
from bot.app.bootstrap import build
from tests.bench.group_builder import CREATOR, Hall, folder, voter
from tests.bench.measure import Measure, Times, at_most, seconds, worked
from tests.support import growth

MOST_GROWTH = 1.2
"""The limit on the ratio of SQLite steps with 1,000 groups to those with 10."""
MEMBERS = 5_000
MOST_WAIT = 0.2
"""The limit on a vote's latency while a poll opens for all members."""
READERS = 500
MOST_MESSAGE = 0.006
"""The limit on CPU time for one daily message about five polls."""


def run() -> Iterator[Measure]:
    with folder() as directory:
        few, many = asyncio.run(growth.measure(directory))
    for name in ("vote", "inbox"):
        yield at_most(f"growth.{name}", many[name] / few[name], "times", MOST_GROWTH)
    yield seconds(f"opening.{MEMBERS}_wait_s", asyncio.run(_slowest_vote()), MOST_WAIT)
    yield at_most("daily.message_s", asyncio.run(_daily_message()), "s", MOST_MESSAGE)


async def _slowest_vote() -> Times:
    """Time the slowest vote while a poll opens and its members' daily messages are scheduled."""
    timings, opened = Times(), False
    with folder() as directory:
        group = Hall(directory, MEMBERS)
        await group.fill()
        await group.app.scheduler.run_pending()

        async def vote() -> None:
            number = 0
            while not opened:
                with timings.round():
                    await group.says(
                        voter(number % MEMBERS), f"/vote P-1 {('yes', 'no')[number // MEMBERS % 2]}"
                    )
                number += 1

        voting = asyncio.create_task(vote())
        await group.says(CREATOR, '/poll open "Now all?" closes:"in 2 days"')
        while (due := await group.app.scheduler.find_next_due()) and due < group.clock.now() + timedelta(
            minutes=1
        ):
            group.clock.move_to(max(due, group.clock.now()))
            await group.app.scheduler.run_pending()
        opened = True
        await voting
        await group.app.close()
    timings.clock, timings.processor = [max(timings.clock)], [max(timings.processor)]
    return timings


async def _daily_message() -> float:
    """Return the CPU seconds per daily message on the morning before five polls close."""
    with folder() as directory:
        group = Hall(directory, READERS)
        await group.app.close()
        gateway = RecordingGateway()
        group.app = build(
            f"sqlite:///{group.path}", {PLATFORM: gateway}, clock=group.clock, card_rest=timedelta(0)
        )
        await group.fill()
        for number in range(4):
            await group.says(CREATOR, f'/poll open "And part {number}?" closes:"in 7 days"')
        elapsed = 0.0
        while len(gateway.take()) < READERS:
            due = await group.app.scheduler.find_next_due()
            assert due is not None
            group.clock.move_to(due)
            start = worked()
            await group.app.scheduler.run_pending()
            elapsed = worked() - start
        await group.app.close()
    return elapsed / READERS
