"""Discord's error codes, and their translation to gateway errors."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Final

import aiohttp
import discord

from adapters.common.errors import format_platform_explanation
from adapters.discord.rate_limit import parse_retry_after
from bot.delivery_failures import DeliveryFailure
from bot.errors import DeliveryOutcome, GatewayError

CONNECTION_ERRORS: Final = (aiohttp.ClientError, OSError)
"""Exceptions raised when a connection fails or times out."""
REQUEST_ERRORS: Final = (discord.DiscordException, *CONNECTION_ERRORS)
"""Exceptions raised when Discord refuses a request or cannot be reached."""
MALFORMED_RESPONSE_ERRORS: Final = (KeyError, TypeError)
"""Exceptions that discord.py raises when a response lacks a field. The request itself succeeded."""
ALREADY_ACKNOWLEDGED_ERROR_CODE: Final = 40060
"""Error code: the interaction has already been acknowledged."""
THREAD_ARCHIVED_ERROR_CODE: Final = 50083
"""Error code: the thread is archived."""
TAG_REQUIRED_ERROR_CODE: Final = 40067
"""Error code: the forum accepts only posts that have a tag."""
LOGIN_FAILURE_MESSAGE: Final = (
    "Discord refuses DISCORD_TOKEN. Copy it again from the Bot page of your application, at"
    " discord.com/developers/applications."
)
THREAD_ALREADY_CREATED_ERROR_CODE: Final = 160004
"""Error code: the message already has a thread."""
NO_MUTUAL_GUILDS_ERROR_CODE: Final = 50278
"""Error code: the bot and the user share no guild. Either of them may have been removed."""
UNKNOWN_MEMBER_ERROR_CODE: Final = 10007
"""The only error code that proves that a user has left. 10004, 50001 and 50278 can mean that the bot has."""
_OPENING_DMS_TOO_FAST: Final = 40003
"""Error code: the bot is opening direct messages too fast."""
_DEFAULT_RETRY_SECONDS: Final = 60.0
"""The delay to use if Discord sends no Retry-After header."""
_FAILURES_BY_CODE: Final = {
    10003: DeliveryFailure.NO_CHANNEL,
    10004: DeliveryFailure.NO_CHANNEL,
    10008: DeliveryFailure.DELETED,
    40058: DeliveryFailure.POSTS_ONLY,
    50001: DeliveryFailure.NO_ACCESS,
    50008: DeliveryFailure.POSTS_ONLY,
    50007: DeliveryFailure.RECIPIENT_REFUSED,
    50013: DeliveryFailure.NO_ACCESS,
    NO_MUTUAL_GUILDS_ERROR_CODE: DeliveryFailure.NO_SHARED_SERVER,
    50035: DeliveryFailure.INVALID_MESSAGE,
    160005: DeliveryFailure.LOCKED,
    200000: DeliveryFailure.BLOCKED,
    200001: DeliveryFailure.BLOCKED,
    240000: DeliveryFailure.BLOCKED,
}
"""Delivery failures by error code. Resending the nonce of a deleted message also gives 10008."""


class DiscordApiError(GatewayError):
    """A request that Discord rejected. `code` is Discord's JSON error code."""

    def __init__(
        self,
        message: str,
        code: int,
        *,
        permanent: bool = False,
        failure: DeliveryFailure | None = None,
        is_outage: bool = False,
    ) -> None:
        super().__init__(message, permanent=permanent, failure=failure, is_outage=is_outage)
        self.code = code


class MalformedResponseError(GatewayError):
    """A response that cannot be parsed, although Discord carried out the request."""


@contextmanager
def convert_to_gateway_errors() -> Iterator[None]:
    """Convert the exceptions of a Discord API call to `GatewayError`.

    Raises:
        GatewayError: Discord refused the call, limited its rate or could not be reached.
        MalformedResponseError: The response cannot be parsed.
    """
    try:
        yield
    except discord.RateLimited as error:
        raise GatewayError("rate limited", retry_after=error.retry_after) from error
    except discord.HTTPException as error:
        raise _make_gateway_error(error) from error
    except (aiohttp.ClientConnectorError, ConnectionRefusedError) as error:
        raise GatewayError("Discord cannot be reached", is_outage=True) from error
    except MALFORMED_RESPONSE_ERRORS as error:
        raise MalformedResponseError(
            f"Discord's answer cannot be read: {error!r}", outcome=DeliveryOutcome.UNKNOWN
        ) from error
    except CONNECTION_ERRORS as error:
        raise GatewayError(
            f"connection lost: {type(error).__name__}", outcome=DeliveryOutcome.UNKNOWN, is_outage=True
        ) from error


def describe_error(error: BaseException) -> str:
    """Return Discord's explanation of an error, such as the invalid field, but without users' text."""
    if not isinstance(error, discord.HTTPException):
        return type(error).__name__
    explanation = format_platform_explanation(re.split(r"\nIn (?=[\w.]+: )", error.text))
    return f"{explanation} (HTTP {error.status}, code {error.code})".strip()


def _make_gateway_error(error: discord.HTTPException) -> GatewayError:
    if error.status == HTTPStatus.UNAUTHORIZED:
        return GatewayError(LOGIN_FAILURE_MESSAGE, is_outage=True)
    message = describe_error(error)
    if error.status >= 500:
        return GatewayError(message, outcome=DeliveryOutcome.UNKNOWN, is_outage=True)
    if error.code == _OPENING_DMS_TOO_FAST:
        return GatewayError(message, retry_after=parse_retry_after(error.response.headers) or _DEFAULT_RETRY_SECONDS)
    failure = _FAILURES_BY_CODE.get(error.code)
    # A response without an error code comes from a proxy in front of Discord.
    is_unavailable = error.status == 403 and error.code == 0
    permanent = (error.status in (400, 403, 404) and error.code != 0) or failure is not None
    return DiscordApiError(message, error.code, permanent=permanent, failure=failure, is_outage=is_unavailable)
