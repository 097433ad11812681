"""Ballots per second through the whole engine, including a durable commit (`synchronous=FULL`).

The baseline writes the same four rows with raw sqlite3, one commit per ballot.
"""

from __future__ import annotations

import asyncio
import sqlite3
from collections.abc import Iterator
from itertools import count, islice
from pathlib import Path

from benchmarks.group_builder import BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import ROUNDS, Measurement, Throughput, compare_throughput

VOTERS = 500
BALLOTS = 2000
IN_FLIGHT = (1, 32, 128)


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as directory:
        yield from asyncio.run(_measure_ballots(directory))


async def _measure_ballots(directory: Path) -> list[Measurement]:
    group = BenchGroup(directory, VOTERS)
    await group.populate()
    raw_writer = _RawBallotWriter(directory / "floor.db")
    actual, baseline = ({count: Throughput() for count in IN_FLIGHT} for _ in range(2))
    numbers = count()
    # Machine speed varies, so the baseline and the engine alternate in each round.
    for _ in range(ROUNDS):
        for clients in IN_FLIGHT:
            with baseline[clients].measure(BALLOTS):
                raw_writer.write(BALLOTS)
            with actual[clients].measure(BALLOTS):
                await _cast_ballots(group, islice(numbers, BALLOTS), clients)
    await group.app.close()
    raw_writer.close()
    return [
        measure
        for clients in IN_FLIGHT
        for measure in compare_throughput(f"ballots.inflight{clients}", "ballots/s", actual[clients], baseline[clients])
    ]


async def _cast_ballots(group: BenchGroup, numbers: Iterator[int], in_flight: int) -> None:
    """Cast ballots concurrently. Each changes the voter's previous choice, since a repeat writes nothing."""

    async def client() -> None:
        for number in numbers:
            choice = ("yes", "no")[number // VOTERS % 2]
            await group.run_command(format_voter_name(number % VOTERS), f"/poll vote P-1 {choice}")

    await asyncio.gather(*(client() for _ in range(in_flight)))


class _RawBallotWriter:
    """The baseline: minimal inserts of a ballot, an audit entry, a request and an outbox row."""

    def __init__(self, path: Path) -> None:
        self._connection = sqlite3.connect(path, isolation_level=None)
        for pragma in ("journal_mode=WAL", "synchronous=FULL", "foreign_keys=ON"):
            self._connection.execute(f"PRAGMA {pragma}")
        self._connection.executescript(
            """
            CREATE TABLE ballot (poll_id INTEGER, seat_id INTEGER, version INTEGER, choice TEXT, choice_salt TEXT,
                reason TEXT, reason_salt TEXT, PRIMARY KEY (poll_id, seat_id)) WITHOUT ROWID;
            CREATE TABLE entry (group_id INTEGER, seq INTEGER, at TEXT, kind TEXT, subject TEXT, body TEXT, hash TEXT,
                PRIMARY KEY (group_id, seq));
            CREATE TABLE request (id TEXT PRIMARY KEY, at TEXT, answer TEXT);
            CREATE TABLE outbox (id INTEGER PRIMARY KEY AUTOINCREMENT, kind TEXT, subject TEXT, address TEXT,
                state TEXT);
            """
        )
        self._count = 0

    def write(self, ballots: int) -> None:
        run = self._connection.execute
        now, salt, body, link = "2026-12-01 09:00:00.000000", "s" * 23, "b" * 400, "h" * 64
        for number in range(ballots):
            self._count += 1
            run("BEGIN IMMEDIATE")
            run(
                "INSERT INTO ballot VALUES (1, ?, 1, ?, ?, '', ?) ON CONFLICT (poll_id, seat_id)"
                " DO UPDATE SET choice = excluded.choice, choice_salt = excluded.choice_salt",
                (number % VOTERS, "yes", salt, salt),
            )
            run(
                "INSERT INTO entry VALUES (1, ?, ?, 'ballot.cast', 'P-1', ?, ?)",
                (self._count, now, body, link),
            )
            run("INSERT INTO request VALUES (?, ?, ?)", (f"bench {self._count}", now, body))
            run(
                "INSERT INTO outbox (kind, subject, address, state)"
                " VALUES ('poll card', ?, 'console:local/main', 'pending')",
                (salt,),
            )
            run("COMMIT")

    def close(self) -> None:
        self._connection.close()
