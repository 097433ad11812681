"""Rate limit handling that raises `discord.RateLimited` instead of sleeping.

discord.py tracks each bucket and sleeps when it is exhausted, which delays only one channel. After a 429
response, however, it would sleep and try five times, and the outbox dispatcher could not tell users how
long a message is delayed.
"""

from __future__ import annotations

import asyncio
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, Final

import aiohttp
import discord
import yarl

LONGEST_SLEEP: Final = 30.0
"""Seconds above which discord.py raises instead of sleeping. It accepts no lower value."""
SHORT: Final = 1.0
"""Delays up to this long are slept through, because the outbox dispatcher would not retry any sooner."""
_UNSAID: Final = 5.0
"""The delay to use if Discord gives none, as for edits of old messages (code 30046)."""
_EVERYTHING: Final = ""
_MINOR_ID: Final = re.compile(r"(?<!/channels)(?<!/guilds)/\d+")
"""An id that does not select a bucket. Discord limits by channel and guild, not by message or user."""
_MANY: Final = 5000


class RateLimiter:
    """The rate limit state of one client. Pass `trace` to the client as `http_trace`."""

    def __init__(self) -> None:
        self._closed: dict[str, float] = {}
        """The event loop time until which each route is rate limited."""
        self.trace = aiohttp.TraceConfig()
        self.trace.on_request_start.append(self._begins)
        self.trace.on_request_end.append(self._answered)

    async def _begins(self, session: object, context: Any, request: aiohttp.TraceRequestStartParams) -> None:
        if not self._closed or not _is_counted(request.headers):
            return
        blocked_until = max(
            self._closed.get(key, 0.0) for key in (_EVERYTHING, _kind(request.method, request.url))
        )
        wait = blocked_until - asyncio.get_running_loop().time()
        if wait > SHORT:
            raise discord.RateLimited(wait)
        if wait > 0:
            await asyncio.sleep(wait)

    async def _answered(self, session: object, context: Any, request: aiohttp.TraceRequestEndParams) -> None:
        if not _is_counted(request.headers):
            return
        response, headers = request.response, request.response.headers
        if response.status != 429:
            # discord.py does not remember a limit that is too long to sleep through.
            wait = _seconds(headers.get("X-RateLimit-Reset-After"))
            if headers.get("X-RateLimit-Remaining") == "0" and wait > LONGEST_SLEEP:
                self._close(_kind(request.method, request.url), wait)
            return
        wait, is_from_discord = retry_after(headers), response.content_type == "application/json"
        with suppress(aiohttp.ClientError, ValueError, AttributeError):
            wait = _seconds((await response.json()).get("retry_after")) or wait
        response.release()
        if (
            not is_from_discord
            or headers.get("X-RateLimit-Scope") == "global"
            or "X-RateLimit-Global" in headers
        ):
            self._close(_EVERYTHING, wait or _UNSAID)
        elif wait:
            self._close(_kind(request.method, request.url), wait)
        raise discord.RateLimited(wait or _UNSAID)

    def _close(self, kind: str, seconds: float) -> None:
        now = asyncio.get_running_loop().time()
        if len(self._closed) > _MANY:
            self._closed = {
                key: blocked_until for key, blocked_until in self._closed.items() if blocked_until > now
            }
        self._closed[kind] = now + seconds


def retry_after(headers: Mapping[str, str]) -> float:
    """Return the Retry-After header in seconds, or 0 if it is missing or invalid."""
    return _seconds(headers.get("Retry-After"))


def _seconds(said: Any) -> float:
    try:
        return max(float(said), 0.0)
    except (TypeError, ValueError):
        return 0.0


def _is_counted(headers: Mapping[str, str]) -> bool:
    """Return whether the bot's limits apply. Interaction responses carry no token and are exempt."""
    return "Authorization" in headers


def _kind(method: str, url: yarl.URL) -> str:
    return f"{method} {_MINOR_ID.sub('', url.path)}"
