"""The bot beside a Discord on this machine, both in this process."""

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
    """A vault in memory, for what is no secret."""

    def __init__(self) -> None:
        self.values: dict[tuple[str, str], str] = {}

    async def get(self, space: str, key: str) -> str | None:
        return self.values.get((space, key))

    def read(self, tx: object, space: str, key: str) -> str | None:
        return self.values.get((space, key))

    async def all(self, space: str) -> dict[str, str]:
        return {key: value for (owner, key), value in self.values.items() if owner == space}

    async def keys(self, space: str, value: str) -> list[str]:
        return [key for key, kept in (await self.all(space)).items() if kept.casefold() == value.casefold()]

    async def put(self, space: str, key: str, value: str) -> None:
        self.values[space, key] = value

    def found(self, tx: object, space: str, value: str) -> list[str]:
        return []

    def write(self, tx: object, space: str, key: str, value: str) -> None:
        self.values[space, key] = value

    async def drop(self, space: str, key: str) -> None:
        self.values.pop((space, key), None)


class TownClock(OffsetClock):
    """It runs, and begins on the same day for every test: "friday" is not the same on a Friday."""

    def __init__(self) -> None:
        super().__init__()
        self._ahead = START - self.now()


@dataclass(slots=True, repr=False)
class Town:
    """The bot and its Discord."""

    discord: Discord
    url: str
    vault: Kept
    clock: OffsetClock
    gateways: Mapping[str, Gateway] = field(default_factory=dict)
    """Of other platforms that the bot is on."""
    app: App | None = None
    task: asyncio.Task[None] | None = None

    async def starts(self, patience: float = PATIENCE, looks_every: float = 0.1) -> None:
        """With little `patience` answers come later, as on a busy machine. Discord itself would wait for 3 seconds."""
        given: dict[str, Any] = {
            "DISCORD_TOKEN": self.discord.token,
            "CONVENOR_DISCORD_API_URL": self.discord.base,
            "CONVENOR_DISCORD_GATEWAY_URL": f"ws://127.0.0.1:{self.discord.port}/gateway",
        }
        settings = Settings(**given)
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
        assert self.task is not None
        assert self.app is not None
        self.task.cancel()
        with suppress(asyncio.CancelledError):
            await self.task
        await self.app.close()

    async def settles(self) -> None:
        """All that was due has been posted or refused, and what came of it is written down."""
        assert self.app is not None
        await self.app.scheduler.run_pending()

    def person(self, name: str, *, administrator: bool = False) -> Somebody:
        number = str(700000000000000001 + sum(map(ord, name)))
        somebody = Somebody(self.discord, name, number, administrator)
        self.discord.people[number] = somebody.user
        return somebody

    async def shows(self, words: str) -> dict[str, Any]:
        """The newest message in the home that says so, as soon as it does."""
        await self.discord.until(
            lambda: any(
                each["channel_id"] == payloads.HOME and words in text_of(each)
                for each in self.discord.messages.values()
            )
        )
        return self.card(words)

    def card(self, words: str) -> dict[str, Any]:
        """The newest message in the home that says so."""
        messages = [
            message
            for message in self.discord.messages.values()
            if message["channel_id"] == payloads.HOME and words in text_of(message)
        ]
        assert messages, [text_of(message) for message in self.discord.messages.values()]
        return messages[-1]


def _nowhere(method: str, path: str, serve: Any) -> None:
    raise AssertionError("nothing is served over HTTP here")
