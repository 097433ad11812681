"""What others cost: a vote and an inbox among many groups, a vote while a poll opens for thousands, and the daily
messages of a large group."""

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
"""How many times as many steps of SQLite 1,000 groups may take as 10."""
MEMBERS = 5_000
MOST_WAIT = 0.2
"""Seconds that a vote may take while a poll opens for all members."""
READERS = 500
MOST_MESSAGE = 0.006
"""Seconds of the processor for one daily message about five polls."""


def run() -> Iterator[Measure]:
    with folder() as place:
        few, many = asyncio.run(growth.measure(place))
    for name in ("vote", "inbox"):
        yield at_most(f"growth.{name}", many[name] / few[name], "times", MOST_GROWTH)
    yield seconds(f"opening.{MEMBERS}_wait_s", asyncio.run(_slowest_vote()), MOST_WAIT)
    yield at_most("daily.message_s", asyncio.run(_daily_message()), "s", MOST_MESSAGE)


async def _slowest_vote() -> Times:
    """While a poll opens, and its members are noted for the daily message."""
    taken, opened = Times(), False
    with folder() as place:
        hall = Hall(place, MEMBERS)
        await hall.fill()
        await hall.app.scheduler.run_pending()

        async def vote() -> None:
            number = 0
            while not opened:
                with taken.round():
                    await hall.says(
                        voter(number % MEMBERS), f"/vote P-1 {('yes', 'no')[number // MEMBERS % 2]}"
                    )
                number += 1

        voting = asyncio.create_task(vote())
        await hall.says(CREATOR, '/poll open "Now all?" closes:"in 2 days"')
        while (due := await hall.app.scheduler.find_next_due()) and due < hall.clock.now() + timedelta(
            minutes=1
        ):
            hall.clock.move_to(max(due, hall.clock.now()))
            await hall.app.scheduler.run_pending()
        opened = True
        await voting
        await hall.app.close()
    taken.clock, taken.processor = [max(taken.clock)], [max(taken.processor)]
    return taken


async def _daily_message() -> float:
    """Seconds of the processor for each, on the morning before five polls close."""
    with folder() as place:
        hall = Hall(place, READERS)
        await hall.app.close()
        posted = RecordingGateway()
        hall.app = build(
            f"sqlite:///{hall.path}", {PLATFORM: posted}, clock=hall.clock, card_rest=timedelta(0)
        )
        await hall.fill()
        for number in range(4):
            await hall.says(CREATOR, f'/poll open "And part {number}?" closes:"in 7 days"')
        taken = 0.0
        while len(posted.take()) < READERS:
            due = await hall.app.scheduler.find_next_due()
            assert due is not None
            hall.clock.move_to(due)
            start = worked()
            await hall.app.scheduler.run_pending()
            taken = worked() - start
        await hall.app.close()
    return taken / READERS
