"""The clock, and random keys. No other module asks the system for them."""

from __future__ import annotations

import time
from base64 import urlsafe_b64encode
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from os import urandom

LEAP = timedelta(minutes=2)
"""A clock that moves by more has leapt. Small corrections are normal."""


def _running() -> float:
    """Seconds on a clock that nobody sets. If the system can, it also counts while the machine sleeps."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


class SystemClock:
    """The system's clock, checked against a clock that nobody can set. When it leaps, we keep the old time, and no
    timer runs. That ends when the system's clock is right again, or when a platform says that it is
    (`hears`)."""

    def __init__(
        self, shown: Callable[[], float] = time.time, running: Callable[[], float] = _running
    ) -> None:
        self._shown = shown
        self._running = running
        self._began = shown() - running()

    def now(self) -> datetime:
        return datetime.fromtimestamp(self._present(), UTC)

    @property
    def leap(self) -> timedelta:
        """How far the system's clock is ahead. Zero: it is right."""
        ahead = timedelta(seconds=self._shown() - self._present())
        return ahead if abs(ahead) > LEAP else timedelta(0)

    def hears(self, moment: datetime) -> None:
        """A platform says that it is `moment`. We believe it if the system's clock agrees, or if ours is
        wrong."""
        reported = moment.timestamp()
        shown, present = self._shown(), self._present()
        if shown != present and abs(reported - shown) <= LEAP.total_seconds():
            self._began = shown - self._running()
        elif abs(reported - present) > LEAP.total_seconds():
            self._began = reported - self._running()

    def _present(self) -> float:
        running = self._running()
        shown, expected = self._shown(), self._began + running
        if abs(shown - expected) > LEAP.total_seconds():
            return expected
        self._began = shown - running
        return shown


class VirtualClock:
    """A clock for tests and plays. It only moves when told to."""

    leap = timedelta(0)

    def __init__(self, start: datetime) -> None:
        self._now = start.astimezone(UTC)

    def now(self) -> datetime:
        return self._now

    def hears(self, moment: datetime) -> None:
        """The time of platforms does not count here."""

    def move(self, by: timedelta) -> None:
        self._now += by

    def move_to(self, moment: datetime) -> None:
        """Moves ahead to `moment`, never back."""
        self._now = max(self._now, moment.astimezone(UTC))


class OffsetClock:
    """The system's clock, which can be moved ahead by hand."""

    leap = timedelta(0)

    def __init__(self) -> None:
        self._ahead = timedelta(0)

    def now(self) -> datetime:
        return datetime.now(UTC) + self._ahead

    def hears(self, moment: datetime) -> None:
        """Platforms live in another time."""

    def move_to(self, moment: datetime) -> None:
        """Moves ahead to `moment`, never back."""
        self._ahead += max(moment - self.now(), timedelta(0))


def generate_key() -> str:
    """A random key of 128 bits, as 22 characters. It does not begin with `-`: in a shell that would be an option."""
    while (key := urlsafe_b64encode(urandom(16))[:22].decode()).startswith("-"):
        pass
    return key
