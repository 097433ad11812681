"""Who asks for much waits for themselves, and nobody else does."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Hashable
from typing import Self

from bot.models.interactions import SystemActor

Lines = dict[Hashable, deque[asyncio.Future[None]]]
"""Those who wait, by whom they wait for. Who has the turn stands in no line."""


class PerUserQueue:
    """Does one thing at a time for each person, or each network: others do not wait for them. Who has asked for more
    meanwhile rests after each thing for twice as long as it took, so nobody has more than a third of the time. With
    `rests` they rest in any case."""

    def __init__(self, *, rests: bool = False) -> None:
        self._lines: Lines = {}
        self._rests = rests

    def of(self, who: Hashable) -> QueueSlot:
        """`async with turns.of(who):` waits for the turn. Who is nobody in particular never waits."""
        return QueueSlot(self._lines, who, self._rests)


class QueueSlot:
    """One turn, from when it comes to its end."""

    __slots__ = ("_began", "_lines", "_rests", "_who")

    def __init__(self, lines: Lines, who: Hashable, rests: bool) -> None:
        self._lines, self._who, self._rests = lines, who, rests
        self._began: float | None = None

    async def __aenter__(self) -> Self:
        if isinstance(self._who, SystemActor):
            return self
        line = self._lines.get(self._who)
        if line is None:
            self._lines[self._who] = deque()
        else:
            turn = asyncio.get_running_loop().create_future()
            line.append(turn)
            try:
                await turn
            except asyncio.CancelledError:
                if turn.done() and not turn.cancelled():
                    self._next()
                raise
        self._began = asyncio.get_running_loop().time()
        return self

    async def __aexit__(self, *fault: object) -> None:
        if self._began is None:
            return
        if self._rests or self._lines[self._who]:
            loop = asyncio.get_running_loop()
            loop.call_later(2 * (loop.time() - self._began), self._next)
        else:
            self._next()

    def ends(self) -> None:
        """Lets the next one begin at once, before this one is done."""
        if self._began is not None:
            self._began = None
            self._next()

    def _next(self) -> None:
        line = self._lines[self._who]
        while line:
            turn = line.popleft()
            if not turn.done():
                turn.set_result(None)
                return
        del self._lines[self._who]
