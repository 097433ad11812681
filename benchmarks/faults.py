"""Fault injection that counts lost and duplicated work.

    python -m benchmarks.faults [kills failover cluster restores outages commits disk clock]

The faults are process kills, a suspended instance, a promoted standby, restored backups, platform outages, an
interrupted COMMIT, a full disk and clock jumps.
The run uses loopback, stops after a few minutes and kills only processes that it started.
PostgreSQL rows are omitted if no server is available.
tests/benchmarks/test_faults.py is the short version.
"""

import asyncio
import logging
import resource
import sys
from collections import Counter
from collections.abc import Callable, Coroutine, Iterator
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from functools import partial
from hashlib import sha256
from itertools import count, cycle, islice
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks import cluster, failover, outages, restores
from benchmarks.measure import ZERO_COUNTS, FaultCounts
from bot.contracts.interactions import Reply
from bot.system import SystemClock, VirtualClock, generate_key
from storage import audit_queries
from storage.engine import scheduled_jobs
from tests.storage.crash import GROUP_ID, MAX_DELAY_SECONDS, MIN_DELAY_SECONDS, make_request, run_crash_test
from tests.storage.tcp_proxy import PostgresProxy
from tests.support.chat.flaky_gateway import FlakyGateway
from tests.support.database import postgres
from tests.support.database.pgbouncer import find_pgbouncer
from tests.support.harness import START
from tests.support.samples import sample_feature

KILLS, FAILOVERS, RESTORES, LEAPS = 100, 20, 40, 50
OUTAGES = {
    "5 minutes": (timedelta(minutes=5), 12),
    "2 hours": (timedelta(hours=2), 8),
    "2 days": (timedelta(days=2), 4),
}
"""The duration of each outage, and how often it is repeated."""
CONCURRENT_REQUESTS = 8
"""The number of requests in flight when a fault occurs."""


def _random_between(low: float, high: float) -> float:
    fraction = int.from_bytes(sha256(generate_key().encode()).digest()[:8]) / 2**64
    return low + (high - low) * fraction


async def simulate_kills(url: str, times: int, instances: int = 1) -> FaultCounts:
    """Kill the process at random times under load."""
    with TemporaryDirectory(prefix="convenor-") as folder:
        pauses = [_random_between(MIN_DELAY_SECONDS, MAX_DELAY_SECONDS) for _ in range(times)]
        return await run_crash_test(url, Path(folder), pauses, instances)


async def simulate_outages(duration: timedelta, times: int) -> FaultCounts:
    """Take Slack and Discord offline repeatedly, cycling through the failure modes."""
    counts = ZERO_COUNTS
    for mode in islice(cycle(outages.OutageMode), times):
        with TemporaryDirectory(prefix="convenor-") as folder:
            counts += await outages.simulate_outage(f"sqlite:///{folder}/discord_bot.db", duration, mode)
    return counts


async def simulate_cut_commits(url: str, times: int) -> FaultCounts:
    """Cut the connection after PostgreSQL has committed but before it can confirm."""
    with TemporaryDirectory(prefix="wire") as folder, PostgresProxy(url, Path(folder)) as wire:
        app = sample_feature.make_tea_room(wire.url, {}, VirtualClock(START))
        await app.engine.handle(make_request("/tea house Ceylon", "house"))
        keys = [f"cut {number}" for number in range(times)]
        accepted = []
        for key in keys:
            wire.drop_next_commit = True
            accepted += await _send_requests(app, [key])
        return await _count_outcomes(app, accepted)


async def simulate_full_disk(folder: Path, times: int) -> FaultCounts:
    """Write until the disk is full and requests are rejected, then free the space and continue."""
    app = sample_feature.make_tea_room(f"sqlite:///{folder / 'tea.db'}", {}, VirtualClock(START))
    await app.engine.handle(make_request("/tea house Ceylon", "house"))
    accepted = []
    for attempt in range(times):
        with limit_file_size(folder):
            refused = False
            for number in range(200):
                keys = [f"full {attempt} {number} {index}" for index in range(CONCURRENT_REQUESTS)]
                succeeded = await _send_requests(app, keys)
                accepted += succeeded
                if refused := len(succeeded) < len(keys):
                    break
            assert refused, "the disk was not full"
        accepted += await _send_requests(app, [f"room {attempt}"])
    return await _count_outcomes(app, accepted)


@contextmanager
def limit_file_size(folder: Path) -> Iterator[None]:
    """Simulate a disk quota by letting the largest database file grow by only 100 kB."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_FSIZE)
    largest = max(path.stat().st_size for path in folder.iterdir())
    resource.setrlimit(resource.RLIMIT_FSIZE, (largest + 100_000, hard_limit))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (hard_limit, hard_limit))


async def _send_requests(app: sample_feature.TeaRoom, keys: list[str]) -> list[str]:
    """Send one request per key concurrently, and return the keys that were accepted."""
    replies = await asyncio.gather(*(app.engine.handle(make_request("/tea cup", key)) for key in keys))
    return [key for key, reply in zip(keys, replies, strict=True) if isinstance(reply, Reply) and reply.is_successful]


async def _count_outcomes(app: sample_feature.TeaRoom, accepted: list[str]) -> FaultCounts:
    """Count accepted requests that were lost or applied twice, and close the app.

    A rejected request may still have been applied, in which case the user was told so.
    """
    entries = await app.store.read(lambda tx: list(audit_queries.iter_entries(tx, GROUP_ID)))
    cups = Counter(entry.subject for entry in entries if entry.kind == "tea.cup")
    replayed = await _send_requests(app, accepted)
    after = await app.store.read(lambda tx: sample_feature.count_cups(tx, GROUP_ID))
    await app.close()
    repeated = sum(times - 1 for times in cups.values()) + after - len(cups)
    return FaultCounts(len(accepted), max(len(accepted) - len(cups), 0) + len(accepted) - len(replayed), repeated)


async def simulate_clock_jumps(url: str, times: int) -> FaultCounts:
    """Move the system clock by up to two months either way, and correct it a few hours later.

    A job that fires early or never counts as lost.
    """
    wall_time, monotonic_time = START.timestamp(), 0.0
    gateway = FlakyGateway()
    app = sample_feature.make_tea_room(
        url, {"console": gateway}, SystemClock(lambda: wall_time, lambda: monotonic_time)
    )
    await app.engine.handle(make_request("/tea house Ceylon", "house"))
    due_times: dict[str, float] = {}
    early: set[str] = set()
    for index in range(times):
        await app.engine.handle(make_request("/tea cup", f"cup {index}"))
        due = due_times[f"C-{index + 1}"] = monotonic_time + 3600 * _random_between(1, 30)
        schedule = partial(
            scheduled_jobs.schedule_job,
            kind="tea whistle",
            subject=f"cup{GROUP_ID}x{index + 1}",
            due_at=START + timedelta(seconds=due),
        )
        await app.store.write(schedule)
        jump = _random_between(180, 60 * 86400) * (1 if _random_between(-1, 1) > 0 else -1)
        for moved in (jump, 0.0, 0.0, -jump, 0.0, 0.0, 0.0, 0.0):
            wall_time, monotonic_time = wall_time + moved + 3600, monotonic_time + 3600
            await app.scheduler.run_until_idle()
            early |= {cup for cup in await _list_fired_jobs(app) if due_times[cup] > monotonic_time}
    wall_time, monotonic_time = wall_time + 2 * 86400, monotonic_time + 2 * 86400
    await app.scheduler.run_until_idle()
    fired = Counter(await _list_fired_jobs(app))
    await app.close()
    posted = Counter(gateway.posted)
    repeated = sum(fired.values()) - len(fired) + sum(posted.values()) - len(posted)
    return FaultCounts(len(due_times), len(early) + len(due_times.keys() - fired.keys()), repeated)


async def _list_fired_jobs(app: sample_feature.TeaRoom) -> list[str]:
    entries = await app.store.read(lambda tx: list(audit_queries.iter_entries(tx, GROUP_ID)))
    return [entry.subject for entry in entries if entry.kind == "tea.whistle"]


# The results table


def generate_scenarios(
    names: list[str], folder: Path, make_postgres_url: Callable[[], str] | None
) -> Iterator[Scenario]:
    """Yield (description, repetitions, coroutine) for each selected fault."""

    def make_sqlite_url() -> str:
        return f"sqlite:///{folder / f'{next(_NUMBERS)}.db'}"

    if not names or "kills" in names:
        yield "the process is killed, SQLite", KILLS, simulate_kills(make_sqlite_url(), KILLS)
        if make_postgres_url:
            yield (
                "the same, two instances on PostgreSQL",
                KILLS,
                simulate_kills(make_postgres_url(), KILLS, instances=2),
            )
    if make_postgres_url and (not names or "failover" in names):
        scenario = failover.simulate_failover(make_postgres_url(), folder, FAILOVERS)
        yield "either of two instances behind PgBouncer is killed", FAILOVERS, scenario
    if make_postgres_url and (not names or "cluster" in names):
        cluster_folder = folder / "cluster"
        cluster_folder.mkdir()
        yield "an instance is suspended, then a standby promoted", 1, cluster.simulate_cluster_faults(cluster_folder)
    if not names or "restores" in names:
        rounds = folder / "restores"
        rounds.mkdir()
        yield (
            "a backup is restored, SQLite",
            RESTORES,
            restores.simulate_restores(rounds, RESTORES, _random_between),
        )
    if not names or "outages" in names:
        for name, (duration, times) in OUTAGES.items():
            yield f"Slack and Discord are away for {name}", times, simulate_outages(duration, times)
    if make_postgres_url and (not names or "commits" in names):
        yield "PostgreSQL is cut off inside COMMIT", 50, simulate_cut_commits(make_postgres_url(), 50)
    if not names or "disk" in names:
        disk_folder = folder / "full"
        disk_folder.mkdir()
        yield "the disk is full, SQLite", 20, simulate_full_disk(disk_folder, 20)
    if not names or "clock" in names:
        yield "the clock leaps, ahead or back", LEAPS, simulate_clock_jumps(make_sqlite_url(), LEAPS)


Scenario = tuple[str, int, Coroutine[Any, Any, FaultCounts]]
_NUMBERS = count()


def main(names: list[str]) -> int:
    """Print the results table. Return 1 if anything was lost or duplicated, and 2 if a program is missing."""
    if (not names or "failover" in names) and find_pgbouncer() is None:
        print("The fault `failover` needs PgBouncer (on Debian: apt-get install pgbouncer).", file=sys.stderr)
        return 2
    total = ZERO_COUNTS
    print("| what fails | how often | accepted meanwhile | lost | repeated without a mark |")
    print("|---|---|---|---|---|", flush=True)
    with ExitStack() as stack:
        make_postgres_url = None
        if not names or {"kills", "failover", "cluster", "commits"}.intersection(names):
            try:
                make_postgres_url = partial(stack.enter_context(postgres.run_server()).create_database, empty=True)
            except postgres.NoServerError as error:
                print(f"Some of these faults need PostgreSQL: {error}", file=sys.stderr)
                return 2
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="convenor-")))
        for name, times, scenario in generate_scenarios(names, folder, make_postgres_url):
            counts = asyncio.run(scenario)
            total += counts
            print(f"| {name} | {times} | {counts.accepted:,} | {counts.lost} | {counts.repeated} |", flush=True)
    return 1 if total.lost or total.repeated else 0


if __name__ == "__main__":
    logging.disable(logging.CRITICAL)
    sys.exit(main(sys.argv[1:]))
