"""Thread state of the fake Discord server: created, archived, locked and deleted threads."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from tests.adapters.discord import payloads

Answer = tuple[Any, int]
_NO_CHANNEL: Answer = {"message": "Unknown Channel", "code": 10003}, 404
_NO_MESSAGE: Answer = {"message": "Unknown Message", "code": 10008}, 404
DENIED: Answer = {"message": "Missing Permissions", "code": 50013}, 403
_ARCHIVED: Answer = {"message": "Thread is archived", "code": 50083}, 400
_TWICE: Answer = {"message": "A thread has already been created for this message", "code": 160004}, 400


@dataclass(slots=True)
class Threads:
    """Threads, keyed by the id of their starter message. `archived` may also contain forum posts."""

    known: dict[str, dict[str, Any]] = field(default_factory=dict)
    archived: set[str] = field(default_factory=set)
    locked: set[str] = field(default_factory=set)
    deleted: set[str] = field(default_factory=set)

    def start(self, channel: str, message: str, body: dict[str, Any], *, there: bool) -> Answer:
        """Start a thread from a message."""
        if not there:
            return _NO_MESSAGE
        if message in self.known:
            return _TWICE
        self.known[message] = payloads.thread(message, channel, body["name"])
        return self.known[message], 201

    def delete(self, number: str) -> None:
        """Delete a thread."""
        del self.known[number]
        self.deleted.add(number)

    def open(self, number: str, body: dict[str, Any]) -> Answer:
        """Handle a request to unarchive a thread, which fails if it is locked."""
        if number not in self.known and number not in self.archived:
            return _NO_CHANNEL
        if number in self.locked:
            return DENIED
        if not body["archived"]:
            self.archived.discard(number)
        return self.known.get(number) or payloads.post(number, payloads.HOME), 200

    def refuses(self, method: str, channel: str) -> Answer | None:
        """Return the error response for a message request in a thread, if any. Posting unarchives the thread."""
        if channel in self.deleted:
            return _NO_CHANNEL
        if method == "GET":
            return None
        if method == "POST" and channel in self.known and channel in self.locked:
            return DENIED
        if method == "POST":
            self.archived.discard(channel)
        return _ARCHIVED if channel in self.archived else None
