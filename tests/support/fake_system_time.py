"""A system time that tests can set."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from bot.system import SystemClock

NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)


class Machine:
    """A machine whose clock somebody sets, now and then wrongly."""

    def __init__(self) -> None:
        self.shown, self.running = NOON.timestamp(), 1000.0
        self.clock = SystemClock(lambda: self.shown, lambda: self.running)

    def passes(self, by: timedelta) -> None:
        self.shown += by.total_seconds()
        self.running += by.total_seconds()

    def sets(self, by: timedelta) -> None:
        self.shown += by.total_seconds()
