"""A harness that runs the bot and a fake Discord server in the same process."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any

from adapters.discord.platform import DiscordPlatform
from bot.app.bootstrap import App, build, commands
from bot.engine.platform import Services
from bot.ports import Gateway
from bot.settings import Settings
from bot.system import OffsetClock
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import PATIENCE, Discord
from tests.adapters.discord.users import Somebody, text_of
from tests.support.harness import START


class Kept:
    """An unencrypted in-memory vault."""

    def __init__(self) -> None:
        self.values: dict[tuple[str, str], str] = {}

    async def get(self, space: str, key: str) -> str | None:
        return self.values.get((space, key))

    def read(self, tx: object, space: str, key: str) -> str | None:
        return self.values.get((space, key))

    async def all(self, space: str) -> dict[str, str]:
        return {key: value for (owner, key), value in self.values.items() if owner == space}

    async def keys(self, space: str, value: str) -> list[str]:
        return [
            key for key, stored in (await self.all(space)).items() if stored.casefold() == value.casefold()
        ]

    async def put(self, space: str, key: str, value: str) -> None:
        self.values[space, key] = value

    def found(self, tx: object, space: str, value: str) -> list[str]:
        return []

    def write(self, tx: object, space: str, key: str, value: str) -> None:
        self.values[space, key] = value

    async def drop(self, space: str, key: str) -> None:
        self.values.pop((space, key), None)


class TownClock(OffsetClock):
    """A running clock that starts on the same day in every test, so that "friday" always means the same date."""

    def __init__(self) -> None:
        super().__init__()
        self._ahead = START - self.now()


@dataclass(slots=True, repr=False)
class Town:
    """The running bot and its fake Discord server."""

    discord: Discord
    url: str
    vault: Kept
    clock: OffsetClock
    gateways: Mapping[str, Gateway] = field(default_factory=dict)
    """The gateways of any other platforms."""
    app: App | None = None
    task: asyncio.Task[None] | None = None

    async def starts(self, patience: float = PATIENCE, looks_every: float = 0.1) -> None:
        """Start the bot and wait until it has connected.

        A small `defer_after_seconds` makes it defer responses, as it would on a busy machine.
        """
        environment: dict[str, Any] = {
            "DISCORD_TOKEN": self.discord.token,
            "CONVENOR_DISCORD_API_URL": self.discord.base,
            "CONVENOR_DISCORD_GATEWAY_URL": f"ws://127.0.0.1:{self.discord.port}/gateway",
        }
        settings = Settings(**environment)
        platform: DiscordPlatform[Any] = DiscordPlatform(
            settings, commands(), self.clock, patience=patience, pauses=(0.05, 1.0), looks=(looks_every, 0.0)
        )
        self.app = build(
            self.url,
            {platform.name: platform.gateway, **self.gateways},
            clock=self.clock,
            card_rest=timedelta(0),
        )
        await self.app.serve()
        services = Services(engine=self.app.engine, vault=self.vault, clock=self.clock, serve=_nowhere)
        before = self.discord.identified
        self.task = asyncio.create_task(platform.run(services))
        await self.discord.until(lambda: self.discord.identified > before)

    async def stops(self) -> None:
        """Stop the bot. The fake server keeps running."""
        assert self.task is not None
        assert self.app is not None
        self.task.cancel()
        with suppress(asyncio.CancelledError):
            await self.task
        await self.app.close()

    async def settles(self) -> None:
        """Run all due jobs and deliveries, and wait until their outcomes are stored."""
        assert self.app is not None
        await self.app.scheduler.run_pending()

    def person(self, name: str, *, administrator: bool = False) -> Somebody:
        """Add a guild member whose id is derived from the name."""
        user_id = str(700000000000000001 + sum(map(ord, name)))
        user = Somebody(self.discord, name, user_id, administrator)
        self.discord.people[user_id] = user.user
        return user

    async def shows(self, words: str) -> dict[str, Any]:
        """Wait for a message that contains `text` in the default channel, and return the newest one."""
        await self.discord.until(
            lambda: any(
                message["channel_id"] == payloads.HOME and words in text_of(message)
                for message in self.discord.messages.values()
            )
        )
        return self.card(words)

    def card(self, words: str) -> dict[str, Any]:
        """Return the newest message that contains `text` in the default channel."""
        messages = [
            message
            for message in self.discord.messages.values()
            if message["channel_id"] == payloads.HOME and words in text_of(message)
        ]
        assert messages, [text_of(message) for message in self.discord.messages.values()]
        return messages[-1]


def _nowhere(method: str, path: str, serve: Any) -> None:
    raise AssertionError("no HTTP route is expected in gateway mode")
