"""The voting period: how long a poll stays open, and what depends on its length."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.frozen import frozen
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

MIN_POLL_DURATION_FOR_REMINDER = timedelta(days=1)
"""A poll has a reminder only if it is open for longer than this."""
MIN_TIME_OPEN_AFTER_LOST_VOTES: Final = timedelta(days=3)
"""The working time that voters get to check or repeat their votes."""
MIN_TIME_OPEN_AFTER_VOTER_REMOVAL = timedelta(days=1)
"""The minimum time that a poll stays open after voters were removed from it."""


def is_past_half_of_voting_period(poll: Poll, now: datetime) -> bool:
    """Return whether an open poll has less than half of its time left.

    If its card is only posted by then, the proposer is offered an extension.
    """
    return poll.state == PollStatus.OPEN and now - poll.opens_at > poll.closes_at - now


@frozen
class QuorumReduction:
    """The quorum of a short poll, and the lower one that it would have if it closed later."""

    full_quorum: int
    reduced_quorum: int
    earliest_deadline: datetime
