"""Polling of guild membership and roles, which Discord pushes only to bots with the members intent."""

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

SYNC_INTERVALS: Final = (PAUSE, 1.0)
"""Seconds between checks for pending sync requests, and between two member lookups."""
NOT_A_MEMBER: Final = 10007
"""The only error code that proves that a user has left. 10004, 50001 and 50278 can mean that the bot has."""
BY_IDS: Final = 100
"""User ids per gateway member query. A query by id needs no privileged intent."""
FEW: Final = 20
"""Up to this many members are fetched one by one instead of in batches."""
_FAULTS = (discord.DiscordException, aiohttp.ClientError, TimeoutError, OSError)


class DiscordMemberSource:
    """The Discord implementation of `bot.jobs.member_sync.MemberSource`."""

    platform = PLATFORM
    tells_roles = False

    def __init__(self, client: discord.Client, pause: float) -> None:
        self._client = client
        self._pause = pause
        self._guilds: dict[str, discord.Guild] = {}
        """Guilds and their roles, as of the last fetch."""

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        """Return the member count of each requested role, or None for a role that no longer exists."""
        guild = await self._fetch_guild(look.where.space)
        counts = {str(role.id): count for role, count in (await _ask(guild.role_member_counts)).items()}
        return {
            role_id: counts.get(role_id, 0) if guild.get_role(int(role_id)) else None
            for role_id in look.marks
        }

    async def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Yield the guild with each requested account's membership status, roles and display name."""
        guild_ref = ChannelRef(PLATFORM, look.where.space, "")
        guild = self._guilds.get(guild_ref.space) or await self._fetch_guild(guild_ref.space)
        for start in range(0, len(look.accounts), BY_IDS):
            accounts = look.accounts[start : start + BY_IDS]
            members = await self._by_ids(guild.id, accounts) if len(look.accounts) > FEW else {}
            for account in accounts:
                member = members.get(account.user)
                if member is None:
                    await asyncio.sleep(self._pause if len(look.accounts) > 1 else 0)
                    member = await _ask(partial(_fetch_member, guild, account))
                yield guild_ref, _facts(account, member)

    async def _fetch_guild(self, space: str) -> discord.Guild:
        guild = self._guilds[space] = await _ask(partial(self._client.fetch_guild, int(space)))
        return guild

    async def _by_ids(self, guild_id: int, accounts: Sequence[AccountRef]) -> dict[str, discord.Member]:
        """Query members over the gateway. The result is empty in HTTP mode or if the query fails."""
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
    except discord.NotFound as error:
        if error.code == NOT_A_MEMBER:
            return None
        raise


def _facts(account: AccountRef, member: discord.Member | None) -> PlatformInfo:
    if member is None:
        return PlatformInfo(sighting=MemberStatus(account, here=False, lost=None))
    # discord.py omits roles that it has not cached, so those count as neither held nor lost.
    member_roles, guild_roles = (
        frozenset(str(role.id) for role in owner.roles) for owner in (member, member.guild)
    )
    status = MemberStatus(
        account, here=True, marks=member_roles, lost=guild_roles - member_roles, since=member.joined_at
    )
    return PlatformInfo(name=sanitize(member.display_name), sighting=status)


async def _ask(request: Callable[[], Awaitable[R]]) -> R:
    """Run a call, waiting out rate limits. Raise `UnavailableError` if it fails otherwise."""
    while True:
        try:
            return await request()
        except discord.RateLimited as rate_limit:
            await asyncio.sleep(rate_limit.retry_after)
        except _FAULTS as error:
            raise UnavailableError(f"{type(error).__name__} {getattr(error, 'code', '')}") from error
