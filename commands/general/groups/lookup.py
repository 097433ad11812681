"""Module."""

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
"""How platforms write a channel that was mentioned."""
_KEY = 24
"""Hexadecimal digits of a channel's key: enough among those of one group."""


def list_channels(ctx: CommandContext[UnitOfWork]) -> list[Channel]:
    refs = ((ChannelRef.parse(each), name) for each, name in groups.channels(ctx.tx, ctx.group.id))
    return [Channel(ref, name, make_channel_key(ref)) for ref, name in refs]


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ChannelRef:
    """By a mention, its name, the id that the platform gives it, or its address."""
    channels = list_channels(ctx)
    if is_key:
        matches = [each.ref for each in channels if each.key == typed]
        if not matches:
            raise not_found(Text("{group} no longer meets there.", group=ctx.group.name))
        return matches[0]
    linked = re.fullmatch(_LINKED, typed.strip())
    wanted = (linked[1] if linked else typed.strip().removeprefix("#")).casefold()
    matches = [
        each.ref
        for each in channels
        if wanted in (each.ref.channel.casefold(), each.name.casefold(), str(each.ref).casefold())
    ]
    if len(matches) == 1:
        return matches[0]
    with suppress(ValueError):
        return ChannelRef.for_email(mail_address(typed).casefold())
    if not channels or "@" in typed or ctx.request.given.get("change", "").endswith(Change.ADD):
        raise not_found(Text("This is no e-mail address. Please check it."))
    names = join_and(*(each.words for each in channels))
    raise not_found(Text("Which channel is “{typed}”? There are: {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if ctx.group_or_none is None:
        return ()
    wanted = typed.strip().removeprefix("#").casefold()
    return [
        Suggestion(typed_name(each.ref), each.words)
        for each in list_channels(ctx)
        if wanted in (each.name or each.ref.channel).casefold() and suits(each.ref)
    ]


def typed_name(channel: ChannelRef) -> str:
    """What one types to mean it."""
    return channel.channel


def make_channel_key(channel: ChannelRef) -> str:
    return sha256(str(channel).encode()).hexdigest()[:_KEY]
