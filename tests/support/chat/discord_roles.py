"""Roles on the fake Discord server."""

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import DiscordHarness

ROLES = ("delegates", "ngo", "youth", "academia")


def add_server_roles(discord_bot: DiscordHarness) -> dict[str, str]:
    """Add `ROLES` to the fake server, and return their ids by name."""
    role_ids = {name: str(810000000000000001 + index) for index, name in enumerate(ROLES)}
    discord_bot.server.guild["roles"] = [payloads.make_default_role()] + [
        {"id": role_id, "name": name, "managed": False, "permissions": "0"} for name, role_id in role_ids.items()
    ]
    return role_ids
