"""Per-user request queues, which stop one user from delaying others."""

from __future__ import annotations

import asyncio
from collections import OrderedDict, deque
from collections.abc import Hashable
from typing import Final, Self

from bot.models.interactions import SystemActor

WaitQueues = dict[Hashable, deque[asyncio.Future[None]]]
"""The waiting requests, by key. A key is present while a request holds its slot, and that request is not listed."""
_PAUSE_FACTOR: Final = 2
"""The pause after a request, as a multiple of its duration."""


class TimeBudget:
    """A leaky bucket that limits each key to a third of the time, after a first burst.

    Args:
        burst_seconds: How long a key's requests can follow one another without a pause.
    """

    def __init__(self, burst_seconds: float) -> None:
        self._tolerance = _PAUSE_FACTOR * burst_seconds
        self._empty_at: OrderedDict[Hashable, float] = OrderedDict()
        """When each key's bucket is empty again. The least recently used key comes first."""

    def charge_request(self, key: Hashable, started_at: float, ended_at: float) -> float:
        """Count a request's duration, and return the seconds for which the key must now pause."""
        empty_at = max(self._empty_at.pop(key, started_at), started_at)
        empty_at += (1 + _PAUSE_FACTOR) * (ended_at - started_at)
        while self._empty_at and next(iter(self._empty_at.values())) <= started_at:
            self._empty_at.popitem(last=False)
        self._empty_at[key] = empty_at
        return max(0, empty_at - ended_at - self._tolerance)


class PerUserQueue:
    """A queue that runs one request at a time for each key, such as an account or a network.

    If more requests with the same key are waiting, each is followed by a pause of twice its duration. No
    key can therefore take more than a third of the time.

    Args:
        budget: Also limits a key that waits for each response before it sends the next request.
    """

    def __init__(self, budget: TimeBudget | None = None) -> None:
        self._queues: WaitQueues = {}
        self._budget = budget

    def acquire(self, key: Hashable) -> QueueSlot:
        """Return an async context manager that waits for the key's slot. A `SystemActor` never waits."""
        return QueueSlot(self._queues, key, self._budget)


class QueueSlot:
    """One request's hold on its key in a `PerUserQueue`, as an async context manager."""

    __slots__ = ("_budget", "_key", "_queues", "_started_at")

    def __init__(self, queues: WaitQueues, key: Hashable, budget: TimeBudget | None) -> None:
        self._queues = queues
        self._key = key
        self._budget = budget
        self._started_at: float | None = None

    async def __aenter__(self) -> Self:
        if isinstance(self._key, SystemActor):
            return self
        queue = self._queues.get(self._key)
        if queue is None:
            self._queues[self._key] = deque()
        else:
            waiter = asyncio.get_running_loop().create_future()
            queue.append(waiter)
            try:
                await waiter
            except asyncio.CancelledError:
                if waiter.done() and not waiter.cancelled():
                    self._wake_next()
                raise
        self._started_at = asyncio.get_running_loop().time()
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        if self._started_at is None:
            return
        loop = asyncio.get_running_loop()
        pause = self._budget.charge_request(self._key, self._started_at, loop.time()) if self._budget else 0
        if self._queues[self._key]:
            pause = _PAUSE_FACTOR * (loop.time() - self._started_at)
        if pause:
            loop.call_later(pause, self._wake_next)
        else:
            self._wake_next()

    def release(self) -> None:
        """Let the next request start at once, before this one has finished."""
        if self._started_at is not None:
            self._started_at = None
            self._wake_next()

    def _wake_next(self) -> None:
        queue = self._queues[self._key]
        while queue:
            waiter = queue.popleft()
            if not waiter.done():
                waiter.set_result(None)
                return
        del self._queues[self._key]
