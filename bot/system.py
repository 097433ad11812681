"""Clocks and random keys. No other module reads the system's time or randomness directly."""

import time
from base64 import urlsafe_b64encode
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from os import urandom

MAX_CLOCK_SKEW = timedelta(minutes=2)
"""The largest change of the system clock that counts as an ordinary correction instead of a jump."""


def _read_monotonic_clock() -> float:
    """Return seconds on a clock that cannot be set. Where possible, it includes time spent suspended."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


class SystemClock:
    """The system clock, checked against a monotonic clock.

    If the system clock jumps, this clock continues from the old time and no job runs. That ends when the
    system clock is corrected, or when a platform confirms the new time (`record_platform_time`).
    """

    def __init__(
        self,
        wall_clock: Callable[[], float] = time.time,
        monotonic_clock: Callable[[], float] = _read_monotonic_clock,
    ) -> None:
        self._wall_clock = wall_clock
        self._monotonic_clock = monotonic_clock
        self._offset = wall_clock() - monotonic_clock()

    def now(self) -> datetime:
        """Return the trusted current time, in UTC."""
        return datetime.fromtimestamp(self._get_trusted_time(), UTC)

    @property
    def skew(self) -> timedelta:
        """How far the system clock is ahead of the trusted time, or zero if it is within tolerance."""
        ahead = timedelta(seconds=self._wall_clock() - self._get_trusted_time())
        return ahead if abs(ahead) > MAX_CLOCK_SKEW else timedelta(0)

    def record_platform_time(self, reported_at: datetime) -> None:
        """Compare the time that a platform reports with both clocks.

        If it confirms a jump of the system clock, the jump is accepted. Otherwise, if it contradicts the
        trusted time, the platform's time is adopted.
        """
        reported = reported_at.timestamp()
        system_time = self._wall_clock()
        trusted_time = self._get_trusted_time()
        if system_time != trusted_time and abs(reported - system_time) <= MAX_CLOCK_SKEW.total_seconds():
            self._offset = system_time - self._monotonic_clock()
        elif abs(reported - trusted_time) > MAX_CLOCK_SKEW.total_seconds():
            self._offset = reported - self._monotonic_clock()

    def _get_trusted_time(self) -> float:
        elapsed = self._monotonic_clock()
        system_time = self._wall_clock()
        expected = self._offset + elapsed
        if abs(system_time - expected) > MAX_CLOCK_SKEW.total_seconds():
            return expected
        self._offset = system_time - elapsed
        return system_time


class VirtualClock:
    """A clock for tests and simulations, which moves only when told to."""

    skew = timedelta(0)

    def __init__(self, start: datetime) -> None:
        self._now = start.astimezone(UTC)

    def now(self) -> datetime:
        """Return the simulated time, in UTC."""
        return self._now

    def record_platform_time(self, reported_at: datetime) -> None:
        """Ignore the time that a platform reports."""

    def advance(self, duration: timedelta) -> None:
        """Move the clock forward by a duration."""
        self._now += duration

    def advance_to(self, target: datetime) -> None:
        """Move the clock forward to `target`. An earlier time is ignored."""
        self._now = max(self._now, target.astimezone(UTC))


class OffsetClock:
    """The system clock plus an offset that can be increased, so that time can skip ahead while it keeps running."""

    skew = timedelta(0)

    def __init__(self) -> None:
        self._offset = timedelta(0)

    def now(self) -> datetime:
        """Return the system time plus the offset, in UTC."""
        return datetime.now(UTC) + self._offset

    def record_platform_time(self, reported_at: datetime) -> None:
        """Ignore the time that a platform reports, because it lacks the offset."""

    def advance_to(self, target: datetime) -> None:
        """Move the clock forward to `target`. An earlier time is ignored."""
        self._offset += max(target - self.now(), timedelta(0))


def generate_key() -> str:
    """Generate a random 128-bit key as 22 URL-safe characters.

    It never begins with `-`, which a command line would read as an option.
    """
    while (key := urlsafe_b64encode(urandom(16))[:22].decode()).startswith("-"):
        pass
    return key
