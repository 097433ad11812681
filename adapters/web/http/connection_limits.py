"""Keeps the HTTP server open to everybody: who connects and asks for nothing makes room for others, and no body is read
before somebody wants it."""

from __future__ import annotations

import asyncio
import resource
from collections import Counter
from collections.abc import Callable
from math import inf
from typing import Any, cast

MOST = 1024
"""Connections, if we may open twice as many files: the rest is for Slack, Discord and the database."""
PATIENCE = 10.0
"""Seconds for a request to come, its body included."""
SENDING = 60.0
"""Seconds in which who reads an answer has to take more of it."""
PIECE = 16 * 1024
"""Bytes that are read at once."""
CHUNKS = 1000
"""Parts of a body that does not say how long it is. Proxies fill each of them; a million of one byte would take all our
time."""
HEAD = 64 * 1024
"""Bytes of all headers of a request. Proxies allow half of that."""
_LINE_END = b"\r\n"
_END = 2 * _LINE_END
"""Of the headers."""


class ConnectionLimiter:
    """Makes the protocol of each connection, as `loop.create_server` asks for it."""

    def __init__(self, make: Callable[[], asyncio.Protocol], patience: float, most: int = MOST) -> None:
        self._make = make
        self.patience = patience
        self._most = most
        self.open: dict[Guarded, str] = {}
        """Connections, the oldest first, with those who share them: an address, or the network behind a proxy."""

    def __call__(self) -> Guarded:
        return Guarded(self, self._make())

    def make_room(self) -> None:
        """Where there are too many, one is ended for the one that comes: the oldest of those who have the most. If
        possible it is one that we do not answer now."""
        if len(self.open) < self._most:
            return
        crowds = Counter(self.open.values())
        min(self.open, key=lambda each: (each.is_answered, -crowds[self.open[each]])).end()


def most_connections() -> int:
    """How many we can hold. Many systems let a program open 1,024 files, and more if it asks."""
    may, could = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = 2 * MOST
    if may != resource.RLIM_INFINITY and may < wanted:
        may = wanted if could == resource.RLIM_INFINITY else min(wanted, could)
        resource.setrlimit(resource.RLIMIT_NOFILE, (may, could))
    return MOST if may == resource.RLIM_INFINITY else min(MOST, may // 2)


class Guarded(asyncio.BufferedProtocol):
    """Ends a connection on which a request does not come in time. `inner` is aiohttp's own protocol."""

    _buffer = memoryview(bytearray(PIECE))
    """All use the same: what is in it is copied at once."""
    _transport: asyncio.Transport

    def __init__(self, guard: ConnectionLimiter, inner: asyncio.Protocol) -> None:
        self._guard = guard
        self._inner = inner
        self._timer: asyncio.TimerHandle | None = None
        self._task: asyncio.Task[Any] | None = None
        self._begun = False
        """Whether the turn of the last request has come."""
        self._in_body = False
        self._line_ends: float = 0
        """How many may still come in this body: each chunk has two."""
        self._last = b""
        """The last letters of headers that go on."""
        self._head = 0
        """How long they are by now."""
        self._held = b""
        """What came behind the headers."""

    @property
    def is_answered(self) -> bool:
        """Whether we work for it now."""
        return self._begun and getattr(self._inner, "_current_request", None) is not None

    # A request, step by step

    def comes_from(self, crowd: str, task: asyncio.Task[Any] | None) -> None:
        """The headers are here. They tell who asks by way of a proxy. `task` is ended if they go before their turn."""
        self._task = task
        if self in self._guard.open:
            self._guard.open[self] = crowd

    def read_body(self, *, chunked: bool) -> None:
        """From now on its body is read."""
        self._in_body, self._line_ends = True, 2 * CHUNKS if chunked else inf
        self._go_on()

    def arrived(self) -> None:
        """The request is here, as far as we want it. The next one on this connection has its own time."""
        self._stop_timer()
        self._in_body = False
        self._go_on()

    def begins(self) -> None:
        """Its turn has come."""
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

    # Time

    def _start_timer(self, seconds: float) -> None:
        self._timer = asyncio.get_running_loop().call_later(seconds, self.end)

    def _stop_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def end(self) -> None:
        self._guard.open.pop(self, None)
        self._transport.abort()

    # What asyncio calls

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        transport = cast(asyncio.Transport, transport)
        self._guard.make_room()
        self._transport = transport
        self._guard.open[self] = str((transport.get_extra_info("peername") or ("",))[0])
        self._start_timer(self._guard.patience)
        self._inner.connection_made(transport)

    def get_buffer(self, sizehint: int) -> memoryview:
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        self._take(bytes(self._buffer[:nbytes]))

    def eof_received(self) -> bool | None:
        return self._inner.eof_received()

    def connection_lost(self, exc: Exception | None) -> None:
        self._stop_timer()
        self._guard.open.pop(self, None)
        if self._task is not None and not self._begun:
            self._task.cancel()
        self._inner.connection_lost(exc)

    def pause_writing(self) -> None:
        self._stop_timer()
        self._start_timer(SENDING)
        self._inner.pause_writing()

    def resume_writing(self) -> None:
        self._stop_timer()
        self._inner.resume_writing()


def connection(transport: Any) -> Guarded | None:
    """None: whoever asked is gone."""
    protocol = transport.get_protocol() if transport is not None else None
    return protocol if isinstance(protocol, Guarded) else None
