"""Tests of the channel permission problems and remedies that `convenor check` reports."""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Any

import pytest

from adapters.discord.interaction import SEND, VIEW
from adapters.discord.permissions import HISTORY, IN_THREADS, THREADS
from bot.addresses import ChannelRef
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Discord, Fault
from tests.adapters.discord.harness import Town
from tests.adapters.discord.test_platform import discord, found, platform
from tests.support.program import convenor

__all__ = ["discord"]

ME, ROLE = payloads.APP, "900000000000000001"
TEA = ChannelRef("discord", payloads.GUILD, payloads.HOME)


def role(number: str, *bits: int) -> dict[str, Any]:
    return {
        "id": number,
        "name": "r",
        "permissions": str(sum(bits)),
        "color": 0,
        "hoist": False,
        "position": 1,
        "managed": False,
        "mentionable": False,
        "flags": 0,
    }


def overwrite(whom: str, allow: int = 0, deny: int = 0) -> dict[str, Any]:
    return {"id": whom, "type": 1 if whom == ME else 0, "allow": str(allow), "deny": str(deny)}


def channel(*overwrites: dict[str, Any], number: str = payloads.HOME, kind: int = 0) -> dict[str, Any]:
    return {
        "id": number,
        "type": kind,
        "name": "tea",
        "position": 0,
        "permission_overwrites": list(overwrites),
    }


@pytest.fixture
def server(discord: Discord) -> Discord:
    """A guild in which @everyone has all the permissions that the bot needs."""
    discord.guild["roles"] = [role(payloads.GUILD, VIEW, SEND, HISTORY, THREADS, IN_THREADS), role(ROLE)]
    discord.channels = [channel()]
    discord.roles[ME] = [ROLE]
    return discord


async def test_homes_that_are_well(server: Discord) -> None:
    assert "messages can be posted in each of 1" in await found(server, TEA)
    assert "homes" not in await found(server)


@pytest.mark.parametrize(
    ("overwrites", "expected", "remedy"),
    [
        ([overwrite(payloads.GUILD, deny=SEND)], "Send Messages is denied", "allow Convenor: Send Messages."),
        ([overwrite(payloads.GUILD, deny=VIEW)], "View Channel and Send Messages", "View Channel, Send Mess"),
        ([overwrite(ROLE, deny=SEND), overwrite(ME, allow=SEND)], "posted in each of 1", ""),
        ([overwrite(ROLE, deny=HISTORY)], "without Read Message History", ""),
        ([overwrite(ROLE, deny=THREADS)], "without Create Public Threads", ""),
        ([overwrite(ROLE, deny=IN_THREADS)], "without Send Messages in Threads", ""),
    ],
)
async def test_what_a_channel_denies(
    server: Discord, overwrites: list[dict[str, Any]], expected: str, remedy: str
) -> None:
    server.channels = [channel(*overwrites)]
    results = await platform(server).check([TEA])
    relevant = [result for result in results if "#tea" in result.about or "homes" in result.about]
    assert any(expected in result.found for result in relevant)
    assert any(remedy in result.mend for result in relevant)
    assert bool(remedy) is any(result.mend for result in relevant)


async def test_channels_and_servers_that_are_not_there(server: Discord) -> None:
    deleted = ChannelRef("discord", payloads.GUILD, "400000000000000099")
    report = await found(server, TEA, deleted)
    assert "channel 400000000000000099 in “Working groups”: it is no longer there" in report
    assert "/group home" in report
    other_guild_channel = ChannelRef("discord", "300000000000000099", payloads.HOME)
    report = await found(server, TEA, other_guild_channel)
    assert "server 300000000000000099: Convenor is not in it Invite it again" in report
    server.channels = [channel(kind=15)]
    assert "posted in each of 1" in await found(server, TEA), "a forum"


POST = "400000000000000051"


@pytest.mark.parametrize(
    ("post", "overwrites", "expected"),
    [
        (payloads.post(POST, payloads.HOME), [overwrite(ME, deny=SEND)], "posted in each of 1"),
        (
            payloads.post(POST, payloads.HOME),
            [overwrite(ME, deny=IN_THREADS)],
            "In the permissions of this channel, allow Convenor: Send Messages in Th",
        ),
        (payloads.post(POST, payloads.HOME, locked=True), [], "locked"),
        (None, [], "it is no longer there"),
    ],
)
async def test_posts_in_forums(
    server: Discord, post: dict[str, Any] | None, overwrites: list[dict[str, Any]], expected: str
) -> None:
    server.channels = [channel(*overwrites, kind=15), *([post] if post else [])]
    assert expected in await found(server, ChannelRef("discord", payloads.GUILD, POST))


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        (Fault("/guilds", 503, body={"message": "no", "code": 0}), "it cannot be asked about"),
        (Fault("/guilds", 403, body={"message": "Missing Access", "code": 50001}), "Convenor is not in it"),
        (
            Fault("/guilds", 429, headers={"Via": "x"}, body={"message": "", "retry_after": 9.0}),
            "(RateLimited)",
        ),
        (Fault("/guilds", 200, body={"odd": True}), "cannot be understood"),
    ],
)
async def test_a_discord_that_does_not_tell(server: Discord, fault: Fault, expected: str) -> None:
    server.faults.append(fault)
    report = await found(server, TEA)
    assert expected in report
    assert "it knows all of ours" in report or "it does not know" in report, "the other checks still run"


@pytest.mark.slow
async def test_the_program_looks_at_the_homes_of_its_database(discord_bot: Town, tmp_path: Path) -> None:
    await discord_bot.person("ana", administrator=True).uses("group create", name="Tea")
    given = {"DISCORD_TOKEN": discord_bot.discord.token, "CONVENOR_DISCORD_API_URL": discord_bot.discord.base}
    checked = await asyncio.to_thread(
        convenor, "check", "--database", discord_bot.url, folder=tmp_path, **given
    )
    assert "a Convenor is running" in checked.stdout
    assert f"Discord's channel {payloads.HOME} in “Working groups”: it is no longer there" in checked.stdout
    assert checked.stderr == ""
    assert checked.returncode == 1
