"""Sends webhooks, signed as Standard Webhooks has it (standardwebhooks.com). To the dispatcher it is a platform."""

from __future__ import annotations

import hmac
import socket
from base64 import b64decode, b64encode
from datetime import datetime, timedelta
from typing import Any, Final

from aiohttp import ClientConnectorError, ClientError, ClientSession, ClientTimeout, TCPConnector

from bot.addresses import ChannelRef, MessageRef
from bot.errors import DeliveryOutcome, GatewayError
from bot.models.interactions import MessageContent
from bot.models.webhooks import SECRET_PREFIX, Networks, WebhookRequest, may_reach
from bot.ports import Clock

PATIENCE: Final = 15.0
"""Seconds for a receiver to answer. Less than the dispatcher waits, who would take it for an outage."""
SHORTEST_PAUSE, LONGEST_PAUSE = timedelta(seconds=5), timedelta(hours=12)
"""Between two tries. Each pause is three times the age of the event: twelve tries take more than two days."""
_GONE: Final = 410


class _Forbidden(OSError):
    """The name of a receiver leads where no webhook may go."""


def signature(secret: str, message_id: str, timestamp: int, body: bytes) -> str:
    key = b64decode(secret.removeprefix(SECRET_PREFIX))
    return (
        "v1," + b64encode(hmac.digest(key, f"{message_id}.{timestamp}.".encode() + body, "sha256")).decode()
    )


class Webhooks:
    """A gateway. `allowed`: the private networks to which the operator lets them go."""

    def __init__(self, allowed: Networks, clock: Clock) -> None:
        self._allowed, self._clock = allowed, clock

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """Its id is the same for each try. No error names the URL."""
        request = view.webhook
        if request is None:
            raise GatewayError("the key of this server has changed", permanent=True)
        if request.is_paused:
            raise GatewayError("paused", permanent=True)
        try:
            status = await self._send(request, f"msg_{view.nonce}")
        except ClientConnectorError as fault:
            if isinstance(fault.os_error, _Forbidden):
                raise GatewayError("address not allowed", permanent=True) from None
            raise self._failed(request, type(fault).__name__) from None
        except (ClientError, OSError, ValueError) as fault:
            raise self._failed(request, type(fault).__name__) from None
        if not 200 <= status < 300:
            raise self._failed(request, f"HTTP {status}", is_gone=status == _GONE)
        return MessageRef(channel, view.nonce)

    async def _send(self, request: WebhookRequest, message_id: str) -> int:
        """Returns the status. What a receiver says besides is not read, and no redirect is followed."""

        def checked_socket(info: tuple[Any, ...]) -> socket.socket:
            # This is the very address that is called, so a name cannot lead elsewhere the second time.
            family, kind, protocol, _, (address, *_) = info
            if not may_reach(address, self._allowed, is_encrypted=request.url.lower().startswith("https:")):
                raise _Forbidden
            return socket.socket(family, kind, protocol)

        body, timestamp = request.body.encode(), int(self._clock.now().timestamp())
        headers = {
            "Content-Type": "application/json",
            "User-Agent": "Convenor",
            "webhook-id": message_id,
            "webhook-timestamp": str(timestamp),
            "webhook-signature": signature(request.secret, message_id, timestamp, body),
        }
        connector, timeout = TCPConnector(socket_factory=checked_socket), ClientTimeout(total=PATIENCE)
        async with (
            ClientSession(connector=connector, timeout=timeout, auto_decompress=False) as session,
            session.post(request.url, data=body, headers=headers, allow_redirects=False) as answer,
        ):
            return answer.status

    def _failed(self, request: WebhookRequest, why: str, *, is_gone: bool = False) -> GatewayError:
        if request.since is None or is_gone:
            return GatewayError(why, permanent=True)
        pause = min(max(3 * (self._clock.now() - request.since), SHORTEST_PAUSE), LONGEST_PAUSE)
        return GatewayError(why, fate=DeliveryOutcome.UNKNOWN, retry_after=pause.total_seconds())

    def place(self, channel: ChannelRef) -> str:
        """Each receiver fails alone."""
        return str(channel)

    async def reach(self, place: str) -> None:
        """Only a webhook can tell whether a receiver answers."""

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """It is sent again: receivers know a repeat by its id."""
        return None

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """A change is an event of its own."""
        return message

    async def delete(self, message: MessageRef) -> None:
        """Nobody can take a webhook back."""
