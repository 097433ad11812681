"""Permission checks of the fake Discord server."""

from __future__ import annotations

from typing import Final

from adapters.discord.interaction import SEND_MESSAGES, VIEW_CHANNEL
from adapters.discord.permissions import CREATE_PUBLIC_THREADS, READ_MESSAGE_HISTORY, SEND_MESSAGES_IN_THREADS
from tests.adapters.discord.fake_threads import MISSING_PERMISSIONS, ApiResponse

__all__ = [
    "CREATE_EVENTS",
    "DEFAULT_PERMISSIONS",
    "MANAGE_ROLES",
    "MISSING_PERMISSIONS",
    "PIN_MESSAGES",
    "find_permission_error",
]

PIN_MESSAGES: Final = 1 << 51
MANAGE_ROLES: Final = 1 << 28
CREATE_EVENTS: Final = 1 << 44
DEFAULT_PERMISSIONS: Final = (
    VIEW_CHANNEL | SEND_MESSAGES | READ_MESSAGE_HISTORY | CREATE_PUBLIC_THREADS | SEND_MESSAGES_IN_THREADS
)
"""The permissions that the bot's invite link requests."""
_MISSING_ACCESS: Final[ApiResponse] = {"message": "Missing Access", "code": 50001}, 403


def find_permission_error(
    granted: int, method: str, parts: list[str], *, is_thread: bool
) -> ApiResponse | None:
    """Return the error response for a request in a guild channel, or None if it is permitted."""
    match method, parts[2:]:
        case "POST", ["messages"]:
            required = SEND_MESSAGES_IN_THREADS if is_thread else SEND_MESSAGES
        case "GET", ["messages"]:
            required = READ_MESSAGE_HISTORY
        case "POST", ["messages", _, "threads"]:
            required = CREATE_PUBLIC_THREADS
        case "PUT", ["messages", "pins", _]:
            required = PIN_MESSAGES
        case _:
            required = VIEW_CHANNEL
    if not granted & VIEW_CHANNEL:
        return _MISSING_ACCESS
    return None if granted & required else MISSING_PERMISSIONS
