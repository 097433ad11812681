"""Tests that a meeting's scheduled event is created, updated and deleted with it."""

from dataclasses import asdict
from typing import Any

import discord
import pytest
from simcord.backend.models import Overwrite
from simcord.enums import OverwriteType

from adapters.discord.bot_permissions import VIEW_CHANNEL_PERMISSION
from tests.adapters.discord import fake_permissions
from tests.adapters.discord.simulation import Member, Simulation

LINK = "https://call.example.org/tea"


async def schedule_meeting(simulation: Simulation) -> Member:
    ana = simulation.add_user("ana", can_manage_channels=True)
    await ana.submit_modal(await ana.run_command("manage"), zone="Nairobi", stakeholders="")
    await ana.run_line(f'meet when:"friday 14:00" about:"Budget call" link:"{LINK}"')
    assert simulation.has_message("Budget call")
    return ana


def list_events(simulation: Simulation) -> list[dict[str, Any]]:
    return [
        asdict(event) for event in simulation.env.backend.get_guild(simulation.env.guild.id).scheduled_events.values()
    ]


async def test_event_is_updated_and_deleted_with_its_meeting(simulation: Simulation) -> None:
    ana = await schedule_meeting(simulation)
    (created,) = list_events(simulation)
    assert (created["name"], created["entity_metadata"]["location"]) == ("Budget call", LINK)
    assert created["scheduled_start_time"].startswith("2026-12-04T11:00")
    await ana.run_line("agenda add M-1 'The summer school'")
    await ana.run_line("meeting edit M-1 'friday 16:00'")
    (moved,) = list_events(simulation)
    assert moved["scheduled_start_time"].startswith("2026-12-04T13:00")
    assert "The summer school" in moved["description"]
    await ana.run_line("meeting cancel M-1 'Too few can come'")
    assert not list_events(simulation)


async def test_event_of_a_later_meeting_takes_only_the_edit_for_all(simulation: Simulation) -> None:
    ana = await schedule_meeting(simulation)
    await ana.run_line('meeting edit M-1 "every friday 14:00"')
    question = await ana.submit_modal(await ana.run_line("meeting edit M-1"), link="Hotel")
    await ana.click("Only this one (Fri 4 Dec)", question.data)
    question = await ana.submit_modal(await ana.run_line("meeting edit M-1"), about="Plenary")
    await ana.click("This and all later ones", question.data)
    await ana.run_line("meeting cancel M-1 'Too few can come' series:no")
    await ana.run_line('meeting edit M-2 "friday 4 december 16:00" series:no')
    (event,) = list_events(simulation)
    assert (event["name"], event["entity_metadata"]["location"]) == ("Plenary", LINK)


async def test_missing_event_permission_is_named_in_the_inbox(simulation: Simulation) -> None:
    simulation.deny_permissions(simulation.env.backend.bot_user.id, fake_permissions.CREATE_EVENTS)
    # SimCord asks only for the older permission, Manage Events.
    simulation.env.inject_error("POST", "/guilds/*/scheduled-events", status=403, code=50013, times=None)
    ana = await schedule_meeting(simulation)
    assert not list_events(simulation)
    assert "Create Events" in (await ana.run_command("inbox")).text
    event_requests = [request for request in simulation.env.http_requests if "scheduled-events" in request.path]
    assert len(event_requests) == 1, "the request is not retried"


async def test_private_channel_gets_no_event(simulation: Simulation) -> None:
    guild = simulation.env.guild
    simulation.deny_permissions(guild.id, VIEW_CHANNEL_PERMISSION)
    # Administrators see every channel.
    simulation.env.backend.edit_role(guild.id, guild.id, {"permissions": discord.Permissions.all().value})
    await schedule_meeting(simulation)
    assert not any("scheduled-events" in request.path for request in simulation.env.http_requests)


def withhold_view_on_server(simulation: Simulation) -> None:
    """Take View Channel from @everyone on the server, and give it to the bot in the group's channel."""
    guild_id, backend = simulation.env.guild.id, simulation.env.backend
    everyone = backend.get_guild(guild_id).roles[guild_id]
    backend.edit_role(guild_id, guild_id, {"permissions": everyone.permissions & ~VIEW_CHANNEL_PERMISSION})
    admit(simulation, backend.bot_user.id, OverwriteType.MEMBER)


def admit(simulation: Simulation, target_id: int, kind: OverwriteType) -> None:
    overwrite = Overwrite(target_id, kind, allow=VIEW_CHANNEL_PERMISSION)
    simulation.env.backend.set_overwrite(simulation.channel.id, overwrite)


@pytest.mark.parametrize("is_everyone_admitted", [False, True])
async def test_event_follows_the_servers_base_permissions(
    simulation: Simulation, ana: Member, is_everyone_admitted: bool
) -> None:
    withhold_view_on_server(simulation)
    admit(simulation, ana.actor.id, OverwriteType.MEMBER)
    if is_everyone_admitted:
        admit(simulation, simulation.env.guild.id, OverwriteType.ROLE)
    await ana.run_line('meet when:"friday 14:00" about:"Budget call"')
    assert simulation.has_message("Budget call")
    assert bool(list_events(simulation)) is is_everyone_admitted


async def test_event_goes_when_its_channel_has_become_private(simulation: Simulation) -> None:
    ana = await schedule_meeting(simulation)
    assert list_events(simulation)
    withhold_view_on_server(simulation)
    admit(simulation, ana.actor.id, OverwriteType.MEMBER)
    await ana.run_line("agenda add M-1 'Hear the witness'")
    assert not list_events(simulation)


async def test_undo_removes_the_event_unless_another_member_has_responded(simulation: Simulation) -> None:
    ana = await schedule_meeting(simulation)
    ben = simulation.add_user("ben")
    await ben.run_line("member join")
    first = await ana.run_line('meet when:"monday 14:00" about:Plenary')
    second = await ana.run_line('meet when:"thursday 14:00" about:Workshop')
    await ben.run_line("meeting rsvp M-3 attending")

    assert "was removed" in (await ana.click("Undo", first.data)).text
    assert "already responded" in (await ana.click("Undo", second.data)).text

    assert sorted(event["name"] for event in list_events(simulation)) == ["Budget call", "Workshop"]
