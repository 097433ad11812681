"""Where the pages of a message are in Slack."""

from __future__ import annotations

from typing import Self

from bot.frozen import frozen

_IN_THREAD, _IN = "+", ":"


@frozen
class PageIds:
    """`1.5` is one message. `1.5+1.6+1.7` has two more pages in its thread. `1.5+` stays one message for ever
    (`single`). A private message begins with its conversation, the `place`: `D1:1.5`."""

    place: str
    first: str
    rest: tuple[str, ...] = ()
    single: bool = False

    def __str__(self) -> str:
        pages = _IN_THREAD.join((self.first, *(("",) if self.single else self.rest)))
        return f"{self.place}{_IN}{pages}" if self.place else pages

    @classmethod
    def parse(cls, text: str) -> Self:
        place, _, pages = text.rpartition(_IN)
        first, *rest = pages.split(_IN_THREAD)
        return cls(place, first, tuple(filter(None, rest)), rest == [""])
