"""Fault injection that counts lost and duplicated work.

    python -m tests.bench.faults [kills restores outages commits disk clock]

The faults are process kills, restored backups, platform outages, an interrupted COMMIT, a full disk and
clock jumps. The run uses loopback, stops after a few minutes and kills only processes that it started.
PostgreSQL rows are omitted if no server is available. `docs/guarantees.md` has the results, and
tests/bench/test_faults.py is the short version.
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
"""The duration of each outage, and how often it is repeated."""
AT_ONCE = 8
"""The number of requests in flight when a fault occurs."""


def _between(least: float, most: float) -> float:
    fraction = int.from_bytes(sha256(generate_key().encode()).digest()[:8]) / 2**64
    return least + (most - least) * fraction


async def kills(url: str, times: int, instances: int = 1) -> Tally:
    """Kill the process at random times under load."""
    with TemporaryDirectory(prefix="convenor-") as folder:
        pauses = [_between(SHORTEST, LONGEST) for _ in range(times)]
        return await survived(url, Path(folder), pauses, instances)


async def away(length: timedelta, times: int) -> Tally:
    """Take Slack and Discord offline repeatedly, cycling through the failure modes."""
    counts = NOTHING
    for mode in islice(cycle(outages.Way), times):
        with TemporaryDirectory(prefix="convenor-") as folder:
            counts += await outages.away(f"sqlite:///{folder}/discord_bot.db", length, mode)
    return counts


async def commits(url: str, times: int) -> Tally:
    """Cut the connection after PostgreSQL has committed but before it can confirm."""
    with TemporaryDirectory(prefix="wire") as folder, Wire(url, Path(folder)) as wire:
        app = sample_feature.build(wire.url, {}, VirtualClock(START))
        await app.engine.handle(request("/tea house Ceylon", "house"))
        keys = [f"cut {number}" for number in range(times)]
        accepted = []
        for key in keys:
            wire.cut = True
            accepted += await _cups(app, [key])
        return await _drunk(app, accepted)


async def disk(folder: Path, times: int) -> Tally:
    """Write until the disk is full and requests are rejected, then free the space and continue."""
    app = sample_feature.build(f"sqlite:///{folder / 'tea.db'}", {}, VirtualClock(START))
    await app.engine.handle(request("/tea house Ceylon", "house"))
    accepted = []
    for attempt in range(times):
        with full(folder):
            refused = False
            for number in range(200):
                keys = [f"full {attempt} {number} {index}" for index in range(AT_ONCE)]
                succeeded = await _cups(app, keys)
                accepted += succeeded
                if refused := len(succeeded) < len(keys):
                    break
            assert refused, "the disk was not full"
        accepted += await _cups(app, [f"room {attempt}"])
    return await _drunk(app, accepted)


@contextmanager
def full(folder: Path) -> Iterator[None]:
    """Simulate a disk quota by letting the largest database file grow by only 100 kB."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_FSIZE)
    largest = max(path.stat().st_size for path in folder.iterdir())
    resource.setrlimit(resource.RLIMIT_FSIZE, (largest + 100_000, hard_limit))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (hard_limit, hard_limit))


async def _cups(room: sample_feature.TeaRoom, keys: list[str]) -> list[str]:
    """Send one request per key concurrently, and return the keys that were accepted."""
    replies = await asyncio.gather(*(room.engine.handle(request("/tea cup", key)) for key in keys))
    return [
        key for key, reply in zip(keys, replies, strict=True) if isinstance(reply, Reply) and reply.accepted
    ]


async def _drunk(room: sample_feature.TeaRoom, accepted: list[str]) -> Tally:
    """Count accepted requests that were lost or applied twice, and close the app.

    A rejected request may still have been applied, in which case the user was told so.
    """
    entries = await room.store.read(lambda tx: list(audit.entries(tx, GROUP)))
    cups = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    replayed = await _cups(room, accepted)
    after = await room.store.read(lambda tx: sample_feature.cups(tx, GROUP))
    await room.close()
    repeated = sum(times - 1 for times in cups.values()) + after - len(cups)
    return Tally(len(accepted), max(len(accepted) - len(cups), 0) + len(accepted) - len(replayed), repeated)


async def clock(url: str, times: int) -> Tally:
    """Move the system clock by up to two months either way, and correct it a few hours later.

    A job that fires early or never counts as lost.
    """
    wall_time, monotonic_time = START.timestamp(), 0.0
    gateway = Faulty()
    app = sample_feature.build(
        url, {"console": gateway}, SystemClock(lambda: wall_time, lambda: monotonic_time)
    )
    await app.engine.handle(request("/tea house Ceylon", "house"))
    due_times: dict[str, float] = {}
    early: set[str] = set()
    for index in range(times):
        await app.engine.handle(request("/tea cup", f"cup {index}"))
        due = due_times[f"C-{index + 1}"] = monotonic_time + 3600 * _between(1, 30)
        schedule = partial(
            outbox.schedule_job,
            kind="tea whistle",
            subject=f"cup{GROUP}x{index + 1}",
            due_at=START + timedelta(seconds=due),
        )
        await app.store.write(schedule)
        jump = _between(180, 60 * 86400) * (1 if _between(-1, 1) > 0 else -1)
        for moved in (jump, 0.0, 0.0, -jump, 0.0, 0.0, 0.0, 0.0):
            wall_time, monotonic_time = wall_time + moved + 3600, monotonic_time + 3600
            await app.scheduler.run_pending()
            early |= {cup for cup in await _whistled(app) if due_times[cup] > monotonic_time}
    wall_time, monotonic_time = wall_time + 2 * 86400, monotonic_time + 2 * 86400
    await app.scheduler.run_pending()
    fired = Counter(await _whistled(app))
    await app.close()
    posted = Counter(gateway.posted)
    repeated = sum(fired.values()) - len(fired) + sum(posted.values()) - len(posted)
    return Tally(len(due_times), len(early) + len(due_times.keys() - fired.keys()), repeated)


async def _whistled(room: sample_feature.TeaRoom) -> list[str]:
    entries = await room.store.read(lambda tx: list(audit.entries(tx, GROUP)))
    return [entry.subject for entry in entries if entry.kind == "tea.whistle"]


# The results table


def scenes(wanted: list[str], folder: Path, fresh: Callable[[], str] | None) -> Iterator[Scene]:
    """Yield (description, repetitions, coroutine) for each selected fault."""

    def make_sqlite_url() -> str:
        return f"sqlite:///{folder / f'{next(_NUMBERS)}.db'}"

    if not wanted or "kills" in wanted:
        yield "the process is killed, SQLite", KILLS, kills(make_sqlite_url(), KILLS)
        if fresh:
            yield "the same, two instances on PostgreSQL", KILLS, kills(fresh(), KILLS, instances=2)
    if not wanted or "restores" in wanted:
        rounds = folder / "restores"
        rounds.mkdir()
        yield "a backup is restored, SQLite", RESTORES, restores.results_hold(rounds, RESTORES, _between)
    if not wanted or "outages" in wanted:
        for name, (duration, times) in LENGTHS.items():
            yield f"Slack and Discord are away for {name}", times, away(duration, times)
    if fresh and (not wanted or "commits" in wanted):
        yield "PostgreSQL is cut off inside COMMIT", 50, commits(fresh(), 50)
    if not wanted or "disk" in wanted:
        disk_folder = folder / "full"
        disk_folder.mkdir()
        yield "the disk is full, SQLite", 20, disk(disk_folder, 20)
    if not wanted or "clock" in wanted:
        yield "the clock leaps, ahead or back", LEAPS, clock(make_sqlite_url(), LEAPS)


Scene = tuple[str, int, Coroutine[Any, Any, Tally]]
_NUMBERS = count()


def main(wanted: list[str]) -> int:
    """Print the results table, and return 1 if anything was lost or duplicated."""
    shared = postgres.make_folder()
    watcher = postgres.watch(shared)
    total = NOTHING
    print("| what fails | how often | accepted meanwhile | lost | repeated without a mark |")
    print("|---|---|---|---|---|", flush=True)
    try:
        try:
            needs_server = not wanted or "kills" in wanted or "commits" in wanted
            make_postgres_url = (
                partial(postgres.Databases(shared).another, empty=True) if needs_server else None
            )
        except postgres.NoServer:
            make_postgres_url = None
        with TemporaryDirectory(prefix="convenor-") as folder:
            for name, times, scenario in scenes(wanted, Path(folder), make_postgres_url):
                counts = asyncio.run(scenario)
                total += counts
                print(
                    f"| {name} | {times} | {counts.accepted:,} | {counts.lost} | {counts.repeated} |",
                    flush=True,
                )
    finally:
        postgres.end(shared, watcher)
    return 1 if total.lost or total.repeated else 0


if __name__ == "__main__":
    logging.disable(logging.CRITICAL)
    sys.exit(main(sys.argv[1:]))
