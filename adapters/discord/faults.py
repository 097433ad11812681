"""Calls Discord's Web API, and says what an error means."""

from __future__ import annotations

import json
import mimetypes
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any, Final

import aiohttp
import discord
from discord.http import Route

from adapters.discord.rate_limit import retry_after
from bot.refusals import Fate, GatewayError, Hindrance
from bot.text.short import cut

ARCHIVED: Final = 50083
"""The thread is archived."""
REFUSED: Final = (
    "Discord refuses DISCORD_TOKEN. Copy it again from the Bot page of your application, at"
    " discord.com/developers/applications. Then start Convenor again."
)
HAS_THREAD: Final = 160004
"""The message has a thread already."""
NO_COMMON_SERVER: Final = 50278
"""They left every server where we are, or were banned."""
_REASON: Final = 100
"""Characters of Discord's reason that we keep."""
_TOO_FAST: Final = 40003
"""We opened too many private conversations."""
_LATER: Final = 60.0
"""Seconds to wait if Discord gives no number."""
_HINDRANCES: Final = {
    10003: Hindrance.NO_CHANNEL,
    10004: Hindrance.NO_CHANNEL,
    10008: Hindrance.DELETED,
    40058: Hindrance.POSTS_ONLY,
    50001: Hindrance.SHUT_OUT,
    50008: Hindrance.POSTS_ONLY,
    50007: Hindrance.CLOSED,
    50013: Hindrance.SHUT_OUT,
    NO_COMMON_SERVER: Hindrance.CLOSED,
    50035: Hindrance.UNFIT,
    160005: Hindrance.LOCKED,
    200000: Hindrance.BLOCKED,
    200001: Hindrance.BLOCKED,
    240000: Hindrance.BLOCKED,
}
"""What Discord's codes mean. 10008 also comes if we send a message again that somebody has deleted."""


class Refused(GatewayError):
    """`code` is Discord's own."""

    def __init__(self, message: str, code: int, **more: Any) -> None:
        super().__init__(message, **more)
        self.code = code


async def ask(
    client: discord.Client | None,
    route: Route,
    body: Any = None,
    pictures: Mapping[str, bytes] | None = None,
    **more: Any,
) -> Any:
    """`pictures` go along with the body, by their names. Raises GatewayError."""
    if client is None:
        raise GatewayError("not connected to Discord", away=True)
    if pictures:
        more["form"] = form(body, pictures)
    elif body is not None:
        more["json"] = body
    try:
        return await client.http.request(route, **more)
    except discord.RateLimited as limited:
        raise GatewayError("rate limited", retry_after=limited.retry_after) from limited
    except discord.HTTPException as refused:
        raise _fault(refused) from refused
    except (aiohttp.ClientConnectorError, ConnectionRefusedError) as away:
        raise GatewayError("Discord cannot be reached", away=True) from away
    except (TimeoutError, aiohttp.ClientError, OSError) as lost:
        raise GatewayError(
            f"the connection was cut: {type(lost).__name__}", fate=Fate.UNKNOWN, away=True
        ) from lost


def form(body: Any, files: Mapping[str, bytes]) -> list[dict[str, Any]]:
    """A body with its files, by their names, as the fields of a form."""
    return [
        {"name": "payload_json", "value": json.dumps(body), "content_type": "application/json"},
        *(
            {
                "name": f"files[{place}]",
                "value": content,
                "filename": name,
                "content_type": mimetypes.guess_type(name)[0],
            }
            for place, (name, content) in enumerate(files.items())
        ),
    ]


def _fault(refused: discord.HTTPException) -> GatewayError:
    if refused.status == HTTPStatus.UNAUTHORIZED:
        return GatewayError(REFUSED, away=True)
    message = f"{cut(refused.text, _REASON)} (HTTP {refused.status}, code {refused.code})".strip()
    if refused.status >= 500:
        return GatewayError(message, fate=Fate.UNKNOWN, away=True)
    if refused.status == 429 or refused.code == _TOO_FAST:
        return GatewayError(message, retry_after=retry_after(refused.response.headers) or _LATER)
    hindrance = _HINDRANCES.get(refused.code)
    # Without a code the answer is not from Discord, but from a server before it.
    away = refused.status == 403 and refused.code == 0
    permanent = (refused.status in (400, 403, 404) and refused.code != 0) or hindrance is not None
    return Refused(message, refused.code, permanent=permanent, hindrance=hindrance, away=away)
