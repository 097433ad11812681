"""Connection limits and timeouts keep the server available during a flood."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import suppress

import pytest

from adapters.web.http.connection_limits import ConnectionLimiter
from adapters.web.http.server import HttpServer
from tests.support.harness import TIMEOUT_SECONDS
from tests.support.program import get_free_port

MAX_CONNECTIONS = 100


@pytest.fixture
async def server() -> AsyncIterator[HttpServer]:
    server = HttpServer(
        "127.0.0.1", get_free_port(), request_timeout_seconds=0.3, max_connections=MAX_CONNECTIONS
    )
    assert await server.start()
    yield server
    await server.stop()


async def is_healthy(server: HttpServer) -> bool:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
    response = await reader.read()
    writer.close()
    return response.startswith(b"HTTP/1.1 200")


async def test_idle_connections_time_out(server: HttpServer) -> None:
    silent = [await asyncio.open_connection(server.host, server.port) for _ in range(MAX_CONNECTIONS + 20)]
    ended = await asyncio.gather(*(reader.read() for reader, _ in silent), return_exceptions=True)
    assert all(not response or isinstance(response, ConnectionError) for response in ended)
    for _, writer in silent:
        writer.close()


@pytest.mark.slow
async def test_request_is_served_during_flood_of_idle_connections() -> None:
    server = HttpServer(
        "127.0.0.1", get_free_port(), request_timeout_seconds=600, max_connections=MAX_CONNECTIONS
    )
    assert await server.start()
    flood = [
        asyncio.create_task(asyncio.open_connection(server.host, server.port))
        for _ in range(2 * MAX_CONNECTIONS)
    ]
    await asyncio.wait(flood)
    assert await asyncio.wait_for(is_healthy(server), TIMEOUT_SECONDS)
    for silent in flood:
        silent.result()[1].close()
    await server.stop()


@pytest.mark.parametrize(
    "prefix",
    ["GET /healthz HTTP/1.1\r\nX-Slow: ", "POST /healthz HTTP/1.1\r\nHost: x\r\nContent-Length: 999\r\n\r\n"],
)
async def test_slow_request_is_disconnected(prefix: str, server: HttpServer) -> None:
    """The client sends its headers or its body one byte at a time."""
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(prefix.encode())
    response = None
    for _ in range(100):
        writer.write(b"x")
        try:
            response = await asyncio.wait_for(reader.read(), 0.02)
            break
        except TimeoutError:
            continue
        except ConnectionError:
            response = b""
            break
    assert response == b"", "it was not cut off"
    assert await is_healthy(server)
    writer.close()


async def test_oversized_headers_are_disconnected(server: HttpServer) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\n" + b"X-Long: %s\r\n" % (b"a" * 8000) * 9)
    with suppress(ConnectionError):
        assert await reader.read() == b""
    assert await is_healthy(server)
    writer.close()


class FakeTransport(asyncio.Transport):
    """A transport with a given peer address, which records whether it was aborted."""

    def __init__(self, address: str) -> None:
        super().__init__({"peername": (address, 1)})
        self.aborted = False

    def abort(self) -> None:
        self.aborted = True

    def resume_reading(self) -> None:
        """Do nothing, since this transport receives no data."""


async def test_address_with_most_connections_is_evicted_first() -> None:
    """New connections are never rejected, because a whole workshop may share one address."""
    limiter = ConnectionLimiter(asyncio.Protocol, 600, MAX_CONNECTIONS)

    def connect(address: str, times: int = 1) -> list[FakeTransport]:
        connections = [FakeTransport(address) for _ in range(times)]
        for connection in connections:
            limiter().connection_made(connection)
        return connections

    first, crowd = connect("198.51.100.8"), connect("198.51.100.7", MAX_CONNECTIONS - 1)
    assert not any(connection.aborted for connection in (*first, *crowd))
    late = connect("198.51.100.9", 5)
    assert not any(connection.aborted for connection in (*first, *late))
    assert [connection.aborted for connection in crowd] == [True] * 5 + [False] * (MAX_CONNECTIONS - 6), (
        "the oldest of them"
    )
    for connection in limiter.queue_keys_by_connection:
        connection.finish_reading()


class BusyProtocol(asyncio.Protocol):
    """A protocol that looks like aiohttp's while it is handling a request."""

    _current_request = "GET /"


async def test_busy_connections_are_evicted_when_none_is_idle() -> None:
    """This happens when all requests are waiting for an unresponsive mail server."""
    limiter = ConnectionLimiter(BusyProtocol, 600, MAX_CONNECTIONS)
    crowd, late = (
        [FakeTransport("198.51.100.7") for _ in range(MAX_CONNECTIONS)],
        FakeTransport("198.51.100.9"),
    )
    for connection in (*crowd, late):
        guarded = limiter()
        guarded.connection_made(connection)
        guarded.record_request_left_queue()
    assert (crowd[0].aborted, crowd[1].aborted, late.aborted) == (True, False, False)
    for still_open in limiter.queue_keys_by_connection:
        still_open.finish_reading()
