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

from adapters.web.http.client_address import UNTRUSTED_PROXY_JSON_KEY, ClientAddressResolver
from adapters.web.http.connection_limits import (
    REQUEST_TIMEOUT_SECONDS,
    ConnectionLimiter,
    LimitedConnection,
    find_limited_connection,
    raise_file_limit_for_connections,
)
from bot.engine.platform import HttpHandler, HttpRequest, HttpResponse, PlatformSettingsError
from bot.engine.user_queue import PerUserQueue

log = logging.getLogger(__name__)
_aiohttp_log = logging.getLogger(f"{__name__}.faults")

SECURITY_HEADERS: Final = {
    "Content-Security-Policy": "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self';"
    " frame-ancestors 'none'; base-uri 'none'",
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "no-referrer",
    "Permissions-Policy": "interest-cohort=()",
}
"""The default headers of every response, which a handler can override."""
HSTS_HEADERS: Final = {"Strict-Transport-Security": "max-age=31536000"}
"""On every response behind HTTPS (RFC 6797). Subdomains are left out, because they may belong to other services."""
_RETRY_SOON: Final = {"Retry-After": "5"}
MAX_BODY_BYTES = 1024 * 1024
"""aiohttp applies the same limit, with status 413, to a body of undeclared length."""
LARGE_BODY_THRESHOLD_BYTES = 64 * 1024
"""Above this size, a client's uploads are read one at a time, and responses are compressed in a thread."""
ACCEPT_BATCH_SIZE = 8
"""The number of connections to accept in one iteration of the event loop."""
LISTEN_BACKLOG = 128
_MIN_COMPRESSED_BYTES = 1000
"""Smaller responses are not worth compressing."""
_READINESS_TIMEOUT_SECONDS = 5.0
"""A readiness check that takes longer counts as failed."""

ReadinessCheck = Callable[[], Awaitable[str]]
"""A function that returns a description of the current problem, or "" if there is none."""


@dataclass(slots=True)
class HttpServer:
    """An HTTP server with per-client request queues, `/healthz` and `/readyz`."""

    host: str
    port: int
    trusted_proxy: str | None = None
    """The address or network of the reverse proxy whose forwarding headers are trusted."""
    is_https: bool = False
    """Whether the public URL uses HTTPS."""
    is_starting: bool = False
    """Whether routes are still being added. Until then, an unknown path gets 503 instead of 404."""
    readiness_checks: dict[str, ReadinessCheck] = field(default_factory=dict)
    """The checks that `/readyz` runs, by name."""
    request_timeout_seconds: float = REQUEST_TIMEOUT_SECONDS
    """The time in which a request must arrive."""
    max_connections: int = 0
    """The connection limit, or 0 to derive it from the system's open file limit."""
    _routes: dict[tuple[str, str], HttpHandler] = field(default_factory=dict)
    _runner: web.ServerRunner | None = None
    _listener: asyncio.Server | None = None
    _is_port_available: bool = True
    _resolver: ClientAddressResolver = field(init=False)
    _request_queue: PerUserQueue = field(default_factory=lambda: PerUserQueue(always_pause=True))
    _upload_queue: PerUserQueue = field(default_factory=lambda: PerUserQueue(always_pause=True))

    def __post_init__(self) -> None:
        self._resolver = ClientAddressResolver(
            ip_network(self.trusted_proxy, strict=False) if self.trusted_proxy else None
        )

    def add_route(self, method: str, path: str, handler: HttpHandler) -> None:
        """Register a handler for a method and path.

        A path such as `/in/*` matches everything below it that has no more specific route.

        Raises:
            PlatformSettingsError: The server could not bind its port.
        """
        if not self._is_port_available:
            raise PlatformSettingsError(
                f"Port {self.port} of {self.host} cannot be used, perhaps because another program has it."
                " Set CONVENOR_WEB_PORT to another one."
            )
        self._routes[method, path] = handler

    async def start(self) -> bool:
        """Start listening, and return whether the port could be bound.

        A failure is logged and not raised, because features that need no HTTP server still work.
        """
        _aiohttp_log.addFilter(_is_server_error)
        # The low-level server suffices. A client whose body is rejected gets one second to read the response.
        server = web.Server(
            self._handle_request,
            access_log=None,
            auto_decompress=False,
            lingering_time=1,
            logger=_aiohttp_log,
        )
        self._runner = web.ServerRunner(server)
        await self._runner.setup()
        try:
            self._listener = await asyncio.get_running_loop().create_server(
                ConnectionLimiter(
                    server,
                    self.request_timeout_seconds,
                    self.max_connections or raise_file_limit_for_connections(),
                ),
                self.host,
                self.port,
                backlog=ACCEPT_BATCH_SIZE,
            )
            for bound in self._listener.sockets:
                with bound.dup() as duplicate:
                    duplicate.listen(LISTEN_BACKLOG)
        except OSError as error:
            log.warning("no HTTP server: %s", error.strerror, extra={"action": "no_http"})
            self._is_port_available = False
        return self._is_port_available

    def mark_startup_complete(self) -> None:
        """Mark the routes as complete."""
        self.is_starting = False

    async def stop(self) -> None:
        """Stop listening, and close all connections."""
        if self._listener is not None:
            self._listener.close()
        if self._runner is not None:
            await self._runner.cleanup()

    async def _handle_request(self, request: web.BaseRequest) -> web.StreamResponse:
        """Read a request and dispatch it through its client's queue, so that other clients are not delayed."""
        client = self._resolver.resolve(request.remote or "", request.headers)
        limited = find_limited_connection(request.transport)
        if limited is None:
            raise ConnectionResetError  # The client has disconnected.
        limited.register_queued_request(client.request_queue_key, asyncio.current_task())
        body, rejection = b"", _check_body_headers(request)
        if rejection is None:
            body = await self._read_body(request, limited, client.request_queue_key)
            limited.finish_reading()
        async with self._request_queue.acquire(client.request_queue_key) as slot:
            limited.record_request_left_queue()
            response = rejection or await self._dispatch(request, body, client.ip, slot.release)
        if self.is_https:
            response.headers.update(HSTS_HEADERS)
        return response

    async def _read_body(self, request: web.BaseRequest, limited: LimitedConnection, queue_key: str) -> bytes:
        if not request.body_exists:
            return b""
        if request.content_length is not None and request.content_length <= LARGE_BODY_THRESHOLD_BYTES:
            limited.start_reading_body(chunked=False)
            return await request.read()
        async with self._upload_queue.acquire(
            queue_key
        ):  # Concurrent large uploads would use too much memory.
            limited.start_reading_body(chunked=request.content_length is None)
            return await request.read()

    async def _dispatch(
        self, request: web.BaseRequest, body: bytes, address: str, release_slot: Callable[[], None]
    ) -> web.Response:
        path = request.path
        if path in ("/healthz", "/readyz"):
            return await self._handle_health_check(
                path, request.method, is_local=self._resolver.is_direct_private_network_request(request)
            )
        method = "GET" if request.method == "HEAD" else request.method
        handler = self._routes.get((method, path))
        if handler is None and self.is_starting:
            text = "Convenor is starting. Try again in a few seconds."
            return web.Response(status=503, text=text, headers={**SECURITY_HEADERS, **_RETRY_SOON})
        if handler is None:
            has_exact_route = any(path == route_path for _, route_path in self._routes)
            handler = None if has_exact_route else self._find_handler(method, path)
            if handler is None:
                is_known_path = has_exact_route or any(
                    self._find_handler(other, path) for other, _ in self._routes
                )
                return web.Response(status=405 if is_known_path else 404, headers=SECURITY_HEADERS)
        # Headers with non-ASCII values are dropped, including such cookies.
        headers = {name.lower(): value for name, value in request.headers.items() if value.isascii()}
        http_request = HttpRequest(method, path, dict(request.query), headers, body, address, release_slot)
        http_response = await handler(http_request)
        response = web.Response(
            status=http_response.status,
            body=http_response.stream or http_response.body,
            headers={
                **SECURITY_HEADERS,
                "Content-Type": http_response.content_type,
                **(http_response.headers or {}),
            },
            zlib_executor_size=LARGE_BODY_THRESHOLD_BYTES,
        )
        # Responses to the platforms are not compressed, because their latency matters more.
        if len(http_response.body) > _MIN_COMPRESSED_BYTES and http_response.content_type.startswith("text/"):
            response.enable_compression()
        return response

    def _find_handler(self, method: str, path: str) -> HttpHandler | None:
        """Return the handler for the exact path, or else for the longest matching wildcard."""
        handler = self._routes.get((method, path))
        while handler is None and path:
            path = path.rpartition("/")[0]
            handler = self._routes.get((method, f"{path}/*"))
        return handler

    async def _handle_health_check(self, path: str, method: str, *, is_local: bool) -> web.Response:
        if method not in ("GET", "HEAD"):
            return web.Response(status=405, headers=SECURITY_HEADERS)
        problems: Mapping[str, str] = {}
        if path == "/readyz":
            checks = dict(self.readiness_checks)  # Platforms may be added meanwhile.
            results = await asyncio.gather(*map(_run_readiness_check, checks.values()))
            problems = {name: result for name, result in zip(checks, results, strict=True) if result}
            if self.is_starting:
                problems = {**problems, "server": "Convenor is starting."}
        report: dict[str, object] = {"ok": not problems, **({"wrong": problems} if problems else {})}
        if is_local and self._resolver.untrusted_proxy_ip:
            report[UNTRUSTED_PROXY_JSON_KEY] = self._resolver.untrusted_proxy_ip  # For `convenor check`.
        body = json.dumps(report)
        status = 503 if problems else 200
        return web.Response(
            status=status, text=body, headers=SECURITY_HEADERS, content_type="application/json"
        )


def restrict_to_loopback_or_token(handler: HttpHandler, token: str) -> HttpHandler:
    """Wrap a handler so that it responds with 403 unless the client is on loopback or sends the token."""

    async def wrapper(http_request: HttpRequest) -> HttpResponse:
        authorization = http_request.headers.get("authorization", "")
        has_token = bool(token) and compare_digest(authorization, f"Bearer {token}")
        if has_token or (http_request.client_address and ip_address(http_request.client_address).is_loopback):
            return await handler(http_request)
        return HttpResponse(403, b"This is for the machine of Convenor, or with CONVENOR_METRICS_TOKEN.")

    return wrapper


def make_redirect(path: str, status: int = 303, headers: Mapping[str, str] | None = None) -> HttpResponse:
    """Build a redirect to a path on this site. External URLs are not allowed."""
    assert re.fullmatch(r"/(?![/\\])[!-~]*", path), path
    return HttpResponse(status, headers={"Location": path, **(headers or {})})


def _check_body_headers(request: web.BaseRequest) -> web.Response | None:
    """Return an error response if the body is too long or compressed, and otherwise None.

    A compressed body could expand to a thousand times its size.
    """
    if request.headers.get("Content-Encoding", "identity").strip().lower() not in ("", "identity"):
        status = 415
    elif (request.content_length or 0) > MAX_BODY_BYTES:
        status = 413
    else:
        return None
    response = web.Response(status=status, headers=SECURITY_HEADERS)
    response.force_close()
    return response


def _is_server_error(record: logging.LogRecord) -> bool:
    """Filter out errors about malformed HTTP, with which a client could flood the log or put secrets in it."""
    return not (record.exc_info and isinstance(record.exc_info[1], HttpProcessingError))


async def _run_readiness_check(check: ReadinessCheck) -> str:
    try:
        async with asyncio.timeout(_READINESS_TIMEOUT_SECONDS):
            return await check()
    except TimeoutError:
        return "no answer"
