"""Roles on the fake Discord server."""

from __future__ import annotations

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town

ROLES = {"delegates": 2000, "ngo": 1500, "youth": 1000, "academia": 500}


def ids(town: Town) -> dict[str, str]:
    """The server has these roles."""
    numbers = {name: str(810000000000000001 + place) for place, name in enumerate(ROLES)}
    town.discord.guild["roles"] = [{"id": payloads.GUILD, "name": "@everyone"}] + [
        {"id": number, "name": name, "managed": False} for name, number in numbers.items()
    ]
    town.discord.role_counts = {numbers[name]: people for name, people in ROLES.items()}
    return numbers
