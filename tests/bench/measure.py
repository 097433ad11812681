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
class Measure:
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
        return {
            key: round(value, 4) if isinstance(value, float) else value for key, value in asdict(self).items()
        }


@frozen
class Tally:
    """The numbers of votes, jobs and messages that were accepted, lost and repeated during a fault."""

    accepted: int
    lost: int
    repeated: int
    """Duplicates that were not marked as a possible repeat."""

    def __add__(self, other: Tally) -> Tally:
        return Tally(self.accepted + other.accepted, self.lost + other.lost, self.repeated + other.repeated)


NOTHING = Tally(0, 0, 0)


def rate(name: str, unit: str, ours: list[float], floor: list[float]) -> Measure:
    """Compare operations per CPU second. The ratio is the median of the ratios of the rounds."""
    ratios = [value / base for value, base in zip(ours, floor, strict=True)]
    return Measure(name, median(ours), unit, median(floor), median(ratios))


def at_most(name: str, value: float, unit: str, aim: float) -> Measure:
    """Compare a value with its upper limit. A ratio of 1 or more means that the limit is met."""
    return Measure(name, value, unit, aim, aim / value)


def worked(process: int | None = None) -> float:
    """Return the CPU time used by a process, or by this one if `pid` is None.

    Other processes can be measured only on Linux, and their finished threads are not included.
    """
    if process is None:
        return time.process_time()
    nanoseconds = 0
    for thread in Path(f"/proc/{process}/task").iterdir():
        with suppress(OSError):  # The thread has just exited.
            nanoseconds += int((thread / "schedstat").read_text(encoding="ascii").split()[0])
    return nanoseconds / 1e9


class Times:
    """The wall-clock and CPU seconds of each round."""

    def __init__(self, process: int | None = None) -> None:
        self.clock: list[float] = []
        self.processor: list[float] = []
        self._process = process

    @contextmanager
    def round(self) -> Iterator[None]:
        wall_start, cpu_start = time.perf_counter(), worked(self._process)
        yield
        self.clock.append(time.perf_counter() - wall_start)
        self.processor.append(worked(self._process) - cpu_start)


def seconds(name: str, ours: Times, floor: Times | float) -> Measure:
    """Compare the median duration of the rounds with a baseline, or with a target in seconds."""
    if isinstance(floor, Times):
        baseline_wall, baseline_cpu = median(floor.clock), median(floor.processor)
    else:
        baseline_wall = baseline_cpu = floor
    return Measure(name, median(ours.clock), "s", baseline_wall, baseline_cpu / median(ours.processor))


class Pace:
    """Operations per wall-clock second and per CPU second in each round. Other load affects only the former."""

    def __init__(self, process: int | None = None) -> None:
        self.clock: list[float] = []
        self.processor: list[float] = []
        self._process = process

    @contextmanager
    def of(self, things: int) -> Iterator[None]:
        """Measure one round of the given number of operations."""
        wall_start, cpu_start = time.perf_counter(), worked(self._process)
        yield
        self.clock.append(things / (time.perf_counter() - wall_start))
        self.processor.append(things / (worked(self._process) - cpu_start))


def rates(name: str, unit: str, ours: Pace, floor: Pace) -> Iterator[Measure]:
    """Yield the wall-clock rate, then the CPU rate. Both carry the CPU ratio."""
    cpu_rate = rate(f"{name}.processor", unit, ours.processor, floor.processor)
    yield Measure(name, median(ours.clock), unit, median(floor.clock), cpu_rate.ratio)
    yield cpu_rate


def timed(act: Callable[[], object]) -> float:
    """Return the seconds that a call takes, after collecting earlier garbage."""
    gc.collect()
    start = time.perf_counter()
    act()
    return time.perf_counter() - start
