"""Meetings as events of the server. Everybody there sees them, so there is none for a channel that is not open to all.
Without the right to create events there is none either: nobody is told, and the next change tries it again."""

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
"""Who sees it, that it is in no voice channel, and that it has begun: Discord's numbers."""
_NAME, _PLACE, _ABOUT = 100, 100, 1000
"""Characters at most."""

Call = Callable[..., Awaitable[Any]]


async def show(
    call: Call, events: ChannelRef, view: MessageContent, before: MessageRef | None = None
) -> MessageRef:
    """Makes the event, or changes it. The id of such a "message" is empty where there is none. Raises GatewayError."""
    number = before.message if before is not None else ""
    try:
        if not number and await _is_open(call, events):
            number = await _find(call, events, view) if view.doubted else ""
            number = number or str(
                (await call(Route("POST", _EVENTS, guild_id=events.space), _body(view)))["id"]
            )
        elif number:
            body = {"status": _RUNS} if _has_begun(view) else _body(view)
            await call(Route("PATCH", _EVENT, guild_id=events.space, event_id=number), body)
    except DiscordApiError as refused:
        if not refused.permanent:
            raise
    return MessageRef(events, number)


async def delete(call: Call, event: MessageRef) -> None:
    if not event.message:
        return
    try:
        await call(Route("DELETE", _EVENT, guild_id=event.channel.space, event_id=event.message))
    except DiscordApiError as refused:
        if not refused.permanent:
            raise


async def _is_open(call: Call, events: ChannelRef) -> bool:
    """Whether everybody on the server can read the channel of the group."""
    channel = await call(Route("GET", "/channels/{channel_id}", channel_id=events.thread))
    everybody = [each for each in channel.get("permission_overwrites", ()) if each["id"] == events.space]
    return not any(int(each["deny"]) & VIEW for each in everybody)


async def _find(call: Call, events: ChannelRef, view: MessageContent) -> str:
    """The event that an earlier try may have made. Empty: there is none."""
    body = _body(view)
    for each in await call(Route("GET", _EVENTS, guild_id=events.space)):
        starts = datetime.fromisoformat(each["scheduled_start_time"])
        if each["name"] == body["name"] and starts == view.dates[0].starts:
            return str(each["id"])
    return ""


def _has_begun(view: MessageContent) -> bool:
    return view.reader.now is not None and view.dates[0].starts <= view.reader.now


def _body(view: MessageContent) -> dict[str, Any]:
    """A place that is too long stands in the text."""
    (date,) = view.dates
    assert date.ends is not None, "a meeting has an end"
    about = render_plain_text(view.blocks, view.reader)
    return {
        "name": truncate(format_text(date.title, view.reader, PlainMarkup()), _NAME),
        "description": truncate(about, _ABOUT),
        "scheduled_start_time": date.starts.isoformat(),
        "scheduled_end_time": date.ends.isoformat(),
        "privacy_level": _MEMBERS,
        "entity_type": _ELSEWHERE,
        "entity_metadata": {"location": date.place if 0 < len(date.place) <= _PLACE else "Discord"},
    }
