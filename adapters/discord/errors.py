"""Discord's error codes, and what they mean for us."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any, Final

import aiohttp
import discord

from adapters.discord.rate_limit import retry_after
from bot.errors import Fate, GatewayError, Hindrance
from bot.rendering.truncation import cut

CUT: Final = (aiohttp.ClientError, OSError)
"""What a call raises if the connection fails, or takes too long."""
UNREADABLE: Final = (KeyError, TypeError)
"""What discord.py raises if a field is missing in Discord's answer. The call itself was done."""
ANSWERED: Final = 40060
"""The interaction was answered before."""
ARCHIVED: Final = 50083
"""The thread is archived."""
REFUSED: Final = (
    "Discord refuses DISCORD_TOKEN. Copy it again from the Bot page of your application, at"
    " discord.com/developers/applications. Then start Convenor again."
)
HAS_THREAD: Final = 160004
"""The message has a thread already."""
NO_COMMON_SERVER: Final = 50278
"""The bot and the person share no server. Either of them may have been removed."""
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
    NO_COMMON_SERVER: Hindrance.NO_SHARED_SERVER,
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


class Unreadable(GatewayError):
    """Discord did it, and we cannot read what it answered."""


@contextmanager
def translated() -> Iterator[None]:
    """Around a call of Discord's Web API: raises GatewayError for whatever goes wrong."""
    try:
        yield
    except discord.RateLimited as limited:
        raise GatewayError("rate limited", retry_after=limited.retry_after) from limited
    except discord.HTTPException as refused:
        raise _fault(refused) from refused
    except (aiohttp.ClientConnectorError, ConnectionRefusedError) as away:
        raise GatewayError("Discord cannot be reached", away=True) from away
    except UNREADABLE as odd:
        raise Unreadable(f"Discord's answer cannot be read: {odd!r}", fate=Fate.UNKNOWN) from odd
    except CUT as lost:
        raise GatewayError(
            f"the connection was cut: {type(lost).__name__}", fate=Fate.UNKNOWN, away=True
        ) from lost


def _fault(refused: discord.HTTPException) -> GatewayError:
    if refused.status == HTTPStatus.UNAUTHORIZED:
        return GatewayError(REFUSED, away=True)
    message = f"{cut(refused.text, _REASON)} (HTTP {refused.status}, code {refused.code})".strip()
    if refused.status >= 500:
        return GatewayError(message, fate=Fate.UNKNOWN, away=True)
    if refused.code == _TOO_FAST:
        return GatewayError(message, retry_after=retry_after(refused.response.headers) or _LATER)
    hindrance = _HINDRANCES.get(refused.code)
    # Without a code the answer is not from Discord, but from a server before it.
    away = refused.status == 403 and refused.code == 0
    permanent = (refused.status in (400, 403, 404) and refused.code != 0) or hindrance is not None
    return Refused(message, refused.code, permanent=permanent, hindrance=hindrance, away=away)
