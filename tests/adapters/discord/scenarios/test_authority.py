"""Tests that the bot uses its permissions in Discord only for people who have them too."""

from dataclasses import replace

import discord
import pytest
import simcord
from simcord.backend.models import Overwrite
from simcord.enums import OverwriteType

from tests.adapters.discord import fake_permissions
from tests.adapters.discord.scenarios.test_scheduled_events import list_events
from tests.adapters.discord.simulation import Member, Simulation
from tests.adapters.discord.users import get_text

ROTATE = 'rotation create role:host every:"every monday" starts:today platform_role:'


def give_role(member: Member, role: simcord.RoleHandle) -> None:
    member.simulation.env.backend.add_member_role(member.actor.guild.id, member.actor.id, role.id)


def grant(member: Member, **permissions: bool) -> None:
    give_role(member, member.actor.guild.create_role("granted", permissions=discord.Permissions(**permissions)))


def has_role(member: Member, role: simcord.RoleHandle) -> bool:
    return role.id in member.simulation.env.backend.get_member(member.actor.guild.id, member.actor.id).role_ids


async def test_rotating_a_role_needs_manage_roles_and_a_higher_role(simulation: Simulation) -> None:
    higher = simulation.env.guild.create_role("chairs")  # Each new role is the lowest.
    mal = simulation.add_user("mal", can_manage_channels=True)
    lower = simulation.env.guild.create_role("hosts")
    await mal.run_line("group create Tea rules:majority stakeholders:none")
    in_channel_only = Overwrite(mal.actor.id, OverwriteType.MEMBER, allow=fake_permissions.MANAGE_ROLES)
    simulation.env.backend.set_overwrite(simulation.channel.id, in_channel_only)
    assert "that you may assign" in (await mal.run_line(ROTATE + lower.mention)).text
    grant(mal, manage_roles=True)
    assert "that you may assign" in (await mal.run_line(ROTATE + higher.mention)).text
    await mal.run_line(ROTATE + lower.mention)
    assert (has_role(mal, higher), has_role(mal, lower)) == (False, True)
    assert "handed out by a rotation" in (await mal.run_line(f"member role {lower.mention} coordinator")).text


async def test_rotation_removes_only_those_whom_it_added(simulation: Simulation, ana: Member) -> None:
    grant(ana, manage_roles=True)
    role = simulation.env.guild.create_role("hosts")
    ben = simulation.add_user("ben")
    give_role(ben, role)
    await ben.run_command("join", stakeholder="civil society")
    await ana.run_line(f"{ROTATE}{role.mention} holders:2")
    assert has_role(ana, role)
    await ana.run_line("rotation edit R-1 platform_role:none")
    assert (has_role(ana, role), has_role(ben, role)) == (False, True)


@pytest.mark.parametrize(
    ("denied", "refusal"),
    [
        (discord.Permissions.manage_channels.flag, "Only people who can manage this channel"),
        (fake_permissions.PIN_MESSAGES, "Pin Messages"),
    ],
)
async def test_using_a_channel_needs_permissions_there(
    simulation: Simulation, ana: Member, denied: int, refusal: str
) -> None:
    news = simulation.env.guild.create_text_channel("news")
    simulation.env.backend.set_overwrite(news.id, Overwrite(ana.actor.id, OverwriteType.MEMBER, deny=denied))
    for line in ("group channel add group:Tea", "group create News"):
        assert refusal in (await replace(ana, channel=news).run_line(line)).text
    assert not simulation.list_messages(news)


async def test_administrator_of_another_server_has_no_power(simulation: Simulation, ana: Member) -> None:
    mal = simulation.add_user("mal")
    await mal.run_command("join", stakeholder="civil society")
    own = simulation.env.create_guild("Own")
    admin = own.create_role("admin", permissions=discord.Permissions(administrator=True))
    at_home = Member(simulation, own.add_member(mal.actor.user, roles=[admin]), own.create_text_channel("own"))
    for line in (
        f"group channel remove channel:{simulation.channel.id} group:Tea",
        "member role Mal coordinator group:Tea",
    ):
        assert "Only a coordinator" in (await at_home.run_line(line)).text


async def test_event_needs_the_permission_of_whoever_schedules_it(simulation: Simulation, ana: Member) -> None:
    await ana.run_line('meet when:"every friday 14:00" about:Allowed')
    simulation.deny_permissions(ana.actor.id, fake_permissions.CREATE_EVENTS)
    assert "will not be listed" in (await ana.run_line('meet when:"thursday 14:00" about:Denied')).text
    await ana.run_line("meeting cancel M-1 'Too few can come' series:no")
    (following,) = list_events(simulation)
    assert (following["name"], following["scheduled_start_time"][:10]) == ("Allowed", "2026-12-11")


@pytest.mark.parametrize(("audience", "mention"), [("@here", "@here"), ("@channel", "@everyone")])
async def test_reminder_alerts_only_if_its_author_and_the_bot_may(
    simulation: Simulation, ana: Member, audience: str, mention: str
) -> None:
    async def remind(text: str) -> str:
        return (await ana.run_command("remind", text=text, when="in 1 hour", to=audience)).text

    assert "will not alert anyone" in await remind("Spam")
    grant(ana, mention_everyone=True)
    assert "It will alert everyone" in await remind("Freeze, @everyone")
    simulation.deny_permissions(simulation.env.backend.bot_user.id, fake_permissions.MENTION_EVERYONE)
    assert "will not alert anyone" in await remind("Spam")
    await simulation.advance(hours=1)
    posts = (request.json for request in simulation.env.http_requests if request.path.endswith("/messages"))
    (alert,) = (post["content"] for post in posts if post and post["allowed_mentions"]["parse"] == ["everyone"])
    assert alert.startswith(mention)
    assert "Freeze" in alert
    assert "@everyone" not in alert.removeprefix(mention)
    assert get_text(simulation.get_message("Freeze")).startswith(mention), "the card that replaces the alert"
