"""What Discord lets us know of servers and people: where we may write again, and which roles are gone."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from types import MappingProxyType
from typing import Final, Generic

from adapters.discord.errors import DiscordApiError
from adapters.discord.interaction import Interaction
from adapters.discord.markup import PLATFORM
from bot.addresses import ChannelRef
from bot.engine.dispatcher import Engine
from bot.errors import HELD
from bot.models.interactions import PlatformInfo, Request, RequestSource, SystemActor
from bot.ports import T
from bot.system import generate_key

_NOTHING: Final[Mapping[str, str]] = MappingProxyType({})


class DiscordMemberEvents(Generic[T]):
    def __init__(self, engine: Engine[T]) -> None:
        self._engine = engine
        self._closed: set[ChannelRef] = set()
        """Where we could not write the last time."""
        self._tasks: set[asyncio.Task[None]] = set()

    @contextmanager
    def noted(self, channel: ChannelRef) -> Iterator[None]:
        """While we write there: what a refusal tells."""
        try:
            yield
        except DiscordApiError as refused:
            if refused.hindrance in HELD:
                self._closed.add(channel.home)
            raise

    def permissions_changed(self, guild: int) -> None:
        """We try again wherever we could not write in this server."""
        for channel in [each for each in self._closed if each.space == str(guild)]:
            self._opens(channel)

    def role_deleted(self, guild: int, role: int) -> None:
        self._tell(
            "place deleted", ChannelRef(PLATFORM, str(guild), ""), PlatformInfo(), {"roles": str(role)}
        )

    def sees(self, interaction: Interaction) -> None:
        """Each one says what we may do in its channel."""
        if interaction.where.home in self._closed and not interaction.known.lacks:
            self._opens(interaction.where.home)

    def _opens(self, channel: ChannelRef) -> None:
        self._closed.discard(channel)
        self._tell("place open", channel, PlatformInfo())

    def _tell(
        self, path: str, where: ChannelRef, known: PlatformInfo, given: Mapping[str, str] = _NOTHING
    ) -> None:
        id_ = f"{PLATFORM} place {generate_key()}"
        request = Request(
            id_, SystemActor.PLACE, where, RequestSource.PLACE, path=path, known=known, given=given
        )
        task = asyncio.create_task(self._handle(request))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _handle(self, request: Request) -> None:
        await self._engine.handle(request)

    async def close(self) -> None:
        """Finishes what was begun."""
        if self._tasks:
            await asyncio.wait(self._tasks, timeout=10)
