"""Asks Discord what it only tells bots with the list of all members: who is on a server, and who has which role."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, TypeVar

import aiohttp
import discord

from adapters.discord.markup import PLATFORM
from bot.addresses import AccountRef, ChannelRef
from bot.jobs.member_sync import PAUSE
from bot.models.interactions import PlatformInfo
from bot.models.member_sync import MemberStatus, SyncRequest
from bot.ports import UnavailableError
from bot.rendering.formatter import sanitize

R = TypeVar("R")

PAUSES: Final = (PAUSE, 1.0)
"""Seconds until we look again whether there is something to ask, and between two requests about people."""
NOT_A_MEMBER: Final = 10007
"""The only answer which proves that somebody left. 10004, 50001 and 50278 say that we are not there ourselves."""
BY_IDS: Final = 100
"""People in one request on the connection. It needs no privileged intent."""
FEW: Final = 20
"""Up to so many people are asked for one by one."""
_FAULTS = (discord.DiscordException, aiohttp.ClientError, TimeoutError, OSError)


class DiscordMemberSource:
    """`bot.jobs.member_sync.MemberSource` for Discord."""

    platform = PLATFORM
    tells_roles = False

    def __init__(self, client: discord.Client, pause: float) -> None:
        self._client = client
        self._pause = pause
        self._guilds: dict[str, discord.Guild] = {}
        """With their roles, as of the last look."""

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        guild = await self._fetch_guild(look.where.space)
        counts = {str(role.id): count for role, count in (await _ask(guild.role_member_counts)).items()}
        return {mark: counts.get(mark, 0) if guild.get_role(int(mark)) else None for mark in look.marks}

    async def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        server = ChannelRef(PLATFORM, look.where.space, "")
        guild = self._guilds.get(server.space) or await self._fetch_guild(server.space)
        for start in range(0, len(look.accounts), BY_IDS):
            accounts = look.accounts[start : start + BY_IDS]
            found = await self._by_ids(guild.id, accounts) if len(look.accounts) > FEW else {}
            for account in accounts:
                member = found.get(account.user)
                if member is None:
                    await asyncio.sleep(self._pause if len(look.accounts) > 1 else 0)
                    member = await _ask(partial(_fetch_member, guild, account))
                yield server, _facts(account, member)

    async def _fetch_guild(self, space: str) -> discord.Guild:
        guild = self._guilds[space] = await _ask(partial(self._client.fetch_guild, int(space)))
        return guild

    async def _by_ids(self, guild_id: int, accounts: Sequence[AccountRef]) -> dict[str, discord.Member]:
        """Those who are there for sure. Empty over HTTP, where there is no connection."""
        guild = self._client.get_guild(guild_id)
        if guild is not None:
            await asyncio.sleep(self._pause)
            with suppress(*_FAULTS):
                ids = [int(account.user) for account in accounts]
                members = await guild.query_members(user_ids=ids, limit=BY_IDS, cache=False)
                return {str(member.id): member for member in members}
        return {}


async def _fetch_member(guild: discord.Guild, account: AccountRef) -> discord.Member | None:
    try:
        return await guild.fetch_member(int(account.user))
    except discord.NotFound as answer:
        if answer.code == NOT_A_MEMBER:
            return None
        raise


def _facts(account: AccountRef, member: discord.Member | None) -> PlatformInfo:
    if member is None:
        return PlatformInfo(sighting=MemberStatus(account, here=False, lost=None))
    # discord.py leaves out roles that it has not heard of yet. Of those we say nothing.
    has, known = (frozenset(str(role.id) for role in each.roles) for each in (member, member.guild))
    sighting = MemberStatus(account, here=True, marks=has, lost=known - has, since=member.joined_at)
    return PlatformInfo(name=sanitize(member.display_name), sighting=sighting)


async def _ask(request: Callable[[], Awaitable[R]]) -> R:
    """Waits for as long as a rate limit says. Raises UnavailableError."""
    while True:
        try:
            return await request()
        except discord.RateLimited as limit:
            await asyncio.sleep(limit.retry_after)
        except _FAULTS as fault:
            raise UnavailableError(f"{type(fault).__name__} {getattr(fault, 'code', '')}") from fault
