"""Large inputs for the form that writes up a meeting."""

from __future__ import annotations

from commands.optional.meetings.domain.write_up import MAX_ACTION_ITEMS, MAX_DECISIONS

FULL_RUSSIAN_FIELDS = {
    "decisions": "\n".join(f"Принять часть {n}" + " годового доклада" * 16 for n in range(MAX_DECISIONS)),
    "actions": "\n".join(f"Ana: написать часть {n}" + " годового доклада" * 7 for n in range(MAX_ACTION_ITEMS)),
    "notes": "Было холодно. " * 210,
}
"""The most lines, in texts that still fit Slack's inputs."""


def format_delegates(start: int, stop: int, separator: str = ", ") -> str:
    """List the names of numbered delegates."""
    return separator.join(f"Делегатка Номер{number:03}" for number in range(start, stop))
