"""All that we use of discord.py beyond its documentation. Each function says why.

No other file of the adapters may do that: `tests/adapters/test_libraries.py` holds it. So if a new version of
discord.py breaks something, look here first. Of Slack's libraries we use nothing private.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Mapping
from typing import Any, Final

import discord
import yarl
from discord.http import Route

__all__ = ["Route", "guard_parsers", "hear_interaction", "request", "role_ids", "use_api", "use_gateway"]

log = logging.getLogger(__name__)

_INTERACTION: Final = "INTERACTION_CREATE"
_CHANNEL_TYPES: Final = frozenset(each.value for each in discord.ChannelType)
_USER: Final = {"username": "", "discriminator": "0", "avatar": None}
_CHANNEL: Final = {
    "name": "", "position": 0, "parent_id": None, "owner_id": 0, "recipients": [], "available_tags": [],
    "message_count": 0, "member_count": 0, "bitrate": 0, "user_limit": 0,
    "thread_metadata": {"archived": False, "auto_archive_duration": 0, "archive_timestamp": None},
}  # fmt: skip
_MAY_ALL: Final = discord.Permissions(administrator=True).value
"""If Discord does not say what we may do, we warn of nothing."""
_DATA: Final = {"custom_id": "", "component_type": 0, "components": []}

# We need no voice. Without this, the log complains at each start.
discord.VoiceClient.warn_nacl = discord.VoiceClient.warn_dave = False


def guard_parsers(client: discord.Client) -> None:
    """An event that discord.py cannot read would end the connection. In 2019, one missing field of emoji did that to
    many bots (its issues 2423 and 2429)."""

    def guarded(event: str, parse: Callable[[Any], None]) -> Callable[[Any], None]:
        def read(data: Any) -> None:
            try:
                parse(_with_defaults(data) if event == _INTERACTION else data)
            except Exception as error:
                # The traceback of an interaction could quote what somebody typed.
                name, is_traced = type(error).__name__, event != _INTERACTION
                log.exception(
                    "cannot read %s: %s", event, name, exc_info=is_traced, extra={"action": "odd_event"}
                )

        return read

    parsers = client._connection.parsers
    parsers.update({event: guarded(event, parse) for event, parse in parsers.items()})


def _with_defaults(payload: Mapping[str, Any]) -> dict[str, Any]:
    """discord.py needs fields that we do not. Of 12 odd interactions it reads 6 by itself, and with these all."""
    member, channel = payload.get("member") or {}, payload.get("channel") or {}
    user = {**_USER, **(member.get("user") or payload["user"])}
    kind = channel.get("type")
    return {
        "version": 1,
        "attachment_size_limit": 0,
        "app_permissions": _MAY_ALL,
        **payload,
        "type": int(payload["type"]),
        "data": {**_DATA, **(payload.get("data") or {})},
        "user": user,
        "member": {
            "roles": [],
            "flags": 0,
            **member,
            "user": user,
            "permissions": member.get("permissions") or 0,
        },
        "channel": {
            **_CHANNEL,
            "id": payload.get("channel_id") or 0,
            **channel,
            "type": kind if kind in _CHANNEL_TYPES else discord.ChannelType.text.value,
        },
    }


def hear_interaction(client: discord.Client, payload: Mapping[str, Any]) -> None:
    """discord.py takes no interactions over HTTP. This one is treated as if it came on the connection."""
    client._connection.parsers[_INTERACTION](payload)


def role_ids(member: discord.Member) -> frozenset[str]:
    """`Member.roles` leaves out roles that are not in the cache. Over HTTP those are all, and nobody could vote."""
    return frozenset(map(str, member._roles))


async def request(client: discord.Client, route: Route, **more: Any) -> Any:
    """Any call of Discord's Web API, within discord.py's limits. We need it for two things:

    - Commands. discord.py's tree wants a function with typed parameters for each. Ours are declared for all platforms.
    - Threads, forums, events and roles, of which we have only ids. discord.py would first fetch each of them.
    """
    return await client.http.request(route, **more)


def use_api(url: str) -> None:
    """Calls go to this address in place of discord.com. `proxy=` cannot do that: it only forwards."""
    Route.BASE = f"{url}/api/v10"


def use_gateway(client: discord.Client, url: str) -> None:
    """Connections go to this address, wherever Discord says that its gateway is."""
    connect = client.http.ws_connect

    async def there(named: str, **more: Any) -> Any:
        return await connect(str(yarl.URL(url).update_query(yarl.URL(named).query)), **more)

    client.http.ws_connect = there  # type: ignore[method-assign,assignment]
