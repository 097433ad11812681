"""Discord's error codes, and what they mean for us."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any, Final

import aiohttp
import discord

from adapters.discord.rate_limit import retry_after
from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError
from bot.rendering.truncation import truncate

CONNECTION_ERRORS: Final = (aiohttp.ClientError, OSError)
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
    10003: DeliveryFailure.NO_CHANNEL,
    10004: DeliveryFailure.NO_CHANNEL,
    10008: DeliveryFailure.DELETED,
    40058: DeliveryFailure.POSTS_ONLY,
    50001: DeliveryFailure.SHUT_OUT,
    50008: DeliveryFailure.POSTS_ONLY,
    50007: DeliveryFailure.CLOSED,
    50013: DeliveryFailure.SHUT_OUT,
    NO_COMMON_SERVER: DeliveryFailure.NO_SHARED_SERVER,
    50035: DeliveryFailure.UNFIT,
    160005: DeliveryFailure.LOCKED,
    200000: DeliveryFailure.BLOCKED,
    200001: DeliveryFailure.BLOCKED,
    240000: DeliveryFailure.BLOCKED,
}
"""What Discord's codes mean. 10008 also comes if we send a message again that somebody has deleted."""


class DiscordApiError(GatewayError):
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
        raise Unreadable(f"Discord's answer cannot be read: {odd!r}", fate=DeliveryOutcome.UNKNOWN) from odd
    except CONNECTION_ERRORS as lost:
        raise GatewayError(
            f"the connection was cut: {type(lost).__name__}", fate=DeliveryOutcome.UNKNOWN, away=True
        ) from lost


def _fault(refused: discord.HTTPException) -> GatewayError:
    if refused.status == HTTPStatus.UNAUTHORIZED:
        return GatewayError(REFUSED, away=True)
    message = f"{truncate(refused.text, _REASON)} (HTTP {refused.status}, code {refused.code})".strip()
    if refused.status >= 500:
        return GatewayError(message, fate=DeliveryOutcome.UNKNOWN, away=True)
    if refused.code == _TOO_FAST:
        return GatewayError(message, retry_after=retry_after(refused.response.headers) or _LATER)
    hindrance = _HINDRANCES.get(refused.code)
    # Without a code the answer is not from Discord, but from a server before it.
    away = refused.status == 403 and refused.code == 0
    permanent = (refused.status in (400, 403, 404) and refused.code != 0) or hindrance is not None
    return DiscordApiError(message, refused.code, permanent=permanent, hindrance=hindrance, away=away)
