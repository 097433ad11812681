"""Tests that coordinators learn which of the bot's permissions are missing."""

from tests.adapters.discord import fake_permissions
from tests.adapters.discord.simulation import Member, Simulation


async def test_coordinators_inbox_names_each_missing_permission(simulation: Simulation, ana: Member) -> None:
    ben = simulation.add_user("ben")
    await ben.run_command("join", stakeholder="civil society")
    for bit, name in (
        (fake_permissions.VIEW_CHANNEL, "View Channel"),
        (fake_permissions.SEND_MESSAGES, "Send Messages"),
        (fake_permissions.PIN_MESSAGES, "Pin Messages"),
        (fake_permissions.CREATE_EVENTS, "Create Events"),
        (fake_permissions.READ_HISTORY, "Read Message History"),
        (fake_permissions.CREATE_THREADS, "Create Public Threads"),
        (fake_permissions.SEND_IN_THREADS, "Send Messages in Threads"),
    ):
        simulation.deny_permissions(simulation.env.backend.bot_user.id, bit)
        assert f"{name}:" in (await ana.run_command("inbox")).text
        assert name not in (await ben.run_command("inbox")).text
    simulation.deny_permissions(simulation.env.backend.bot_user.id, 0)
    assert "is missing some permissions" not in (await ana.run_command("inbox")).text


async def test_permissions_used_on_request_are_named_only_at_setup(simulation: Simulation) -> None:
    simulation.deny_permissions(
        simulation.env.backend.bot_user.id, fake_permissions.MANAGE_ROLES | fake_permissions.MENTION_EVERYONE
    )
    ana = simulation.add_user("ana", can_manage_channels=True)
    created = await ana.run_command("setup", name="Tea")
    assert "Manage Roles" in created.text
    assert "All Roles" in created.text
    assert "is missing some permissions" not in (await ana.run_command("inbox")).text
