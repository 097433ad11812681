"""Protection of the HTTP server against slow and idle connections.

Idle connections are evicted to make room for new ones, and no request body is read until the server asks for it.
"""

from __future__ import annotations

import asyncio
import resource
from collections import Counter
from collections.abc import Callable
from math import inf
from typing import Any, cast

MAX_CONNECTIONS = 1024
"""Applies if twice as many files can be open. The other half is for Slack, Discord and the database."""
REQUEST_TIMEOUT_SECONDS = 10.0
"""The time in which a request must arrive, including its body."""
WRITE_TIMEOUT_SECONDS = 60.0
"""The time in which a client must accept more of a response."""
READ_BUFFER_BYTES = 16 * 1024
MAX_BODY_CHUNKS = 1000
"""The limit for a chunked body. Proxies send full chunks, but a million one-byte chunks would stall the server."""
MAX_HEADER_BYTES = 64 * 1024
"""The limit for all headers of a request. Proxies allow half as much."""
_CRLF = b"\r\n"
_END_OF_HEADERS = 2 * _CRLF


class ConnectionLimiter:
    """A protocol factory for `loop.create_server` that limits the number of open connections."""

    def __init__(
        self,
        protocol_factory: Callable[[], asyncio.Protocol],
        timeout_seconds: float,
        max_connections: int = MAX_CONNECTIONS,
    ) -> None:
        self._protocol_factory = protocol_factory
        self.request_timeout_seconds = timeout_seconds
        self._max_connections = max_connections
        self.queue_keys_by_connection: dict[LimitedConnection, str] = {}
        """The open connections, oldest first, each with its client's queue key."""

    def __call__(self) -> LimitedConnection:
        """Create the protocol for a new connection."""
        return LimitedConnection(self, self._protocol_factory())

    def evict_if_full(self) -> None:
        """Abort one connection if the limit has been reached.

        Connections without a request in progress go first, and of those, the oldest of the client that has
        the most.
        """
        if len(self.queue_keys_by_connection) < self._max_connections:
            return
        counts = Counter(self.queue_keys_by_connection.values())
        min(
            self.queue_keys_by_connection,
            key=lambda candidate: (
                candidate.is_handling_request,
                -counts[self.queue_keys_by_connection[candidate]],
            ),
        ).abort()


def raise_file_limit_for_connections() -> int:
    """Raise the open file limit if necessary, and return how many connections it allows.

    Many systems have a soft limit of 1,024 files, which a process can raise.
    """
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = 2 * MAX_CONNECTIONS
    if soft_limit != resource.RLIM_INFINITY and soft_limit < wanted:
        soft_limit = wanted if hard_limit == resource.RLIM_INFINITY else min(wanted, hard_limit)
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft_limit, hard_limit))
    return MAX_CONNECTIONS if soft_limit == resource.RLIM_INFINITY else min(MAX_CONNECTIONS, soft_limit // 2)


class LimitedConnection(asyncio.BufferedProtocol):
    """A protocol that enforces time and size limits, and passes data on to aiohttp's protocol."""

    _buffer = memoryview(bytearray(READ_BUFFER_BYTES))
    """Shared by all connections, which is safe because its content is copied immediately."""
    _transport: asyncio.Transport

    def __init__(self, limiter: ConnectionLimiter, inner: asyncio.Protocol) -> None:
        self._limiter = limiter
        self._inner = inner
        self._timer: asyncio.TimerHandle | None = None
        self._task: asyncio.Task[Any] | None = None
        self._is_started = False
        """Whether the latest request has left the queue."""
        self._in_body = False
        self._line_ends_left: float = 0
        """The line ends still allowed in this body. Each chunk has two."""
        self._header_tail = b""
        """The last bytes of incomplete headers, in case their terminator is split between reads."""
        self._header_bytes = 0
        """The size of the incomplete headers so far."""
        self._held_data = b""
        """Data that arrived after the headers and has not been passed on yet."""

    @property
    def is_handling_request(self) -> bool:
        """Whether the server is currently handling a request on this connection."""
        return self._is_started and getattr(self._inner, "_current_request", None) is not None

    # The request life cycle

    def register_queued_request(self, queue_key: str, task: asyncio.Task[Any] | None) -> None:
        """Record the client's queue key once the headers have arrived.

        `task` is cancelled if the client disconnects while its request is queued.
        """
        self._task = task
        if self in self._limiter.queue_keys_by_connection:
            self._limiter.queue_keys_by_connection[self] = queue_key

    def start_reading_body(self, *, chunked: bool) -> None:
        """Resume reading, to receive the request's body."""
        self._in_body, self._line_ends_left = True, 2 * MAX_BODY_CHUNKS if chunked else inf
        self._resume_reading()

    def finish_reading(self) -> None:
        """Stop the request's timeout and resume reading. The next request gets a timeout of its own."""
        self._stop_timer()
        self._in_body = False
        self._resume_reading()

    def record_request_left_queue(self) -> None:
        """Record that the request has left the queue, so that a disconnect no longer cancels it."""
        self._is_started = True

    def _resume_reading(self) -> None:
        held, self._held_data = self._held_data, b""
        self._transport.resume_reading()
        if held:
            self._receive(held)

    def _receive(self, data: bytes) -> None:
        if self._timer is None:
            self._is_started = False
            self._start_timer(self._limiter.request_timeout_seconds)
        if self._in_body:
            self._line_ends_left -= data.count(_CRLF)
            if self._line_ends_left < 0:
                self.abort()
                return
        else:
            end = (self._header_tail + data).find(_END_OF_HEADERS)
            self._header_bytes = self._header_bytes + len(data) if end < 0 else 0
            if self._header_bytes > MAX_HEADER_BYTES:
                self.abort()
                return
            if end < 0:
                self._header_tail = (self._header_tail + data)[1 - len(_END_OF_HEADERS) :]
            else:
                end += len(_END_OF_HEADERS) - len(self._header_tail)
                data, self._held_data, self._header_tail = data[:end], data[end:], b""
                self._transport.pause_reading()
        self._inner.data_received(data)

    # Timeouts

    def _start_timer(self, seconds: float) -> None:
        self._timer = asyncio.get_running_loop().call_later(seconds, self.abort)

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def abort(self) -> None:
        """Close the connection immediately, and remove it from the limiter."""
        self._limiter.queue_keys_by_connection.pop(self, None)
        self._transport.abort()

    # asyncio callbacks

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Register the connection, evicting another if necessary, and start the request timeout."""
        transport = cast(asyncio.Transport, transport)
        self._limiter.evict_if_full()
        self._transport = transport
        self._limiter.queue_keys_by_connection[self] = str((transport.get_extra_info("peername") or ("",))[0])
        self._start_timer(self._limiter.request_timeout_seconds)
        self._inner.connection_made(transport)

    def get_buffer(self, sizehint: int) -> memoryview:
        """Return the shared read buffer."""
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        """Copy the received bytes out of the shared buffer, and process them."""
        self._receive(bytes(self._buffer[:nbytes]))

    def eof_received(self) -> bool | None:
        """Pass the end of the input on to the inner protocol."""
        return self._inner.eof_received()

    def connection_lost(self, exc: Exception | None) -> None:
        """Unregister the connection, and cancel its request if that is still queued."""
        self._stop_timer()
        self._limiter.queue_keys_by_connection.pop(self, None)
        if self._task is not None and not self._is_started:
            self._task.cancel()
        self._inner.connection_lost(exc)

    def pause_writing(self) -> None:
        """Start the write timeout, because the client is not keeping up."""
        self._stop_timer()
        self._start_timer(WRITE_TIMEOUT_SECONDS)
        self._inner.pause_writing()

    def resume_writing(self) -> None:
        """Stop the write timeout."""
        self._stop_timer()
        self._inner.resume_writing()


def find_limited_connection(transport: Any) -> LimitedConnection | None:
    """Return the transport's `LimitedConnection`, or None if the client has disconnected."""
    protocol = transport.get_protocol() if transport is not None else None
    return protocol if isinstance(protocol, LimitedConnection) else None
