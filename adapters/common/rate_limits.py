"""In-memory rate limits, which are reset by a restart."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Final

from cachetools import FIFOCache

from bot.ports.clock import Clock

_MAX_KEYS: Final = 10_000
"""Users or networks to track. The least recently added are evicted first."""
_HOUR: Final = timedelta(hours=1)
_THROTTLE_STEPS: Final = ((300, timedelta(minutes=1)), (30, timedelta(seconds=2)))
"""Pairs of a number of emails per hour, and the interval between emails from that number on."""
MAX_QUEUED_EMAILS: Final = 5000
"""Beyond this total, the newest email in the longest queue is dropped."""

SendEmailCallback = Callable[[], Awaitable[None]]


class SlidingWindowRateLimiter:
    """A sliding-window rate limiter that allows `limit` events per key within `period`."""

    def __init__(self, clock: Clock, limit: int, period: timedelta) -> None:
        self._clock = clock
        self._limit = limit
        self._period = period
        self._hits: FIFOCache[str, list[datetime]] = FIFOCache(_MAX_KEYS)

    def is_exhausted(self, key: str) -> bool:
        """Return whether the key has reached its limit for the current period."""
        since = self._clock.now() - self._period
        return sum(hit_at > since for hit_at in self._hits.get(key, ())) >= self._limit

    def admit(self, key: str) -> bool:
        """Record an event unless the key has reached its limit, and return whether it was recorded."""
        if self.is_exhausted(key):
            return False
        self._hits[key] = [*self._hits.get(key, ()), self._clock.now()][-self._limit :]
        return True


class JoinRequestTracker:
    """A record of the networks from which accounts asked to join.

    It helps to detect one person who uses several email addresses.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._requests: FIFOCache[str, tuple[str, datetime]] = FIFOCache(_MAX_KEYS)

    def record_request(self, account: str, network: str) -> None:
        """Record that an account asked to join from a network, unless the network is unknown."""
        if network:
            self._requests[account] = network, self._clock.now()

    def count_accounts_on_same_network(self, account: str) -> int:
        """Count the accounts that asked to join from this account's network in the last 24 hours.

        The count includes the account itself. It is 0 if the account's network is unknown.
        """
        since = self._clock.now() - 24 * _HOUR
        own_network, _ = self._requests.get(account, ("", since))
        return (
            sum(network == own_network and requested_at > since for network, requested_at in self._requests.values())
            if own_network
            else 0
        )


class EmailThrottle:
    """A per-network throttle for the emails that visitors request.

    Requests are delayed instead of rejected, because a whole workshop may share one connection. The more
    emails a network requests in an hour, the more slowly they are sent.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._send_times: FIFOCache[str, deque[datetime]] = FIFOCache(_MAX_KEYS)
        self._queues: dict[str, deque[tuple[datetime, SendEmailCallback]]] = {}
        """The queued emails of each network, with their send times."""
        self.flush_event = asyncio.Event()
        """While this is set, queued emails are sent without delay."""

    def reserve_next_send_time(self, network: str) -> timedelta:
        """Reserve the network's next send time, and return the delay until then.

        An unknown (empty) network is never delayed.
        """
        now = self._clock.now()
        if not network:
            return timedelta(0)
        times = self._send_times.pop(network, deque(maxlen=_THROTTLE_STEPS[0][0]))
        self._send_times[network] = times
        last = max(now, times[-1]) if times else now
        while times and times[0] <= last - _HOUR:
            times.popleft()
        gap = next((gap for threshold, gap in _THROTTLE_STEPS if len(times) + 1 >= threshold), timedelta(0))
        send_at = max(now, times[-1] + gap) if times else now
        times.append(send_at)
        return send_at - now

    async def send_after_delay(self, network: str, delay: timedelta, send_email: SendEmailCallback) -> None:
        """Queue an email to be sent after a delay.

        The first caller for a network sends until its queue is empty. Other callers return at once. Beyond
        `MAX_QUEUED_EMAILS`, the newest email in the longest queue is dropped.
        """
        is_first = network not in self._queues
        queue = self._queues.setdefault(network, deque())
        queue.append((self._clock.now() + delay, send_email))
        if sum(map(len, self._queues.values())) > MAX_QUEUED_EMAILS:
            max(self._queues.values(), key=len).pop()
        if not is_first:
            return
        try:
            while queue:
                send_at, send_email = queue.popleft()
                with suppress(TimeoutError):
                    async with asyncio.timeout((send_at - self._clock.now()).total_seconds()):
                        await self.flush_event.wait()
                await send_email()
        finally:
            del self._queues[network]
