"""Everything that we listen to in Discord: discord.py's client, with one method for each event.

Commands, presses and forms arrive in `on_interaction`. Their answers leave through `answers.py`.
"""

from __future__ import annotations

import asyncio
import logging
import sys
from typing import Any, Final

import discord

from adapters.common.clock_skew import hear_dates
from adapters.common.errors import log_error, render_error_notice
from adapters.discord import internals, responses
from adapters.discord.dispatch import InteractionDispatcher
from adapters.discord.errors import ANSWERED, CONNECTION_ERRORS
from adapters.discord.member_events import DiscordMemberEvents
from adapters.discord.rate_limit import LONGEST_SLEEP, RateLimiter
from bot.ports import Clock

log = logging.getLogger(__name__)

ENDING: Final = 10.0
"""Seconds to finish answers when we stop."""


class Client(discord.AutoShardedClient):
    """Hears only of servers that we are in, keeps no members or messages, and pings nobody. It opens as many
    connections as Discord recommends: each serves up to 2,500 servers."""

    def __init__(self, clock: Clock | None = None) -> None:
        """`clock` hears what time it is at Discord."""
        trace = RateLimiter().trace
        super().__init__(
            intents=discord.Intents(guilds=True),
            allowed_mentions=discord.AllowedMentions.none(),
            chunk_guilds_at_startup=False,
            max_messages=None,
            member_cache_flags=discord.MemberCacheFlags.none(),
            guild_ready_timeout=0.2,
            http_trace=trace if clock is None else hear_dates(trace, clock),
            max_ratelimit_timeout=LONGEST_SLEEP,
        )
        internals.guard_parsers(self)


class Listeners(Client):
    def __init__(
        self,
        reception: InteractionDispatcher[Any],
        place: DiscordMemberEvents[Any],
        clock: Clock | None = None,
    ) -> None:
        super().__init__(clock)
        self._reception = reception
        self._place = place
        self._answering: set[asyncio.Task[Any]] = set()

    async def on_interaction(self, interaction: discord.Interaction) -> None:
        """No `View` waits for a press: each button carries all that it means, so it works after a restart."""
        if (task := asyncio.current_task()) is not None:
            self._answering.add(task)
            task.add_done_callback(self._answering.discard)
        await self._reception.answer(interaction)

    async def on_guild_role_delete(self, role: discord.Role) -> None:
        self._place.role_deleted(role.guild.id, role.id)

    # After these we may perhaps write where we could not.

    async def on_guild_available(self, guild: discord.Guild) -> None:
        self._place.permissions_changed(guild.id)

    async def on_guild_join(self, guild: discord.Guild) -> None:
        self._place.permissions_changed(guild.id)

    async def on_guild_role_update(self, before: discord.Role, after: discord.Role) -> None:
        self._place.permissions_changed(after.guild.id)

    async def on_guild_channel_update(self, before: object, after: discord.abc.GuildChannel) -> None:
        self._place.permissions_changed(after.guild.id)

    async def on_member_update(self, before: discord.Member, after: discord.Member) -> None:
        """Of members we hear only of ourselves."""
        self._place.permissions_changed(after.guild.id)

    async def on_error(self, event: str, /, *given: Any, **more: Any) -> None:
        await self.failed(sys.exception(), given[0] if event == "on_interaction" else None)

    async def failed(self, error: BaseException | None, interaction: discord.Interaction | None) -> None:
        """Whatever a listener raises ends here. The person reads the reference that stands in the log."""
        if isinstance(error, discord.HTTPException) and error.status == 400 and error.code != ANSWERED:
            reference = log_error(log, f"Discord refuses an answer: {error.text}", "answer_refused")
        elif isinstance(error, (discord.HTTPException, *CONNECTION_ERRORS)):
            # The person sees an error of Discord's. What they asked for was done.
            log.warning("answer lost: %s", type(error).__name__, extra={"action": "answer_lost"})
            return
        else:
            reference = log_error(log, "a listener failed", "discord_fault", error)
        if interaction is not None:
            await responses.say(interaction, render_error_notice(reference))

    async def close(self) -> None:
        """Takes nothing more, and finishes the answers that were begun: they need this client's session."""
        if self._answering:
            await asyncio.gather(*(shard.disconnect() for shard in self.shards.values()))
        if self._answering:
            await asyncio.wait(self._answering, timeout=ENDING)
        await super().close()
