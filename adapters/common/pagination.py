"""Long messages, as Slack and Discord have them: the first page in the channel, the others in its thread."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from itertools import count, takewhile
from typing import Final

from bot.errors import DeliveryOutcome, GatewayError
from bot.i18n import Text

MAX_PAGES: Final = 5
"""The most pages of a message."""
FOLLOWS: Final = Text("More of it follows below.")
"""Ends the first of several pages."""
NOT_NEEDED: Final = Text("This part is no longer needed.")
"""Stands on a page after an edit that made the message shorter. The page may be needed again."""


@contextmanager
def partly_posted(elsewhere: bool = True) -> Iterator[None]:
    """Part of the message is there, so after a fault the next try has to look for it. `elsewhere`: the fault is about
    another place than the channel, such as its thread."""
    try:
        yield
    except GatewayError as fault:
        if elsewhere and not fault.permanent:
            fault.fate = DeliveryOutcome.UNKNOWN
        raise


def following(ids: Mapping[int, str], first: int) -> tuple[str, ...]:
    """The ids of the pages that were found, by their numbers from `first` on, up to the first that is missing."""
    return tuple(ids[page] for page in takewhile(ids.__contains__, count(first)))
