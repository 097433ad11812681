"""The limits on the requests of one person, or of the anonymous visitors at one address."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Final

from limits import RateLimitItemPerMinute
from limits.storage import MemoryStorage
from limits.strategies import FixedWindowRateLimiter
from starlette.exceptions import HTTPException

from adapters.web.http.middleware import MAX_CONCURRENT_REQUESTS
from bot.engine.user_queue import PerUserQueue

MAX_PAGE_REQUESTS_PER_MINUTE: Final = 3000
"""Signing in takes three anonymous requests, so a hall with 1,000 people can do it within a minute."""
MAX_CONCURRENT_REQUESTS_PER_CLIENT: Final = MAX_CONCURRENT_REQUESTS // 4
_START_INTERVAL_SECONDS: Final = 0.002
"""The gap between the starts of a client's simultaneous requests, in which those of others run."""


class ClientLimitError(HTTPException):
    """A client has sent too many requests."""

    def __init__(self) -> None:
        super().__init__(429, headers={"Retry-After": "60"})


class ClientLimiter:
    """A limiter of each client's request rate, and of its share of the concurrent requests."""

    def __init__(self) -> None:
        self._rate_limiter = FixedWindowRateLimiter(MemoryStorage())
        self._concurrent_counts: Counter[str] = Counter()
        self._start_queue = PerUserQueue(_START_INTERVAL_SECONDS)

    @asynccontextmanager
    async def admit(self, key: str) -> AsyncIterator[None]:
        """Count a client's request until the block ends. One that exceeds a limit raises `ClientLimitError`."""
        if self._concurrent_counts[key] >= MAX_CONCURRENT_REQUESTS_PER_CLIENT:
            raise ClientLimitError
        self._concurrent_counts[key] += 1
        try:
            async with self._start_queue.acquire(key):
                await asyncio.sleep(0)  # Requests that have arrived together now queue behind this one.
            if not self._rate_limiter.hit(RateLimitItemPerMinute(MAX_PAGE_REQUESTS_PER_MINUTE), key):
                raise ClientLimitError
            yield
        finally:
            self._concurrent_counts[key] -= 1
            if not self._concurrent_counts[key]:
                del self._concurrent_counts[key]
