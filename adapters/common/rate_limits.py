"""In-memory rate limits, which are reset by a restart."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any, Final

from bot.ports import Clock

_KNOWN: Final = 10_000
"""Users or networks to track. The least recently added are evicted first."""
_HOUR: Final = timedelta(hours=1)
_SLOWLY: Final = ((300, timedelta(minutes=1)), (30, timedelta(seconds=2)))
"""Pairs of a number of emails per hour, and the interval between emails from that number on."""
MOST_WAITING: Final = 5000
"""Beyond this total, the newest email in the longest queue is dropped."""

Send = Callable[[], Awaitable[None]]


class RateLimit:
    """A sliding-window rate limiter that allows `limit` events per key within `period`."""

    def __init__(self, clock: Clock, most: int, within: timedelta) -> None:
        self._clock, self._most, self._within = clock, most, within
        self._done: dict[str, list[datetime]] = {}

    def holds(self, who: str) -> bool:
        """Return whether the key has reached its limit for the current period."""
        return len(self._lately(who)) >= self._most

    def count(self, who: str) -> None:
        """Record one event for the key at the current time."""
        self._done[who] = [*self._done.pop(who, ()), self._clock.now()][-self._most :]
        _forget_oldest(self._done)

    def _lately(self, who: str) -> list[datetime]:
        since = self._clock.now() - self._within
        return [hit_at for hit_at in self._done.get(who, ()) if hit_at > since]


class Together:
    """A record of the networks from which accounts asked to join.

    It helps to detect one person who uses several email addresses.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._from: dict[str, tuple[str, datetime]] = {}

    def note(self, account: str, network: str) -> None:
        """Record that an account asked to join from a network, unless the network is unknown."""
        if network:  # Clients behind an unconfigured proxy cannot be told apart.
            self._from[account] = network, self._clock.now()
            _forget_oldest(self._from)

    def how_many(self, account: str) -> int:
        """Count the accounts that asked to join from this account's network in the last 24 hours.

        The count includes the account itself. It is 0 if the account's network is unknown.
        """
        since = self._clock.now() - 24 * _HOUR
        own_network, _ = self._from.get(account, ("", since))
        return (
            sum(
                network == own_network and requested_at > since
                for network, requested_at in self._from.values()
            )
            if own_network
            else 0
        )


class SlowMail:
    """A per-network throttle for the emails that visitors request.

    Requests are delayed instead of rejected, because a whole workshop may share one connection. The more
    emails a network requests in an hour, the more slowly they are sent.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._leave: dict[str, deque[datetime]] = {}
        self._lines: dict[str, deque[tuple[datetime, Send]]] = {}
        """The queued emails of each network, with their send times."""
        self.hurry = asyncio.Event()
        """While this is set, queued emails are sent without delay."""

    def waits(self, network: str) -> timedelta:
        """Reserve the network's next send time, and return the delay until then."""
        now = self._clock.now()
        if not network:  # Clients behind an unconfigured proxy cannot be told apart.
            return timedelta(0)
        times = self._leave[network] = self._leave.pop(network, deque(maxlen=_SLOWLY[0][0]))
        _forget_oldest(self._leave)
        last = max(now, times[-1]) if times else now
        while times and times[0] <= last - _HOUR:
            times.popleft()
        gap = next((gap for threshold, gap in _SLOWLY if len(times) + 1 >= threshold), timedelta(0))
        send_at = max(now, times[-1] + gap) if times else now
        times.append(send_at)
        return send_at - now

    async def send(self, network: str, waits: timedelta, letter: Send) -> None:
        """Queue an email to be sent after a delay.

        The first caller for a network sends until its queue is empty. Other callers return at once.
        """
        is_first = network not in self._lines
        queue = self._lines.setdefault(network, deque())
        queue.append((self._clock.now() + waits, letter))
        if sum(map(len, self._lines.values())) > MOST_WAITING:
            max(self._lines.values(), key=len).pop()
        if not is_first:
            return
        try:
            while queue:
                send_at, letter = queue.popleft()
                with suppress(TimeoutError):
                    async with asyncio.timeout((send_at - self._clock.now()).total_seconds()):
                        await self.hurry.wait()
                await letter()
        finally:
            del self._lines[network]


def _forget_oldest(known: dict[str, Any]) -> None:
    """Remove the first-inserted entry if there are too many, in constant time."""
    if len(known) > _KNOWN:
        del known[next(iter(known))]
