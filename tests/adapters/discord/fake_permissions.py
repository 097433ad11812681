"""Permission checks of the fake Discord server."""

from __future__ import annotations

from typing import Final

from adapters.discord.interaction import SEND, VIEW
from adapters.discord.permissions import HISTORY, IN_THREADS, THREADS
from tests.adapters.discord.threads import DENIED, Answer

__all__ = ["DENIED", "EVENTS", "GIVE", "NEEDED", "PIN", "refused"]

PIN: Final = 1 << 51
GIVE: Final = 1 << 28
EVENTS: Final = 1 << 44
NEEDED: Final = VIEW | SEND | HISTORY | THREADS | IN_THREADS
"""The permissions that the bot's invite link requests."""
_HIDDEN: Final[Answer] = {"message": "Missing Access", "code": 50001}, 403


def refused(may: int, method: str, parts: list[str], *, is_thread: bool) -> Answer | None:
    """Return the error response for a request in a guild channel, or None if it is permitted."""
    match method, parts[2:]:
        case "POST", ["messages"]:
            required = IN_THREADS if is_thread else SEND
        case "GET", ["messages"]:
            required = HISTORY
        case "POST", ["messages", _, "threads"]:
            required = THREADS
        case "PUT", ["messages", "pins", _]:
            required = PIN
        case _:
            required = VIEW
    if not may & VIEW:
        return _HIDDEN
    return None if may & required else DENIED
