"""A meeting is an event of the server: it is moved and deleted with it."""

from __future__ import annotations

from typing import Any

from adapters.discord.interaction import VIEW
from tests.adapters.discord import fake_permissions, payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody

LINK = "https://call.example.org/tea"


async def plans(town: Town, **overwrite: str) -> Somebody:
    """In a channel that everybody can read, unless its `overwrite` says otherwise."""
    everybody = {"id": payloads.GUILD, "type": 0, "allow": "0", "deny": "0", **overwrite}
    home = payloads.thread(payloads.HOME, "1", "tea") | {"type": 0, "permission_overwrites": [everybody]}
    town.discord.channels = [home]
    ana = town.person("ana", administrator=True)
    await ana.fills(await ana.uses("manage"), zone="Nairobi")
    heard = await ana.uses("meet", when="friday 14:00", about="Budget call", link=LINK)
    assert "Planned" in heard.text
    await town.shows("Budget call")
    await town.settles()
    return ana


def event(town: Town) -> dict[str, Any]:
    (only,) = town.discord.events.values()
    return only


async def test_an_event_moves_and_goes_with_its_meeting(town: Town) -> None:
    town.discord.may |= fake_permissions.EVENTS
    ana = await plans(town)
    made = event(town)
    assert (made["name"], made["entity_metadata"]["location"]) == ("Budget call", LINK)
    assert made["scheduled_start_time"].startswith("2026-12-04T11:00")
    await ana.uses("wg", line="meeting topic M-1 'The summer school'")
    await ana.uses("wg", line="meeting edit M-1 'friday 16:00'")
    await town.settles()
    assert event(town)["scheduled_start_time"].startswith("2026-12-04T13:00")
    assert "The summer school" in event(town)["description"]
    await ana.uses("wg", line="meeting cancel M-1 'Too few can come'")
    await town.settles()
    assert not town.discord.events


async def test_where_events_are_not_allowed_nobody_is_disturbed(town: Town) -> None:
    ana = await plans(town)
    assert not town.discord.events
    assert "1 thing waits for you" in (await ana.uses("inbox")).text, "the meeting itself"
    asked = [each for each in town.discord.requests if "scheduled-events" in each.path]
    assert len(asked) == 1, "it is not tried again and again"


async def test_a_private_channel_has_no_event(town: Town) -> None:
    town.discord.may |= fake_permissions.EVENTS
    await plans(town, deny=str(VIEW))
    assert not any("scheduled-events" in each.path for each in town.discord.requests)
