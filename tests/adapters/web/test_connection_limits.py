"""Connection limits and timeouts keep the server available during a flood."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import suppress

import pytest

from adapters.web.http.connection_limits import ConnectionLimiter
from adapters.web.http.server import Server
from tests.support.harness import PATIENCE
from tests.support.program import free_port

MOST = 100


@pytest.fixture
async def server() -> AsyncIterator[Server]:
    server = Server("127.0.0.1", free_port(), patience=0.3, most=MOST)
    assert await server.start()
    yield server
    await server.stop()


async def healthy(server: Server) -> bool:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
    response = await reader.read()
    writer.close()
    return response.startswith(b"HTTP/1.1 200")


async def test_silent_connections_end_by_themselves(server: Server) -> None:
    silent = [await asyncio.open_connection(server.host, server.port) for _ in range(MOST + 20)]
    ended = await asyncio.gather(*(reader.read() for reader, _ in silent), return_exceptions=True)
    assert all(not response or isinstance(response, ConnectionError) for response in ended)
    for _, writer in silent:
        writer.close()


async def test_who_asks_is_answered_beside_a_flood_of_silent_connections() -> None:
    server = Server("127.0.0.1", free_port(), patience=600, most=MOST)
    assert await server.start()
    flood = [asyncio.create_task(asyncio.open_connection(server.host, server.port)) for _ in range(2 * MOST)]
    await asyncio.wait(flood)
    assert await asyncio.wait_for(healthy(server), PATIENCE)
    for silent in flood:
        silent.result()[1].close()
    await server.stop()


@pytest.mark.parametrize(
    "prefix",
    ["GET /healthz HTTP/1.1\r\nX-Slow: ", "POST /healthz HTTP/1.1\r\nHost: x\r\nContent-Length: 999\r\n\r\n"],
)
async def test_a_request_that_drips_in_is_cut_off(prefix: str, server: Server) -> None:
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
    assert await healthy(server)
    writer.close()


async def test_headers_without_end_are_cut_off(server: Server) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\n" + b"X-Long: %s\r\n" % (b"a" * 8000) * 9)
    with suppress(ConnectionError):
        assert await reader.read() == b""
    assert await healthy(server)
    writer.close()


class Connection(asyncio.Transport):
    """A transport with a given peer address, which records whether it was aborted."""

    def __init__(self, address: str) -> None:
        super().__init__({"peername": (address, 1)})
        self.ended = False

    def abort(self) -> None:
        self.ended = True

    def resume_reading(self) -> None:
        """Do nothing, since this transport receives no data."""


async def test_who_has_the_most_connections_makes_room() -> None:
    """New connections are never rejected, because a whole workshop may share one address."""
    limiter = ConnectionLimiter(asyncio.Protocol, 600, MOST)

    def connect(address: str, times: int = 1) -> list[Connection]:
        connections = [Connection(address) for _ in range(times)]
        for connection in connections:
            limiter().connection_made(connection)
        return connections

    first, crowd = connect("198.51.100.8"), connect("198.51.100.7", MOST - 1)
    assert not any(connection.ended for connection in (*first, *crowd))
    late = connect("198.51.100.9", 5)
    assert not any(connection.ended for connection in (*first, *late))
    assert [connection.ended for connection in crowd] == [True] * 5 + [False] * (MOST - 6), (
        "the oldest of them"
    )
    for connection in limiter.open:
        connection.arrived()


class Busy(asyncio.Protocol):
    """A protocol that looks like aiohttp's while it is handling a request."""

    _current_request = "GET /"


async def test_who_keeps_us_busy_on_all_connections_makes_room() -> None:
    """This happens when all requests are waiting for an unresponsive mail server."""
    limiter = ConnectionLimiter(Busy, 600, MOST)
    crowd, late = [Connection("198.51.100.7") for _ in range(MOST)], Connection("198.51.100.9")
    for connection in (*crowd, late):
        guarded = limiter()
        guarded.connection_made(connection)
        guarded.begins()
    assert (crowd[0].ended, crowd[1].ended, late.ended) == (True, False, False)
    for still_open in limiter.open:
        still_open.arrived()
