"""Benchmark result types, and aggregation of several rounds into one figure."""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict
from pathlib import Path
from statistics import median
from typing import Any

from bot.frozen import frozen

ROUNDS = 5


@frozen
class Measurement:
    """One benchmark result.

    `floor` is the baseline cost of the same work, or the target, in the same unit. A `ratio` above 1 is
    better than the floor. It compares CPU time, since wall-clock time also measures the disk and other
    programs. Both are None if there is nothing to compare with. The field names are keys in `bench.json`.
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


def compare_rates(name: str, unit: str, actual: list[float], baseline: list[float]) -> Measurement:
    """Compare operations per CPU second. The ratio is the median of the ratios of the rounds."""
    ratios = [value / base for value, base in zip(actual, baseline, strict=True)]
    return Measurement(name, median(actual), unit, median(baseline), median(ratios))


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


def compare_timings(name: str, actual: Timings, baseline: Timings | float) -> Measurement:
    """Compare the median duration of the rounds with a baseline, or with a target in seconds."""
    if isinstance(baseline, Timings):
        baseline_wall, baseline_cpu = median(baseline.wall), median(baseline.cpu)
    else:
        baseline_wall = baseline_cpu = baseline
    return Measurement(name, median(actual.wall), "s", baseline_wall, baseline_cpu / median(actual.cpu))


class Throughput:
    """Operations per wall-clock second and per CPU second in each round. Other load affects only the former."""

    def __init__(self, pid: int | None = None) -> None:
        self.wall: list[float] = []
        self.cpu: list[float] = []
        self._pid = pid

    @contextmanager
    def measure(self, operations: int) -> Iterator[None]:
        """Measure one round of the given number of operations."""
        wall_start, cpu_start = time.perf_counter(), get_cpu_seconds(self._pid)
        yield
        self.wall.append(operations / (time.perf_counter() - wall_start))
        self.cpu.append(operations / (get_cpu_seconds(self._pid) - cpu_start))


def compare_throughput(name: str, unit: str, actual: Throughput, baseline: Throughput) -> Iterator[Measurement]:
    """Yield the wall-clock rate, then the CPU rate. Both carry the CPU ratio."""
    cpu_rate = compare_rates(f"{name}.processor", unit, actual.cpu, baseline.cpu)
    yield Measurement(name, median(actual.wall), unit, median(baseline.wall), cpu_rate.ratio)
    yield cpu_rate


def time_call(function: Callable[[], object]) -> float:
    """Return the seconds that a call takes, after collecting earlier garbage."""
    gc.collect()
    start = time.perf_counter()
    function()
    return time.perf_counter() - start
