"""Tries a request out: its answer tells all that would be wrong, and what would come of it. Nothing of it stays."""

from __future__ import annotations

from collections.abc import Callable
from copy import copy
from typing import Any, Generic, NoReturn

from bot.engine.dispatcher import Engine
from bot.frozen import frozen
from bot.models.interactions import CapabilityRegistry, Request, Response
from bot.ports import R, Store, T


class _TriedError(Exception):
    """Ends a transaction that would have gone well. So it is rolled back."""

    def __init__(self, result: Any) -> None:
        super().__init__("rehearsed")
        self.result = result


@frozen
class _Forgetful(Generic[T]):
    """A store that keeps nothing."""

    store: Store[T]

    @property
    def capabilities(self) -> CapabilityRegistry:
        return self.store.capabilities

    async def write(self, work: Callable[[T], R], *, lane: str = "", long: bool = False) -> R:
        def tried(tx: T) -> NoReturn:
            raise _TriedError(work(tx))

        try:  # Alone in its transaction: those of others stay.
            await self.store.write(tried, lane=lane, long=True)
        except _TriedError as done:
            result: R = done.result
            return result
        raise AssertionError("it always ends so")

    async def read(self, work: Callable[[T], R], *, long: bool = False) -> R:
        return await self.store.read(work, long=long)


async def rehearse(engine: Engine[T], request: Request) -> Response:
    """What `engine.handle` would answer."""
    rehearsing = copy(engine)
    rehearsing.store = _Forgetful(engine.store)
    return await rehearsing.handle(request)
