"""What the bot may do on the Discord of the tests. What was not granted is refused, as Discord does."""

from __future__ import annotations

from typing import Final

from adapters.discord.interaction import SEND, VIEW
from adapters.discord.permissions import HISTORY, IN_THREADS, THREADS
from tests.adapters.discord.threads import DENIED, Answer

__all__ = ["DENIED", "EVENTS", "GIVE", "NEEDED", "PIN", "refused"]

PIN: Final = 1 << 51
GIVE: Final = 1 << 28
"""Manage Roles."""
EVENTS: Final = 1 << 44
"""Create Events."""
NEEDED: Final = VIEW | SEND | HISTORY | THREADS | IN_THREADS
"""What its invitation asks for."""
_HIDDEN: Final[Answer] = {"message": "Missing Access", "code": 50001}, 403


def refused(may: int, method: str, parts: list[str], *, is_thread: bool) -> Answer | None:
    """What a request in a channel of the server meets."""
    match method, parts[2:]:
        case "POST", ["messages"]:
            needed = IN_THREADS if is_thread else SEND
        case "GET", ["messages"]:
            needed = HISTORY
        case "POST", ["messages", _, "threads"]:
            needed = THREADS
        case "PUT", ["messages", "pins", _]:
            needed = PIN
        case _:
            needed = VIEW
    if not may & VIEW:
        return _HIDDEN
    return None if may & needed else DENIED
