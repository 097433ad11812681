"""Clocks and random keys. No other module reads the system's time or randomness directly."""

from __future__ import annotations

import time
from base64 import urlsafe_b64encode
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from os import urandom

LEAP = timedelta(minutes=2)
"""The largest change of the system clock that counts as an ordinary correction instead of a jump."""


def _running() -> float:
    """Return seconds on a clock that cannot be set. Where possible, it includes time spent suspended."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


class SystemClock:
    """The system clock, checked against a monotonic clock.

    If the system clock jumps, this clock continues from the old time and no job runs. That ends when the
    system clock is corrected, or when a platform confirms the new time (`observe_time`).
    """

    def __init__(
        self, shown: Callable[[], float] = time.time, running: Callable[[], float] = _running
    ) -> None:
        self._shown = shown
        self._running = running
        self._began = shown() - running()

    def now(self) -> datetime:
        """Return the trusted current time, in UTC."""
        return datetime.fromtimestamp(self._present(), UTC)

    @property
    def leap(self) -> timedelta:
        """How far the system clock is ahead of the trusted time, or zero if it is within tolerance."""
        ahead = timedelta(seconds=self._shown() - self._present())
        return ahead if abs(ahead) > LEAP else timedelta(0)

    def hears(self, moment: datetime) -> None:
        """Compare the time that a platform reports with both clocks.

        If it confirms a jump of the system clock, the jump is accepted. Otherwise, if it contradicts the
        trusted time, the platform's time is adopted.
        """
        reported = moment.timestamp()
        system_time, trusted_time = self._shown(), self._present()
        if system_time != trusted_time and abs(reported - system_time) <= LEAP.total_seconds():
            self._began = system_time - self._running()
        elif abs(reported - trusted_time) > LEAP.total_seconds():
            self._began = reported - self._running()

    def _present(self) -> float:
        elapsed = self._running()
        system_time, expected = self._shown(), self._began + elapsed
        if abs(system_time - expected) > LEAP.total_seconds():
            return expected
        self._began = system_time - elapsed
        return system_time


class VirtualClock:
    """A clock for tests and simulations, which moves only when told to."""

    leap = timedelta(0)

    def __init__(self, start: datetime) -> None:
        self._now = start.astimezone(UTC)

    def now(self) -> datetime:
        """Return the simulated time, in UTC."""
        return self._now

    def hears(self, moment: datetime) -> None:
        """Ignore the time that a platform reports."""

    def move(self, by: timedelta) -> None:
        """Move the clock forward by a duration."""
        self._now += by

    def move_to(self, moment: datetime) -> None:
        """Move the clock forward to `target`. An earlier time is ignored."""
        self._now = max(self._now, moment.astimezone(UTC))


class OffsetClock:
    """The system clock plus an offset that can be increased, so that a demonstration can skip ahead."""

    leap = timedelta(0)

    def __init__(self) -> None:
        self._ahead = timedelta(0)

    def now(self) -> datetime:
        """Return the system time plus the offset, in UTC."""
        return datetime.now(UTC) + self._ahead

    def hears(self, moment: datetime) -> None:
        """Ignore the time that a platform reports, because it lacks the offset."""

    def move_to(self, moment: datetime) -> None:
        """Move the clock forward to `target`. An earlier time is ignored."""
        self._ahead += max(moment - self.now(), timedelta(0))


def generate_key() -> str:
    """Generate a random 128-bit key as 22 URL-safe characters.

    It never begins with `-`, which a command line would read as an option.
    """
    while (key := urlsafe_b64encode(urandom(16))[:22].decode()).startswith("-"):
        pass
    return key
