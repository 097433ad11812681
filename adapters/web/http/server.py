"""The one HTTP server of the program: whether it lives, whether it is ready, and what platforms answer."""

from __future__ import annotations

import asyncio
import json
import logging
import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from hmac import compare_digest
from ipaddress import ip_address, ip_network
from typing import Final

from aiohttp import web
from aiohttp.http_exceptions import HttpProcessingError

from adapters.web.http.client_address import UNNAMED, Origins
from adapters.web.http.connection_limits import (
    PATIENCE,
    ConnectionLimiter,
    Guarded,
    connection,
    most_connections,
)
from bot.engine.platform import HttpHandler, HttpRequest, HttpResponse, SettingsError
from bot.engine.user_queue import PerUserQueue

log = logging.getLogger(__name__)
_faults = logging.getLogger(f"{__name__}.faults")
"""What aiohttp says."""

HEADERS: Final = {
    "Content-Security-Policy": "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self';"
    " frame-ancestors 'none'; base-uri 'none'",
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "no-referrer",
    "Permissions-Policy": "interest-cohort=()",
}
"""On every answer that does not say otherwise."""
HSTS: Final = {"Strict-Transport-Security": "max-age=31536000"}
"""On every response behind HTTPS (RFC 6797). Subdomains are left out, because they may belong to other services."""
_RETRY_SOON: Final = {"Retry-After": "5"}
MOST = 1024 * 1024
"""Bytes of a request. aiohttp refuses more with 413, too, where nobody said before how long it is."""
LARGE = 64 * 1024
"""From so many bytes on, a network sends one request at a time, and an answer is compressed in another thread."""
AT_ONCE, QUEUE = 8, 128
"""Connections that are taken before we do something else, and how many may wait for that."""
_SHORT = 1000
"""Bytes that are not worth being compressed."""
_SLOW = 5.0
"""Seconds after which something that was asked whether it is ready counts as not."""

Ready = Callable[[], Awaitable[str]]
"""What is wrong now; empty where nothing is."""


@dataclass(slots=True)
class Server:
    """`ready` is asked by name when somebody wants to know whether we are."""

    host: str
    port: int
    proxy: str | None = None
    """Its address or its network, if one stands before us: it says who asks."""
    is_https: bool = False
    """Whether the public address is an HTTPS one."""
    is_starting: bool = False
    """Whether routes are still being added. Until then, an unknown path gets 503 instead of 404."""
    ready: dict[str, Ready] = field(default_factory=dict)
    patience: float = PATIENCE
    """Seconds for a request to come."""
    most: int = 0
    """Connections. 0: as many as the system allows."""
    _served: dict[tuple[str, str], HttpHandler] = field(default_factory=dict)
    _runner: web.ServerRunner | None = None
    _listening: asyncio.Server | None = None
    _free: bool = True
    _origins: Origins = field(init=False)
    _turns: PerUserQueue = field(default_factory=lambda: PerUserQueue(rests=True))
    _large: PerUserQueue = field(default_factory=lambda: PerUserQueue(rests=True))

    def __post_init__(self) -> None:
        self._origins = Origins(ip_network(self.proxy, strict=False) if self.proxy else None)

    def serve(self, method: str, path: str, answer: HttpHandler) -> None:
        """From now on `answer` is asked at this path; `/in/*` means all below it that nobody else answers. Raises
        SettingsError where the server could not start."""
        if not self._free:
            raise SettingsError(
                f"Port {self.port} of {self.host} cannot be used, perhaps because another program has it."
                " Set CONVENOR_WEB_PORT to another one."
            )
        self._served[method, path] = answer

    async def start(self) -> bool:
        """Whether it could; without it only what needs it is missing."""
        _faults.addFilter(_is_ours)
        # We need none of aiohttp's routes. Who sends a body that we do not read has a second to hear why.
        server = web.Server(
            self._answer, access_log=None, auto_decompress=False, lingering_time=1, logger=_faults
        )
        self._runner = web.ServerRunner(server)
        await self._runner.setup()
        try:
            self._listening = await asyncio.get_running_loop().create_server(
                ConnectionLimiter(server, self.patience, self.most or most_connections()),
                self.host,
                self.port,
                backlog=AT_ONCE,
            )
            for each in self._listening.sockets:
                with each.dup() as listening:
                    listening.listen(QUEUE)
        except OSError as taken:
            log.warning("no HTTP server: %s", taken.strerror, extra={"action": "no_http"})
            self._free = False
        return self._free

    def finish_starting(self) -> None:
        """Mark the routes as complete."""
        self.is_starting = False

    async def stop(self) -> None:
        if self._listening is not None:
            self._listening.close()
        if self._runner is not None:
            await self._runner.cleanup()

    async def _answer(self, request: web.BaseRequest) -> web.StreamResponse:
        """Those who share a connection are answered one after the other, so that nobody else waits for them."""
        origin = self._origins.of(request.remote or "", request.headers)
        guarded = connection(request.transport)
        if guarded is None:
            raise ConnectionResetError  # Nobody hears the answer.
        guarded.comes_from(origin.crowd, asyncio.current_task())
        body, refused = b"", _refused(request)
        if refused is None:
            body = await self._body(request, guarded, origin.crowd)
            guarded.arrived()
        async with self._turns.of(origin.crowd) as turn:
            guarded.begins()
            response = refused or await self._answer_whole(request, body, origin.address, turn.ends)
        if self.is_https:
            response.headers.update(HSTS)
        return response

    async def _body(self, request: web.BaseRequest, guarded: Guarded, crowd: str) -> bytes:
        if not request.body_exists:
            return b""
        if request.content_length is not None and request.content_length <= LARGE:
            guarded.read_body(chunked=False)
            return await request.read()
        async with self._large.of(crowd):  # Many at once would take much memory.
            guarded.read_body(chunked=request.content_length is None)
            return await request.read()

    async def _answer_whole(
        self, request: web.BaseRequest, body: bytes, address: str, next_begins: Callable[[], None]
    ) -> web.Response:
        path = request.path
        if path in ("/healthz", "/readyz"):
            return await self._health(path, request.method, is_direct=self._origins.is_direct(request))
        method = "GET" if request.method == "HEAD" else request.method
        answer = self._served.get((method, path))
        if answer is None and self.is_starting:
            text = "Convenor is starting. Try again in a few seconds."
            return web.Response(status=503, text=text, headers={**HEADERS, **_RETRY_SOON})
        if answer is None:
            exactly = any(path == each for _, each in self._served)
            answer = None if exactly else self._at(method, path)
            if answer is None:
                known = exactly or any(self._at(other, path) for other, _ in self._served)
                return web.Response(status=405 if known else 404, headers=HEADERS)
        # We read no header that is not ASCII, and so no such cookie.
        headers = {name.lower(): value for name, value in request.headers.items() if value.isascii()}
        arrived = HttpRequest(method, path, dict(request.query), headers, body, address, next_begins)
        sent = await answer(arrived)
        response = web.Response(
            status=sent.status,
            body=sent.parts or sent.body,
            headers={**HEADERS, "Content-Type": sent.kind, **(sent.headers or {})},
            zlib_executor_size=LARGE,
        )
        if len(sent.body) > _SHORT and sent.kind.startswith("text/"):  # Platforms are near, and in a hurry.
            response.enable_compression()
        return response

    def _at(self, method: str, path: str) -> HttpHandler | None:
        """What answers there: the path itself, or the longest above it."""
        answer = self._served.get((method, path))
        while answer is None and path:
            path = path.rpartition("/")[0]
            answer = self._served.get((method, f"{path}/*"))
        return answer

    async def _health(self, path: str, method: str, *, is_direct: bool) -> web.Response:
        if method not in ("GET", "HEAD"):
            return web.Response(status=405, headers=HEADERS)
        wrong: Mapping[str, str] = {}
        if path == "/readyz":
            checks = dict(self.ready)  # Platforms may be added meanwhile.
            answers = await asyncio.gather(*map(_trouble, checks.values()))
            wrong = {name: answer for name, answer in zip(checks, answers, strict=True) if answer}
            if self.is_starting:
                wrong = {**wrong, "server": "Convenor is starting."}
        told: dict[str, object] = {"ok": not wrong, **({"wrong": wrong} if wrong else {})}
        if is_direct and self._origins.unnamed:
            told[UNNAMED] = self._origins.unnamed  # For `convenor check`.
        body = json.dumps(told)
        status = 503 if wrong else 200
        return web.Response(status=status, text=body, headers=HEADERS, content_type="application/json")


def for_operators(answer: HttpHandler, token: str) -> HttpHandler:
    """Answers programs on this machine, and those that know the token."""

    async def guarded(arrived: HttpRequest) -> HttpResponse:
        given = arrived.headers.get("authorization", "")
        known = bool(token) and compare_digest(given, f"Bearer {token}")
        if known or (arrived.address and ip_address(arrived.address).is_loopback):
            return await answer(arrived)
        return HttpResponse(403, b"This is for the machine of Convenor, or with CONVENOR_METRICS_TOKEN.")

    return guarded


def redirect(path: str, status: int = 303, headers: Mapping[str, str] | None = None) -> HttpResponse:
    """To another page of ours: no address ever comes from outside."""
    assert re.fullmatch(r"/(?![/\\])[!-~]*", path), path
    return HttpResponse(status, headers={"Location": path, **(headers or {})})


def _refused(request: web.BaseRequest) -> web.Response | None:
    """The answer to a request whose body we do not read: it is packed, and could become a thousand times as long, or it
    is too long."""
    if request.headers.get("Content-Encoding", "identity").strip().lower() not in ("", "identity"):
        status = 415
    elif (request.content_length or 0) > MOST:
        status = 413
    else:
        return None
    response = web.Response(status=status, headers=HEADERS)
    response.force_close()
    return response


def _is_ours(record: logging.LogRecord) -> bool:
    """Whether the fault is not just that somebody sent what is no HTTP: they could fill the log, also with secrets."""
    return not (record.exc_info and isinstance(record.exc_info[1], HttpProcessingError))


async def _trouble(ready: Ready) -> str:
    try:
        async with asyncio.timeout(_SLOW):
            return await ready()
    except TimeoutError:
        return "no answer"
