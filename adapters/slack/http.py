"""HTTP mode: checks what Slack posts to us. Requests that are not signed, too old or malformed get a 4xx.

Bolt could check signatures, but it trusts this machine's clock. Ours is corrected by Slack's.
"""

from __future__ import annotations

import hmac
import json
import logging
import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qsl

from slack_bolt.async_app import AsyncApp
from slack_bolt.request.async_request import AsyncBoltRequest

from bot.platforms import HttpRequest, HttpResponse
from bot.ports import Clock

log = logging.getLogger(__name__)

EVENTS = "/slack/events"
BOLT_FAULTS = (AttributeError, LookupError, TypeError, ValueError)
"""What bolt raises for a payload that it does not understand."""
_SSL_CHECK = re.compile(rb"(?:^|&)ssl_check=1(?:&|$)")
_SHORT = 1000
"""Bytes: such a request has two short fields."""
_OLD = 300
"""Seconds that a signature is good for (Slack's own advice)."""


class Http:
    def __init__(self, secret: str, clock: Clock, app: AsyncApp) -> None:
        self._secret = secret.encode()
        self._clock = clock
        self._app = app

    async def serve(self, arrived: HttpRequest) -> HttpResponse:
        if arrived.query.get("ssl_check") == "1" or _SSL_CHECK.search(arrived.body[:_SHORT]):
            # Slack checks our certificate now and then, without a signature.
            return HttpResponse(200)
        if arrived.method != "POST":
            return HttpResponse(405)
        if not self._signed(arrived.body, arrived.headers):
            return _refused(401, "not signed")
        arrived.next_begins()
        payload = _read(arrived.body, arrived.headers.get("content-type", ""))
        if payload is None:
            return _refused(400, "malformed")
        try:
            # It was checked. As "socket_mode", bolt does not read it again.
            response = await self._app.async_dispatch(AsyncBoltRequest(mode="socket_mode", body=payload))
        except BOLT_FAULTS:
            return _refused(400, "malformed")
        kind = response.first_headers().get("content-type", "text/plain; charset=utf-8")
        return HttpResponse(response.status, (response.body or "").encode(), kind)

    def _signed(self, body: bytes, headers: Mapping[str, str]) -> bool:
        stamp = headers.get("x-slack-request-timestamp", "")
        if not (stamp.isascii() and stamp.isdecimal() and len(stamp) < 12):
            return False
        if abs(self._clock.now().timestamp() - int(stamp)) > _OLD:
            return False
        expected = hmac.digest(self._secret, f"v0:{stamp}:".encode() + body, "sha256").hex()
        given = headers.get("x-slack-signature", "")
        return hmac.compare_digest(f"v0={expected}".encode(), given.encode("utf-8", "replace"))


def _read(body: bytes, content_type: str) -> dict[str, Any] | None:
    """The payload. None: Slack does not send such a thing."""
    try:
        text = body.decode("utf-8")
        if content_type.partition(";")[0].strip() == "application/json":
            return _typed(json.loads(text))
        fields = dict(parse_qsl(text, strict_parsing=True, keep_blank_values=True))
        if "payload" in fields:
            return _typed(json.loads(fields["payload"]))
    except (ValueError, RecursionError):
        return None
    return fields if "command" in fields else None


def _typed(payload: object) -> dict[str, Any] | None:
    return payload if isinstance(payload, dict) and isinstance(payload.get("type"), str) else None


def _refused(status: int, why: str) -> HttpResponse:
    log.warning("refused: %s", why, extra={"action": "slack_request_refused"})
    return HttpResponse(status, why.encode())
