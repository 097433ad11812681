"""Extraction of the user, channel and permissions from a Discord interaction."""

from collections.abc import Mapping
from typing import Any

import discord

from adapters.discord import internals
from adapters.discord.bot_permissions import (
    REQUIRED_PERMISSION_NAMES,
    list_missing_author_permissions,
    list_missing_optional_permissions,
)
from adapters.discord.markup import PLATFORM
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.member_sync import MemberStatus
from bot.contracts.platform_info import ChannelInfo, DisplayInfo, PlatformInfo
from bot.frozen import frozen
from bot.rendering.user_input import sanitize_text


@frozen
class InteractionInfo:
    """The details that all interaction types have in common."""

    interaction_id: int
    raw_data: Mapping[str, Any]
    """Discord's raw `data` object: the options, component or modal values."""
    account: AccountRef
    channel: ChannelRef
    platform_info: PlatformInfo


def parse_interaction(interaction: discord.Interaction) -> InteractionInfo:
    """Extract the account, the channel and the user's and bot's permissions from an interaction."""
    user = interaction.user
    channel = interaction.channel
    user_permissions = interaction.permissions
    bot_permissions = interaction.app_permissions
    account = AccountRef(PLATFORM, "", str(user.id))
    channel_ref = ChannelRef.for_private_conversation(account)
    member_status = None
    missing = ""
    is_unrestricted = interaction.guild_id is None or bot_permissions.administrator
    if isinstance(user, discord.Member):
        member_status = MemberStatus(
            account,
            is_present=True,
            role_ids=internals.get_role_ids(user),
            absent_role_ids=None,
            joined_at=user.joined_at,
        )
        if isinstance(channel, discord.Thread):
            # A thread counts as part of its parent channel or forum, and Discord reports different
            # permissions in it. A private thread is replaced by its parent, because not all members can read
            # it.
            thread = "" if channel.is_private() else str(channel.id)
            channel_ref = ChannelRef(PLATFORM, str(interaction.guild_id), str(channel.parent_id), thread)
        else:
            channel_ref = ChannelRef(PLATFORM, str(interaction.guild_id), str(interaction.channel_id))
            missing = (
                ""
                if is_unrestricted
                else ", ".join(
                    name for bit, name in REQUIRED_PERMISSION_NAMES.items() if not bot_permissions.value & bit
                )
            )
    is_in_forum = isinstance(channel.parent if isinstance(channel, discord.Thread) else channel, discord.ForumChannel)
    platform_info = PlatformInfo(
        name=sanitize_text(user.display_name),
        member_status=member_status,
        locale=get_locale_code(interaction),
        is_admin=user_permissions.administrator or user_permissions.manage_guild,
        can_create_group=user_permissions.administrator or user_permissions.manage_channels,
        missing_author_permissions=list_missing_author_permissions(
            user_permissions, bot_permissions, is_forum=is_in_forum
        ),
        can_create_events=user_permissions.administrator or user_permissions.create_events,
        can_alert_channel=all(
            granted.administrator or granted.mention_everyone for granted in (user_permissions, bot_permissions)
        ),
        permalink=channel.jump_url if isinstance(channel, discord.Thread) else "",
        channel=ChannelInfo(
            is_private_with_others=isinstance(channel, discord.Thread) and channel.is_private(),
            name=sanitize_text(getattr(channel, "name", None) or ""),
            missing_post_permission=missing,
            missing_optional_permissions=(
                () if is_unrestricted else list_missing_optional_permissions(bot_permissions, is_forum=is_in_forum)
            ),
            is_forum=isinstance(channel, discord.ForumChannel),
        ),
        display=DisplayInfo(shows_errors_in_form=True, has_role_picker=interaction.guild_id is not None),
    )
    return InteractionInfo(interaction.id, interaction.data or {}, account, channel_ref, platform_info)


def get_locale_code(interaction: discord.Interaction) -> str:
    """Return the user's Discord locale, such as "pt-BR"."""
    return str(interaction.locale.value)


def get_display_name(member: Mapping[str, Any], user: Mapping[str, Any]) -> str:
    """Return the sanitised nickname, global name or username from raw member and user payloads."""
    return sanitize_text(str(member.get("nick") or user.get("global_name") or user.get("username") or ""))
