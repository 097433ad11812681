"""Clock correction from the Date header of HTTP responses."""

from datetime import UTC, datetime
from email.utils import format_datetime

from aiohttp import ClientSession, TraceConfig, web

from adapters.common.clock_skew import add_clock_skew_tracing
from bot.system import SystemClock

NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)


async def test_date_header_corrects_clock_and_invalid_date_is_ignored() -> None:
    clock = SystemClock(lambda: 0.0, lambda: 1000.0)
    dates = [format_datetime(NOON, usegmt=True), "yesterday"]

    async def handle(request: web.Request) -> web.Response:
        return web.Response(headers={"Date": dates.pop(0)})

    app = web.Application()
    app.router.add_get("/", handle)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    host, port = runner.addresses[0]
    async with ClientSession(trace_configs=[add_clock_skew_tracing(TraceConfig(), clock)]) as session:
        while dates:
            async with session.get(f"http://{host}:{port}/"):
                assert clock.now() == NOON
    await runner.cleanup()
