"""HTTP mode: verifying the requests that Slack posts, and passing them to Bolt.

Unsigned, expired and malformed requests get a 4xx response.
"""

import json
import logging
import re
from collections.abc import Callable, Mapping
from typing import override
from urllib.parse import parse_qsl

from fastapi import APIRouter, Request, Response
from fastapi.responses import PlainTextResponse
from slack_bolt.adapter.fastapi.async_handler import AsyncSlackRequestHandler
from slack_bolt.async_app import AsyncApp
from slack_sdk import signature

from bot.ports.clock import Clock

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

    @override
    def now(self) -> float:
        return self._clock.now().timestamp()


class HttpModeHandler:
    """The handler for the app's Request URL, which receives events, commands and interactions."""

    def __init__(self, signing_secret: str, clock: Clock, get_app: Callable[[], AsyncApp | None]) -> None:
        """Create the handler. `get_app` returns the Bolt app, or None until Slack has been reached."""
        self._verifier = signature.SignatureVerifier(signing_secret, _SignatureClock(clock))
        self._get_app = get_app
        self.router = APIRouter(include_in_schema=False)
        self.router.add_api_route(EVENTS_PATH, self.handle_request, methods=["GET", "POST"])

    async def handle_request(self, request: Request) -> Response:
        """Verify a request's signature, dispatch it to Bolt and return Bolt's response.

        The status is 503 until Slack has been reached. Slack's SSL check gets 200 without a signature.
        Otherwise the status is 405 for GET, 401 for a bad signature and 400 for a malformed payload.
        """
        if (app := self._get_app()) is None:
            return Response(status_code=503)
        body = await request.body()
        if request.query_params.get("ssl_check") == "1" or _SSL_CHECK.search(body[:_MAX_SSL_CHECK_BYTES]):
            # Slack occasionally checks the TLS certificate with an unsigned request.
            return Response()
        if request.method != "POST":
            return Response(status_code=405)
        if not self._has_valid_signature(body, request.headers):
            return _reject_request(401, "not signed")
        if not _is_slack_payload(body, request.headers.get("content-type", "")):
            return _reject_request(400, "malformed")
        try:
            return await AsyncSlackRequestHandler(app).handle(request)
        except BOLT_PAYLOAD_ERRORS:
            return _reject_request(400, "malformed")

    def _has_valid_signature(self, body: bytes, headers: Mapping[str, str]) -> bool:
        try:
            return self._verifier.is_valid_request(body, dict(headers))
        except ValueError, TypeError, OverflowError:
            # The timestamp or the signature is malformed, or the body is not UTF-8.
            return False


def _is_slack_payload(body: bytes, content_type: str) -> bool:
    """Return whether a JSON or form-encoded body is an event, an interaction or a command."""
    try:
        text = body.decode("utf-8")
        if content_type.partition(";")[0].strip() != "application/json":
            fields = dict(parse_qsl(text, strict_parsing=True, keep_blank_values=True))
            if "payload" not in fields:
                return "command" in fields
            text = fields["payload"]
        payload = json.loads(text)
    except ValueError, RecursionError:
        return False
    return isinstance(payload, dict) and isinstance(payload.get("type"), str)


def _reject_request(status: int, reason: str) -> Response:
    log.warning("refused: %s", reason, extra={"action": "slack_request_refused"})
    return PlainTextResponse(reason, status)
