"""Tests for the Socket Mode watchdog and reconnection backoff."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from types import SimpleNamespace

import pytest

from adapters.slack.socket_mode import Socket
from tests.adapters.slack.fake_server import APP_TOKEN, PATIENCE, Loopback
from tests.adapters.slack.harness import Rig
from tests.adapters.slack.users import by_socket, member


async def test_dead_connection_is_replaced(slack: Loopback, rig: Rig) -> None:
    socket = Socket(rig.listening.app, rig.workspaces.client_of(None), APP_TOKEN, pause=0.02)
    assert await socket.trouble() == "not connected"
    await socket.open()
    assert await socket.trouble() == ""
    # Disable the SDK's own reconnection, as in reports of bots that stopped receiving events.
    connection = socket._link
    assert connection is not None
    connection.auto_reconnect_enabled = False
    for task in (connection.current_session_monitor, connection.message_receiver):
        assert task is not None
        task.cancel()
    assert connection.current_session is not None
    await connection.current_session.close()
    assert await socket.trouble() == "not connected"
    watchdog = asyncio.create_task(socket.watch())
    connections = slack.links
    await slack.until(lambda: slack.links > connections, "a new connection")
    ana = member(slack, by_socket(slack), "ana")
    assert "You are in no group yet." in (await ana.types("me")).text
    watchdog.cancel()
    with suppress(asyncio.CancelledError):
        await watchdog
    await socket.close()


async def test_connection_without_hello_is_replaced(slack: Loopback, rig: Rig) -> None:
    """Slack sends no requests on such a connection, even though it answers pings."""
    client = rig.workspaces.client_of(None)
    socket = Socket(rig.listening.app, client, APP_TOKEN, pause=0.02)
    await socket.open()
    slack.greets = False
    watchdog = asyncio.create_task(socket.watch())
    await slack.sockets[-1].send_json({"type": "disconnect", "reason": "warning", "debug_info": {}})
    await slack.until(lambda: slack.links > 2, "a connection instead of the silent one")
    assert await socket.trouble() == "not connected"
    slack.greets = True
    await slack.sockets[-1].close()
    await asyncio.wait_for(socket._hello.wait(), PATIENCE)
    assert await socket.trouble() == ""
    watchdog.cancel()
    with suppress(asyncio.CancelledError):
        await watchdog
    await socket.close()


async def test_immediate_disconnects_cause_backoff(
    slack: Loopback, rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Slack disconnects immediately if there are too many connections or Socket Mode is disabled."""
    delays: list[float] = []
    enough = asyncio.Event()

    async def record_sleep(seconds: float) -> None:
        delays.append(seconds)
        if len(delays) == 6:
            enough.set()
            await asyncio.Event().wait()

    monkeypatch.setattr(
        "adapters.slack.socket_mode.asyncio", SimpleNamespace(**{**vars(asyncio), "sleep": record_sleep})
    )
    slack.ends_at_once = "too_many_websockets"
    socket = Socket(rig.listening.app, rig.workspaces.client_of(None), APP_TOKEN)
    await socket.open()
    await asyncio.wait_for(enough.wait(), PATIENCE)
    assert delays == [2.0, 4.0, 8.0, 16.0, 20.0, 20.0]
    assert slack.opened == 7, "the first reconnection is immediate"
    await socket.close()
