"""Thread state of the fake Discord server: created, archived, locked and deleted threads."""

from dataclasses import dataclass, field
from typing import Any

from tests.adapters.discord import payloads

ApiResponse = tuple[Any, int]
_UNKNOWN_CHANNEL: ApiResponse = {"message": "Unknown Channel", "code": 10003}, 404
_UNKNOWN_MESSAGE: ApiResponse = {"message": "Unknown Message", "code": 10008}, 404
MISSING_PERMISSIONS: ApiResponse = {"message": "Missing Permissions", "code": 50013}, 403
_ARCHIVED: ApiResponse = {"message": "Thread is archived", "code": 50083}, 400
_ALREADY_CREATED: ApiResponse = (
    {"message": "A thread has already been created for this message", "code": 160004},
    400,
)


@dataclass(slots=True)
class FakeThreads:
    """Threads, keyed by the id of their starter message. `archived` may also contain forum posts."""

    by_id: dict[str, dict[str, Any]] = field(default_factory=dict)
    archived: set[str] = field(default_factory=set)
    locked: set[str] = field(default_factory=set)
    deleted: set[str] = field(default_factory=set)

    def start(self, channel_id: str, message_id: str, body: dict[str, Any], *, message_exists: bool) -> ApiResponse:
        """Start a thread from a message."""
        if not message_exists:
            return _UNKNOWN_MESSAGE
        if message_id in self.by_id:
            return _ALREADY_CREATED
        self.by_id[message_id] = payloads.make_thread(message_id, channel_id, body["name"])
        return self.by_id[message_id], 201

    def delete(self, thread_id: str) -> None:
        """Delete a thread."""
        del self.by_id[thread_id]
        self.deleted.add(thread_id)

    def unarchive(self, thread_id: str, body: dict[str, Any]) -> ApiResponse:
        """Handle a request to unarchive a thread, which fails if it is locked."""
        if thread_id not in self.by_id and thread_id not in self.archived:
            return _UNKNOWN_CHANNEL
        if thread_id in self.locked:
            return MISSING_PERMISSIONS
        if not body["archived"]:
            self.archived.discard(thread_id)
        return self.by_id.get(thread_id) or payloads.make_forum_post(thread_id, payloads.CHANNEL_ID), 200

    def find_error(self, method: str, channel_id: str) -> ApiResponse | None:
        """Return the error response for a message request in a thread, if any. Posting unarchives the thread."""
        if channel_id in self.deleted:
            return _UNKNOWN_CHANNEL
        if method == "GET":
            return None
        if method == "POST" and channel_id in self.by_id and channel_id in self.locked:
            return MISSING_PERMISSIONS
        if method == "POST":
            self.archived.discard(channel_id)
        return _ARCHIVED if channel_id in self.archived else None
