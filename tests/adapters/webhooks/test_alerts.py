"""Delivery of operator alerts to a webhook."""

from __future__ import annotations

import pytest
from aiohttp import web

from adapters.webhooks.alerts import alert
from tests.support.program import free_port


async def test_an_alert_arrives_and_a_refusal_does_not_tell_the_address() -> None:
    received: list[object] = []

    async def handle(request: web.Request) -> web.Response:
        received.append(await request.json())
        return web.Response(status=200 if len(received) == 1 else 404)

    app, port = web.Application(), free_port()
    app.router.add_post("/hook/secret", handle)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port).start()
    await alert(f"http://127.0.0.1:{port}/hook/secret", "Slack is away.")
    assert received == [{"text": "Slack is away."}]
    with pytest.raises(OSError, match="does not take it") as error:
        await alert(f"http://127.0.0.1:{port}/hook/secret", "Slack is away.")
    assert "secret" not in str(error.value)
    await runner.cleanup()
