"""Forum posts. A post shows its poll's status in a tag or, failing that, in its title."""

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
"""Discord's limit on the tags of one post."""
_IS_PINNED: Final = 1 << 1
_STATES: Final[Mapping[Tone, Text]] = {
    Tone.OPEN: Text("Open"),
    Tone.DONE: Text("Passed"),
    Tone.NOT: Text("Not passed"),
}

Call = Callable[..., Awaitable[Any]]


class Forums:
    """Creation, status updates and deletion of forum posts.

    `call_api` sends a request to Discord. Its `GatewayError` propagates unless a method says otherwise.
    """

    def __init__(self, call: Call) -> None:
        self._call = call
        self._known: set[ChannelRef] = set()
        self._shown: dict[str, str] = {}
        """The status last shown on each post, by thread id."""

    def __contains__(self, channel: object) -> bool:
        """Return whether the channel is known to be a forum."""
        return channel in self._known

    async def begin(self, forum: ChannelRef, title: str, notice: Notice, view: MessageContent) -> str:
        """Create a forum post and return its id, which is also the id of its first message."""
        self._known.add(forum)
        message = {
            "content": notice.line,
            "components": notice.buttons.to_components(),
            "allowed_mentions": notice.mentions.to_dict(),
            "flags": discord.MessageFlags(suppress_notifications=view.is_silent).value,
        }
        thread = await self._call(
            Route("POST", _POSTS, channel_id=forum.channel), {"name": title, "message": message}
        )
        post_id = str(thread["id"])
        if view.is_pinned:
            await self._change(post_id, {"flags": _IS_PINNED})
        return post_id

    async def show(self, post: ChannelRef, title: str, view: MessageContent, *, is_own: bool) -> None:
        """Show the content's status on a post, in a tag if possible.

        Args:
            post: The forum post or thread.
            title: The post's title without a status.
            content: The message whose status is shown.
            is_own: Whether the bot created the post. Only then is the title used when tags are unavailable.
        """
        if (tone := view.standing) is None:
            return
        status = format_text(_STATES[tone], view.reader, PLAIN) if tone in _STATES else ""
        if self._shown.get(post.thread) == status:
            return
        if not await self._tag(post, view, tone) and is_own:
            prefix = status if tone in (Tone.DONE, Tone.NOT) else ""
            await self._change(
                post.thread, {"name": truncate(f"{prefix}: {title}" if prefix else title, THREAD)}
            )
        self._shown[post.thread] = status

    async def _tag(self, post: ChannelRef, view: MessageContent, tone: Tone) -> bool:
        """Set the status tag. Return False unless the forum has a tag for every status and the bot may set it."""
        try:
            forum = await self._call(Route("GET", _CHANNEL, channel_id=post.channel))
            tag_ids = {
                str(tag["name"]).casefold(): str(tag["id"]) for tag in forum.get("available_tags") or ()
            }
            tags = {
                status: tag_ids.get(format_text(label, view.reader, PLAIN).casefold())
                or tag_ids.get(label.source.casefold())
                for status, label in _STATES.items()
            }
            if not all(tags.values()):
                return False
            thread = await self._call(Route("GET", _CHANNEL, channel_id=post.thread))
        except DiscordApiError:
            return False
        other_tags = [tag_id for tag_id in thread.get("applied_tags") or () if tag_id not in tags.values()]
        status_tags = [tags[tone]] if tone in tags else []
        return await self._change(post.thread, {"applied_tags": [*status_tags, *other_tags][:_TAGS]})

    async def _change(self, post: str, changes: Mapping[str, Any]) -> bool:
        """Update a post. Return False if Discord rejects this permanently, because the change is optional."""
        try:
            await self._call(Route("PATCH", _CHANNEL, channel_id=post), dict(changes))
        except DiscordApiError as error:
            if not error.permanent:
                raise
            return False
        return True

    async def delete(self, post: str) -> bool:
        """Delete a post with all its messages. Return False if Discord rejects this permanently."""
        try:
            await self._call(Route("DELETE", _CHANNEL, channel_id=post))
        except DiscordApiError as error:
            if not error.permanent:
                raise
            return False
        return True
