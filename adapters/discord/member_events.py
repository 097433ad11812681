"""Reporting of guild changes to the engine: deleted roles, and channels that may be writable again."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Generic

from adapters.discord.errors import DiscordApiError
from adapters.discord.interaction import Interaction
from adapters.discord.markup import PLATFORM
from bot.addresses import ChannelRef
from bot.engine.dispatcher import Engine
from bot.errors import HELD
from bot.models.interactions import PlatformInfo, Request, RequestSource, Response, SystemActor
from bot.ports import T
from bot.system import generate_key


class DiscordMemberEvents(Generic[T]):
    """The reporter of deleted roles and restored channel permissions. It calls the engine in background tasks."""

    def __init__(self, engine: Engine[T]) -> None:
        self._engine = engine
        self._closed: set[ChannelRef] = set()
        """Channels in which the last delivery was rejected."""
        self._tasks: set[asyncio.Task[Response]] = set()

    @contextmanager
    def noted(self, channel: ChannelRef) -> Iterator[None]:
        """Wrap a delivery, and mark the channel as blocked if Discord's error puts the message on hold."""
        try:
            yield
        except DiscordApiError as error:
            if error.hindrance in HELD:
                self._closed.add(channel.home)
            raise

    def permissions_changed(self, guild: int) -> None:
        """Ask the engine to retry held messages in all blocked channels of a guild."""
        for channel in [blocked for blocked in self._closed if blocked.space == str(guild)]:
            self._opens(channel)

    def role_deleted(self, guild: int, role: int) -> None:
        """Tell the engine that a role has been deleted."""
        self._tell("place deleted", ChannelRef(PLATFORM, str(guild), ""), {"roles": str(role)})

    def sees(self, interaction: Interaction) -> None:
        """Retry a blocked channel if an interaction from it reports no missing permissions."""
        if interaction.where.home in self._closed and not interaction.known.lacks:
            self._opens(interaction.where.home)

    def _opens(self, channel: ChannelRef) -> None:
        self._closed.discard(channel)
        self._tell("place open", channel, {})

    def _tell(self, path: str, where: ChannelRef, given: Mapping[str, str]) -> None:
        request_id = f"{PLATFORM} place {generate_key()}"
        request = Request(
            request_id,
            SystemActor.PLACE,
            where,
            RequestSource.PLACE,
            path=path,
            known=PlatformInfo(),
            given=given,
        )
        task = asyncio.create_task(self._engine.handle(request))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def close(self) -> None:
        """Wait up to ten seconds for pending reports to finish."""
        if self._tasks:
            await asyncio.wait(self._tasks, timeout=10)
