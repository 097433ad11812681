"""A bot that is killed again and again while it works, and what became of all that it accepted.

After each pause one of the instances is killed, and another one starts on the same database. Each is a fork of
this process, which has loaded all that it needs. They work as fast as they can.

In `FOLDER/accepted` stands each request whose answer was given (what was asked, its id, the answer), in
`FOLDER/posted` each message that reached the platform (its mark and its text).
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
"""Requests in flight. Each is of another person: those of one person take turns."""
SHARE = 84
"""Lines of what was accepted, before each kill under load."""
SHORTEST, LONGEST = 0.0, 0.05
"""Seconds of a pause: as long as a start takes, or several commits and posts."""
GLANCE = 0.01
"""Seconds between two looks at how many there are."""
GROUP = 1
"""The only one."""


@dataclass(slots=True)
class Wall:
    """A platform that honours our marks: what is posted stands on a wall, whatever becomes of us."""

    path: Path

    def place(self, channel: ChannelRef) -> str:
        return f"{channel.platform}:"

    async def reach(self, place: str) -> None:
        """It is always there."""

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        append(self.path, view.nonce, render_plain_text(view.blocks, view.reader))
        await asyncio.sleep(0.002)  # the answer travels back, and may never arrive
        return MessageRef(channel, view.nonce)

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        await asyncio.sleep(0.002)
        return message

    async def delete(self, message: MessageRef) -> None:
        raise AssertionError("nothing is taken from a wall")

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        return MessageRef(channel, nonce) if any(nonce == mark for mark, _ in lines(self.path)) else None


def append(path: Path, *words: str) -> None:
    """One line, whole or not at all, and not lost with us."""
    handle = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    os.write(handle, ("\t".join(words) + "\n").encode())
    os.close(handle)


def lines(path: Path) -> list[list[str]]:
    return [line.split("\t") for line in path.read_text().splitlines()] if path.exists() else []


def request(line: str, key: str, name: str = "ana") -> Request:
    who = AccountRef("console", "local", name)
    return Request(
        key, who, sample_feature.channel(), RequestSource.LINE, line=line, known=PlatformInfo(name=name)
    )


def take_cup(key: str) -> Request:
    """The key begins with the name of who asks."""
    return request("/tea cup", key, key.partition("-")[0])


async def live(url: str, folder: Path, life: int) -> None:
    """Takes cups for ever, and promises that a kettle will whistle for each third of them."""
    scheduler.START_DELAY_SECONDS = 0.0  # Else most lives would be over before their scheduler starts.
    clock = SystemClock()
    room = sample_feature.build(url, {"console": Wall(folder / "posted")}, clock)
    await room.start()
    room.store.on_promise = room.scheduler.wake
    await room.scheduler.start()

    def boil(tx: UnitOfWork, cup: str) -> None:
        outbox.schedule_job(tx, "tea whistle", cup, clock.now() + timedelta(milliseconds=10))

    async def works(who: int) -> None:
        for number in count():
            key = f"guest{who}-{life}-{number}"
            answer = await room.engine.handle(take_cup(key))
            assert isinstance(answer, Reply), answer
            text = render_plain_reply(answer, answer.reader, buttons=False)
            if not answer.accepted:
                append(folder / "trouble", key, text)
                return
            append(folder / "accepted", "cup", key, text)
            if number % 3 == 0:
                cup = f"cup{GROUP}x{text.removeprefix('Here is C-').removesuffix('.')}"
                await room.store.write(lambda tx, cup=cup: boil(tx, cup))  # type: ignore[misc]
                append(folder / "accepted", "kettle", cup, "")
            await asyncio.sleep(0.01)  # so that there is time for everything else

    await asyncio.gather(*(works(who) for who in range(AT_ONCE)))


async def kill_again_and_again(url: str, folder: Path, instances: int, pauses: Sequence[float]) -> None:
    """Each third life is killed while it starts. For the others the pause begins when their SHARE is done:
    on a busy machine they would be over before they have begun."""
    lives, living = count(), deque[BaseProcess]()
    try:
        for number, seconds in enumerate(pauses, 1):
            while len(living) < instances:
                living.append(forked(live, url, folder, next(lives)))
            is_starting = number % 3 == 2
            share = 0 if is_starting else len(lines(folder / "accepted")) + SHARE
            for _ in range(round(PATIENCE / GLANCE)):
                if len(lines(folder / "accepted")) >= share or not all(each.is_alive() for each in living):
                    break
                await asyncio.sleep(GLANCE)
            await asyncio.sleep(seconds)
            kill(living.pop() if is_starting else living.popleft(), folder)
    finally:
        for child in living:
            kill(child, folder)


def kill(child: BaseProcess, folder: Path) -> None:
    child.kill()
    child.join()
    if child.exitcode != -signal.SIGKILL:
        append(folder / "trouble", f"process {child.pid}", f"ended by itself: {child.exitcode}")


# What became of it


async def survived(url: str, folder: Path, pauses: Sequence[float], instances: int = 1) -> Tally:
    """Kills it after each of the pauses. A last one takes up what the dead left undone, when all their leases are
    over."""
    wall = Wall(folder / "posted")
    # All that the lives do is done here once. Else each of them would load modules and compile statements.
    import_module("apscheduler.schedulers.asyncio")
    room = sample_feature.build(url, {"console": wall}, SystemClock())
    await room.start()
    for line in ("/tea house Ceylon", "/tea cup"):
        await room.engine.handle(request(line, line))
    seats = (request("/tea sit member", f"seat {who}", f"guest{who}") for who in range(AT_ONCE))
    await asyncio.gather(*map(room.engine.handle, seats))
    await room.store.write(
        lambda tx: outbox.schedule_job(tx, "tea whistle", f"cup{GROUP}x1", room.clock.now())
    )
    await room.scheduler.run_pending()
    await room.close()

    await kill_again_and_again(url, folder, instances, pauses)
    assert lines(folder / "trouble") == []
    clock = VirtualClock(SystemClock().now() + 2 * outbox.LEASE)
    room = sample_feature.build(url, {"console": wall}, clock)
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
    whole = audit_chain.verify((entry.body, entry.hash) for entry in entries)
    assert whole == audit_chain.ValidChain(len(entries), entries[-1].hash)
    recorded = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    whistled = Counter(entry.subject for entry in entries if entry.kind == "tea.whistle")
    posted = lines(folder / "posted")
    said = Counter(text.removeprefix(f"Tea! cup{GROUP}x") for _, text in posted if text.startswith("Tea!"))
    silent = {cup for cup in whistled if cup.removeprefix("C-") not in said}
    lost = (set(cups.values()) - set(recorded)) | (kettles - set(whistled)) | silent
    # Asked again, they are answered alike and nothing more is done.
    for key, text in list(cups.items())[:: max(1, len(cups) // 20)]:
        again = await room.engine.handle(take_cup(key))
        assert isinstance(again, Reply)
        assert text in render_plain_reply(again, again.reader, buttons=False)
    assert await room.store.read(lambda tx: sample_feature.cups(tx, GROUP)) == len(recorded)
    twice = [recorded, whistled, said, Counter(mark for mark, _ in posted), Counter(cups.values())]
    if room.database.sqlite:
        connection = room.database.connect(writes=False)
        assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert connection.execute("PRAGMA foreign_key_check").fetchall() == []
        connection.close()
    return Tally(len(accepted), len(lost), sum(times - 1 for each in twice for times in each.values()))
