"""What every bench gives, and how several rounds become one number."""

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
    """`floor` is what the same work costs at the least, or our aim, in the same unit. `ratio` is how we compare:
    above 1 we are better. It is of the processor's time, since the clock measures the disk and other programs.
    Both are None where there is nothing to compare with."""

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
    """What became of `accepted` things while something failed: votes, timers, messages."""

    accepted: int
    lost: int
    repeated: int
    """Without saying that they may be a repeat."""

    def __add__(self, other: Tally) -> Tally:
        return Tally(self.accepted + other.accepted, self.lost + other.lost, self.repeated + other.repeated)


NOTHING = Tally(0, 0, 0)


def rate(name: str, unit: str, ours: list[float], floor: list[float]) -> Measure:
    """Things in a second of the processor, measured in turn: the ratio is the median of the rounds' ratios."""
    ratios = [mine / least for mine, least in zip(ours, floor, strict=True)]
    return Measure(name, median(ours), unit, median(floor), median(ratios))


def at_most(name: str, value: float, unit: str, aim: float) -> Measure:
    """Less is better, and `aim` is the most that it should be: with a ratio of 1 or more it is reached."""
    return Measure(name, value, unit, aim, aim / value)


def worked(process: int | None = None) -> float:
    """Seconds that the processor worked for a process so far, by its number; None for this one. Of other processes
    only Linux tells it, and without the threads that have ended."""
    if process is None:
        return time.process_time()
    nanoseconds = 0
    for thread in Path(f"/proc/{process}/task").iterdir():
        with suppress(OSError):  # It has just ended.
            nanoseconds += int((thread / "schedstat").read_text(encoding="ascii").split()[0])
    return nanoseconds / 1e9


class Times:
    """Seconds that each round took: by the clock, and of the processor."""

    def __init__(self, process: int | None = None) -> None:
        self.clock: list[float] = []
        self.processor: list[float] = []
        self._process = process

    @contextmanager
    def round(self) -> Iterator[None]:
        clock, processor = time.perf_counter(), worked(self._process)
        yield
        self.clock.append(time.perf_counter() - clock)
        self.processor.append(worked(self._process) - processor)


def seconds(name: str, ours: Times, floor: Times | float) -> Measure:
    """The median of the rounds, beside a floor or an aim."""
    if isinstance(floor, Times):
        least, least_work = median(floor.clock), median(floor.processor)
    else:
        least = least_work = floor
    return Measure(name, median(ours.clock), "s", least, least_work / median(ours.processor))


class Pace:
    """How many things a second were done: by the clock, and by the time that the processor worked for them. Other
    programs disturb the first, not the second."""

    def __init__(self, process: int | None = None) -> None:
        self.clock: list[float] = []
        self.processor: list[float] = []
        self._process = process

    @contextmanager
    def of(self, things: int) -> Iterator[None]:
        """One round."""
        clock, processor = time.perf_counter(), worked(self._process)
        yield
        self.clock.append(things / (time.perf_counter() - clock))
        self.processor.append(things / (worked(self._process) - processor))


def rates(name: str, unit: str, ours: Pace, floor: Pace) -> Iterator[Measure]:
    """Things in a second of the clock, then in a second of the processor. Both have the same ratio."""
    working = rate(f"{name}.processor", unit, ours.processor, floor.processor)
    yield Measure(name, median(ours.clock), unit, median(floor.clock), working.ratio)
    yield working


def timed(act: Callable[[], object]) -> float:
    """Seconds that it takes, with the garbage of others collected before."""
    gc.collect()
    start = time.perf_counter()
    act()
    return time.perf_counter() - start
