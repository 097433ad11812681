"""Checks whether we can post in the channels of groups."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from typing import Final

import aiohttp
import discord

from adapters.discord.interaction import NEEDED, VIEW
from bot.addresses import ChannelRef
from bot.ports import CheckResult

Place = discord.abc.GuildChannel
HISTORY, THREADS, IN_THREADS = 1 << 16, 1 << 35, 1 << 38
_NEEDED_IN_POSTS: Final = {VIEW: NEEDED[VIEW], IN_THREADS: "Send Messages in Threads"}
_BETTER_IN_POSTS: Final = {
    HISTORY: "without Read Message History, a message whose fate is unknown may be posted twice there"
}
_BETTER: Final = {
    **_BETTER_IN_POSTS,
    THREADS: "without Create Public Threads, what is too long for one message takes several there",
    IN_THREADS: "without Send Messages in Threads, what is too long for one message takes several there",
}
_WITHIN: Final = 10.0
"""Seconds that we wait for one server."""
_AT_ONCE: Final = 5
"""Servers that we ask about at the same time."""
_MOST: Final = 50
"""Servers that we ask about. More would take minutes."""
_FAULTS = (discord.DiscordException, aiohttp.ClientError, TimeoutError, OSError)


async def findings(client: discord.Client, homes: Sequence[ChannelRef]) -> Sequence[CheckResult]:
    """What is wrong in these channels. Never raises because of Discord."""
    if not homes:
        return ()
    by_guild: dict[str, list[ChannelRef]] = {}
    for home in homes:
        by_guild.setdefault(home.space, []).append(home)
    servers, asked = len(by_guild), list(by_guild)[:_MOST]
    turns = asyncio.Semaphore(_AT_ONCE)

    async def look(guild: str) -> list[CheckResult]:
        async with turns:
            return await _in_guild(client, guild, by_guild[guild])

    wrong = [each for found in await asyncio.gather(*map(look, asked)) for each in found]
    if servers > _MOST:
        others = f"{servers - _MOST:,} more were not asked about. What cannot be posted there stands in the inboxes"
        wrong.append(CheckResult("Discord's servers", others))
    if any(each.mend for each in wrong):
        return wrong
    count = sum(len(by_guild[guild]) for guild in asked)
    return [CheckResult("Discord's homes", f"messages can be posted in each of {count}"), *wrong]


async def _in_guild(client: discord.Client, guild: str, homes: Sequence[ChannelRef]) -> list[CheckResult]:
    assert client.user is not None
    about = f"Discord's server {guild}"
    try:
        async with asyncio.timeout(_WITHIN):
            server = await client.fetch_guild(int(guild), with_counts=False)
            us, channels = await asyncio.gather(server.fetch_member(client.user.id), server.fetch_channels())
            known = {str(each.id): each for each in channels}
            return [each for home in homes for each in await _at(client, home, us, known)]
    except (discord.NotFound, discord.Forbidden):
        again = "Invite it again with the link above, or give the groups that lived there another home."
        return [CheckResult(about, "Convenor is not in it", again)]
    except _FAULTS as away:
        return [
            CheckResult(about, f"it cannot be asked about ({type(away).__name__})", "Try again in a minute.")
        ]
    except (KeyError, TypeError, ValueError, AttributeError):
        return [CheckResult(about, "what Discord says of it cannot be understood", "Update Convenor.")]


async def _at(
    client: discord.Client, home: ChannelRef, us: discord.Member, known: Mapping[str, Place]
) -> Sequence[CheckResult]:
    place, post = known.get(home.channel), None
    if place is None and (post := await _thread(client, home.channel)) is not None:
        place = known.get(str(post.parent_id))
    if place is None:
        about = f"Discord's channel {home.channel} in “{us.guild.name}”"
        gone = "Type /group home in another channel of the server, so that the group has one."
        return [CheckResult(about, "it is no longer there", gone)]
    about = f"Discord's #{(post or place).name} in “{us.guild.name}”"
    if post is not None and post.locked:
        return [CheckResult(about, "this post is locked, and nothing can be posted there", "Unlock it.")]
    may = place.permissions_for(us).value
    needed, better = (NEEDED, _BETTER) if post is None else (_NEEDED_IN_POSTS, _BETTER_IN_POSTS)
    if (
        isinstance(place, discord.ForumChannel) and post is None
    ):  # The group begins posts, and writes in them.
        needed, better = NEEDED | _NEEDED_IN_POSTS, _BETTER_IN_POSTS
    if lacking := [name for one, name in needed.items() if not may & one]:
        allow = f"In the permissions of this channel, allow Convenor: {', '.join(lacking)}."
        return [CheckResult(about, f"nothing can be posted there: {' and '.join(lacking)} is denied", allow)]
    return [CheckResult(about, note) for one, note in better.items() if not may & one]


async def _thread(client: discord.Client, channel: str) -> discord.Thread | None:
    """A post in a forum. Servers do not list them with their channels. None: there is none."""
    try:
        found = await client.fetch_channel(int(channel))
    except (discord.NotFound, discord.Forbidden):
        return None
    return found if isinstance(found, discord.Thread) else None
