"""Large inputs for the form that writes up a meeting."""

from commands.optional.meetings.domain.write_up import MAX_ACTION_ITEMS, MAX_DECISIONS
from storage.optional.meetings import meetings
from tests.support.harness import World

FULL_RUSSIAN_FIELDS = {
    "decisions": "\n".join(f"Принять часть {n}" + " годового доклада" * 16 for n in range(MAX_DECISIONS)),
    "actions": "\n".join(f"Ana: написать часть {n}" + " годового доклада" * 7 for n in range(MAX_ACTION_ITEMS)),
    "notes": "Было холодно. " * 210,
}
"""The most lines, in texts that still fit Slack's inputs."""


def format_delegates(start: int, stop: int, separator: str = ", ") -> str:
    """List the names of numbered delegates."""
    return separator.join(f"Делегатка Номер{number:03}" for number in range(start, stop))


async def get_present(world: World, meeting_id: int = 1) -> set[str]:
    """Return the names on a meeting's attendance list."""
    return await world.read_db(
        lambda tx: {row.participant.name for row in meetings.list_attendance(tx, meeting_id) if row.arrived_at}
    )
