"""Per-user request queues, which stop one user from delaying others."""

import asyncio
from collections.abc import AsyncIterator, Hashable
from contextlib import asynccontextmanager
from typing import Final
from weakref import WeakValueDictionary

from bot.contracts.interactions import SystemActor

PAUSE_SECONDS: Final = 0.025
"""About the time of two votes, and too short for a person to notice."""


class PerUserQueue:
    """A queue that runs one request at a time for each key, such as an account.

    Args:
        pause_seconds: The gap before a request that has had to queue, which leaves room for other keys. It is fixed,
            because a request's duration includes the time for which it has waited for others.
    """

    def __init__(self, pause_seconds: float = PAUSE_SECONDS) -> None:
        self._pause_seconds = pause_seconds
        self._locks = WeakValueDictionary[Hashable, asyncio.Lock]()

    @asynccontextmanager
    async def acquire(self, key: Hashable) -> AsyncIterator[None]:
        """Wait for the key's turn, and hold it until the block ends. A `SystemActor` never waits."""
        if isinstance(key, SystemActor):
            yield
            return
        is_queued = key in self._locks  # A lock exists only while a request holds it or waits for it.
        async with self._locks.setdefault(key, asyncio.Lock()):
            if is_queued:
                await asyncio.sleep(self._pause_seconds)
            yield
