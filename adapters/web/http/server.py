"""The application's HTTP server, which serves the health checks and the platforms' routes."""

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

HEADERS: Final = {
    "Content-Security-Policy": "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self';"
    " frame-ancestors 'none'; base-uri 'none'",
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "no-referrer",
    "Permissions-Policy": "interest-cohort=()",
}
"""The default headers of every response, which a handler can override."""
HSTS: Final = {"Strict-Transport-Security": "max-age=31536000"}
"""On every response behind HTTPS (RFC 6797). Subdomains are left out, because they may belong to other services."""
_RETRY_SOON: Final = {"Retry-After": "5"}
MOST = 1024 * 1024
"""aiohttp applies the same limit, with status 413, to a body of undeclared length."""
LARGE = 64 * 1024
"""Above this size, a client's uploads are read one at a time, and responses are compressed in a thread."""
AT_ONCE = 8
"""The number of connections to accept in one iteration of the event loop."""
QUEUE = 128
_SHORT = 1000
"""Smaller responses are not worth compressing."""
_SLOW = 5.0
"""A readiness check that takes longer counts as failed."""

Ready = Callable[[], Awaitable[str]]
"""A function that returns a description of the current problem, or "" if there is none."""


@dataclass(slots=True)
class Server:
    """An HTTP server with per-client request queues, `/healthz` and `/readyz`."""

    host: str
    port: int
    proxy: str | None = None
    """The address or network of the reverse proxy whose forwarding headers are trusted."""
    is_https: bool = False
    """Whether the public URL uses HTTPS."""
    is_starting: bool = False
    """Whether routes are still being added. Until then, an unknown path gets 503 instead of 404."""
    ready: dict[str, Ready] = field(default_factory=dict)
    """The checks that `/readyz` runs, by name."""
    patience: float = PATIENCE
    """The time in which a request must arrive."""
    most: int = 0
    """The connection limit, or 0 to derive it from the system's open file limit."""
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
        """Register a handler for a method and path.

        A path such as `/in/*` matches everything below it that has no more specific route.

        Raises:
            SettingsError: The server could not bind its port.
        """
        if not self._free:
            raise SettingsError(
                f"Port {self.port} of {self.host} cannot be used, perhaps because another program has it."
                " Set CONVENOR_WEB_PORT to another one."
            )
        self._served[method, path] = answer

    async def start(self) -> bool:
        """Start listening, and return whether the port could be bound.

        A failure is logged and not raised, because features that need no HTTP server still work.
        """
        _faults.addFilter(_is_ours)
        # The low-level server suffices. A client whose body is rejected gets one second to read the response.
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
            for bound in self._listening.sockets:
                with bound.dup() as duplicate:
                    duplicate.listen(QUEUE)
        except OSError as error:
            log.warning("no HTTP server: %s", error.strerror, extra={"action": "no_http"})
            self._free = False
        return self._free

    def finish_starting(self) -> None:
        """Mark the routes as complete."""
        self.is_starting = False

    async def stop(self) -> None:
        """Stop listening, and close all connections."""
        if self._listening is not None:
            self._listening.close()
        if self._runner is not None:
            await self._runner.cleanup()

    async def _answer(self, request: web.BaseRequest) -> web.StreamResponse:
        """Read a request and dispatch it through its client's queue, so that other clients are not delayed."""
        client = self._origins.of(request.remote or "", request.headers)
        limited = connection(request.transport)
        if limited is None:
            raise ConnectionResetError  # The client has disconnected.
        limited.comes_from(client.crowd, asyncio.current_task())
        body, rejection = b"", _refused(request)
        if rejection is None:
            body = await self._body(request, limited, client.crowd)
            limited.arrived()
        async with self._turns.of(client.crowd) as slot:
            limited.begins()
            response = rejection or await self._answer_whole(request, body, client.address, slot.ends)
        if self.is_https:
            response.headers.update(HSTS)
        return response

    async def _body(self, request: web.BaseRequest, guarded: Guarded, crowd: str) -> bytes:
        if not request.body_exists:
            return b""
        if request.content_length is not None and request.content_length <= LARGE:
            guarded.read_body(chunked=False)
            return await request.read()
        async with self._large.of(crowd):  # Concurrent large uploads would use too much memory.
            guarded.read_body(chunked=request.content_length is None)
            return await request.read()

    async def _answer_whole(
        self, request: web.BaseRequest, body: bytes, address: str, next_begins: Callable[[], None]
    ) -> web.Response:
        path = request.path
        if path in ("/healthz", "/readyz"):
            return await self._health(path, request.method, is_direct=self._origins.is_direct(request))
        method = "GET" if request.method == "HEAD" else request.method
        handler = self._served.get((method, path))
        if handler is None and self.is_starting:
            text = "Convenor is starting. Try again in a few seconds."
            return web.Response(status=503, text=text, headers={**HEADERS, **_RETRY_SOON})
        if handler is None:
            has_exact_route = any(path == route_path for _, route_path in self._served)
            handler = None if has_exact_route else self._at(method, path)
            if handler is None:
                is_known_path = has_exact_route or any(self._at(other, path) for other, _ in self._served)
                return web.Response(status=405 if is_known_path else 404, headers=HEADERS)
        # Headers with non-ASCII values are dropped, including such cookies.
        headers = {name.lower(): value for name, value in request.headers.items() if value.isascii()}
        http_request = HttpRequest(method, path, dict(request.query), headers, body, address, next_begins)
        http_response = await handler(http_request)
        response = web.Response(
            status=http_response.status,
            body=http_response.parts or http_response.body,
            headers={**HEADERS, "Content-Type": http_response.kind, **(http_response.headers or {})},
            zlib_executor_size=LARGE,
        )
        # Responses to the platforms are not compressed, because their latency matters more.
        if len(http_response.body) > _SHORT and http_response.kind.startswith("text/"):
            response.enable_compression()
        return response

    def _at(self, method: str, path: str) -> HttpHandler | None:
        """Return the handler for the exact path, or else for the longest matching wildcard."""
        handler = self._served.get((method, path))
        while handler is None and path:
            path = path.rpartition("/")[0]
            handler = self._served.get((method, f"{path}/*"))
        return handler

    async def _health(self, path: str, method: str, *, is_direct: bool) -> web.Response:
        if method not in ("GET", "HEAD"):
            return web.Response(status=405, headers=HEADERS)
        problems: Mapping[str, str] = {}
        if path == "/readyz":
            checks = dict(self.ready)  # Platforms may be added meanwhile.
            results = await asyncio.gather(*map(_trouble, checks.values()))
            problems = {name: result for name, result in zip(checks, results, strict=True) if result}
            if self.is_starting:
                problems = {**problems, "server": "Convenor is starting."}
        report: dict[str, object] = {"ok": not problems, **({"wrong": problems} if problems else {})}
        if is_direct and self._origins.unnamed:
            report[UNNAMED] = self._origins.unnamed  # For `convenor check`.
        body = json.dumps(report)
        status = 503 if problems else 200
        return web.Response(status=status, text=body, headers=HEADERS, content_type="application/json")


def for_operators(answer: HttpHandler, token: str) -> HttpHandler:
    """Wrap a handler so that it responds with 403 unless the client is on loopback or sends the token."""

    async def wrapper(http_request: HttpRequest) -> HttpResponse:
        authorization = http_request.headers.get("authorization", "")
        has_token = bool(token) and compare_digest(authorization, f"Bearer {token}")
        if has_token or (http_request.address and ip_address(http_request.address).is_loopback):
            return await answer(http_request)
        return HttpResponse(403, b"This is for the machine of Convenor, or with CONVENOR_METRICS_TOKEN.")

    return wrapper


def redirect(path: str, status: int = 303, headers: Mapping[str, str] | None = None) -> HttpResponse:
    """Build a redirect to a path on this site. External URLs are not allowed."""
    assert re.fullmatch(r"/(?![/\\])[!-~]*", path), path
    return HttpResponse(status, headers={"Location": path, **(headers or {})})


def _refused(request: web.BaseRequest) -> web.Response | None:
    """Return an error response if the body is too long or compressed, and otherwise None.

    A compressed body could expand to a thousand times its size.
    """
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
    """Filter out errors about malformed HTTP, with which a client could flood the log or put secrets in it."""
    return not (record.exc_info and isinstance(record.exc_info[1], HttpProcessingError))


async def _trouble(ready: Ready) -> str:
    try:
        async with asyncio.timeout(_SLOW):
            return await ready()
    except TimeoutError:
        return "no answer"
