"""Message ids of multi-page messages, and the markers that identify pages in a channel's history."""

import hashlib
from collections.abc import Iterable, Mapping
from typing import Any, Final, Self, override

from adapters.common.pagination import MAX_MESSAGE_PAGES
from bot.frozen import frozen

MAX_DM_PAGES: Final = 2 * MAX_MESSAGE_PAGES
"""A plain message holds half as much text as a card, so a direct message may have twice as many pages."""
_THREAD_SEPARATOR = "+"
_PAGE_SEPARATOR = "."


@frozen
class PageIds:
    """The Discord message ids of a message's pages.

    The string forms are:

    - `1`: a single message.
    - `1+2.3`: two more pages in the thread of message 1, which has the same id.
    - `1.2.3`: two more pages in the channel.
    - `1+`: a single message that never gains pages.
    """

    first_message_id: str
    overflow_message_ids: tuple[str, ...] = ()
    is_overflow_in_thread: bool = False

    @override
    def __str__(self) -> str:
        if self.is_overflow_in_thread:
            return self.first_message_id + _THREAD_SEPARATOR + _PAGE_SEPARATOR.join(self.overflow_message_ids)
        return _PAGE_SEPARATOR.join((self.first_message_id, *self.overflow_message_ids))

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse the string form."""
        first, threaded, rest = text.partition(_THREAD_SEPARATOR)
        if not threaded:
            first, _, rest = text.partition(_PAGE_SEPARATOR)
        return cls(first, tuple(filter(None, rest.split(_PAGE_SEPARATOR))), bool(threaded))

    def get_overflow_channel_id(self, channel_id: str) -> str:
        """Return the id of the thread or channel that holds the pages after the first."""
        return self.first_message_id if self.is_overflow_in_thread else channel_id

    @property
    def can_add_pages(self) -> bool:
        """Whether pages can be added in the first message's thread."""
        return self.is_overflow_in_thread == bool(self.overflow_message_ids)


def make_page_marker_component_id(nonce: str, page: int, page_count: int) -> int:
    """Derive the component id that identifies a page from the nonce, page index and page count."""
    digest = hashlib.sha256(f"{nonce} {page} {page_count}".encode()).digest()
    return int.from_bytes(digest[:4]) % (2**31 - 1000) + 1000


def index_message_ids_by_marker(messages: Iterable[Any]) -> Mapping[int, str]:
    """Map component ids to the ids of the raw messages that contain them.

    A card has its marker on its first component, and a plain message on its first button or select menu.
    """
    return {
        int(component.get("id") or 0): str(message["id"])
        for message in messages
        for outer in message.get("components", ())
        if isinstance(outer, dict)
        for component in (outer, *outer.get("components", ())[:1])
    }


def find_page_message_ids_by_nonce(nonce: str, ids_by_marker: Mapping[int, str]) -> tuple[Mapping[int, str], int]:
    """Return the ids of the pages with this nonce by page index, and the expected page count.

    The count is 0 if nothing, or only the notification line, was found.
    """
    matches = {
        (page, page_count): ids_by_marker[marker]
        for page_count in range(MAX_DM_PAGES + 1)
        for page in range(max(page_count, 1))
        if (marker := make_page_marker_component_id(nonce, page, page_count)) in ids_by_marker
    }
    return {page: message_id for (page, _), message_id in matches.items()}, max(
        (page_count for _, page_count in matches), default=0
    )
