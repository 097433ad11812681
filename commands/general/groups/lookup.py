"""Finding and suggesting a group's channels."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256

from bot.addresses import ChannelRef, mail_address
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text, join_and
from bot.models.interactions import Suggestion
from commands.general.groups.commands import Change
from commands.general.groups.views import Channel
from storage.groups import groups
from storage.session import UnitOfWork

_LINKED = r"<#([A-Za-z0-9]+)(?:\|[^<>]*)?>"
"""The markup in which chat platforms send a mention of a channel."""
_KEY = 24
"""Hexadecimal digits of a channel's key. The key only has to be unique within one group."""


def list_channels(ctx: CommandContext[UnitOfWork]) -> list[Channel]:
    """List the channels of the current group, with their names and button keys."""
    refs = ((ChannelRef.parse(address), name) for address, name in groups.channels(ctx.tx, ctx.group.id))
    return [Channel(ref, name, make_channel_key(ref)) for ref, name in refs]


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ChannelRef:
    """Return a channel of the group by mention, name, platform id, address or button key.

    Any other email address is returned as a mailing list, so that it can be added.

    Raises:
        CommandError: The text matches no channel or several, and is not an email address.
    """
    channels = list_channels(ctx)
    if is_key:
        matches = [channel.ref for channel in channels if channel.key == typed]
        if not matches:
            raise not_found(Text("{group} no longer meets there.", group=ctx.group.name))
        return matches[0]
    mention = re.fullmatch(_LINKED, typed.strip())
    wanted = (mention[1] if mention else typed.strip().removeprefix("#")).casefold()
    matches = [
        channel.ref
        for channel in channels
        if wanted in (channel.ref.channel.casefold(), channel.name.casefold(), str(channel.ref).casefold())
    ]
    if len(matches) == 1:
        return matches[0]
    with suppress(ValueError):
        return ChannelRef.for_email(mail_address(typed).casefold())
    if not channels or "@" in typed or ctx.request.given.get("change", "").endswith(Change.ADD):
        raise not_found(Text("This is no e-mail address. Please check it."))
    names = join_and(*(channel.words for channel in channels))
    raise not_found(Text("Which channel is “{typed}”? There are: {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's channels whose name contains the text."""
    if ctx.group_or_none is None:
        return ()
    wanted = typed.strip().removeprefix("#").casefold()
    return [
        Suggestion(typed_name(channel.ref), channel.words)
        for channel in list_channels(ctx)
        if wanted in (channel.name or channel.ref.channel).casefold() and suits(channel.ref)
    ]


def typed_name(channel: ChannelRef) -> str:
    """Return the text that identifies a channel in a typed command."""
    return channel.channel


def make_channel_key(channel: ChannelRef) -> str:
    """Return a short hash of a channel's address, which fits into a button's payload."""
    return sha256(str(channel).encode()).hexdigest()[:_KEY]
