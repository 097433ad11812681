"""Long messages on Slack and Discord, with the first page in the channel and the others in its thread."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from itertools import count, takewhile
from typing import Final

from bot.errors import DeliveryOutcome, GatewayError
from bot.i18n import Text

MAX_MESSAGE_PAGES: Final = 5
"""The maximum number of pages in one message."""
CONTINUATION_NOTICE: Final = Text("Continued in the next message.")
"""The note at the end of the first of several pages."""
EMPTIED_PAGE_NOTICE: Final = Text("This message continued the text above, which has since been shortened.")
"""The text of a page that an edit has left empty. The page is kept because it may be needed again."""


@contextmanager
def mark_errors_as_partial_delivery(*, is_outside_channel: bool = True) -> Iterator[None]:
    """Mark transient gateway errors as having an unknown outcome, once part of a message is posted.

    The next attempt then looks for the existing message instead of posting it again.

    Args:
        is_outside_channel: Whether the guarded calls go somewhere other than the channel, such as a thread.
            If false, errors pass through unchanged.
    """
    try:
        yield
    except GatewayError as error:
        if is_outside_channel and not error.permanent:
            error.outcome = DeliveryOutcome.UNKNOWN
        raise


def list_consecutive_page_ids(ids: Mapping[int, str], first: int) -> tuple[str, ...]:
    """List the ids of the pages numbered from `first` onwards, stopping at the first missing page."""
    return tuple(ids[page] for page in takewhile(ids.__contains__, count(first)))
