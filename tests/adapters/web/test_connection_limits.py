"""The server stays available when clients are idle or slow. test_reverse_proxy.py has the timeout for headers."""

import asyncio
import socket
import sys
from collections.abc import AsyncIterator
from contextlib import suppress

import pytest
from fastapi import APIRouter, Depends, Response
from fastapi.responses import StreamingResponse

from adapters.web.http.server import HttpServer
from bot.app.http import create_http_app
from tests.support.harness import TIMEOUT_SECONDS

FLOOD_SIZE = 200
SHORT_TIMEOUT_SECONDS = 0.3
SLOW_BODY_HEAD = b"POST /healthz HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n"
WEBSOCKET_UPGRADE = b"GET /in/secret HTTP/1.1\r\nHost: x\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
HTTP2_SETTINGS = b"\x00\x00\x00\x04\x00\x00\x00\x00\x00"
HTTP2_PING = b"\x00\x00\x08\x06\x00\x00\x00\x00\x00" + b"12345678"


@pytest.fixture
async def server(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[HttpServer]:
    monkeypatch.setattr("adapters.web.http.server.KEEP_ALIVE_SECONDS", SHORT_TIMEOUT_SECONDS)
    app = create_http_app([], body_timeout_seconds=SHORT_TIMEOUT_SECONDS)
    async with HttpServer(app) as server:
        yield server


async def is_healthy(server: HttpServer) -> bool:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
    response = await reader.read()
    writer.close()
    return response.startswith(b"HTTP/1.1 200")


async def test_request_is_served_during_flood_of_idle_connections_and_slow_bodies(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("adapters.web.http.middleware.MAX_CONCURRENT_REQUESTS", 1)
    async with HttpServer(create_http_app([])) as server:
        flood = [await asyncio.open_connection(server.host, server.port) for _ in range(FLOOD_SIZE)]
        for _, writer in flood[::2]:
            writer.write(SLOW_BODY_HEAD)
        assert await asyncio.wait_for(is_healthy(server), TIMEOUT_SECONDS)
        for _, writer in flood:
            writer.close()


async def test_slow_body_is_disconnected(server: HttpServer) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(SLOW_BODY_HEAD)
    response = asyncio.create_task(reader.read())
    for _ in range(200):
        writer.write(b"x")
        if (await asyncio.wait([response], timeout=0.02))[0]:
            break
    assert response.done(), "it was not cut off"
    with suppress(ConnectionError):
        assert response.result()[:12] == b"HTTP/1.1 408"
    assert await is_healthy(server)
    writer.close()


@pytest.mark.parametrize(
    "opening",
    [
        HTTP2_PREFACE + HTTP2_SETTINGS,
        b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n" + HTTP2_PREFACE + HTTP2_SETTINGS,
        WEBSOCKET_UPGRADE + b"\r\n",
    ],
    ids=["HTTP/2", "HTTP/2 after a request", "WebSocket"],
)
async def test_pings_in_another_protocol_do_not_keep_a_connection_open(opening: bytes, server: HttpServer) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(opening)
    response = asyncio.create_task(reader.read())
    for _ in range(200):
        if (await asyncio.wait([response], timeout=0.02))[0]:
            break
        writer.write(HTTP2_PING)
    was_cut_off = response.done()
    writer.close()
    await asyncio.gather(response, return_exceptions=True)
    assert was_cut_off


async def test_offer_to_upgrade_is_ignored(server: HttpServer) -> None:
    """Java's HTTP client offers HTTP/2 by default."""
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n" * 2)
    response = await reader.read()
    writer.close()
    assert response.count(b"HTTP/1.1 200") == 2


async def test_oversized_headers_are_disconnected(server: HttpServer) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(b"GET /healthz HTTP/1.1\r\n" + b"X-Long: %s\r\n" % (b"a" * 8000) * 9)
    with suppress(ConnectionError):
        assert (await reader.read()).startswith(b"HTTP/1.1 400")
    assert await is_healthy(server)
    writer.close()


@pytest.mark.parametrize(
    "request_bytes",
    [
        HTTP2_PREFACE,
        HTTP2_PREFACE + b"\xff" * 100,
        b"GET /in/secret HTTP/1.1\r\nHost: x\r\nUpgrade: h2c\r\n\r\n",
        b"GET /in/secret HTTP/1.1\r\nHost: x\r\nUpgrade: h2c\r\nHTTP2-Settings: \xff!\r\n\r\n",
        WEBSOCKET_UPGRADE + b"\r\n",
        WEBSOCKET_UPGRADE + b"Sec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\nSec-WebSocket-Version: 13\r\n\r\n",
        b"CONNECT x:1 HTTP/1.1\r\nHost: x\r\n\r\n",
        b"POST /in/secret HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nsecret\r\n",
    ],
)
async def test_other_protocols_are_disconnected_and_not_logged(
    request_bytes: bytes, server: HttpServer, caplog: pytest.LogCaptureFixture
) -> None:
    reader, writer = await asyncio.open_connection(server.host, server.port)
    writer.write(request_bytes)
    try:
        with suppress(ConnectionError):
            await asyncio.wait_for(reader.read(), TIMEOUT_SECONDS)
    finally:
        writer.close()
    assert await is_healthy(server)
    assert not caplog.records


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has TCP_USER_TIMEOUT")
async def test_client_that_does_not_read_is_disconnected_and_holds_up_nobody() -> None:
    router, started, ended = APIRouter(), asyncio.Event(), asyncio.Event()

    async def generate() -> AsyncIterator[bytes]:
        started.set()
        for _ in range(1000):
            yield b"a" * 65536

    async def record_end() -> AsyncIterator[None]:
        try:
            yield
        finally:
            ended.set()

    @router.get("/download", dependencies=[Depends(record_end)])
    async def download() -> Response:
        return StreamingResponse(generate())

    async with HttpServer(create_http_app([router]), write_timeout_seconds=1) as server:
        with socket.create_connection((server.host, server.port)) as client:
            client.sendall(b"GET /download HTTP/1.1\r\nHost: x\r\n\r\n")
            await started.wait()
            assert await is_healthy(server)
            assert not ended.is_set()
            await asyncio.wait_for(ended.wait(), TIMEOUT_SECONDS)
