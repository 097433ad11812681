"""The source of the current time."""

from datetime import datetime, timedelta
from typing import Protocol


class Clock(Protocol):
    """The source of the current time."""

    def now(self) -> datetime:
        """Return the current time, in UTC."""

    @property
    def skew(self) -> timedelta:
        """How far the system clock has jumped from the trusted time. No job runs unless this is zero."""

    def record_platform_time(self, reported_at: datetime) -> None:
        """Take note of the current time as a platform reports it, to detect a wrong system clock."""
