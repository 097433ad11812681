"""Delivery of outgoing webhooks, signed according to Standard Webhooks (standardwebhooks.com)."""

import asyncio
import hmac
import socket
from base64 import b64decode, b64encode
from datetime import datetime, timedelta
from typing import Any, Final

from aiohttp import ClientConnectorError, ClientError, ClientSession, TCPConnector
from yarl import URL

from adapters.common.proxy import find_proxy
from bot.addresses import ChannelRef, MessageRef
from bot.contracts.interactions import MessageContent
from bot.contracts.webhooks import SIGNING_SECRET_PREFIX, IpNetworks, WebhookRequest, is_allowed_destination
from bot.errors import DeliveryOutcome, GatewayError
from bot.ports.clock import Clock

WEBHOOK_TIMEOUT_SECONDS: Final = 15.0
"""This is shorter than the outbox dispatcher's timeout, which would be treated as an outage."""
MIN_RETRY_DELAY = timedelta(seconds=5)
MAX_RETRY_DELAY = timedelta(hours=12)
"""Bounds of the retry delay, which is three times the event's age. Twelve attempts take over two days."""
_GONE: Final = 410


class _ForbiddenAddressError(OSError):
    """A receiver's host name resolves to an address that webhooks may not reach."""


def sign_webhook(secret: str, message_id: str, timestamp: int, body: bytes) -> str:
    """Return the `webhook-signature` header: an HMAC-SHA256 of the id, timestamp and body."""
    key = b64decode(secret.removeprefix(SIGNING_SECRET_PREFIX))
    return "v1," + b64encode(hmac.digest(key, f"{message_id}.{timestamp}.".encode() + body, "sha256")).decode()


class WebhookGateway:
    """The gateway through which the outbox dispatcher delivers webhooks.

    `allowed_networks` are the private networks that the operator permits webhooks to reach.
    """

    def __init__(self, allowed_networks: IpNetworks, clock: Clock) -> None:
        self._allowed_networks = allowed_networks
        self._clock = clock

    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Deliver a webhook, with the same id on every attempt.

        Raises:
            GatewayError: Delivery failed. The message never contains the URL.
        """
        request = content.webhook
        if request is None:
            raise GatewayError("the key of this server has changed", permanent=True)
        if request.is_paused:
            raise GatewayError("paused", permanent=True)
        try:
            status = await self._send(request, f"msg_{content.nonce}")
        except (ClientError, OSError, ValueError) as error:
            cause = error.os_error if isinstance(error, ClientConnectorError) else error
            if isinstance(cause, _ForbiddenAddressError):
                raise GatewayError("address not allowed", permanent=True) from None
            raise self._make_error(request, type(error).__name__) from None
        if not 200 <= status < 300:
            raise self._make_error(request, f"HTTP {status}", is_gone=status == _GONE)
        return MessageRef(channel, content.nonce)

    async def _send(self, request: WebhookRequest, message_id: str) -> int:
        """Send the request and return its status, without reading the body or following redirects."""

        def make_checked_socket(info: tuple[Any, ...]) -> socket.socket:
            # Check the address that is actually connected to, which prevents DNS rebinding.
            family, kind, protocol, _, (address, *_) = info
            if not is_allowed_destination(
                address, self._allowed_networks, is_encrypted=request.url.lower().startswith("https:")
            ):
                raise _ForbiddenAddressError
            return socket.socket(family, kind, protocol)

        body = request.body.encode()
        timestamp = int(self._clock.now().timestamp())
        headers = {
            "Content-Type": "application/json",
            "User-Agent": "Convenor",
            "webhook-id": message_id,
            "webhook-timestamp": str(timestamp),
            "webhook-signature": sign_webhook(request.secret, message_id, timestamp, body),
        }
        url = URL(request.url)
        host = url.raw_host or ""
        # Only the operator's own networks are reached without HTTPS.
        proxy = find_proxy(request.url) if url.scheme == "https" else None
        async with asyncio.timeout(WEBHOOK_TIMEOUT_SECONDS):
            if proxy:
                # The proxy gets a checked address, because it might resolve the name to a private one.
                headers["Host"] = url.host_port_subcomponent or host
                url = url.with_host(await self._resolve_allowed_address(host))
            connector = TCPConnector(socket_factory=None if proxy else make_checked_socket)
            async with (
                ClientSession(connector=connector, proxy=proxy, auto_decompress=False) as session,
                session.post(url, data=body, headers=headers, allow_redirects=False, server_hostname=host) as response,
            ):
                return response.status

    async def _resolve_allowed_address(self, host: str) -> str:
        """Return an address of the host that HTTPS may reach. IPv4 comes first, because a proxy may lack IPv6."""
        results = await asyncio.get_running_loop().getaddrinfo(host, None, type=socket.SOCK_STREAM)
        for *_, (address, *_) in sorted(results):
            if is_allowed_destination(str(address), self._allowed_networks, is_encrypted=True):
                return str(address)
        raise _ForbiddenAddressError

    def _make_error(self, request: WebhookRequest, message: str, *, is_gone: bool = False) -> GatewayError:
        if request.occurred_at is None or is_gone:
            return GatewayError(message, permanent=True)
        delay = min(max(3 * (self._clock.now() - request.occurred_at), MIN_RETRY_DELAY), MAX_RETRY_DELAY)
        return GatewayError(message, outcome=DeliveryOutcome.UNKNOWN, retry_after=delay.total_seconds())

    def get_outage_address_prefix(self, channel: ChannelRef) -> str:
        """Return a separate outage key for each receiver, because receivers fail independently."""
        return str(channel)

    async def probe(self, address_prefix: str) -> None:
        """Do nothing, because only a delivery can show whether a receiver is available."""

    async def find(self, channel: ChannelRef, nonce: str, attempted_at: datetime) -> MessageRef | None:
        """Return None, so that the webhook is sent again. Receivers detect duplicates by id."""
        return None

    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Do nothing, because each change is sent as a separate event."""
        return message

    async def delete(self, message: MessageRef) -> None:
        """Do nothing, because a webhook cannot be recalled."""
