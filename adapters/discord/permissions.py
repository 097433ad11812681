"""Checks that the bot can post in each group's channel."""

import asyncio
from collections.abc import Mapping, Sequence
from typing import Final

import discord

from adapters.discord.bot_permissions import (
    OPTIONAL_PERMISSIONS,
    REQUIRED_PERMISSION_NAMES,
    SEND_IN_THREADS_PERMISSION,
    VIEW_CHANNEL_PERMISSION,
    list_missing_optional_permissions,
)
from adapters.discord.errors import REQUEST_ERRORS
from adapters.discord.terminology import PLAIN_MARKUP
from bot.addresses import ChannelRef
from bot.contracts.interactions import UserLocale
from bot.ports.gateways import CheckResult
from bot.rendering.formatter import format_text

GuildChannel = discord.abc.GuildChannel
_REQUIRED_IN_POSTS: Final = {
    VIEW_CHANNEL_PERMISSION: REQUIRED_PERMISSION_NAMES[VIEW_CHANNEL_PERMISSION],
    SEND_IN_THREADS_PERMISSION: OPTIONAL_PERMISSIONS[SEND_IN_THREADS_PERMISSION].name,
}
_GUILD_TIMEOUT_SECONDS: Final = 10.0
_MAX_CONCURRENT_GUILDS: Final = 5
_MAX_GUILDS: Final = 50
"""The number of guilds to check. Checking more would take minutes."""


async def check_channel_permissions(
    client: discord.Client, channel_refs: Sequence[ChannelRef]
) -> Sequence[CheckResult]:
    """Check the bot's permissions in the given channels, in at most 50 guilds.

    Discord's errors are returned as results, not raised.
    """
    if not channel_refs:
        return ()
    by_guild: dict[str, list[ChannelRef]] = {}
    for channel_ref in channel_refs:
        by_guild.setdefault(channel_ref.workspace, []).append(channel_ref)
    guild_count = len(by_guild)
    guild_ids = list(by_guild)[:_MAX_GUILDS]
    semaphore = asyncio.Semaphore(_MAX_CONCURRENT_GUILDS)

    async def check_guild(guild_id: str) -> list[CheckResult]:
        async with semaphore:
            return await _check_guild(client, guild_id, by_guild[guild_id])

    results = [
        result for guild_results in await asyncio.gather(*map(check_guild, guild_ids)) for result in guild_results
    ]
    if guild_count > _MAX_GUILDS:
        note = (
            f"{guild_count - _MAX_GUILDS:,} more were not checked."
            " Messages that cannot be posted there appear in the coordinators' inboxes"
        )
        results.append(CheckResult("Discord's servers", note))
    if any(result.remedy for result in results):
        return results
    count = sum(len(by_guild[guild_id]) for guild_id in guild_ids)
    return [
        CheckResult("Discord's group channels", f"{count} checked, and messages can be posted in each"),
        *results,
    ]


async def _check_guild(client: discord.Client, guild_id: str, channel_refs: Sequence[ChannelRef]) -> list[CheckResult]:
    assert client.user is not None
    subject = f"Discord's server {guild_id}"
    try:
        async with asyncio.timeout(_GUILD_TIMEOUT_SECONDS):
            guild = await client.fetch_guild(int(guild_id), with_counts=False)
            bot_member, channels = await asyncio.gather(guild.fetch_member(client.user.id), guild.fetch_channels())
            channels_by_id = {str(channel.id): channel for channel in channels}
            return [
                result
                for channel_ref in channel_refs
                for result in await _check_channel(client, channel_ref, bot_member, channels_by_id)
            ]
    except discord.NotFound, discord.Forbidden:
        remedy = "Invite it again with the link above, or move its groups to other channels."
        return [CheckResult(subject, "Convenor is not a member", remedy)]
    except REQUEST_ERRORS as error:
        return [CheckResult(subject, f"could not be checked ({type(error).__name__})", "Try again in a minute.")]
    except KeyError, TypeError, ValueError, AttributeError:
        return [CheckResult(subject, "Discord's response cannot be read", "Update Convenor.")]


async def _check_channel(
    client: discord.Client,
    channel_ref: ChannelRef,
    bot_member: discord.Member,
    channels_by_id: Mapping[str, GuildChannel],
) -> Sequence[CheckResult]:
    channel = channels_by_id.get(channel_ref.channel)
    post = None
    subject = f"Discord's channel {channel_ref.channel} in “{bot_member.guild.name}”"
    try:
        if channel is None and (post := await _find_thread(client, channel_ref.channel)) is not None:
            channel = channels_by_id.get(str(post.parent_id))
    except discord.Forbidden:  # A guild's list also omits the channels that the bot may not view.
        remedy = "In the permissions of this channel, allow Convenor: View Channel."
        return [CheckResult(subject, "is hidden from Convenor", remedy)]
    if channel is None:
        remedy = "Enter /group channel in another channel of the server, and add that channel."
        return [CheckResult(subject, "no longer exists", remedy)]
    subject = f"Discord's #{(post or channel).name} in “{bot_member.guild.name}”"
    if post is not None and post.locked:
        return [CheckResult(subject, "this post is locked, and nothing can be posted there", "Unlock it.")]
    granted = channel.permissions_for(bot_member)
    is_forum = isinstance(channel, discord.ForumChannel)
    required = REQUIRED_PERMISSION_NAMES if post is None else _REQUIRED_IN_POSTS
    if is_forum and post is None:
        # In a forum the bot both creates posts and writes in them.
        required = REQUIRED_PERMISSION_NAMES | _REQUIRED_IN_POSTS
    if missing := [name for bit, name in required.items() if not granted.value & bit]:
        advice = f"In the permissions of this channel, allow Convenor: {', '.join(missing)}."
        return [CheckResult(subject, f"nothing can be posted there: {' and '.join(missing)} is denied", advice)]
    return [
        CheckResult(
            subject,
            f"{permission.name} is not allowed. {format_text(permission.consequence, UserLocale(), PLAIN_MARKUP)}",
            is_warning=True,
        )
        for permission in list_missing_optional_permissions(granted, is_forum=is_forum)
    ]


async def _find_thread(client: discord.Client, channel_id: str) -> discord.Thread | None:
    """Fetch a thread or forum post by id, because a guild's channel list omits them."""
    try:
        channel = await client.fetch_channel(int(channel_id))
    except discord.NotFound:
        return None
    return channel if isinstance(channel, discord.Thread) else None
