"""A system time that tests can set."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from bot.system import SystemClock

NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)


class Machine:
    """A wall clock and a monotonic clock, with a `SystemClock` that reads them."""

    def __init__(self) -> None:
        self.shown, self.running = NOON.timestamp(), 1000.0
        self.clock = SystemClock(lambda: self.shown, lambda: self.running)

    def passes(self, by: timedelta) -> None:
        """Advance both clocks."""
        self.shown += by.total_seconds()
        self.running += by.total_seconds()

    def sets(self, by: timedelta) -> None:
        """Move only the wall clock, as an administrator or NTP would."""
        self.shown += by.total_seconds()
