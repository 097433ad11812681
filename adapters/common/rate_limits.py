"""How often something may be asked for. What is counted here is forgotten at a restart."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any, Final

from bot.ports import Clock

_KNOWN: Final = 10_000
"""How many people or networks are remembered: those who did something last."""
_HOUR: Final = timedelta(hours=1)
_SLOWLY: Final = ((300, timedelta(minutes=1)), (30, timedelta(seconds=2)))
"""From so many in an hour on, one leaves each minute, or every two seconds."""
MOST_WAITING: Final = 5000
"""E-mails. If there are more, the network for which most of them wait loses its last one."""

Send = Callable[[], Awaitable[None]]


class RateLimit:
    """Lets something happen so often within a time, for each of those who do it."""

    def __init__(self, clock: Clock, most: int, within: timedelta) -> None:
        self._clock, self._most, self._within = clock, most, within
        self._done: dict[str, list[datetime]] = {}

    def holds(self, who: str) -> bool:
        """Whether they did it as often as they may."""
        return len(self._lately(who)) >= self._most

    def count(self, who: str) -> None:
        self._done[who] = [*self._done.pop(who, ()), self._clock.now()][-self._most :]
        _forget_oldest(self._done)

    def _lately(self, who: str) -> list[datetime]:
        since = self._clock.now() - self._within
        return [at for at in self._done.get(who, ()) if at > since]


class Together:
    """Who asked to join from the same connection today. One person may have several addresses."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._from: dict[str, tuple[str, datetime]] = {}

    def note(self, account: str, network: str) -> None:
        if network:  # Behind a proxy that nobody named we cannot tell people apart.
            self._from[account] = network, self._clock.now()
            _forget_oldest(self._from)

    def how_many(self, account: str) -> int:
        """With this account. 0: nobody can tell."""
        since = self._clock.now() - 24 * _HOUR
        mine, _ = self._from.get(account, ("", since))
        return sum(network == mine and at > since for network, at in self._from.values()) if mine else 0


class SlowMail:
    """E-mails that people on one network ask for. Nobody is refused, since a whole workshop may share a connection: the
    more there are in an hour, the slower they leave."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._leave: dict[str, deque[datetime]] = {}
        self._lines: dict[str, deque[tuple[datetime, Send]]] = {}
        """What waits, by network."""
        self.hurry = asyncio.Event()
        """What waits leaves now."""

    def waits(self, network: str) -> timedelta:
        """How long the next one waits."""
        now = self._clock.now()
        if not network:  # Behind a proxy that nobody named we cannot tell people apart.
            return timedelta(0)
        times = self._leave[network] = self._leave.pop(network, deque(maxlen=_SLOWLY[0][0]))
        _forget_oldest(self._leave)
        last = max(now, times[-1]) if times else now
        while times and times[0] <= last - _HOUR:
            times.popleft()
        gap = next((gap for most, gap in _SLOWLY if len(times) + 1 >= most), timedelta(0))
        leaves = max(now, times[-1] + gap) if times else now
        times.append(leaves)
        return leaves - now

    async def send(self, network: str, waits: timedelta, letter: Send) -> None:
        """The first one who waits on a network sends for all who come meanwhile."""
        is_first = network not in self._lines
        line = self._lines.setdefault(network, deque())
        line.append((self._clock.now() + waits, letter))
        if sum(map(len, self._lines.values())) > MOST_WAITING:
            max(self._lines.values(), key=len).pop()
        if not is_first:
            return
        try:
            while line:
                leaves, letter = line.popleft()
                with suppress(TimeoutError):
                    async with asyncio.timeout((leaves - self._clock.now()).total_seconds()):
                        await self.hurry.wait()
                await letter()
        finally:
            del self._lines[network]


def _forget_oldest(known: dict[str, Any]) -> None:
    """What was added last stands last. It takes no longer however many there are."""
    if len(known) > _KNOWN:
        del known[next(iter(known))]
