"""Counting who was notified of a poll. Every surface takes its counts from `add_reach`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.domain.polls.results import Reach, ResultRow


class UnnotifiedVoter(NamedTuple):
    """Somebody on a roll whom no message about the poll has reached."""

    stakeholder_name: str
    has_voted: bool
    is_pending: bool
    """Whether a message can still reach them."""


def add_reach(row: ResultRow, unnotified: Sequence[UnnotifiedVoter], *, is_secret: bool) -> ResultRow:
    """Return a row with the reach of those who have not voted.

    In a secret ballot it covers the whole roll. Coordinators know who is unreachable, and could otherwise tell from the
    count whether that person has voted.
    """
    total = row.eligible_count if is_secret else row.eligible_count - row.voted_count
    voters = [
        voter
        for voter in unnotified
        if row.stakeholder_name in (None, voter.stakeholder_name) and (is_secret or not voter.has_voted)
    ][:total]  # Objecting to an item is turnout in its multipart poll, without a ballot there.
    pending = sum(voter.is_pending for voter in voters)
    return replace(row, reach=Reach(total - len(voters), pending, len(voters) - pending))
