"""Permission checks of the fake Discord server."""

from __future__ import annotations

from typing import Final

from adapters.discord.interaction import SEND_MESSAGES_PERMISSION, VIEW_CHANNEL_PERMISSION
from adapters.discord.permissions import (
    CREATE_THREADS_PERMISSION,
    READ_HISTORY_PERMISSION,
    SEND_IN_THREADS_PERMISSION,
)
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
    VIEW_CHANNEL_PERMISSION
    | SEND_MESSAGES_PERMISSION
    | READ_HISTORY_PERMISSION
    | CREATE_THREADS_PERMISSION
    | SEND_IN_THREADS_PERMISSION
)
"""The permissions that the bot's invite link requests."""
_MISSING_ACCESS: Final[ApiResponse] = {"message": "Missing Access", "code": 50001}, 403


def find_permission_error(
    granted: int, method: str, parts: list[str], *, is_thread: bool
) -> ApiResponse | None:
    """Return the error response for a request in a guild channel, or None if it is permitted."""
    match method, parts[2:]:
        case "POST", ["messages"]:
            required = SEND_IN_THREADS_PERMISSION if is_thread else SEND_MESSAGES_PERMISSION
        case "GET", ["messages"]:
            required = READ_HISTORY_PERMISSION
        case "POST", ["messages", _, "threads"]:
            required = CREATE_THREADS_PERMISSION
        case "PUT", ["messages", "pins", _]:
            required = PIN_MESSAGES
        case _:
            required = VIEW_CHANNEL_PERMISSION
    if not granted & VIEW_CHANNEL_PERMISSION:
        return _MISSING_ACCESS
    return None if granted & required else MISSING_PERMISSIONS
