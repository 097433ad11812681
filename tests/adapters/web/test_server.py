"""Responses of the HTTP server while it starts, and behind HTTPS."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from pathlib import Path

import pytest
from aiohttp import ClientConnectionError, ClientSession

from adapters.web.http.server import HttpServer
from tests.support.harness import TIMEOUT_SECONDS
from tests.support.program import get_free_port, start_piped_program
from tests.support.site import SECRET


async def test_unknown_paths_get_503_until_all_routes_are_added() -> None:
    server = HttpServer("127.0.0.1", get_free_port(), is_starting=True)
    assert await server.start()
    async with ClientSession(f"http://127.0.0.1:{server.port}") as http:
        async with http.post("/api/commands") as response:
            assert (response.status, response.headers["Retry-After"]) == (503, "5")
        for path, status in (("/healthz", 200), ("/readyz", 503)):
            async with http.get(path) as response:
                assert response.status == status
        server.mark_startup_complete()
        async with http.post("/api/commands") as response:
            assert response.status == 404
    await server.stop()


@pytest.mark.parametrize(("scheme", "hsts"), [("https", "max-age=31536000"), ("http", None)])
async def test_api_never_returns_404_during_startup_and_https_sets_hsts(
    scheme: str, hsts: str | None, tmp_path: Path
) -> None:
    port, statuses = get_free_port(), list[int]()
    with start_piped_program(
        "run",
        folder=tmp_path,
        CONVENOR_WEB_PORT=str(port),
        CONVENOR_SECRET_KEY=SECRET,
        CONVENOR_WEB_URL=f"{scheme}://127.0.0.1:{port}",
        CONVENOR_SMTP_URL=f"smtp://127.0.0.1:{get_free_port()}",
        CONVENOR_MAIL_FROM="bot@example.org",
    ):
        async with ClientSession(f"http://127.0.0.1:{port}") as http, asyncio.timeout(TIMEOUT_SECONDS):
            while statuses[-1:] in ([], [503]):
                with suppress(ClientConnectionError):
                    async with http.post("/api/commands") as response:
                        statuses.append(response.status)
            assert statuses[-1] == 401
            for method, path in (("GET", "/"), ("GET", "/readyz"), ("PUT", "/in"), ("GET", "/no/such/page")):
                async with http.request(method, path) as response:
                    assert response.headers.get("Strict-Transport-Security") == hsts, path
