"""A poll opens with its card. Where the card could only be posted late, who asked can give more time."""

from __future__ import annotations

from datetime import datetime

from storage.polls.polls import PollBase
from storage.polls.states import PollStatus


def is_late(poll: PollBase, at: datetime) -> bool:
    """Whether less than half of its time is left."""
    return poll.state == PollStatus.OPEN and at - poll.opens_at > poll.closes_at - at
