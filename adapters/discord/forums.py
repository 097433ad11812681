"""Forum posts. A post shows its poll's status in a tag or, failing that, in its title."""

from collections.abc import Awaitable, Callable, Mapping
from typing import Any, Final

import discord

from adapters.discord.errors import TAG_REQUIRED_ERROR_CODE, DiscordApiError
from adapters.discord.internals import Route
from adapters.discord.limits import MAX_THREAD_NAME_LENGTH
from adapters.discord.rendering import PushNotificationMessage
from adapters.discord.terminology import PLAIN_MARKUP
from bot.addresses import ChannelRef
from bot.blocks import Tone
from bot.contracts.interactions import MessageContent
from bot.i18n import Text
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate_text

_CHANNEL_ROUTE: Final = "/channels/{channel_id}"
_THREADS_ROUTE: Final = "/channels/{channel_id}/threads"
_MAX_TAGS: Final = 5
"""Discord's limit on the tags of one post."""
_PINNED_FLAG: Final = 1 << 1
_STATUS_LABELS: Final[Mapping[Tone, Text]] = {
    Tone.OPEN: Text("Open"),
    Tone.SUCCESS: Text("Passed"),
    Tone.FAILURE: Text("Not passed"),
}

ApiCall = Callable[..., Awaitable[Any]]


class ForumPosts:
    """Creation, status updates and deletion of forum posts.

    `call_api` sends a request to Discord. Its `GatewayError` propagates unless a method says otherwise.
    """

    def __init__(self, call_api: ApiCall) -> None:
        self._call_api = call_api
        self._forums: set[ChannelRef] = set()
        self._statuses: dict[str, str] = {}
        """The status last shown on each post, by thread id."""

    def __contains__(self, channel: object) -> bool:
        """Return whether the channel is known to be a forum."""
        return channel in self._forums

    async def create_post(
        self, forum: ChannelRef, title: str, notification: PushNotificationMessage, content: MessageContent
    ) -> str:
        """Create a forum post, and return its id.

        The id is also that of its first message. The channel is remembered as a forum.
        """
        self._forums.add(forum)
        message = {
            "content": notification.text,
            "components": notification.button_view.to_components(),
            "allowed_mentions": notification.allowed_mentions.to_dict(),
            "flags": discord.MessageFlags(suppress_notifications=content.is_silent, suppress_embeds=True).value,
        }
        route = Route("POST", _THREADS_ROUTE, channel_id=forum.channel)
        body = {"name": title, "message": message}
        try:
            thread = await self._call_api(route, body)
        except DiscordApiError as error:
            if error.code != TAG_REQUIRED_ERROR_CODE:
                raise
            thread = await self._call_api(
                route, {**body, "applied_tags": await self._choose_required_tags(forum, content)}
            )
        return str(thread["id"])

    async def _choose_required_tags(self, forum: ChannelRef, content: MessageContent) -> list[str]:
        """Return one tag for a forum that requires it: the content's status, or else the first neutral tag."""
        channel = await self._call_api(Route("GET", _CHANNEL_ROUTE, channel_id=forum.channel))
        status_tags = _find_status_tag_ids(channel, content)
        status_tag = status_tags.get(content.status_tone) if content.status_tone else None
        # Only members with Manage Threads may apply a moderated tag.
        tag_ids = [str(tag["id"]) for tag in channel.get("available_tags") or () if not tag["moderated"]]
        return sorted(tag_ids, key=lambda tag_id: (tag_id != status_tag, tag_id in status_tags.values()))[:1]

    async def pin_post(self, post_id: str) -> None:
        """Pin a post to the top of its forum."""
        await self._call_api(Route("PATCH", _CHANNEL_ROUTE, channel_id=post_id), {"flags": _PINNED_FLAG})

    async def update_status_tag_or_title(
        self, post: ChannelRef, title: str, content: MessageContent, *, is_own: bool
    ) -> None:
        """Show the content's status on a post, in a tag if possible.

        Nothing is changed if the content has no status, or if the post is known to show it already.

        Args:
            post: The forum post or thread.
            title: The post's title without a status.
            content: The message whose status is shown.
            is_own: Whether the bot created the post. Only then is the title used when tags are unavailable.
        """
        if (tone := content.status_tone) is None:
            return
        status = format_text(_STATUS_LABELS[tone], content.locale, PLAIN_MARKUP) if tone in _STATUS_LABELS else ""
        if self._statuses.get(post.thread) == status:
            return
        if not await self._apply_status_tag(post, content, tone) and is_own:
            prefix = status if tone in (Tone.SUCCESS, Tone.FAILURE) else ""
            await self._update_post(
                post.thread,
                {"name": truncate_text(f"{prefix}: {title}" if prefix else title, MAX_THREAD_NAME_LENGTH)},
            )
        self._statuses[post.thread] = status

    async def _apply_status_tag(self, post: ChannelRef, content: MessageContent, tone: Tone) -> bool:
        """Set the status tag. Return False unless the forum has a tag for every status and the bot may set it."""
        try:
            forum = await self._call_api(Route("GET", _CHANNEL_ROUTE, channel_id=post.channel))
            tags = _find_status_tag_ids(forum, content)
            if not all(tags.values()):
                return False
            thread = await self._call_api(Route("GET", _CHANNEL_ROUTE, channel_id=post.thread))
        except DiscordApiError:
            return False
        other_tags = [tag_id for tag_id in thread.get("applied_tags") or () if tag_id not in tags.values()]
        status_tags = [tags[tone]] if tone in tags else []
        return await self._update_post(post.thread, {"applied_tags": [*status_tags, *other_tags][:_MAX_TAGS]})

    async def _update_post(self, post_id: str, changes: Mapping[str, Any]) -> bool:
        """Update a post. Return False if Discord rejects this permanently, because the change is optional."""
        return await self._call_unless_rejected(Route("PATCH", _CHANNEL_ROUTE, channel_id=post_id), dict(changes))

    async def delete_post(self, post_id: str) -> bool:
        """Delete a post with all its messages. Return False if Discord rejects this permanently."""
        return await self._call_unless_rejected(Route("DELETE", _CHANNEL_ROUTE, channel_id=post_id))

    async def _call_unless_rejected(self, route: Route, body: dict[str, Any] | None = None) -> bool:
        try:
            await self._call_api(route, body)
        except DiscordApiError as error:
            if not error.permanent:
                raise
            return False
        return True


def _find_status_tag_ids(forum: Mapping[str, Any], content: MessageContent) -> dict[Tone, str | None]:
    """Return the id of the forum's tag for each status, named in the content's language or in English."""
    tag_ids = {str(tag["name"]).casefold(): str(tag["id"]) for tag in forum.get("available_tags") or ()}
    return {
        status: tag_ids.get(format_text(label, content.locale, PLAIN_MARKUP).casefold())
        or tag_ids.get(label.source.casefold())
        for status, label in _STATUS_LABELS.items()
    }
