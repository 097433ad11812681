"""Tests of Discord's configuration checks, command sync and reconnection."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from adapters.discord.command_diff import differences
from adapters.discord.platform import DiscordPlatform
from bot.addresses import ChannelRef
from bot.app.bootstrap import build
from bot.engine.platform import Services
from bot.settings import Settings
from bot.system import OffsetClock
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Discord, Fault
from tests.adapters.discord.harness import Kept
from tests.adapters.discord.test_payload import DECLARED
from tests.adapters.discord.users import Somebody
from tests.support.parsing import SPECS
from tests.support.program import convenor


@pytest.fixture
async def discord() -> AsyncIterator[Discord]:
    server = Discord()
    await server.start()
    yield server
    await server.stop()
    assert server.wrong == []


def platform(discord: Discord, **more: str) -> DiscordPlatform[Any]:
    environment: dict[str, Any] = {
        "DISCORD_TOKEN": discord.token,
        "CONVENOR_DISCORD_API_URL": discord.base,
        "CONVENOR_DISCORD_GATEWAY_URL": f"ws://127.0.0.1:{discord.port}/gateway",
        **more,
    }
    return DiscordPlatform(Settings(**environment), SPECS, OffsetClock(), pauses=(0.05, 1.0))


async def found(discord: Discord, *homes: ChannelRef, **more: str) -> str:
    """Run the platform's checks and return the results as text."""
    results = await platform(discord, **more).check(homes)
    return "\n".join(f"{result.about}: {result.found} {result.mend}" for result in results)


# Configuration checks


async def test_a_token_that_discord_refuses(discord: Discord) -> None:
    report = await found(discord, DISCORD_TOKEN="not-the-token")
    assert "Discord refuses DISCORD_TOKEN" in report
    assert "discord.com/developers" in report
    assert "not-the-token" not in report


async def test_a_discord_that_cannot_be_reached(discord: Discord) -> None:
    report = await found(discord, CONVENOR_DISCORD_API_URL="http://127.0.0.1:1")
    assert "Discord cannot be reached" in report


async def test_commands_that_discord_was_not_told_of_yet(discord: Discord) -> None:
    report = await found(discord)
    assert "the token is that of convenor" in report
    assert f"client_id={payloads.APP}" in report
    assert "it does not know Make action, action" in report
    assert "convenor run" in report


async def test_commands_that_are_as_they_should_be(discord: Discord) -> None:
    discord.commands = [payloads.command(command, number) for number, command in enumerate(DECLARED.payload)]
    for command in discord.commands:  # Discord omits empty and default values.
        for option in command.get("options", []):
            for name in ("required", "options"):
                if not option.get(name):
                    option.pop(name, None)
    assert "it knows all of ours" in await found(discord)


async def test_commands_that_differ(discord: Discord) -> None:
    registered = {command["name"]: payloads.command(command, 1) for command in DECLARED.payload}
    del registered["remind"]
    registered["poll"] = {**registered["poll"], "description": "What it said before."}
    registered["tea"] = {**registered["inbox"], "name": "tea"}
    discord.commands = list(registered.values())
    report = await found(discord)
    assert (
        "it does not know remind; it knows tea, which we do not have; it knows other forms of poll" in report
    )


@pytest.mark.parametrize(
    ("endpoint_url", "overrides", "expected"),
    [
        (None, {}, ""),
        ("https://tea.example/x", {}, "Remove Interactions Endpoint URL"),
        (
            None,
            {"DISCORD_PUBLIC_KEY": "0" * 64},
            "set Interactions Endpoint URL to https://…/discord/interactions,",
        ),
        ("https://tea.example/x", {"DISCORD_PUBLIC_KEY": "1" * 64}, "it is not that of this application"),
        (
            "https://tea.example/x",
            {"DISCORD_PUBLIC_KEY": "0" * 64, "CONVENOR_WEB_URL": "https://tea.example"},
            "sends them to https://tea.example/x, and not to https://tea.example/discord/interactions",
        ),
        (
            "https://tea.example/x",
            {"DISCORD_PUBLIC_KEY": "0" * 64},
            "Discord sends them to https://tea.example/x",
        ),
    ],
)
async def test_where_interactions_are_sent(
    discord: Discord, endpoint_url: str | None, overrides: dict[str, str], expected: str
) -> None:
    discord.application["interactions_endpoint_url"] = endpoint_url
    report = await found(discord, **overrides)
    assert expected in report
    assert ("interactions" in report) is (bool(overrides) or endpoint_url is not None)


def test_what_makes_a_difference() -> None:
    local = {"type": 1, "name": "me", "description": "Me", "contexts": [0, 1], "options": []}
    registered = {"id": "1", "name": "me", "type": 1, "description": "Me", "contexts": [1, 0], "nsfw": False}
    assert differences([local], [registered]) == ""
    for changed in (
        {"description": "You"},
        {"contexts": [0]},
        {"default_member_permissions": "0"},
        {"options": [{"type": 3, "name": "x", "description": "x"}]},
    ):
        assert differences([local], [{**registered, **changed}]) == "it knows other forms of me"
    menu = {"type": 2, "name": "me"}
    assert differences([local], [menu]) == "it does not know me; it knows me, which we do not have"


async def test_convenor_check_says_it(discord: Discord, tmp_path: Path) -> None:
    environment = {"DISCORD_TOKEN": "wrong", "CONVENOR_DISCORD_API_URL": discord.base}
    checked = await asyncio.to_thread(convenor, "check", folder=tmp_path, **environment)
    assert checked.returncode != 0
    assert "Discord refuses DISCORD_TOKEN" in checked.stdout + checked.stderr
    assert "Traceback" not in checked.stderr


# Connections


async def lives(discord: Discord, url: str, connections: int, told: int = 1, **more: str) -> None:
    """Run the bot, and wait for this many connections, a response and this many command syncs."""
    discord_platform = platform(discord, **more)
    app = build(url, {"discord": discord_platform.gateway}, clock=OffsetClock())
    await app.serve()
    services = Services(engine=app.engine, vault=Kept(), clock=OffsetClock(), serve=_nowhere)
    task = asyncio.create_task(discord_platform.run(services))
    try:
        connected = asyncio.create_task(
            discord.until(lambda: discord.identified + discord.resumed >= connections)
        )
        await asyncio.wait({connected, task}, return_when=asyncio.FIRST_COMPLETED)
        if task.done():
            connected.cancel()
            await task
        await connected
        ana = Somebody(discord, "ana", "700000000000000001", administrator=True)
        assert "Tea is ready." in (await ana.uses("group create", name="Tea")).text
        sync_request = "PUT", f"/applications/{payloads.APP}/commands"
        await discord.until(
            lambda: (
                [(request.method, request.path) for request in discord.requests].count(sync_request) == told
            )
        )
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task
        await app.close()


def _nowhere(method: str, path: str, serve: Any) -> None:
    raise AssertionError("no HTTP route is expected in gateway mode")


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        (4004, "Copy it again"),
        (4011, "how many connections it needs"),
        (4012, "Update Convenor"),
        (4014, "Update Convenor"),
    ],
)
async def test_a_connection_that_discord_ends_until_something_is_done(
    discord: Discord, story_url: str, code: int, expected: str
) -> None:
    app = build(story_url, {}, clock=OffsetClock())
    readiness_checks: dict[str, Callable[[], Awaitable[str]]] = {}
    services = Services(
        engine=app.engine,
        vault=Kept(),
        clock=OffsetClock(),
        serve=_nowhere,
        report=readiness_checks.__setitem__,
    )
    discord.refuses = code
    running = asyncio.create_task(platform(discord).run(services))
    await discord.until(lambda: discord.refused > 1 or running.done())
    assert expected in await readiness_checks["discord"]()
    discord.refuses = 0
    await discord.until(lambda: discord.identified > 0 or running.done())
    assert not running.done()
    running.cancel()
    await asyncio.wait({running})
    await app.close()


async def test_connections_that_are_ended_for_now(discord: Discord, story_url: str) -> None:
    discord.hangs_up = [1000, 4000, 4007, 4009]
    await lives(discord, story_url, 5)


@pytest.mark.slow
async def test_commands_that_discord_takes_only_later_keep_nobody_waiting(
    discord: Discord, story_url: str
) -> None:
    """Discord limits command updates per day, and may have an outage."""
    limited = {"message": "You are being rate limited.", "retry_after": 1.5, "global": False}
    discord.faults += [
        Fault("/applications", 429, headers={"Via": "1.1 google"}, body=limited, method="PUT"),
        Fault("/applications", 503, body={"message": "no", "code": 0}, method="PUT"),
    ]
    await lives(discord, story_url, 1, told=3)
    assert discord.commands


async def test_commands_that_discord_refuses_do_not_end_it(
    discord: Discord, story_url: str, caplog: pytest.LogCaptureFixture
) -> None:
    refused = {"message": "Invalid Form Body", "code": 50035}
    discord.faults.append(Fault("/applications", 400, body=refused, method="PUT"))
    await lives(discord, story_url, 1)
    assert "commands refused" in caplog.text
