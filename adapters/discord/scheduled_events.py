"""Meetings as guild scheduled events.

The whole guild can see an event, so none is created for a private channel. If the bot lacks the Create
Events permission, the meeting has only its card, and the next change to it tries again.
"""

from collections.abc import Awaitable, Callable
from datetime import datetime
from typing import Any, Final

import discord

from adapters.common.errors import suppress_permanent_errors
from adapters.discord.channel_access import ChannelAccess
from adapters.discord.internals import Route
from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import MessageContent
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import render_plain_text
from bot.rendering.truncation import truncate_text

_EVENTS_ROUTE: Final = "/guilds/{guild_id}/scheduled-events"
_EVENT_ROUTE: Final = f"{_EVENTS_ROUTE}/{{event_id}}"
_GUILD_ONLY = 2
_EXTERNAL = 3
_ACTIVE = 2
"""Discord's values for the privacy level, entity type and status of an event."""
_MAX_NAME_LENGTH = 100
_MAX_LOCATION_LENGTH = 100
_MAX_DESCRIPTION_LENGTH = 1000

ApiCall = Callable[..., Awaitable[Any]]


async def upsert_event(
    call_api: ApiCall, channel_ref: ChannelRef, content: MessageContent, previous: MessageRef | None = None
) -> MessageRef:
    """Create or update a meeting's event, or mark it as active once the meeting has started.

    A private channel gets no event, and loses one from before it was private. Returns a reference whose
    message id is the event id, or "" if there is none.

    Raises:
        GatewayError: A request failed temporarily. Permanent rejections are ignored.
    """
    event_id = previous.message if previous is not None else ""
    with suppress_permanent_errors():
        if not await _is_public_channel(call_api, channel_ref):
            await delete_event(call_api, MessageRef(channel_ref, event_id))
            event_id = ""
        elif not event_id:
            event_id = await _find_event_id(call_api, channel_ref, content) if content.may_be_duplicate else ""
            if not event_id:
                created = await call_api(
                    Route("POST", _EVENTS_ROUTE, guild_id=channel_ref.workspace), _make_event_payload(content)
                )
                event_id = str(created["id"])
        else:
            body = {"status": _ACTIVE} if _has_started(content) else _make_event_payload(content)
            await call_api(Route("PATCH", _EVENT_ROUTE, guild_id=channel_ref.workspace, event_id=event_id), body)
    return MessageRef(channel_ref, event_id)


async def delete_event(call_api: ApiCall, event: MessageRef) -> None:
    """Delete the event if there is one, ignoring permanent rejections."""
    if not event.message:
        return
    with suppress_permanent_errors():
        await call_api(Route("DELETE", _EVENT_ROUTE, guild_id=event.channel.workspace, event_id=event.message))


async def _is_public_channel(call_api: ApiCall, channel_ref: ChannelRef) -> bool:
    """Return whether @everyone may view the group's channel, by the server's permissions and the channel's.

    A channel that is hidden from the bot counts as private.
    """
    channel = None
    with suppress_permanent_errors():
        channel = await call_api(Route("GET", "/channels/{channel_id}", channel_id=channel_ref.thread))
    if channel is None:
        return False
    roles = await call_api(Route("GET", "/guilds/{guild_id}/roles", guild_id=channel_ref.workspace))
    overwrites = {
        str(overwrite["id"]): discord.PermissionOverwrite.from_pair(
            discord.Permissions(int(overwrite["allow"])), discord.Permissions(int(overwrite["deny"]))
        ).view_channel
        for overwrite in channel.get("permission_overwrites", ())
    }
    role_permissions = {str(role["id"]): discord.Permissions(int(role["permissions"])) for role in roles}
    return ChannelAccess(channel_ref.workspace, role_permissions, overwrites).can_view()


async def _find_event_id(call_api: ApiCall, channel_ref: ChannelRef, content: MessageContent) -> str:
    """Return the id of an event that an earlier attempt created, or "" if there is none."""
    body = _make_event_payload(content)
    for event in await call_api(Route("GET", _EVENTS_ROUTE, guild_id=channel_ref.workspace)):
        starts_at = datetime.fromisoformat(event["scheduled_start_time"])
        if event["name"] == body["name"] and starts_at == content.calendar_events[0].starts_at:
            return str(event["id"])
    return ""


def _has_started(content: MessageContent) -> bool:
    return content.locale.now is not None and content.calendar_events[0].starts_at <= content.locale.now


def _make_event_payload(content: MessageContent) -> dict[str, Any]:
    """Build the event's payload. A location that is too long for its field appears only in the description."""
    (date,) = content.calendar_events
    assert date.ends_at is not None, "a meeting has an end"
    description = render_plain_text(content.blocks, content.locale)
    return {
        "name": truncate_text(format_plain_text(date.title, content.locale), _MAX_NAME_LENGTH),
        "description": truncate_text(description, _MAX_DESCRIPTION_LENGTH),
        "scheduled_start_time": date.starts_at.isoformat(),
        "scheduled_end_time": date.ends_at.isoformat(),
        "privacy_level": _GUILD_ONLY,
        "entity_type": _EXTERNAL,
        "channel_id": None,  # An update that names the external type must set this to null.
        "entity_metadata": {"location": date.location if 0 < len(date.location) <= _MAX_LOCATION_LENGTH else "Discord"},
    }
