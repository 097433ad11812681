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

MOST = 1024
"""Applies if twice as many files can be open. The other half is for Slack, Discord and the database."""
PATIENCE = 10.0
"""The time in which a request must arrive, including its body."""
SENDING = 60.0
"""The time in which a client must accept more of a response."""
PIECE = 16 * 1024
CHUNKS = 1000
"""The limit for a chunked body. Proxies send full chunks, but a million one-byte chunks would stall the server."""
HEAD = 64 * 1024
"""The limit for all headers of a request. Proxies allow half as much."""
_LINE_END = b"\r\n"
_END = 2 * _LINE_END


class ConnectionLimiter:
    """A protocol factory for `loop.create_server` that limits the number of open connections."""

    def __init__(self, make: Callable[[], asyncio.Protocol], patience: float, most: int = MOST) -> None:
        self._make = make
        self.patience = patience
        self._most = most
        self.open: dict[Guarded, str] = {}
        """The open connections, oldest first, each with its client's queue key."""

    def __call__(self) -> Guarded:
        """Create the protocol for a new connection."""
        return Guarded(self, self._make())

    def make_room(self) -> None:
        """Abort one connection if the limit has been reached.

        Connections without a request in progress go first, and of those, the oldest of the client that has
        the most.
        """
        if len(self.open) < self._most:
            return
        counts = Counter(self.open.values())
        min(self.open, key=lambda candidate: (candidate.is_answered, -counts[self.open[candidate]])).end()


def most_connections() -> int:
    """Raise the open file limit if necessary, and return how many connections it allows.

    Many systems have a soft limit of 1,024 files, which a process can raise.
    """
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = 2 * MOST
    if soft_limit != resource.RLIM_INFINITY and soft_limit < wanted:
        soft_limit = wanted if hard_limit == resource.RLIM_INFINITY else min(wanted, hard_limit)
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft_limit, hard_limit))
    return MOST if soft_limit == resource.RLIM_INFINITY else min(MOST, soft_limit // 2)


class Guarded(asyncio.BufferedProtocol):
    """A protocol that enforces time and size limits, and passes data on to aiohttp's protocol."""

    _buffer = memoryview(bytearray(PIECE))
    """Shared by all connections, which is safe because its content is copied immediately."""
    _transport: asyncio.Transport

    def __init__(self, guard: ConnectionLimiter, inner: asyncio.Protocol) -> None:
        self._guard = guard
        self._inner = inner
        self._timer: asyncio.TimerHandle | None = None
        self._task: asyncio.Task[Any] | None = None
        self._begun = False
        """Whether the latest request has left the queue."""
        self._in_body = False
        self._line_ends: float = 0
        """The line ends still allowed in this body. Each chunk has two."""
        self._last = b""
        """The last bytes of incomplete headers, in case their terminator is split between reads."""
        self._head = 0
        """The size of the incomplete headers so far."""
        self._held = b""
        """Data that arrived after the headers and has not been passed on yet."""

    @property
    def is_answered(self) -> bool:
        """Whether the server is currently handling a request on this connection."""
        return self._begun and getattr(self._inner, "_current_request", None) is not None

    # The request life cycle

    def comes_from(self, crowd: str, task: asyncio.Task[Any] | None) -> None:
        """Record the client's queue key once the headers have arrived.

        `task` is cancelled if the client disconnects while its request is queued.
        """
        self._task = task
        if self in self._guard.open:
            self._guard.open[self] = crowd

    def read_body(self, *, chunked: bool) -> None:
        """Resume reading, to receive the request's body."""
        self._in_body, self._line_ends = True, 2 * CHUNKS if chunked else inf
        self._go_on()

    def arrived(self) -> None:
        """Stop the request's timeout and resume reading. The next request gets a timeout of its own."""
        self._stop_timer()
        self._in_body = False
        self._go_on()

    def begins(self) -> None:
        """Record that the request has left the queue, so that a disconnect no longer cancels it."""
        self._begun = True

    def _go_on(self) -> None:
        held, self._held = self._held, b""
        self._transport.resume_reading()
        if held:
            self._take(held)

    def _take(self, data: bytes) -> None:
        if self._timer is None:
            self._begun = False
            self._start_timer(self._guard.patience)
        if self._in_body:
            self._line_ends -= data.count(_LINE_END)
            if self._line_ends < 0:
                self.end()
                return
        else:
            end = (self._last + data).find(_END)
            self._head = self._head + len(data) if end < 0 else 0
            if self._head > HEAD:
                self.end()
                return
            if end < 0:
                self._last = (self._last + data)[1 - len(_END) :]
            else:
                end += len(_END) - len(self._last)
                data, self._held, self._last = data[:end], data[end:], b""
                self._transport.pause_reading()
        self._inner.data_received(data)

    # Timeouts

    def _start_timer(self, seconds: float) -> None:
        self._timer = asyncio.get_running_loop().call_later(seconds, self.end)

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def end(self) -> None:
        """Close the connection immediately, and remove it from the limiter."""
        self._guard.open.pop(self, None)
        self._transport.abort()

    # asyncio callbacks

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Register the connection, evicting another if necessary, and start the request timeout."""
        transport = cast(asyncio.Transport, transport)
        self._guard.make_room()
        self._transport = transport
        self._guard.open[self] = str((transport.get_extra_info("peername") or ("",))[0])
        self._start_timer(self._guard.patience)
        self._inner.connection_made(transport)

    def get_buffer(self, sizehint: int) -> memoryview:
        """Return the shared read buffer."""
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        """Copy the received bytes out of the shared buffer, and process them."""
        self._take(bytes(self._buffer[:nbytes]))

    def eof_received(self) -> bool | None:
        """Pass the end of the input on to the inner protocol."""
        return self._inner.eof_received()

    def connection_lost(self, exc: Exception | None) -> None:
        """Unregister the connection, and cancel its request if that is still queued."""
        self._stop_timer()
        self._guard.open.pop(self, None)
        if self._task is not None and not self._begun:
            self._task.cancel()
        self._inner.connection_lost(exc)

    def pause_writing(self) -> None:
        """Start the write timeout, because the client is not keeping up."""
        self._stop_timer()
        self._start_timer(SENDING)
        self._inner.pause_writing()

    def resume_writing(self) -> None:
        """Stop the write timeout."""
        self._stop_timer()
        self._inner.resume_writing()


def connection(transport: Any) -> Guarded | None:
    """Return the transport's `LimitedConnection`, or None if the client has disconnected."""
    protocol = transport.get_protocol() if transport is not None else None
    return protocol if isinstance(protocol, Guarded) else None
