"""Slack's rate limits: one message a second in each channel, or as it says."""

from __future__ import annotations

import time

PAUSE = 1.0
"""Seconds between two messages in a channel."""
_MANY = 5000


class RateLimiter:
    """Knows when each thing may be done again. Moments are of `time.monotonic`."""

    def __init__(self, pause: float = PAUSE) -> None:
        self._pause = pause
        self._free: dict[str, float] = {}

    def wait(self, what: str) -> float:
        """Seconds until it is free. 0: now."""
        return max(self._free.get(what, 0.0) - time.monotonic(), 0.0)

    def taken(self, what: str, seconds: float | None = None) -> None:
        """It is not free for this time."""
        now = time.monotonic()
        self._free[what] = max(self._free.get(what, 0.0), now + (self._pause if seconds is None else seconds))
        if len(self._free) > _MANY:
            self._free = {name: free for name, free in self._free.items() if free > now}
