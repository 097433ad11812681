"""Forums hold posts, and no messages. A post says how its question stands: by a tag, else in its title."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import Any, Final

import discord

from adapters.discord.errors import DiscordApiError
from adapters.discord.internals import Route
from adapters.discord.limits import THREAD
from adapters.discord.markup import PLAIN
from adapters.discord.rendering import Notice
from bot.addresses import ChannelRef
from bot.blocks import Tone
from bot.i18n import Text
from bot.models.interactions import MessageContent
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate

_CHANNEL: Final = "/channels/{channel_id}"
_POSTS: Final = "/channels/{channel_id}/threads"
_TAGS: Final = 5
"""Of a post, at most."""
_IS_PINNED: Final = 1 << 1
_STATES: Final[Mapping[Tone, Text]] = {
    Tone.OPEN: Text("Open"),
    Tone.DONE: Text("Passed"),
    Tone.NOT: Text("Not passed"),
}

Call = Callable[..., Awaitable[Any]]


class Forums:
    """`call` asks Discord. It raises GatewayError."""

    def __init__(self, call: Call) -> None:
        self._call = call
        self._known: set[ChannelRef] = set()
        self._shown: dict[str, str] = {}
        """How each post stands, as far as we have said it."""

    def __contains__(self, channel: object) -> bool:
        """Whether we know that it is one."""
        return channel in self._known

    async def begin(self, forum: ChannelRef, title: str, notice: Notice, view: MessageContent) -> str:
        """A new post. Returns its id, which is also that of its first message."""
        self._known.add(forum)
        message = {
            "content": notice.line,
            "components": notice.buttons.to_components(),
            "allowed_mentions": notice.mentions.to_dict(),
            "flags": discord.MessageFlags(suppress_notifications=view.is_silent).value,
        }
        made = await self._call(
            Route("POST", _POSTS, channel_id=forum.channel), {"name": title, "message": message}
        )
        post = str(made["id"])
        if view.is_pinned:
            await self._change(post, {"flags": _IS_PINNED})
        return post

    async def show(self, post: ChannelRef, title: str, view: MessageContent, *, is_own: bool) -> None:
        """Says in a post how its question stands. `is_own`: we began the post, so its title is ours. Other
        threads have no tags, and stay as they are."""
        if (tone := view.standing) is None:
            return
        state = format_text(_STATES[tone], view.reader, PLAIN) if tone in _STATES else ""
        if self._shown.get(post.thread) == state:
            return
        if not await self._tag(post, view, tone) and is_own:
            said = state if tone in (Tone.DONE, Tone.NOT) else ""
            await self._change(post.thread, {"name": truncate(f"{said}: {title}" if said else title, THREAD)})
        self._shown[post.thread] = state

    async def _tag(self, post: ChannelRef, view: MessageContent, tone: Tone) -> bool:
        """Returns whether a tag says it: the forum has one for each state, and we may set them."""
        try:
            forum = await self._call(Route("GET", _CHANNEL, channel_id=post.channel))
            names = {str(tag["name"]).casefold(): str(tag["id"]) for tag in forum.get("available_tags") or ()}
            tags = {
                each: names.get(format_text(word, view.reader, PLAIN).casefold())
                or names.get(word.source.casefold())
                for each, word in _STATES.items()
            }
            if not all(tags.values()):
                return False
            there = await self._call(Route("GET", _CHANNEL, channel_id=post.thread))
        except DiscordApiError:
            return False
        others = [each for each in there.get("applied_tags") or () if each not in tags.values()]
        new = [tags[tone]] if tone in tags else []
        return await self._change(post.thread, {"applied_tags": [*new, *others][:_TAGS]})

    async def _change(self, post: str, changes: Mapping[str, Any]) -> bool:
        """It is optional: returns whether we may."""
        try:
            await self._call(Route("PATCH", _CHANNEL, channel_id=post), dict(changes))
        except DiscordApiError as refused:
            if not refused.permanent:
                raise
            return False
        return True

    async def delete(self, post: str) -> bool:
        """With all that was said in it. Returns whether we may."""
        try:
            await self._call(Route("DELETE", _CHANNEL, channel_id=post))
        except DiscordApiError as refused:
            if not refused.permanent:
                raise
            return False
        return True
