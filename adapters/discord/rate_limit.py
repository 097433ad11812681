"""Discord's rate limits: if Discord asks to wait, the request raises `discord.RateLimited`.

discord.py counts what is left of each limit, and sleeps when it is used up. That holds up only one channel. But after
a 429 it would sleep and try five times, and the dispatcher could not tell anybody until when a message waits.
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
"""Seconds. For a longer limit discord.py raises. It takes no smaller number."""
SHORT: Final = 1.0
"""We do wait for so many seconds: the dispatcher would not try again sooner."""
_UNSAID: Final = 5.0
"""Seconds to wait if Discord gives no number, as for edits of old messages (code 30046)."""
_EVERYTHING: Final = ""
_MINOR_ID: Final = re.compile(r"(?<!/channels)(?<!/guilds)/\d+")
"""Discord counts by channel and by server, not by message or person."""
_MANY: Final = 5000


class RateLimiter:
    """The limits of one client. Give it `trace` as its `http_trace`."""

    def __init__(self) -> None:
        self._closed: dict[str, float] = {}
        """Until when (clock of the loop) Discord takes no such request."""
        self.trace = aiohttp.TraceConfig()
        self.trace.on_request_start.append(self._begins)
        self.trace.on_request_end.append(self._answered)

    async def _begins(self, session: object, context: Any, request: aiohttp.TraceRequestStartParams) -> None:
        if not self._closed or not _is_counted(request.headers):
            return
        until = max(self._closed.get(each, 0.0) for each in (_EVERYTHING, _kind(request.method, request.url)))
        wait = until - asyncio.get_running_loop().time()
        if wait > SHORT:
            raise discord.RateLimited(wait)
        if wait > 0:
            await asyncio.sleep(wait)

    async def _answered(self, session: object, context: Any, request: aiohttp.TraceRequestEndParams) -> None:
        if not _is_counted(request.headers):
            return
        response, headers = request.response, request.response.headers
        if response.status != 429:
            # discord.py forgets a limit that is too long to sleep through.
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
            self._closed = {each: until for each, until in self._closed.items() if until > now}
        self._closed[kind] = now + seconds


def retry_after(headers: Mapping[str, str]) -> float:
    """The seconds to wait. 0: the headers do not say."""
    return _seconds(headers.get("Retry-After"))


def _seconds(said: Any) -> float:
    try:
        return max(float(said), 0.0)
    except (TypeError, ValueError):
        return 0.0


def _is_counted(headers: Mapping[str, str]) -> bool:
    """Answers to interactions need no token, and the limits of the bot do not hold for them."""
    return "Authorization" in headers


def _kind(method: str, url: yarl.URL) -> str:
    return f"{method} {_MINOR_ID.sub('', url.path)}"
