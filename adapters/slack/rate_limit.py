"""Client-side rate limiting: one message per second in each channel, or longer after a Retry-After."""

from __future__ import annotations

import time

PAUSE = 1.0
"""The minimum interval between two messages in a channel."""
_MANY = 5000


class RateLimiter:
    """A record of when each channel or API method may next be used, on the monotonic clock."""

    def __init__(self, pause: float = PAUSE) -> None:
        self._pause = pause
        self._free: dict[str, float] = {}

    def wait(self, what: str) -> float:
        """Return the seconds until `key` may be used again, or 0 if it is available now."""
        return max(self._free.get(what, 0.0) - time.monotonic(), 0.0)

    def taken(self, what: str, seconds: float | None = None) -> None:
        """Block `key` for `seconds`, by default the message interval. A longer existing block is kept."""
        now = time.monotonic()
        self._free[what] = max(self._free.get(what, 0.0), now + (self._pause if seconds is None else seconds))
        if len(self._free) > _MANY:
            self._free = {name: until for name, until in self._free.items() if until > now}
