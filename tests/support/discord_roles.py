"""Roles on the fake Discord server."""

from __future__ import annotations
from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town

ROLES = {"delegates": 2000, "ngo": 1500, "youth": 1000, "academia": 500}


def ids(discord_bot: Town) -> dict[str, str]:
    """Add `ROLES` and their member counts to the fake server, and return their ids by name."""
    role_ids = {name: str(810000000000000001 + index) for index, name in enumerate(ROLES)}
    discord_bot.discord.guild["roles"] = [{"id": payloads.GUILD, "name": "@everyone"}] + [
        {"id": role_id, "name": name, "managed": False} for name, role_id in role_ids.items()
    ]
    discord_bot.discord.role_counts = {role_ids[name]: member_count for name, member_count in ROLES.items()}
    return role_ids
