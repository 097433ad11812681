"""Finding and suggesting a group's channels."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256

from bot.addresses import ChannelRef, fold_email_case, parse_email_address
from bot.contracts.interactions import Suggestion
from bot.errors import not_found_error
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text, join_and
from commands.common.context import Context
from commands.community.groups.commands import ChannelChangeChoice
from commands.community.groups.views import GroupChannel
from storage.groups import groups

_CHANNEL_MENTION = r"<#([A-Za-z0-9]+)(?:\|[^<>]*)?>"
"""The markup in which chat platforms send a mention of a channel."""
_KEY_LENGTH = 24
"""Hexadecimal digits of a channel's key. The key only has to be unique within one group."""


def list_group_channels(ctx: Context) -> list[GroupChannel]:
    """List the channels of the current group, with their names and button keys."""
    refs = ((address, name) for address, name in groups.list_channels(ctx.tx, ctx.group.id))
    return [GroupChannel(ref, name, make_channel_button_key(ref)) for ref, name in refs]


def get_channel(ctx: Context, text: str, *, is_key: bool) -> ChannelRef:
    """Return a channel of the group by mention, name, platform id, address or button key.

    Any other email address is returned as a mailing list, so that it can be added.

    Raises:
        CommandError: The text matches no channel or several, and is not an email address.
    """
    channels = list_group_channels(ctx)
    if is_key:
        matches = [channel.channel_ref for channel in channels if channel.button_key == text]
        if not matches:
            raise not_found_error(Text("{group} no longer uses that channel.", group=ctx.group.name))
        return matches[0]
    mention = re.fullmatch(_CHANNEL_MENTION, text.strip())
    wanted = (mention[1] if mention else text.strip().removeprefix("#")).casefold()
    matches = [
        channel.channel_ref
        for channel in channels
        if wanted
        in (
            channel.channel_ref.channel.casefold(),
            channel.name.casefold(),
            str(channel.channel_ref).casefold(),
        )
    ]
    if len(matches) == 1:
        return matches[0]
    with suppress(ValueError):
        return ChannelRef.for_email_recipient(fold_email_case(parse_email_address(text)))
    if not channels or "@" in text or ctx.request.arguments.get("change", "").endswith(ChannelChangeChoice.ADD):
        raise not_found_error(Text("This is not a valid email address. Please check it."))
    names = join_and(*(channel.label for channel in channels))
    raise not_found_error(
        Text("“{input}” does not match exactly one channel. This group uses {names}.", input=text, names=names)
    )


def suggest_channels(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's channels whose name contains the text."""
    if ctx.group_or_none is None:
        return ()
    wanted = text.strip().removeprefix("#").casefold()
    return [
        Suggestion(format_channel_argument(channel.channel_ref), channel.label)
        for channel in list_group_channels(ctx)
        if wanted in (channel.name or channel.channel_ref.channel).casefold() and is_suitable(channel.channel_ref)
    ]


def format_channel_argument(channel: ChannelRef) -> str:
    """Return the text that identifies a channel in a typed command."""
    return channel.channel


def make_channel_button_key(channel: ChannelRef) -> str:
    """Return a short hash of a channel's address, which fits into a button's payload."""
    return sha256(str(channel).encode()).hexdigest()[:_KEY_LENGTH]
