"""The decision quorum: the number of votes that make a result binding.

By default half of the group can decide at once, and a smaller number once everyone has had time to vote. A
result with fewer votes is non-binding. The proposer cannot decide alone, and new members cannot make up the
quorum.
"""

from __future__ import annotations

from datetime import datetime, time, timedelta
from fractions import Fraction
from math import isqrt
from typing import Final

from bot.dates.timezones import get_timezone, get_weekend_days
from bot.frozen import frozen
from bot.models.charter_values import MIN_VOTERS, QuorumRule
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.poll_rules import votes_needed

_SMALL: Final = 4 * MIN_VOTERS
"""The largest group in which a quarter of the members is no more than `MIN_VOTERS`."""


@frozen
class Needed:
    """The number of votes that a binding decision needs, initially and after the waiting period."""

    at_once: int
    later: int


@frozen
class Apart:
    """Votes that are counted but cannot make up the decision quorum."""

    others: int = 0
    """The number of votes cast by new members or entered by a facilitator on someone's behalf."""
    asker: bool = False
    """Whether the proposer or their alternate has voted, in which case at least one other vote is needed."""


NONE_APART: Final = Apart()


def usual_number(people: int) -> int:
    """Return the default reduced quorum: a quarter of the voters, but at least three.

    From 37 voters, Debian's quorum of 1.5 times the square root is lower and applies instead, rounded to
    the nearest vote (3Q in the Debian Constitution, section 4.2).
    """
    debian = (isqrt(9 * people) + 1) // 2
    return max(MIN_VOTERS, min(votes_needed(Fraction(1, 4), people), debian))


def needed(turnout: QuorumRule, people: int, method: VotingMethod) -> Needed:
    """Return the initial and reduced decision quorums for a group of the given size.

    A fixed number that the group chose applies even if it exceeds the rule's share.
    """
    initial = votes_needed(turnout.share, people)
    if turnout.after is None:
        reduced = initial
    elif turnout.few:
        reduced = min(turnout.few, people)
    elif OBJECT in method.traits.answers and people <= _SMALL:
        reduced = 1  # In a small group everyone sees the call, and one objection blocks it.
    else:
        reduced = min(usual_number(people), initial)
    return Needed(max(1, initial, reduced), max(1, reduced))


def votes_that_decide(turnout: int, seats: int, apart: Apart) -> int:
    """Return the total number of votes needed for a binding result, allowing for excluded votes.

    At least one voter other than the proposer must take part, but a vote by the whole roll always suffices.
    Return 0 if the poll has no decision quorum.
    """
    return min(seats, apart.others + max(turnout, 1 + apart.asker)) if turnout else 0


def after_workdays(start: datetime, length: timedelta, zone: str) -> datetime:
    """Return the time at which a duration ends if weekends are not counted.

    This stops a weekend from using up the waiting period. The weekend days are those of the time zone's country.
    """
    current, remaining = start.replace(second=0, microsecond=0).astimezone(get_timezone(zone)), length
    while True:
        midnight = datetime.combine(current.date() + timedelta(days=1), time(), current.tzinfo)
        if current.weekday() not in get_weekend_days(zone):
            if remaining <= midnight - current:
                return (current + remaining).astimezone(start.tzinfo)
            remaining -= midnight - current
        current = midnight
