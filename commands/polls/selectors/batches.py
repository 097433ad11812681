"""How much of a multipart poll one transaction may read."""

from __future__ import annotations

from typing import Final

from commands.polls.selectors.details import count_voters_on_roll
from storage.polls.polls import Poll

VOTES_PER_BATCH: Final = 10_000
"""The number of votes on items that one transaction reads."""


def get_item_batch_size(parent: Poll) -> int:
    """Return how many items of a poll can be counted in one transaction."""
    return max(1, VOTES_PER_BATCH // max(1, count_voters_on_roll(parent)))


def needs_batched_count(poll: Poll) -> bool:
    """Return whether a poll has too many items and voters to be counted in one transaction."""
    return poll.item_count > get_item_batch_size(poll)
