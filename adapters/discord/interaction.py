"""Reads what Discord says with each interaction: who, where, and what we may do there."""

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

ADMINISTRATOR, VIEW, SEND = 1 << 3, 1 << 10, 1 << 11
NEEDED = {VIEW: "View Channel", SEND: "Send Messages"}
"""The permissions that we need in a channel, with Discord's names."""


@frozen
class Interaction:
    """What all interactions have in common. `data`: what was typed, pressed or filled in."""

    id: int
    data: Mapping[str, Any]
    account: AccountRef
    where: ChannelRef
    known: PlatformInfo


def read(source: discord.Interaction) -> Interaction:
    user, channel, theirs, ours = source.user, source.channel, source.permissions, source.app_permissions
    account = AccountRef(PLATFORM, "", str(user.id))
    where, sighting, lacks = ChannelRef.private(account), None, ""
    may_all = source.guild_id is None or ours.administrator
    if isinstance(user, discord.Member):
        sighting = MemberStatus(
            account, here=True, marks=internals.role_ids(user), lost=None, since=user.joined_at
        )
        if isinstance(channel, discord.Thread):
            # A thread belongs to its channel, and a post to its forum. Discord reports other permissions there.
            # Not all members could read what stands in a private one.
            thread = "" if channel.is_private() else str(channel.id)
            where = ChannelRef(PLATFORM, str(source.guild_id), str(channel.parent_id), thread)
        else:
            where = ChannelRef(PLATFORM, str(source.guild_id), str(source.channel_id))
            lacks = "" if may_all else ", ".join(name for one, name in NEEDED.items() if not ours.value & one)
    known = PlatformInfo(
        name=sanitize(user.display_name),
        sighting=sighting,
        picks_roles=source.guild_id is not None,
        locale=locale_of(source),
        administrator=theirs.administrator or theirs.manage_guild,
        may_start=theirs.administrator or theirs.manage_channels,
        channel=sanitize(getattr(channel, "name", None) or ""),
        lacks=lacks,
        rings_roles=may_all or ours.mention_everyone,  # Else a role that is closed to mentions stays silent.
        may_pin=may_all or ours.pin_messages,
        takes_no_messages=isinstance(channel, discord.ForumChannel),
    )
    return Interaction(source.id, source.data or {}, account, where, known)


def locale_of(source: discord.Interaction) -> str:
    """Such as "pt-BR"."""
    return str(source.locale.value)


def name_of(member: Mapping[str, Any], user: Mapping[str, Any]) -> str:
    """Of somebody whom discord.py has not read for us."""
    return sanitize(str(member.get("nick") or user.get("global_name") or user.get("username") or ""))
