"""Permission checks of the fake Discord server, from the pages on messages, channels and threads in its reference.

The bit values are written out, so that they are independent of the adapter's.
"""

from typing import Any, Final

from adapters.discord.bot_permissions import INVITE_PERMISSION_BITS
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_threads import MISSING_PERMISSIONS, ApiResponse

__all__ = ["MISSING_PERMISSIONS"]

VIEW_CHANNEL: Final = 1 << 10
SEND_MESSAGES: Final = 1 << 11
READ_HISTORY: Final = 1 << 16
MENTION_EVERYONE: Final = 1 << 17
MANAGE_ROLES: Final = 1 << 28
MANAGE_THREADS: Final = 1 << 34
CREATE_THREADS: Final = 1 << 35
SEND_IN_THREADS: Final = 1 << 38
CREATE_EVENTS: Final = 1 << 44
PIN_MESSAGES: Final = 1 << 51
DEFAULT_PERMISSIONS: Final = INVITE_PERMISSION_BITS
"""The permissions that the bot's invite link requests."""
_MISSING_ACCESS: Final[ApiResponse] = {"message": "Missing Access", "code": 50001}, 403


def find_permission_error(
    granted: int, method: str, parts: list[str], body: Any, thread: dict[str, Any] | None
) -> ApiResponse | None:
    """Return the error response for a request in a guild channel or `thread`, or None if it is permitted."""
    required = 0
    match method, parts[2:]:
        case "POST", ["messages"]:
            required = SEND_IN_THREADS if thread else SEND_MESSAGES
        case "POST", ["threads"]:
            required = SEND_MESSAGES
        case "POST", ["messages", _, "threads"]:
            required = CREATE_THREADS
        case "PUT", ["messages", "pins", _]:
            required = PIN_MESSAGES
        case "DELETE", []:
            required = MANAGE_THREADS
        case "PATCH", [] if "archived" not in body:
            is_own = thread is not None and thread["owner_id"] == payloads.APPLICATION_ID
            required = 0 if is_own and "flags" not in body else MANAGE_THREADS
    if not granted & VIEW_CHANNEL:
        return _MISSING_ACCESS
    return None if granted & required == required else MISSING_PERMISSIONS
