"""Tests that a meeting's scheduled event is created, updated and deleted with it."""

from __future__ import annotations

from typing import Any

from adapters.discord.interaction import VIEW
from tests.adapters.discord import fake_permissions, payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody

LINK = "https://call.example.org/tea"


async def plans(discord_bot: Town, **overwrite: str) -> Somebody:
    """Schedule a meeting in a channel that is public unless `overwrite` restricts @everyone."""
    everyone_overwrite = {"id": payloads.GUILD, "type": 0, "allow": "0", "deny": "0", **overwrite}
    channel = payloads.thread(payloads.HOME, "1", "tea") | {
        "type": 0,
        "permission_overwrites": [everyone_overwrite],
    }
    discord_bot.discord.channels = [channel]
    ana = discord_bot.person("ana", administrator=True)
    await ana.fills(await ana.uses("manage"), zone="Nairobi")
    response = await ana.uses("meet", when="friday 14:00", about="Budget call", link=LINK)
    assert "Planned" in response.text
    await discord_bot.shows("Budget call")
    await discord_bot.settles()
    return ana


def event(discord_bot: Town) -> dict[str, Any]:
    (scheduled,) = discord_bot.discord.events.values()
    return scheduled


async def test_an_event_moves_and_goes_with_its_meeting(discord_bot: Town) -> None:
    discord_bot.discord.may |= fake_permissions.EVENTS
    ana = await plans(discord_bot)
    created = event(discord_bot)
    assert (created["name"], created["entity_metadata"]["location"]) == ("Budget call", LINK)
    assert created["scheduled_start_time"].startswith("2026-12-04T11:00")
    await ana.uses("wg", line="meeting topic M-1 'The summer school'")
    await ana.uses("wg", line="meeting edit M-1 'friday 16:00'")
    await discord_bot.settles()
    assert event(discord_bot)["scheduled_start_time"].startswith("2026-12-04T13:00")
    assert "The summer school" in event(discord_bot)["description"]
    await ana.uses("wg", line="meeting cancel M-1 'Too few can come'")
    await discord_bot.settles()
    assert not discord_bot.discord.events


async def test_where_events_are_not_allowed_nobody_is_disturbed(discord_bot: Town) -> None:
    ana = await plans(discord_bot)
    assert not discord_bot.discord.events
    assert "1 thing waits for you" in (await ana.uses("inbox")).text, "the meeting itself"
    event_requests = [
        request for request in discord_bot.discord.requests if "scheduled-events" in request.path
    ]
    assert len(event_requests) == 1, "the request is not retried"


async def test_a_private_channel_has_no_event(discord_bot: Town) -> None:
    discord_bot.discord.may |= fake_permissions.EVENTS
    await plans(discord_bot, deny=str(VIEW))
    assert not any("scheduled-events" in request.path for request in discord_bot.discord.requests)
