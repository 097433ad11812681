"""The cost of a long outbox: the delay of a new card, and the steps to claim a batch or find the next due time."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import override

from adapters.console.gateway import CONSOLE_PLATFORM, RecordingGateway
from adapters.console.simulation import make_console_account
from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement, compare_to_limit
from bot.addresses import ChannelRef, MessageRef
from bot.app.bootstrap import build_app
from bot.contracts.interactions import MessageContent
from bot.jobs.outbox_dispatcher import BATCH_SIZE
from bot.ports.queues import QueuePriority
from commands.polls.domain.outbox_kinds import RESULT_MESSAGE_KIND
from storage.engine import outbox
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.session import UnitOfWork
from tests.support.database.growth import count_sqlite_steps
from tests.support.harness import START, TIMEOUT_SECONDS

FEW, MANY = 100, 100_000
REQUESTS_PER_SECOND = 50
"""Discord's global rate limit."""
MAX_MESSAGES_BEFORE_CARD = 100
MAX_GROWTH = 1.2


@dataclass(slots=True)
class ThrottledGateway(RecordingGateway):
    """A platform that accepts one request at a time, at Discord's rate."""

    queue: asyncio.Lock = field(default_factory=asyncio.Lock)
    is_sending_privately: asyncio.Event = field(default_factory=asyncio.Event)
    has_card: asyncio.Event = field(default_factory=asyncio.Event)

    @override
    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        async with self.queue:
            await asyncio.sleep(1 / REQUESTS_PER_SECOND)
        posted = await RecordingGateway.post(self, channel, content)
        if channel.is_private:
            self.is_sending_privately.set()
        elif self.messages[posted].text.startswith("P-2"):
            self.has_card.set()
        return posted


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as directory:
        seconds, sent_count = asyncio.run(_measure_card_wait(directory))
    yield Measurement(f"outbox.{MANY}_card_s", seconds, "s")
    yield compare_to_limit(f"outbox.{MANY}_card_messages", sent_count, "messages", MAX_MESSAGES_BEFORE_CARD)
    steps = []
    for waiting in (FEW, MANY):
        with temporary_folder() as directory:
            steps.append(asyncio.run(count_steps(directory, waiting)))
    few, many = steps
    for name in ("claim", "next_due"):
        yield compare_to_limit(f"outbox.{name}", many[name] / few[name], "times", MAX_GROWTH)


def _queue_daily_messages(tx: UnitOfWork, count: int) -> None:
    """Queue private messages at the priority of daily ones. Each is a poll card, which costs as much to render."""
    poll = tx.get_one(Poll, 1)
    for number in range(count):
        address = ChannelRef.for_private_conversation(make_console_account(format_voter_name(number)))
        outbox.enqueue_card(tx, POLL_CARD_KIND, poll.key, address, START, QueuePriority.LOW)


async def _make_group(directory: Path, gateway: RecordingGateway, waiting: int) -> BenchGroup:
    group = BenchGroup(directory, 3)
    await group.app.close()
    group.app = build_app(f"sqlite:///{group.path}", {CONSOLE_PLATFORM: gateway}, clock=group.clock, all_modules=True)
    await group.populate()
    await group.app.scheduler.run_until_idle()
    await group.app.store.write(partial(_queue_daily_messages, count=waiting), long=True)
    return group


async def _measure_card_wait(directory: Path) -> tuple[float, int]:
    """Return the seconds and the messages from the command to the posted card, under APScheduler."""
    gateway = ThrottledGateway()
    group = await _make_group(directory, gateway, MANY)
    await group.app.start_background_work()
    await asyncio.wait_for(gateway.is_sending_privately.wait(), TIMEOUT_SECONDS)
    sent_before = len(gateway.messages)
    started = time.perf_counter()
    await group.run_command(CREATOR, '/poll open "Is it urgent?" closes:"in 7 days"')
    await asyncio.wait_for(gateway.has_card.wait(), TIMEOUT_SECONDS)
    seconds = time.perf_counter() - started
    sent_count = len(gateway.messages) - sent_before
    await group.app.close()
    return seconds, sent_count


async def count_steps(directory: Path, waiting: int) -> dict[str, int]:
    """Return the SQLite steps of the queue's operations while the given number of messages is waiting."""
    with count_sqlite_steps() as count:
        group = await _make_group(directory, RecordingGateway(), waiting)
        app, limits = group.app, dict.fromkeys(QueuePriority, BATCH_SIZE)
        operations: dict[str, Callable[[], Awaitable[object]]] = {
            "claim": partial(app.job_queue.claim_messages, START, limits, CONSOLE_PLATFORM),
            "next_due": app.scheduler.find_next_due_time,
            "share_message": partial(
                app.store.write,
                partial(outbox.lock_untried_messages, kind=RESULT_MESSAGE_KIND, subject="none"),
            ),
            "recover": app.scheduler.requeue_expired_leases,
        }
        steps = {}
        for name, operation in operations.items():
            before = count()
            await operation()
            steps[name] = count() - before
        await app.close()
    return steps
