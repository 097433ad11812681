"""A flood of connections shuts nobody out."""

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
"""Connections."""


@pytest.fixture
async def server() -> AsyncIterator[Server]:
    server = Server("127.0.0.1", free_port(), patience=0.3, most=MOST)
    assert await server.start()
    yield server
    await server.stop()


async def healthy(server: Server) -> bool:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
    said = await reader.read()
    writer.close()
    return said.startswith(b"HTTP/1.1 200")


async def test_silent_connections_end_by_themselves(server: Server) -> None:
    silent = [await asyncio.open_connection(server.host, server.port) for _ in range(MOST + 20)]
    ended = await asyncio.gather(*(reader.read() for reader, _ in silent), return_exceptions=True)
    assert all(not said or isinstance(said, ConnectionError) for said in ended)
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
    "begins",
    ["GET /healthz HTTP/1.1\r\nX-Slow: ", "POST /healthz HTTP/1.1\r\nHost: x\r\nContent-Length: 999\r\n\r\n"],
)
async def test_a_request_that_drips_in_is_cut_off(begins: str, server: Server) -> None:
    """Byte by byte, in its headers or in its body."""
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(begins.encode())
    said = None
    for _ in range(100):
        writer.write(b"x")
        try:
            said = await asyncio.wait_for(reader.read(), 0.02)
            break
        except TimeoutError:
            continue
        except ConnectionError:
            said = b""
            break
    assert said == b"", "it was not cut off"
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
    """From an address."""

    def __init__(self, address: str) -> None:
        super().__init__({"peername": (address, 1)})
        self.ended = False

    def abort(self) -> None:
        self.ended = True

    def resume_reading(self) -> None:
        """Nobody sends anything on it."""


async def test_who_has_the_most_connections_makes_room() -> None:
    """Nobody is refused: a whole workshop may share an address."""
    guard = ConnectionLimiter(asyncio.Protocol, 600, MOST)

    def come(address: str, times: int = 1) -> list[Connection]:
        come = [Connection(address) for _ in range(times)]
        for each in come:
            guard().connection_made(each)
        return come

    first, crowd = come("198.51.100.8"), come("198.51.100.7", MOST - 1)
    assert not any(each.ended for each in (*first, *crowd))
    late = come("198.51.100.9", 5)
    assert not any(each.ended for each in (*first, *late))
    assert [each.ended for each in crowd] == [True] * 5 + [False] * (MOST - 6), "the oldest of them"
    for each in guard.open:
        each.arrived()


class Busy(asyncio.Protocol):
    """As aiohttp's own one while it answers."""

    _current_request = "GET /"


async def test_who_keeps_us_busy_on_all_connections_makes_room() -> None:
    """As when they all wait for a mail server that does not answer."""
    guard = ConnectionLimiter(Busy, 600, MOST)
    crowd, late = [Connection("198.51.100.7") for _ in range(MOST)], Connection("198.51.100.9")
    for each in (*crowd, late):
        guarded = guard()
        guarded.connection_made(each)
        guarded.begins()
    assert (crowd[0].ended, crowd[1].ended, late.ended) == (True, False, False)
    for still_open in guard.open:
        still_open.arrived()
