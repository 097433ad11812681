"""Public pages beside an empty handler of aiohttp that sends as much, for a client of aiohttp: kept in memory, asked
of the engine, and to 32 readers at once."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

from aiohttp import ClientSession, web

from adapters.web.http.server import Server
from adapters.web.routes.public import Pages
from tests.bench.measure import ROUNDS, Measure, rate
from tests.support.harness import World
from tests.support.program import free_port
from tests.support.scenarios.public_group import tell

PAGE = "/harmattan/D-1"
READS, READERS = 200, 32
Rates = dict[str, list[float]]


def run() -> Iterator[Measure]:
    found = asyncio.run(_measured())
    yield rate("web.page_kept", "pages/s", found["kept"], found["empty"])
    yield rate("web.page_asked", "pages/s", found["asked"], found["empty"])
    yield rate("web.pages_32", "pages/s", found["kept, 32"], found["empty, 32"])


async def _measured() -> Rates:
    rates: Rates = {}
    with TemporaryDirectory() as folder:
        world = World(f"sqlite:///{Path(folder) / 'convenor.db'}")
        await world.stage.open()
        await tell(world)
        ours = Server("127.0.0.1", free_port())
        kept, asked = Pages(world.app.engine, ""), Pages(world.app.engine, "", kept=0)
        await ours.start()
        ours.serve("GET", "/*", kept.answer)
        ours.serve("GET", "/harmattan/P-2", asked.answer)
        floor, port = await _empty(await _read(ours.port, [PAGE, "/harmattan/P-2"]))
        for _ in range(ROUNDS):
            rates.setdefault("empty", []).append(await _rate(port, [PAGE] * READS))
            rates.setdefault("kept", []).append(await _rate(ours.port, [PAGE] * READS))
            rates.setdefault("asked", []).append(await _rate(ours.port, ["/harmattan/P-2"] * READS))
            rates.setdefault("empty, 32", []).append(await _rate(port, [PAGE] * READS, READERS))
            rates.setdefault("kept, 32", []).append(await _rate(ours.port, [PAGE] * READS, READERS))
        await floor.cleanup()
        await ours.stop()
        await world.stage.close()
    return rates


async def _empty(length: int) -> tuple[web.AppRunner, int]:
    """A server that does nothing but send so many bytes, and its port."""
    body = b"x" * length

    async def answer(request: web.Request) -> web.Response:
        return web.Response(body=body, content_type="text/html")

    app = web.Application()
    app.router.add_get("/{path:.*}", answer)
    runner = web.AppRunner(app, access_log=None)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    return runner, runner.addresses[0][1]


async def _rate(port: int, paths: list[str], readers: int = 1) -> float:
    """Pages in a second of the processor, for so many readers that each read them all."""
    start = time.process_time()
    await asyncio.gather(*(_read(port, paths) for _ in range(readers)))
    return readers * len(paths) / (time.process_time() - start)


async def _read(port: int, paths: list[str]) -> int:
    """One after the other on one connection. Returns how long the last one was."""
    length = 0
    async with ClientSession(f"http://127.0.0.1:{port}", headers={"Accept-Encoding": "identity"}) as session:
        for path in paths:
            async with session.get(path) as answer:
                assert answer.status == 200, path
                length = len(await answer.read())
    return length
