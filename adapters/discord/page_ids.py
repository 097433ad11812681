"""Where the pages of a message are, and the marks by which we find them again."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from typing import Any, Final, Self

from adapters.common.pagination import MAX_PAGES
from bot.frozen import frozen

MAX_PRIVATE_PAGES: Final = 2 * MAX_PAGES
"""An ordinary message holds half the text of a card."""
_IN_THREAD, _BELOW = "+", "."


@frozen
class PageIds:
    """The ids of the pages. `1` is one message. `1+2.3` has two more pages in its thread, which has the id of
    the first. `1.2.3` has them in the channel. `1+` stays one message for ever."""

    first: str
    rest: tuple[str, ...] = ()
    threaded: bool = False

    def __str__(self) -> str:
        return (
            self.first
            + (_IN_THREAD if self.threaded else _BELOW if self.rest else "")
            + _BELOW.join(self.rest)
        )

    @classmethod
    def parse(cls, text: str) -> Self:
        first, threaded, rest = text.partition(_IN_THREAD)
        if not threaded:
            first, _, rest = text.partition(_BELOW)
        return cls(first, tuple(filter(None, rest.split(_BELOW))), bool(threaded))

    def beneath(self, channel: str) -> str:
        """Where the other pages go: the thread, or the channel."""
        return self.first if self.threaded else channel

    @property
    def grows(self) -> bool:
        """Whether we can add pages in its thread."""
        return self.threaded == bool(self.rest)


def mark(nonce: str, page: int, of: int) -> int:
    """The mark of a page. It also says how many pages there are."""
    digest = hashlib.sha256(f"{nonce} {page} {of}".encode()).digest()
    return int.from_bytes(digest[:4]) % (2**31 - 1000) + 1000


def marked(messages: Iterable[Any]) -> Mapping[int, str]:
    """Ids of messages by their marks. A card has it on its frame, and the line before it on its first button."""
    return {
        int(each.get("id") or 0): str(message["id"])
        for message in messages
        for outer in message.get("components", ())
        if isinstance(outer, dict)
        for each in (outer, *outer.get("components", ())[:1])
    }


def pages(nonce: str, ids: Mapping[int, str]) -> tuple[Mapping[int, str], int]:
    """The pages that were found, by number, and how many there should be. 0: only the first line was
    posted."""
    known = {
        (page, of): ids[key]
        for of in range(MAX_PRIVATE_PAGES + 1)
        for page in range(max(of, 1))
        if (key := mark(nonce, page, of)) in ids
    }
    return {page: message for (page, _), message in known.items()}, max((of for _, of in known), default=0)
