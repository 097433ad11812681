"""The stored message id of a post that may span several Slack messages."""

from __future__ import annotations

from typing import Self

from bot.frozen import frozen

_IN_THREAD, _IN = "+", ":"


@frozen
class PageIds:
    """The timestamps of the Slack messages that make up one post.

    In string form, `1.5` is one message, and `1.5+1.6+1.7` has two more pages in its thread. `1.5+` must
    never get more pages (`is_single`). A direct message is prefixed with its conversation id: `D1:1.5`.
    """

    place: str
    first: str
    rest: tuple[str, ...] = ()
    single: bool = False

    def __str__(self) -> str:
        pages = _IN_THREAD.join((self.first, *(("",) if self.single else self.rest)))
        return f"{self.place}{_IN}{pages}" if self.place else pages

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse the string form of a post's message ids."""
        conversation, _, pages = text.rpartition(_IN)
        first, *rest = pages.split(_IN_THREAD)
        return cls(conversation, first, tuple(filter(None, rest)), rest == [""])
