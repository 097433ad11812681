"""How many must vote for a decision: half of the group at once, or the usual number once there was time.

What fewer say is advice. Nobody decides alone, and new members cannot decide over the heads of the others.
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
"""Up to this size a quarter of a group is no more than the fewest."""


@frozen
class Needed:
    """How many must vote `at_once`, and how many `later`, once there was time."""

    at_once: int
    later: int


@frozen
class Apart:
    """Votes that count, and do not help to reach the number that decides."""

    others: int = 0
    """Those of new members, and those that a facilitator entered for somebody else."""
    asker: bool = False
    """Whether the person who asked has voted, or their substitute."""


NONE_APART: Final = Apart()


def usual_number(people: int) -> int:
    """A quarter of the people, and at least three. From 37 people on, Debian's quorum is less: 1.5 times the square
    root (3Q in its constitution), here to the nearest person."""
    debian = (isqrt(9 * people) + 1) // 2
    return max(MIN_VOTERS, min(votes_needed(Fraction(1, 4), people), debian))


def needed(turnout: QuorumRule, people: int, method: VotingMethod) -> Needed:
    """For a group in which so many `people` can vote. A number that the group chose holds also where it is more than
    the share."""
    at_once = votes_needed(turnout.share, people)
    if turnout.after is None:
        later = at_once
    elif turnout.few:
        later = min(turnout.few, people)
    elif OBJECT in method.traits.answers and people <= _SMALL:
        later = 1  # In a small group everybody sees the call, and one objection stops it.
    else:
        later = min(usual_number(people), at_once)
    return Needed(max(1, at_once, later), max(1, later))


def votes_that_decide(turnout: int, seats: int, apart: Apart) -> int:
    """How many votes decide as things stand: `turnout`, or one besides the person who asked. `seats`: all who can
    vote. If all of them do, that is always enough."""
    return min(seats, apart.others + max(turnout, 1 + apart.asker)) if turnout else 0


def after_workdays(start: datetime, length: timedelta, zone: str) -> datetime:
    """When so much time has passed, without weekends: they never decide by themselves. Which days they are belongs to
    the country of the zone."""
    at, left = start.replace(second=0, microsecond=0).astimezone(get_timezone(zone)), length
    while True:
        midnight = datetime.combine(at.date() + timedelta(days=1), time(), at.tzinfo)
        if at.weekday() not in get_weekend_days(zone):
            if left <= midnight - at:
                return (at + left).astimezone(start.tzinfo)
            left -= midnight - at
        at = midnight
