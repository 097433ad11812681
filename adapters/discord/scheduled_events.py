"""Meetings as guild scheduled events.

The whole guild can see an event, so none is created for a private channel. If the bot lacks the Create
Events permission, nobody is notified and the next change to the meeting tries again.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from datetime import datetime
from typing import Any, Final

from adapters.discord.errors import DiscordApiError
from adapters.discord.interaction import VIEW
from adapters.discord.internals import Route
from bot.addresses import ChannelRef, MessageRef
from bot.models.interactions import MessageContent
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import render_plain_text
from bot.rendering.truncation import truncate

_EVENTS: Final = "/guilds/{guild_id}/scheduled-events"
_EVENT: Final = f"{_EVENTS}/{{event_id}}"
_MEMBERS, _ELSEWHERE, _RUNS = 2, 3, 2
"""Discord's values for the privacy level, entity type and status of an event."""
_NAME, _PLACE, _ABOUT = 100, 100, 1000

Call = Callable[..., Awaitable[Any]]


async def show(
    call: Call, events: ChannelRef, view: MessageContent, before: MessageRef | None = None
) -> MessageRef:
    """Create or update a meeting's event, or mark it as active once the meeting has started.

    Returns a reference whose message id is the event id, or "" if no event was created.

    Raises:
        GatewayError: A request failed temporarily. Permanent rejections are ignored.
    """
    event_id = before.message if before is not None else ""
    try:
        if not event_id and await _is_open(call, events):
            event_id = await _find(call, events, view) if view.doubted else ""
            if not event_id:
                created = await call(Route("POST", _EVENTS, guild_id=events.space), _body(view))
                event_id = str(created["id"])
        elif event_id:
            body = {"status": _RUNS} if _has_begun(view) else _body(view)
            await call(Route("PATCH", _EVENT, guild_id=events.space, event_id=event_id), body)
    except DiscordApiError as error:
        if not error.permanent:
            raise
    return MessageRef(events, event_id)


async def delete(call: Call, event: MessageRef) -> None:
    """Delete the event if there is one, ignoring permanent rejections."""
    if not event.message:
        return
    try:
        await call(Route("DELETE", _EVENT, guild_id=event.channel.space, event_id=event.message))
    except DiscordApiError as error:
        if not error.permanent:
            raise


async def _is_open(call: Call, events: ChannelRef) -> bool:
    """Return whether no overwrite hides the group's channel from @everyone."""
    channel = await call(Route("GET", "/channels/{channel_id}", channel_id=events.thread))
    everyone_overwrites = [
        overwrite for overwrite in channel.get("permission_overwrites", ()) if overwrite["id"] == events.space
    ]
    return not any(int(overwrite["deny"]) & VIEW for overwrite in everyone_overwrites)


async def _find(call: Call, events: ChannelRef, view: MessageContent) -> str:
    """Return the id of an event that an earlier attempt created, or "" if there is none."""
    body = _body(view)
    for event in await call(Route("GET", _EVENTS, guild_id=events.space)):
        starts_at = datetime.fromisoformat(event["scheduled_start_time"])
        if event["name"] == body["name"] and starts_at == view.dates[0].starts:
            return str(event["id"])
    return ""


def _has_begun(view: MessageContent) -> bool:
    return view.reader.now is not None and view.dates[0].starts <= view.reader.now


def _body(view: MessageContent) -> dict[str, Any]:
    """Build the event's payload. A location that is too long for its field appears only in the description."""
    (date,) = view.dates
    assert date.ends is not None, "a meeting has an end"
    description = render_plain_text(view.blocks, view.reader)
    return {
        "name": truncate(format_text(date.title, view.reader, PlainMarkup()), _NAME),
        "description": truncate(description, _ABOUT),
        "scheduled_start_time": date.starts.isoformat(),
        "scheduled_end_time": date.ends.isoformat(),
        "privacy_level": _MEMBERS,
        "entity_type": _ELSEWHERE,
        "entity_metadata": {"location": date.place if 0 < len(date.place) <= _PLACE else "Discord"},
    }
