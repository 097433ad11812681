"""Benchmark result types, and aggregation of several rounds into one figure."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict
from pathlib import Path
from statistics import median, quantiles
from typing import Any

from bot.frozen import frozen

ROUNDS = 5
MAX_ANSWER_MS = 3000
"""The time that Slack and Discord allow for the first answer to a command."""


@frozen
class Measurement:
    """One benchmark result.

    `floor` is the aim, in the same unit, and a `ratio` of 1 or more means that it is met. Both are None if there is
    no aim. The field names are keys in `bench.json`.
    """

    name: str
    value: float
    unit: str
    floor: float | None = None
    ratio: float | None = None

    def to_json(self) -> dict[str, Any]:
        return {key: round(value, 4) if isinstance(value, float) else value for key, value in asdict(self).items()}


@frozen
class FaultCounts:
    """The numbers of votes, jobs and messages that were accepted, lost and repeated during a fault."""

    accepted: int
    lost: int
    repeated: int
    """Duplicates that were not marked as a possible repeat."""

    def __add__(self, other: FaultCounts) -> FaultCounts:
        return FaultCounts(self.accepted + other.accepted, self.lost + other.lost, self.repeated + other.repeated)


ZERO_COUNTS = FaultCounts(0, 0, 0)


def compare_to_limit(name: str, value: float, unit: str, limit: float) -> Measurement:
    """Compare a value with its upper limit. A ratio of 1 or more means that the limit is met."""
    return Measurement(name, value, unit, limit, limit / value)


def get_cpu_seconds(pid: int | None = None) -> float:
    """Return the CPU time used by a process, or by this one if `pid` is None.

    Other processes can be measured only on Linux, and their finished threads are not included.
    """
    if pid is None:
        return time.process_time()
    nanoseconds = 0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with suppress(OSError):  # The thread has just exited.
            nanoseconds += int((thread / "schedstat").read_text(encoding="ascii").split()[0])
    return nanoseconds / 1e9


class Timings:
    """The wall-clock and CPU seconds of each round."""

    def __init__(self, pid: int | None = None) -> None:
        self.wall: list[float] = []
        self.cpu: list[float] = []
        self._pid = pid

    @contextmanager
    def measure(self) -> Iterator[None]:
        wall_start, cpu_start = time.perf_counter(), get_cpu_seconds(self._pid)
        yield
        self.wall.append(time.perf_counter() - wall_start)
        self.cpu.append(get_cpu_seconds(self._pid) - cpu_start)


def summarize_latencies(name: str, seconds: Sequence[float]) -> list[Measurement]:
    """Return the median and the 99th percentile. The latter must stay within the platforms' time for an answer."""
    return [
        Measurement(f"{name}.p50", median(seconds) * 1000, "ms"),
        compare_to_limit(f"{name}.p99", quantiles(seconds, n=100)[98] * 1000, "ms", MAX_ANSWER_MS),
    ]


async def repeat_calls[R](client: Callable[[int], Awaitable[R]], calls: int, concurrency: int) -> list[R]:
    """Call `client(number)` from `concurrency` numbered tasks until there are `calls` results."""
    remaining = iter(range(calls))

    async def run_client(number: int) -> list[R]:
        return [await client(number) for _ in remaining]

    return [result for results in await asyncio.gather(*map(run_client, range(concurrency))) for result in results]
