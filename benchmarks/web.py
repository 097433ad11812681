"""Public page throughput (cached, uncached and with 32 clients), against an empty aiohttp handler."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

from aiohttp import ClientSession, web

from adapters.web.services.pages import PublicPages
from benchmarks.measure import ROUNDS, Measurement, compare_rates
from tests.support.harness import World
from tests.support.scenarios.public_group import populate_public_group
from tests.support.web.site import make_page_server

PAGE = "/harmattan/D-1"
READS, READERS = 200, 32
Rates = dict[str, list[float]]


def run_benchmark() -> Iterator[Measurement]:
    results = asyncio.run(_measure_pages())
    yield compare_rates("web.page_kept", "pages/s", results["kept"], results["empty"])
    yield compare_rates("web.page_asked", "pages/s", results["asked"], results["empty"])
    yield compare_rates("web.pages_32", "pages/s", results["kept, 32"], results["empty, 32"])


async def _measure_pages() -> Rates:
    rates: Rates = {}
    with TemporaryDirectory() as folder:
        world = World(f"sqlite:///{Path(folder) / 'convenor.db'}")
        await world.simulation.open()
        await populate_public_group(world)
        cached, uncached = (
            PublicPages(world.app.engine, ""),
            PublicPages(world.app.engine, "", cache_seconds=0),
        )
        server = make_page_server(cached)
        uncached_server = make_page_server(uncached)
        server.start()
        uncached_server.start()
        baseline, port = await _start_baseline_server(await _fetch_pages(server.port, [PAGE, "/harmattan/P-2"]))
        for _ in range(ROUNDS):
            rates.setdefault("empty", []).append(await _measure_rate(port, [PAGE] * READS))
            rates.setdefault("kept", []).append(await _measure_rate(server.port, [PAGE] * READS))
            rates.setdefault("asked", []).append(await _measure_rate(uncached_server.port, ["/harmattan/P-2"] * READS))
            rates.setdefault("empty, 32", []).append(await _measure_rate(port, [PAGE] * READS, READERS))
            rates.setdefault("kept, 32", []).append(await _measure_rate(server.port, [PAGE] * READS, READERS))
        await baseline.cleanup()
        await server.stop()
        await uncached_server.stop()
        await world.simulation.close()
    return rates


async def _start_baseline_server(length: int) -> tuple[web.AppRunner, int]:
    """Start a server that only sends `length` bytes, and return its runner and port."""
    body = b"x" * length

    async def handle(request: web.Request) -> web.Response:
        return web.Response(body=body, content_type="text/html")

    app = web.Application()
    app.router.add_get("/{path:.*}", handle)
    runner = web.AppRunner(app, access_log=None)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    return runner, runner.addresses[0][1]


async def _measure_rate(port: int, paths: list[str], clients: int = 1) -> float:
    """Return the pages served per CPU second when each client fetches all the paths."""
    start = time.process_time()
    await asyncio.gather(*(_fetch_pages(port, paths) for _ in range(clients)))
    return clients * len(paths) / (time.process_time() - start)


async def _fetch_pages(port: int, paths: list[str]) -> int:
    """Fetch the paths in order on one connection, and return the length of the last body."""
    length = 0
    async with ClientSession(f"http://127.0.0.1:{port}", headers={"Accept-Encoding": "identity"}) as session:
        for path in paths:
            async with session.get(path) as response:
                assert response.status == 200, path
                length = len(await response.read())
    return length
