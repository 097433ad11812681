"""Client-side rate limiting: one message per second in each channel, or longer after a Retry-After."""

import math
import time

from cachetools import TLRUCache

MESSAGE_INTERVAL_SECONDS = 1.0
"""The minimum interval between two messages in a channel."""


class RateLimiter:
    """A record of when each channel or API method may next be used, on the monotonic clock."""

    def __init__(self, interval_seconds: float = MESSAGE_INTERVAL_SECONDS) -> None:
        self._interval_seconds = interval_seconds
        self._blocked_until: TLRUCache[str, float] = TLRUCache(math.inf, ttu=lambda _key, until, _now: until)

    def get_remaining_delay_seconds(self, key: str) -> float:
        """Return the seconds until `key` may be used again, or 0 if it is available now."""
        return max(self._blocked_until.get(key, 0.0) - time.monotonic(), 0.0)

    def block_for_seconds(self, key: str, seconds: float | None = None) -> None:
        """Block `key` for `seconds`, by default the message interval. A longer existing block is kept."""
        now = time.monotonic()
        self._blocked_until[key] = max(
            self._blocked_until.get(key, 0.0), now + (self._interval_seconds if seconds is None else seconds)
        )
