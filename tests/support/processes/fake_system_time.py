"""A system time that tests can set."""

from datetime import UTC, datetime, timedelta

from bot.system import SystemClock

NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)


class FakeSystemTime:
    """A wall clock and a monotonic clock, with a `SystemClock` that reads them."""

    def __init__(self) -> None:
        self.wall_time, self.monotonic_time = NOON.timestamp(), 1000.0
        self.clock = SystemClock(lambda: self.wall_time, lambda: self.monotonic_time)

    def advance(self, duration: timedelta) -> None:
        """Advance both clocks."""
        self.wall_time += duration.total_seconds()
        self.monotonic_time += duration.total_seconds()

    def shift_wall_clock(self, duration: timedelta) -> None:
        """Move only the wall clock, as an administrator or NTP would."""
        self.wall_time += duration.total_seconds()
