"""Receiving interactions over HTTP, with signature verification."""

import json
import logging
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from typing import Final

import discord
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from fastapi import APIRouter, Request, Response
from fastapi.responses import JSONResponse

from adapters.discord import internals
from bot.ports.clock import Clock
from bot.ports.gateways import CheckResult

log = logging.getLogger(__name__)

MAX_SIGNATURE_AGE: Final = timedelta(minutes=5)
"""Older requests are rejected, to limit replay attacks."""
MAX_BODY_BYTES: Final = 512 * 1024
INTERACTIONS_PATH: Final = "/discord/interactions"
_PORTAL_PAGE: Final = "on your application's General Information page"


class InteractionsEndpoint:
    """The HTTP endpoint that passes signed interactions to the client.

    Responses are sent separately, through Discord's REST API.
    """

    def __init__(self, public_key: str, get_client: Callable[[], discord.Client | None], clock: Clock) -> None:
        """Create the endpoint. `get_client` returns the logged-in client, or None if there is none."""
        self._public_key = Ed25519PublicKey.from_public_bytes(bytes.fromhex(public_key))
        self._get_client = get_client
        self._clock = clock
        self.router = APIRouter(include_in_schema=False)
        self.router.add_api_route(INTERACTIONS_PATH, self.handle_request, methods=["GET", "POST"])

    async def handle_request(self, request: Request) -> Response:
        """Verify a request, then answer a ping or dispatch the interaction and return 202.

        The status is 413 for an oversized body, 401 for a bad or old signature, 400 for a malformed
        payload, and 503 before login.
        """
        if request.method != "POST":  # Otherwise the web pages would answer, with 404.
            return Response(status_code=405, headers={"Allow": "POST"})
        body = await request.body()
        if len(body) > MAX_BODY_BYTES:
            return Response(status_code=413)
        if problem := self._check_signature(request, body):
            log.warning(problem, extra={"action": "bad_signature"})
            return Response(status_code=401)
        try:
            payload = json.loads(body)
            interaction_type = int(payload["type"])
        except ValueError, KeyError, TypeError, RecursionError:
            log.warning("not an interaction", extra={"action": "invalid_interaction"})
            return Response(status_code=400)
        if interaction_type == discord.InteractionType.ping.value:
            pong = {"type": discord.InteractionResponseType.pong.value}
            return JSONResponse(pong)
        if (client := self._get_client()) is None:
            return Response(status_code=503)
        internals.dispatch_interaction(client, payload)
        return Response(status_code=202)

    def _check_signature(self, request: Request, body: bytes) -> str:
        """Return why the signature or its timestamp is invalid, or "" if both are valid."""
        timestamp = request.headers.get("x-signature-timestamp", "")
        try:
            signature = bytes.fromhex(request.headers.get("x-signature-ed25519", ""))
            self._public_key.verify(signature, timestamp.encode() + body)
            signed_at = datetime.fromtimestamp(int(timestamp), self._clock.now().tzinfo)
        except InvalidSignature, ValueError, OverflowError, OSError:
            return "a bad signature"
        if abs(self._clock.now() - signed_at) > MAX_SIGNATURE_AGE:
            return "signed at another time: it is an old request, or the clock of this machine is wrong"
        return ""


def check_interactions_endpoint(
    application: discord.AppInfo, public_key: str | None, web_url: str | None
) -> Iterator[CheckResult]:
    """Check that the application's endpoint URL and public key match the configured mode.

    The bot uses HTTP mode if `public_key` is set, and the WebSocket gateway otherwise.
    """
    endpoint_url = application.interactions_endpoint_url
    if public_key is None:
        if endpoint_url:
            problem = f"Discord sends them to {endpoint_url}, but Convenor expects them on the gateway"
            remedy = f"Remove Interactions Endpoint URL {_PORTAL_PAGE}, or set DISCORD_PUBLIC_KEY."
            yield CheckResult(_CHECK_SUBJECT, problem, remedy)
        return
    if application.verify_key.casefold() != public_key.casefold():
        yield CheckResult(
            "DISCORD_PUBLIC_KEY",
            "does not belong to this application",
            f"Copy Public Key again: it is {_PORTAL_PAGE}.",
        )
    expected_url = f"{web_url or 'https://…'}{INTERACTIONS_PATH}"
    if not endpoint_url:
        remedy = f"Start Convenor, then set Interactions Endpoint URL to {expected_url}, {_PORTAL_PAGE}."
        yield CheckResult(
            _CHECK_SUBJECT,
            "Convenor expects them over HTTP, but no endpoint URL is set",
            remedy,
        )
    else:
        mismatch = f", and not to {expected_url}" if web_url is not None and endpoint_url != expected_url else ""
        yield CheckResult(_CHECK_SUBJECT, f"Discord sends them to {endpoint_url}{mismatch}")


_CHECK_SUBJECT: Final = "Discord's interactions"
