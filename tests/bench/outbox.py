"""The cost of a long outbox: the delay of a new card, and the steps to claim a batch or find the next due time."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from adapters.console.gateway import PLATFORM, RecordingGateway
from adapters.console.simulation import account
from bot.addresses import ChannelRef, MessageRef
from bot.app.bootstrap import build
from bot.jobs.outbox_dispatcher import BATCH_SIZE
from bot.models.interactions import MessageContent
from bot.ports import Priority
from commands.polls.models import CARD, RESULT
from storage.engine import outbox
from storage.polls import polls
from storage.session import UnitOfWork
from tests.bench.group_builder import CREATOR, Hall, folder, voter
from tests.bench.measure import Measure, at_most
from tests.support.growth import counted
from tests.support.harness import PATIENCE, START

FEW, MANY = 100, 100_000
REQUESTS_PER_SECOND = 50
"""Discord's global rate limit."""
MAX_WAIT_SECONDS = 2.0
MAX_GROWTH = 1.2


@dataclass(slots=True)
class ThrottledGateway(RecordingGateway):
    """A platform that accepts one request at a time, at Discord's rate."""

    queue: asyncio.Lock = field(default_factory=asyncio.Lock)
    is_sending_privately: asyncio.Event = field(default_factory=asyncio.Event)
    has_card: asyncio.Event = field(default_factory=asyncio.Event)

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        async with self.queue:
            await asyncio.sleep(1 / REQUESTS_PER_SECOND)
        posted = await RecordingGateway.post(self, channel, view)
        if channel.is_private:
            self.is_sending_privately.set()
        elif self.messages[posted].text.startswith("P-2"):
            self.has_card.set()
        return posted


def run() -> Iterator[Measure]:
    with folder() as directory:
        elapsed = asyncio.run(_measure_card_wait(directory))
    yield at_most(f"outbox.{MANY}_card_s", elapsed, "s", MAX_WAIT_SECONDS)
    steps = []
    for waiting in (FEW, MANY):
        with folder() as directory:
            steps.append(asyncio.run(count_steps(directory, waiting)))
    few, many = steps
    for name in ("claim", "next_due"):
        yield at_most(f"outbox.{name}", many[name] / few[name], "times", MAX_GROWTH)


def _queue_daily_messages(tx: UnitOfWork, count: int) -> None:
    """Queue private messages at the priority of daily ones. Each is a poll card, which costs as much to render."""
    poll = polls.by_id(tx, 1)
    assert poll is not None
    for number in range(count):
        address = str(ChannelRef.private(account(voter(number))))
        outbox.enqueue_card(tx, CARD, poll.key, address, START, Priority.LOW)


async def _make_hall(place: Path, gateway: RecordingGateway, waiting: int) -> Hall:
    group = Hall(place, 3)
    await group.app.close()
    group.app = build(f"sqlite:///{group.path}", {PLATFORM: gateway}, clock=group.clock)
    await group.fill()
    await group.app.scheduler.run_pending()
    await group.app.store.write(partial(_queue_daily_messages, count=waiting), long=True)
    return group


async def _measure_card_wait(place: Path) -> float:
    """Return the seconds from the command to the posted card, with the jobs running under APScheduler."""
    gateway = ThrottledGateway()
    group = await _make_hall(place, gateway, MANY)
    await group.app.serve()
    await asyncio.wait_for(gateway.is_sending_privately.wait(), PATIENCE)
    started = time.perf_counter()
    await group.says(CREATOR, '/poll open "Is it urgent?" closes:"in 7 days"')
    await asyncio.wait_for(gateway.has_card.wait(), PATIENCE)
    seconds = time.perf_counter() - started
    await group.app.close()
    return seconds


async def count_steps(place: Path, waiting: int) -> dict[str, int]:
    """Return the SQLite steps of the queue's operations while the given number of messages is waiting."""
    with counted() as count:
        group = await _make_hall(place, RecordingGateway(), waiting)
        app, limits = group.app, dict.fromkeys(Priority, BATCH_SIZE)
        operations: dict[str, Callable[[], Awaitable[object]]] = {
            "claim": partial(app.jobs.claim_messages, START, limits, PLATFORM),
            "next_due": app.scheduler.find_next_due,
            "share_message": partial(app.store.write, partial(outbox.hold_back, kind=RESULT, subject="none")),
            "recover": app.scheduler.recover_leases,
        }
        steps = {}
        for name, operation in operations.items():
            before = count()
            await operation()
            steps[name] = count() - before
        await app.close()
    return steps
