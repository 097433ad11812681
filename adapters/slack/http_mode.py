"""HTTP mode: verifying the requests that Slack posts, and passing them to Bolt.

Unsigned, expired and malformed requests get a 4xx response.
"""

from __future__ import annotations

import json
import logging
import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qsl

from slack_bolt.async_app import AsyncApp
from slack_bolt.request.async_request import AsyncBoltRequest
from slack_sdk import signature

from bot.engine.platform import HttpRequest, HttpResponse
from bot.ports import Clock

log = logging.getLogger(__name__)

EVENTS_PATH = "/slack/events"
BOLT_PAYLOAD_ERRORS = (AttributeError, LookupError, TypeError, ValueError)
"""The exceptions that Bolt raises for a payload that it does not understand."""
_SSL_CHECK = re.compile(rb"(?:^|&)ssl_check=1(?:&|$)")
_MAX_SSL_CHECK_BYTES = 1000
"""How much of a body is searched for an SSL check, which has only two short fields."""


class _SignatureClock(signature.Clock):
    """The signature verifier's clock. Unlike Bolt's system clock, it is corrected for skew against Slack."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock

    def now(self) -> float:
        return self._clock.now().timestamp()


class HttpModeHandler:
    """The handler for the app's Request URL, which receives events, commands and interactions."""

    def __init__(self, signing_secret: str, clock: Clock, app: AsyncApp) -> None:
        self._verifier = signature.SignatureVerifier(signing_secret, _SignatureClock(clock))
        self._app = app

    async def handle_request(self, request: HttpRequest) -> HttpResponse:
        """Verify a request's signature, dispatch it to Bolt and return Bolt's response.

        Slack's SSL check gets 200 without a signature. Otherwise the status is 405 for a method other than
        POST, 401 for a bad signature and 400 for a malformed payload.
        """
        if request.query.get("ssl_check") == "1" or _SSL_CHECK.search(request.body[:_MAX_SSL_CHECK_BYTES]):
            # Slack occasionally checks the TLS certificate with an unsigned request.
            return HttpResponse(200)
        if request.method != "POST":
            return HttpResponse(405)
        if not self._has_valid_signature(request.body, request.headers):
            return _reject(401, "not signed")
        request.release_queue_slot()
        payload = _parse_payload(request.body, request.headers.get("content-type", ""))
        if payload is None:
            return _reject(400, "malformed")
        try:
            # The request is verified and parsed. In "socket_mode", Bolt does not parse it again.
            response = await self._app.async_dispatch(AsyncBoltRequest(mode="socket_mode", body=payload))
        except BOLT_PAYLOAD_ERRORS:
            return _reject(400, "malformed")
        content_type = response.first_headers().get("content-type", "text/plain; charset=utf-8")
        return HttpResponse(response.status, (response.body or "").encode(), content_type)

    def _has_valid_signature(self, body: bytes, headers: Mapping[str, str]) -> bool:
        try:
            return self._verifier.is_valid_request(body, dict(headers))
        except (ValueError, TypeError, OverflowError):
            # The timestamp or the signature is malformed, or the body is not UTF-8.
            return False


def _parse_payload(body: bytes, content_type: str) -> dict[str, Any] | None:
    """Parse a JSON or form-encoded request body. Return None if it is not a Slack payload."""
    try:
        text = body.decode("utf-8")
        if content_type.partition(";")[0].strip() == "application/json":
            return _validate_payload(json.loads(text))
        fields = dict(parse_qsl(text, strict_parsing=True, keep_blank_values=True))
        if "payload" in fields:
            return _validate_payload(json.loads(fields["payload"]))
    except (ValueError, RecursionError):
        return None
    return fields if "command" in fields else None


def _validate_payload(payload: object) -> dict[str, Any] | None:
    return payload if isinstance(payload, dict) and isinstance(payload.get("type"), str) else None


def _reject(status: int, reason: str) -> HttpResponse:
    log.warning("refused: %s", reason, extra={"action": "slack_request_refused"})
    return HttpResponse(status, reason.encode())
