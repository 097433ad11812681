"""Delivery of operator alerts to a webhook."""

import pytest
from aiohttp import web

from adapters.webhooks.alerts import send_alert
from tests.support.processes.program import get_free_port


async def test_alert_is_posted_and_error_does_not_reveal_url() -> None:
    received: list[object] = []

    async def handle(request: web.Request) -> web.Response:
        received.append(await request.json())
        return web.Response(status=200 if len(received) == 1 else 404)

    app, port = web.Application(), get_free_port()
    app.router.add_post("/hook/secret", handle)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port).start()
    await send_alert(f"http://127.0.0.1:{port}/hook/secret", "Slack is away.")
    assert received == [{"text": "Slack is away."}]
    with pytest.raises(OSError, match="does not take it") as error:
        await send_alert(f"http://127.0.0.1:{port}/hook/secret", "Slack is away.")
    assert "secret" not in str(error.value)
    await runner.cleanup()
