"""What is lost and what is repeated when things fail: kills, restored backups, outages, a cut COMMIT, a full disk, a
clock that leaps.

    python -m tests.bench.faults [kills restores outages commits disk clock]

It stays on this machine, stops by itself after some minutes, and ends only processes that it started. Without
PostgreSQL, its lines are left out. `docs/guarantees.md` has the table. tests/bench/test_faults.py is the short form.
"""

from __future__ import annotations

import asyncio
import logging
import resource
import sys
from collections import Counter
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from datetime import timedelta
from functools import partial
from hashlib import sha256
from itertools import count, cycle, islice
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from bot.models.interactions import Reply
from bot.system import SystemClock, VirtualClock, generate_key
from storage import audit
from storage.engine import outbox
from tests.bench import outages, restores
from tests.bench.measure import NOTHING, Tally
from tests.storage.crash import GROUP, LONGEST, SHORTEST, request, survived
from tests.storage.tcp_proxy import Wire
from tests.support import postgres, sample_feature
from tests.support.flaky_gateway import Faulty
from tests.support.harness import START

KILLS, RESTORES, LEAPS = 100, 40, 50
LENGTHS = {
    "5 minutes": (timedelta(minutes=5), 12),
    "2 hours": (timedelta(hours=2), 8),
    "2 days": (timedelta(days=2), 4),
}
"""Of outages, and how often each."""
AT_ONCE = 8
"""Requests that one fault meets."""


def _between(least: float, most: float) -> float:
    """Another number each time."""
    drawn = int.from_bytes(sha256(generate_key().encode()).digest()[:8]) / 2**64
    return least + (most - least) * drawn


async def kills(url: str, times: int, instances: int = 1) -> Tally:
    """At random moments, under load."""
    with TemporaryDirectory(prefix="convenor-") as folder:
        pauses = [_between(SHORTEST, LONGEST) for _ in range(times)]
        return await survived(url, Path(folder), pauses, instances)


async def away(length: timedelta, times: int) -> Tally:
    """Slack and Discord are away, each time in another way."""
    tally = NOTHING
    for way in islice(cycle(outages.Way), times):
        with TemporaryDirectory(prefix="convenor-") as folder:
            tally += await outages.away(f"sqlite:///{folder}/town.db", length, way)
    return tally


async def commits(url: str, times: int) -> Tally:
    """PostgreSQL does what a COMMIT says, and the connection is cut before it can answer."""
    with TemporaryDirectory(prefix="wire") as folder, Wire(url, Path(folder)) as wire:
        room = sample_feature.build(wire.url, {}, VirtualClock(START))
        await room.engine.handle(request("/tea house Ceylon", "house"))
        asked = [f"cut {number}" for number in range(times)]
        accepted = []
        for key in asked:
            wire.cut = True
            accepted += await _cups(room, [key])
        return await _drunk(room, accepted)


async def disk(folder: Path, times: int) -> Tally:
    """No file can grow any more. Some are told so, nothing is thrown away, and all goes on when there is room."""
    room = sample_feature.build(f"sqlite:///{folder / 'tea.db'}", {}, VirtualClock(START))
    await room.engine.handle(request("/tea house Ceylon", "house"))
    accepted = []
    for time in range(times):
        with full(folder):
            refused = False
            for number in range(200):
                keys = [f"full {time} {number} {each}" for each in range(AT_ONCE)]
                done = await _cups(room, keys)
                accepted += done
                if refused := len(done) < len(keys):
                    break
            assert refused, "the disk was not full"
        accepted += await _cups(room, [f"room {time}"])
    return await _drunk(room, accepted)


@contextmanager
def full(folder: Path) -> Iterator[None]:
    """As for a quota: the largest file of the database can take only little more."""
    _, most = resource.getrlimit(resource.RLIMIT_FSIZE)
    largest = max(each.stat().st_size for each in folder.iterdir())
    resource.setrlimit(resource.RLIMIT_FSIZE, (largest + 100_000, most))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (most, most))


async def _cups(room: sample_feature.TeaRoom, keys: list[str]) -> list[str]:
    """Which of these requests were accepted."""
    answers = await asyncio.gather(*(room.engine.handle(request("/tea cup", key)) for key in keys))
    return [
        key
        for key, answer in zip(keys, answers, strict=True)
        if isinstance(answer, Reply) and answer.accepted
    ]


async def _drunk(room: sample_feature.TeaRoom, accepted: list[str]) -> Tally:
    """Every accepted cup is there once. What was refused may have been done, and then the person was told so."""
    entries = await room.store.read(lambda tx: list(audit.entries(tx, GROUP)))
    cups = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    again = await _cups(room, accepted)
    after = await room.store.read(lambda tx: sample_feature.cups(tx, GROUP))
    await room.close()
    repeated = sum(times - 1 for times in cups.values()) + after - len(cups)
    return Tally(len(accepted), max(len(accepted) - len(cups), 0) + len(accepted) - len(again), repeated)


async def clock(url: str, times: int) -> Tally:
    """The system's clock leaps by up to two months, ahead or back, and is set right some hours later. Nothing may be
    done before its time, nor be left out."""
    shown, running = START.timestamp(), 0.0
    gateway = Faulty()
    room = sample_feature.build(url, {"console": gateway}, SystemClock(lambda: shown, lambda: running))
    await room.engine.handle(request("/tea house Ceylon", "house"))
    dues: dict[str, float] = {}
    early: set[str] = set()
    for time in range(times):
        await room.engine.handle(request("/tea cup", f"cup {time}"))
        due = dues[f"C-{time + 1}"] = running + 3600 * _between(1, 30)
        promise = partial(
            outbox.schedule_job,
            kind="tea whistle",
            subject=f"cup{GROUP}x{time + 1}",
            due_at=START + timedelta(seconds=due),
        )
        await room.store.write(promise)
        leap = _between(180, 60 * 86400) * (1 if _between(-1, 1) > 0 else -1)
        for moved in (leap, 0.0, 0.0, -leap, 0.0, 0.0, 0.0, 0.0):
            shown, running = shown + moved + 3600, running + 3600
            await room.scheduler.run_pending()
            early |= {cup for cup in await _whistled(room) if dues[cup] > running}
    shown, running = shown + 2 * 86400, running + 2 * 86400
    await room.scheduler.run_pending()
    done = Counter(await _whistled(room))
    await room.close()
    said = Counter(gateway.posted)
    repeated = sum(done.values()) - len(done) + sum(said.values()) - len(said)
    return Tally(len(dues), len(early) + len(dues.keys() - done.keys()), repeated)


async def _whistled(room: sample_feature.TeaRoom) -> list[str]:
    entries = await room.store.read(lambda tx: list(audit.entries(tx, GROUP)))
    return [entry.subject for entry in entries if entry.kind == "tea.whistle"]


# The table


def scenes(wanted: list[str], folder: Path, fresh: Callable[[], str] | None) -> Iterator[Scene]:
    """(what fails, how often, what becomes of it). `fresh` gives a new database on PostgreSQL."""

    def sqlite() -> str:
        return f"sqlite:///{folder / f'{next(_NUMBERS)}.db'}"

    if not wanted or "kills" in wanted:
        yield "the process is killed, SQLite", KILLS, kills(sqlite(), KILLS)
        if fresh:
            yield "the same, two instances on PostgreSQL", KILLS, kills(fresh(), KILLS, instances=2)
    if not wanted or "restores" in wanted:
        rounds = folder / "restores"
        rounds.mkdir()
        yield "a backup is restored, SQLite", RESTORES, restores.results_hold(rounds, RESTORES, _between)
    if not wanted or "outages" in wanted:
        for name, (length, times) in LENGTHS.items():
            yield f"Slack and Discord are away for {name}", times, away(length, times)
    if fresh and (not wanted or "commits" in wanted):
        yield "PostgreSQL is cut off inside COMMIT", 50, commits(fresh(), 50)
    if not wanted or "disk" in wanted:
        full = folder / "full"
        full.mkdir()
        yield "the disk is full, SQLite", 20, disk(full, 20)
    if not wanted or "clock" in wanted:
        yield "the clock leaps, ahead or back", LEAPS, clock(sqlite(), LEAPS)


Scene = tuple[str, int, Coroutine[Any, Any, Tally]]
_NUMBERS = count()


def main(wanted: list[str]) -> int:
    """Returns 1 where anything was lost or repeated."""
    shared = postgres.make_folder()
    watcher = postgres.watch(shared)
    whole = NOTHING
    print("| what fails | how often | accepted meanwhile | lost | repeated without a mark |")
    print("|---|---|---|---|---|", flush=True)
    try:
        try:
            needs_server = not wanted or "kills" in wanted or "commits" in wanted
            fresh = partial(postgres.Databases(shared).another, empty=True) if needs_server else None
        except postgres.NoServer:
            fresh = None
        with TemporaryDirectory(prefix="convenor-") as folder:
            for name, times, scene in scenes(wanted, Path(folder), fresh):
                tally = asyncio.run(scene)
                whole += tally
                print(
                    f"| {name} | {times} | {tally.accepted:,} | {tally.lost} | {tally.repeated} |", flush=True
                )
    finally:
        postgres.end(shared, watcher)
    return 1 if whole.lost or whole.repeated else 0


if __name__ == "__main__":
    logging.disable(logging.CRITICAL)
    sys.exit(main(sys.argv[1:]))
