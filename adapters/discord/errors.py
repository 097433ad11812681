"""Discord's error codes, and their translation to gateway errors."""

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
"""Exceptions raised when a connection fails or times out."""
UNREADABLE: Final = (KeyError, TypeError)
"""Exceptions that discord.py raises when a response lacks a field. The request itself succeeded."""
ANSWERED: Final = 40060
"""Error code: the interaction has already been acknowledged."""
ARCHIVED: Final = 50083
"""Error code: the thread is archived."""
REFUSED: Final = (
    "Discord refuses DISCORD_TOKEN. Copy it again from the Bot page of your application, at"
    " discord.com/developers/applications. Then start Convenor again."
)
HAS_THREAD: Final = 160004
"""Error code: the message already has a thread."""
NO_COMMON_SERVER: Final = 50278
"""Error code: the bot and the user share no guild. Either of them may have been removed."""
_REASON: Final = 100
"""The number of characters kept from Discord's error text."""
_TOO_FAST: Final = 40003
"""Error code: the bot is opening direct messages too fast."""
_LATER: Final = 60.0
"""The delay to use if Discord sends no Retry-After header."""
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
"""Delivery failures by error code. Resending the nonce of a deleted message also gives 10008."""


class DiscordApiError(GatewayError):
    """A request that Discord rejected. `code` is Discord's JSON error code."""

    def __init__(self, message: str, code: int, **more: Any) -> None:
        super().__init__(message, **more)
        self.code = code


class Unreadable(GatewayError):
    """A response that cannot be parsed, although Discord carried out the request."""


@contextmanager
def translated() -> Iterator[None]:
    """Convert the exceptions of a Discord API call to `GatewayError`."""
    try:
        yield
    except discord.RateLimited as error:
        raise GatewayError("rate limited", retry_after=error.retry_after) from error
    except discord.HTTPException as error:
        raise _fault(error) from error
    except (aiohttp.ClientConnectorError, ConnectionRefusedError) as error:
        raise GatewayError("Discord cannot be reached", away=True) from error
    except UNREADABLE as error:
        raise Unreadable(
            f"Discord's answer cannot be read: {error!r}", fate=DeliveryOutcome.UNKNOWN
        ) from error
    except CONNECTION_ERRORS as error:
        raise GatewayError(
            f"the connection was cut: {type(error).__name__}", fate=DeliveryOutcome.UNKNOWN, away=True
        ) from error


def _fault(refused: discord.HTTPException) -> GatewayError:
    if refused.status == HTTPStatus.UNAUTHORIZED:
        return GatewayError(REFUSED, away=True)
    message = f"{truncate(refused.text, _REASON)} (HTTP {refused.status}, code {refused.code})".strip()
    if refused.status >= 500:
        return GatewayError(message, fate=DeliveryOutcome.UNKNOWN, away=True)
    if refused.code == _TOO_FAST:
        return GatewayError(message, retry_after=retry_after(refused.response.headers) or _LATER)
    failure = _HINDRANCES.get(refused.code)
    # A response without an error code comes from a proxy in front of Discord.
    is_unavailable = refused.status == 403 and refused.code == 0
    permanent = (refused.status in (400, 403, 404) and refused.code != 0) or failure is not None
    return DiscordApiError(message, refused.code, permanent=permanent, hindrance=failure, away=is_unavailable)
