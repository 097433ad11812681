"""Extraction of the user, channel and permissions from a Discord interaction."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import discord

from adapters.discord import internals
from adapters.discord.markup import PLATFORM
from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen
from bot.models.interactions import PlatformInfo
from bot.models.member_sync import MemberStatus
from bot.rendering.formatter import sanitize

VIEW, SEND = 1 << 10, 1 << 11
NEEDED = {VIEW: "View Channel", SEND: "Send Messages"}
"""The permission bits that the bot needs in a channel, with their names in Discord's settings."""


@frozen
class Interaction:
    """The details that all interaction types have in common."""

    id: int
    data: Mapping[str, Any]
    """Discord's raw `data` object: the options, component or modal values."""
    account: AccountRef
    where: ChannelRef
    known: PlatformInfo


def read(source: discord.Interaction) -> Interaction:
    """Extract the account, the channel and the user's and bot's permissions from an interaction."""
    user, channel, user_permissions, bot_permissions = (
        source.user,
        source.channel,
        source.permissions,
        source.app_permissions,
    )
    account = AccountRef(PLATFORM, "", str(user.id))
    channel_ref, member_status, missing = ChannelRef.private(account), None, ""
    is_unrestricted = source.guild_id is None or bot_permissions.administrator
    if isinstance(user, discord.Member):
        member_status = MemberStatus(
            account, here=True, marks=internals.role_ids(user), lost=None, since=user.joined_at
        )
        if isinstance(channel, discord.Thread):
            # A thread counts as part of its parent channel or forum, and Discord reports different
            # permissions in it. A private thread is replaced by its parent, because not all members can read
            # it.
            thread = "" if channel.is_private() else str(channel.id)
            channel_ref = ChannelRef(PLATFORM, str(source.guild_id), str(channel.parent_id), thread)
        else:
            channel_ref = ChannelRef(PLATFORM, str(source.guild_id), str(source.channel_id))
            missing = (
                ""
                if is_unrestricted
                else ", ".join(name for bit, name in NEEDED.items() if not bot_permissions.value & bit)
            )
    platform_info = PlatformInfo(
        name=sanitize(user.display_name),
        sighting=member_status,
        picks_roles=source.guild_id is not None,
        locale=locale_of(source),
        administrator=user_permissions.administrator or user_permissions.manage_guild,
        may_start=user_permissions.administrator or user_permissions.manage_channels,
        channel=sanitize(getattr(channel, "name", None) or ""),
        lacks=missing,
        # Without this permission, mentioning a non-mentionable role notifies nobody.
        rings_roles=is_unrestricted or bot_permissions.mention_everyone,
        may_pin=is_unrestricted or bot_permissions.pin_messages,
        takes_no_messages=isinstance(channel, discord.ForumChannel),
    )
    return Interaction(source.id, source.data or {}, account, channel_ref, platform_info)


def locale_of(source: discord.Interaction) -> str:
    """Return the user's Discord locale, such as "pt-BR"."""
    return str(source.locale.value)


def name_of(member: Mapping[str, Any], user: Mapping[str, Any]) -> str:
    """Return the sanitised nickname, global name or username from raw member and user payloads."""
    return sanitize(str(member.get("nick") or user.get("global_name") or user.get("username") or ""))
