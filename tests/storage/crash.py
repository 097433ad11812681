"""A bot that is killed again and again while it works, and what became of all that it accepted.

    python -m tests.storage.crash URL FOLDER INSTANCES SECONDS…

After each number of seconds the oldest of the instances is killed, and another one starts on the same database. They
work as fast as they can. In `FOLDER/accepted` stands each request whose answer was given (what was asked, its
id, the answer), in `FOLDER/posted` each message that reached the platform (its mark and its text).
"""

from __future__ import annotations

import asyncio
import gc
import os
import signal
import subprocess
import sys
import time
from collections import Counter, deque
from dataclasses import dataclass
from datetime import datetime, timedelta
from importlib import import_module
from itertools import count
from pathlib import Path

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.boundary import Door, PlatformFacts, Reply, Request, View
from bot.record import chain
from bot.system import SystemClock, VirtualClock
from bot.text.plain import plain, plain_reply
from storage import outbox, record
from storage.database import Database
from storage.session import Session
from tests.bench.measure import Tally
from tests.engine import tea

ANA = AccountRef("console", "local", "ana")
AT_ONCE = 24
"""Requests in flight."""
ENOUGH = 500
"""Lines of what was accepted: that nothing is lost of a hundred proves little."""
LONGER = (1.0, 1.5, 2.0, 3.0, 4.0, 8.0, 16.0, 32.0, 64.0)
GROUP = 1
"""The only one."""
_ROOT = Path(__file__).parent.parent.parent


@dataclass(slots=True)
class Wall:
    """A platform that honours our marks: what is posted stands on a wall, whatever becomes of us."""

    path: Path

    def place(self, channel: ChannelRef) -> str:
        return f"{channel.platform}:"

    async def reach(self, place: str) -> None:
        """It is always there."""

    async def post(self, channel: ChannelRef, view: View) -> MessageRef:
        append(self.path, view.nonce, plain(view.blocks, view.reader))
        await asyncio.sleep(0.002)  # the answer travels back, and may never arrive
        return MessageRef(channel, view.nonce)

    async def edit(self, message: MessageRef, view: View) -> MessageRef:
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


def request(line: str, key: str) -> Request:
    return Request(key, ANA, tea.channel(), Door.LINE, line=line, known=PlatformFacts(name="ana"))


async def live(url: str, folder: Path, life: int) -> None:
    """Takes cups for ever, and promises that a kettle will whistle for each third of them."""
    clock = SystemClock()
    room = tea.build(url, {"console": Wall(folder / "posted")}, clock)
    await room.start()
    room.store.on_promise = room.heartbeat.nudge
    await room.heartbeat.start()

    def boil(tx: Session, cup: str) -> None:
        outbox.add_timer(tx, "tea whistle", cup, clock.now() + timedelta(milliseconds=10))

    async def works(who: int) -> None:
        for number in count():
            key = f"{life}-{who}-{number}"
            answer = await room.engine.handle(request("/tea cup", key))
            assert isinstance(answer, Reply), answer
            text = plain_reply(answer, answer.reader, buttons=False)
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


def born(url: str, folder: Path, life: int) -> int:
    """Another instance; returns its process."""
    if child := os.fork():
        return child
    try:
        asyncio.run(live(url, folder, life))
    finally:
        os._exit(1)


def main(url: str, folder: Path, instances: int, pauses: list[float]) -> None:
    """On a busy machine short lives end before they have begun: then longer ones follow."""
    Database.folder = folder
    for module in ("apscheduler.schedulers.asyncio", "psycopg", "sqlalchemy.dialects.postgresql"):
        import_module(module)  # Once for all lives.
    gc.freeze()
    lives, living = count(), deque[int]()
    for number, seconds in enumerate((*pauses, *LONGER)):
        if number >= len(pauses) and len(lines(folder / "accepted")) > ENOUGH:
            break
        while len(living) < instances:
            living.append(born(url, folder, next(lives)))
        time.sleep(seconds)
        kill(living.popleft(), folder)
    for child in living:
        kill(child, folder)


def kill(child: int, folder: Path) -> None:
    os.kill(child, signal.SIGKILL)
    _, status = os.waitpid(child, 0)
    if not os.WIFSIGNALED(status):
        append(folder / "trouble", f"process {child}", f"ended by itself: {status}")


# What became of it


async def survived(url: str, folder: Path, pauses: list[float], instances: int = 1) -> Tally:
    """Kills it after each of the pauses. A last one takes up what the dead left undone, when all their leases are
    over."""
    wall = Wall(folder / "posted")
    room = tea.build(url, {"console": wall}, SystemClock())
    await room.engine.handle(request("/tea house Ceylon", "house"))
    await room.close()
    program = [
        sys.executable,
        "-m",
        "tests.storage.crash",
        url,
        str(folder),
        str(instances),
        *map(str, pauses),
    ]
    patience = 120 + 2 * sum((*pauses, *LONGER))
    ended = await asyncio.to_thread(
        subprocess.run, program, cwd=_ROOT, timeout=patience, check=False, capture_output=True, text=True
    )
    assert ended.returncode == 0, ended.stderr
    assert lines(folder / "trouble") == [], ended.stderr
    clock = VirtualClock(SystemClock().now() + 2 * outbox.LEASE)
    room = tea.build(url, {"console": wall}, clock)
    try:
        await room.start()
        await room.heartbeat.tick()
        clock.move(timedelta(hours=1))
        await room.heartbeat.tick()
        return await _tally(room, folder)
    finally:
        await room.close()


async def _tally(room: tea.TeaRoom, folder: Path) -> Tally:
    accepted = lines(folder / "accepted")
    cups = {
        key: text.removeprefix("Here is ").removesuffix(".") for kind, key, text in accepted if kind == "cup"
    }
    kettles = {f"C-{cup.rpartition('x')[2]}" for kind, cup, _ in accepted if kind == "kettle"}
    entries = await room.store.read(lambda tx: list(record.entries(tx, GROUP)))
    whole = chain.verify((entry.body, entry.hash) for entry in entries)
    assert whole == chain.Intact(len(entries), entries[-1].hash)
    recorded = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    whistled = Counter(entry.subject for entry in entries if entry.kind == "tea.whistle")
    posted = lines(folder / "posted")
    said = Counter(text.removeprefix(f"Tea! cup{GROUP}x") for _, text in posted if text.startswith("Tea!"))
    silent = {cup for cup in whistled if cup.removeprefix("C-") not in said}
    lost = (set(cups.values()) - set(recorded)) | (kettles - set(whistled)) | silent
    # Asked again, they are answered alike and nothing more is done.
    for key, text in list(cups.items())[:: max(1, len(cups) // 20)]:
        again = await room.engine.handle(request("/tea cup", key))
        assert isinstance(again, Reply)
        assert text in plain_reply(again, again.reader, buttons=False)
    assert await room.store.read(lambda tx: tea.cups(tx, GROUP)) == len(recorded)
    twice = [recorded, whistled, said, Counter(mark for mark, _ in posted), Counter(cups.values())]
    if room.database.sqlite:
        connection = room.database.connect(writes=False)
        assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert connection.execute("PRAGMA foreign_key_check").fetchall() == []
        connection.close()
    return Tally(len(accepted), len(lost), sum(times - 1 for each in twice for times in each.values()))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), [float(seconds) for seconds in sys.argv[4:]])
