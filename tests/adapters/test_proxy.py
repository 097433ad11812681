"""Tests that every outgoing connection honours HTTPS_PROXY."""

import asyncio
import socket
from collections.abc import AsyncIterator
from typing import Any

import pytest

from adapters.common.proxy import find_proxy
from adapters.discord.platform import DiscordPlatform
from adapters.slack.platform import SlackPlatform
from adapters.slack.responses import PrivateResponder
from adapters.slack.workspaces import WorkspaceRegistry
from adapters.web.routes.oidc import check_provider
from adapters.webhooks.alerts import send_alert
from adapters.webhooks.gateway import WebhookGateway
from bot.addresses import ChannelRef
from bot.contracts.interactions import MessageContent, UserLocale
from bot.contracts.webhooks import WebhookRequest
from bot.errors import GatewayError
from bot.settings import Settings
from bot.system import SystemClock
from tests.support.chat.parsing import SIGNATURES

Tunnels = dict[str, bytes]


@pytest.fixture
async def tunnels(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Tunnels]:
    """The start of the TLS handshake for each destination of a proxy that forwards nothing."""
    handshakes: Tunnels = {}

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        _method, destination, *_ = (await reader.readuntil(b"\r\n\r\n")).decode().split()
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        handshakes[destination] = await reader.read(4096)
        writer.write(b"This is not TLS.")
        writer.close()

    async with await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        for name in ("https_proxy", "no_proxy"):
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv("HTTPS_PROXY", f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}")
        monkeypatch.setenv("NO_PROXY", ".inside.invalid")
        yield handshakes


async def test_only_outside_hosts_use_the_proxy(tunnels: Tunnels) -> None:
    assert find_proxy("wss://outside.invalid/link")
    assert find_proxy("https://chat.inside.invalid/") is None
    assert find_proxy("https://localhost:8321/") is None


@pytest.mark.logs_errors("slack_refused")
async def test_clients_connect_through_the_proxy(tunnels: Tunnels) -> None:
    environment: dict[str, Any] = {
        "DISCORD_TOKEN": "token",
        "CONVENOR_DISCORD_API_URL": "https://discord.invalid",
        "SLACK_BOT_TOKEN": "xoxb-token",
        "CONVENOR_SLACK_API_URL": "https://slack.invalid",
        "CONVENOR_OIDC_ISSUER": "https://oidc.invalid",
        "CONVENOR_OIDC_CLIENT_ID": "convenor",
        "CONVENOR_OIDC_CLIENT_SECRET": "secret",
        "CONVENOR_SECRET_KEY": "a-long-random-text-of-forty-characters",
        "CONVENOR_WEB_URL": "https://convenor.invalid",
    }
    settings = Settings(**environment)
    await DiscordPlatform[Any](settings, SIGNATURES, SystemClock()).check(())
    await SlackPlatform(settings, SIGNATURES, SystemClock()).check(())
    assert settings.oidc_provider is not None
    await check_provider(settings.oidc_provider)
    workspaces = WorkspaceRegistry(None, None)
    await PrivateResponder(workspaces).send_not_installed_notice("https://response.invalid/1")
    await workspaces.close()
    with pytest.raises(OSError, match="CONVENOR_ALERT_URL"):
        await send_alert("https://alerts.invalid/1", "Test")
    assert list(tunnels) == [f"{host}.invalid:443" for host in ("discord", "slack", "oidc", "response", "alerts")]


@pytest.mark.parametrize(("address", "destinations"), [("93.184.216.34", ["93.184.216.34:443"]), ("10.0.0.5", [])])
async def test_proxy_gets_only_the_checked_address_of_a_webhook(
    tunnels: Tunnels, monkeypatch: pytest.MonkeyPatch, address: str, destinations: list[str]
) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (address, 0))])
    request = WebhookRequest(url="https://hooks.invalid/1", secret="whsec_AAAA", body="{}", occurred_at=None)
    with pytest.raises(GatewayError, match="Client" if destinations else "address not allowed"):
        await WebhookGateway((), SystemClock()).post(
            ChannelRef("webhook", "", "1"), MessageContent((), UserLocale(), webhook=request)
        )
    assert list(tunnels) == destinations
    assert all(b"hooks.invalid" in handshake for handshake in tunnels.values()), "TLS still verifies the name"
