"""A crash test harness: it kills a working bot repeatedly, then checks everything the bot accepted.

After each delay, one instance is killed and another starts on the same database. Instances are forks of
this process, so they have nothing to import, and they work as fast as they can.

`FOLDER/accepted` lists each answered request (kind, id and reply). `FOLDER/posted` lists each message that
reached the platform (nonce and text).
"""

from __future__ import annotations

import asyncio
import os
import signal
from collections import Counter, deque
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from importlib import import_module
from itertools import count
from multiprocessing.process import BaseProcess
from pathlib import Path

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.jobs import scheduler
from bot.models import audit_chain
from bot.models.interactions import MessageContent, PlatformInfo, Reply, Request, RequestSource
from bot.rendering.plain_text import render_plain_reply, render_plain_text
from bot.system import SystemClock, VirtualClock
from storage import audit
from storage.engine import outbox
from storage.session import UnitOfWork
from tests.bench.measure import Tally
from tests.storage.forks import forked
from tests.support import sample_feature
from tests.support.harness import PATIENCE

AT_ONCE = 24
"""Requests in flight. Each is from a different user, because one user's requests are queued."""
SHARE = 84
"""Lines that must be added to `accepted` before each kill under load."""
SHORTEST, LONGEST = 0.0, 0.05
"""The range of delays before a kill, which covers a startup or several commits and posts."""
GLANCE = 0.01
"""The interval at which the accepted requests are counted."""
GROUP = 1
"""The id of the only group."""


@dataclass(slots=True)
class Wall:
    """A gateway that appends messages and their nonces to a file, which outlives the process."""

    path: Path

    def place(self, channel: ChannelRef) -> str:
        return f"{channel.platform}:"

    async def reach(self, place: str) -> None:
        """Succeed, because this platform is always reachable."""

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        append(self.path, view.nonce, render_plain_text(view.blocks, view.reader))
        await asyncio.sleep(0.002)  # The response is in transit and may never arrive.
        return MessageRef(channel, view.nonce)

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        await asyncio.sleep(0.002)
        return message

    async def delete(self, message: MessageRef) -> None:
        raise AssertionError("nothing is taken from a wall")

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        return (
            MessageRef(channel, nonce)
            if any(nonce == posted_nonce for posted_nonce, _ in lines(self.path))
            else None
        )


def append(path: Path, *words: str) -> None:
    """Append a tab-separated line in one unbuffered write, so that a kill cannot split or lose it."""
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    os.write(descriptor, ("\t".join(words) + "\n").encode())
    os.close(descriptor)


def lines(path: Path) -> list[list[str]]:
    return [line.split("\t") for line in path.read_text().splitlines()] if path.exists() else []


def request(line: str, key: str, name: str = "ana") -> Request:
    account = AccountRef("console", "local", name)
    return Request(
        key, account, sample_feature.channel(), RequestSource.LINE, line=line, known=PlatformInfo(name=name)
    )


def take_cup(key: str) -> Request:
    """Build a `/tea cup` request from the user whose name is the first part of `key`."""
    return request("/tea cup", key, key.partition("-")[0])


async def live(url: str, folder: Path, life: int) -> None:
    """Add cups until the process is killed, and schedule a job for every third cup."""
    scheduler.START_DELAY_SECONDS = 0.0  # Otherwise most instances would die before their scheduler starts.
    clock = SystemClock()
    room = sample_feature.build(url, {"console": Wall(folder / "posted")}, clock)
    await room.start()
    room.store.on_promise = room.scheduler.wake
    await room.scheduler.start()

    def schedule_whistle(tx: UnitOfWork, cup: str) -> None:
        outbox.schedule_job(tx, "tea whistle", cup, clock.now() + timedelta(milliseconds=10))

    async def run_worker(worker: int) -> None:
        for number in count():
            key = f"guest{worker}-{life}-{number}"
            reply = await room.engine.handle(take_cup(key))
            assert isinstance(reply, Reply), reply
            text = render_plain_reply(reply, reply.reader, buttons=False)
            if not reply.accepted:
                append(folder / "trouble", key, text)
                return
            append(folder / "accepted", "cup", key, text)
            if number % 3 == 0:
                cup = f"cup{GROUP}x{text.removeprefix('Here is C-').removesuffix('.')}"
                await room.store.write(lambda tx, cup=cup: schedule_whistle(tx, cup))  # type: ignore[misc]
                append(folder / "accepted", "kettle", cup, "")
            await asyncio.sleep(0.01)  # Leave time for the scheduler.

    await asyncio.gather(*(run_worker(worker) for worker in range(AT_ONCE)))


async def kill_again_and_again(url: str, folder: Path, instances: int, pauses: Sequence[float]) -> None:
    """Kill one instance after each delay.

    Every third instance is killed during startup. For the others, the delay begins only after
    `ACCEPTED_PER_KILL` more lines, or a busy machine would kill them before they did any work.
    """
    generations, running = count(), deque[BaseProcess]()
    try:
        for number, seconds in enumerate(pauses, 1):
            while len(running) < instances:
                running.append(forked(live, url, folder, next(generations)))
            is_starting = number % 3 == 2
            target = 0 if is_starting else len(lines(folder / "accepted")) + SHARE
            for _ in range(round(PATIENCE / GLANCE)):
                if len(lines(folder / "accepted")) >= target or not all(
                    process.is_alive() for process in running
                ):
                    break
                await asyncio.sleep(GLANCE)
            await asyncio.sleep(seconds)
            kill(running.pop() if is_starting else running.popleft(), folder)
    finally:
        for child in running:
            kill(child, folder)


def kill(child: BaseProcess, folder: Path) -> None:
    child.kill()
    child.join()
    if child.exitcode != -signal.SIGKILL:
        append(folder / "trouble", f"process {child.pid}", f"ended by itself: {child.exitcode}")


# Checking the results


async def survived(url: str, folder: Path, pauses: Sequence[float], instances: int = 1) -> Tally:
    """Kill an instance after each delay, and count the accepted, lost and repeated work.

    A final instance finishes the remaining work after all leases have expired.
    """
    gateway = Wall(folder / "posted")
    # Warm up once, so that the forks need not import modules or compile statements.
    import_module("apscheduler.schedulers.asyncio")
    room = sample_feature.build(url, {"console": gateway}, SystemClock())
    await room.start()
    for line in ("/tea house Ceylon", "/tea cup"):
        await room.engine.handle(request(line, line))
    joins = (request("/tea sit member", f"seat {worker}", f"guest{worker}") for worker in range(AT_ONCE))
    await asyncio.gather(*map(room.engine.handle, joins))
    await room.store.write(
        lambda tx: outbox.schedule_job(tx, "tea whistle", f"cup{GROUP}x1", room.clock.now())
    )
    await room.scheduler.run_pending()
    await room.close()

    await kill_again_and_again(url, folder, instances, pauses)
    assert lines(folder / "trouble") == []
    clock = VirtualClock(SystemClock().now() + 2 * outbox.LEASE)
    room = sample_feature.build(url, {"console": gateway}, clock)
    try:
        await room.start()
        await room.scheduler.run_pending()
        clock.move(timedelta(hours=1))
        await room.scheduler.run_pending()
        return await _tally(room, folder)
    finally:
        await room.close()


async def _tally(room: sample_feature.TeaRoom, folder: Path) -> Tally:
    accepted = lines(folder / "accepted")
    cups = {
        key: text.removeprefix("Here is ").removesuffix(".") for kind, key, text in accepted if kind == "cup"
    }
    kettles = {f"C-{cup.rpartition('x')[2]}" for kind, cup, _ in accepted if kind == "kettle"}
    entries = await room.store.read(lambda tx: list(audit.entries(tx, GROUP)))
    chain = audit_chain.verify((entry.body, entry.hash) for entry in entries)
    assert chain == audit_chain.ValidChain(len(entries), entries[-1].hash)
    recorded = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    whistled = Counter(entry.subject for entry in entries if entry.kind == "tea.whistle")
    posted = lines(folder / "posted")
    announced = Counter(
        text.removeprefix(f"Tea! cup{GROUP}x") for _, text in posted if text.startswith("Tea!")
    )
    unannounced = {cup for cup in whistled if cup.removeprefix("C-") not in announced}
    lost = (set(cups.values()) - set(recorded)) | (kettles - set(whistled)) | unannounced
    # Repeated requests get the same reply and have no further effect.
    for key, text in list(cups.items())[:: max(1, len(cups) // 20)]:
        again = await room.engine.handle(take_cup(key))
        assert isinstance(again, Reply)
        assert text in render_plain_reply(again, again.reader, buttons=False)
    assert await room.store.read(lambda tx: sample_feature.cups(tx, GROUP)) == len(recorded)
    counters = [
        recorded,
        whistled,
        announced,
        Counter(posted_nonce for posted_nonce, _ in posted),
        Counter(cups.values()),
    ]
    if room.database.sqlite:
        connection = room.database.connect(writes=False)
        assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert connection.execute("PRAGMA foreign_key_check").fetchall() == []
        connection.close()
    return Tally(
        len(accepted), len(lost), sum(times - 1 for counter in counters for times in counter.values())
    )
