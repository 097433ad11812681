"""Voting by houses, as in the bicameral GNSO Council. Each stakeholder group is a house.

A motion is carried if it meets any of several alternative thresholds, such as "two thirds of each house, or
three quarters of one and a majority of the other" (ICANN Bylaws, section 11.3(i)). By default a threshold
is a share of all the seats in a house, so abstentions and absences count as not in favour (GNSO Operating
Procedures, section 4.5).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final, Protocol, TypeVar

from bot.frozen import frozen
from commands.polls.rules.methods import ABSTAIN, NO, YES
from commands.polls.rules.thresholds import BadFraction, FractionFault, Threshold, ThresholdBase

_MOST_WAYS: Final = 8


class House(Protocol):
    """The size of one house and the votes cast in it."""

    @property
    def seats(self) -> int:
        """The number of voting seats."""

    def count(self, choice: str) -> int:
        """Return the number of votes for `yes`, `no` or `abstain`."""


HouseVotesT = TypeVar("HouseVotesT", bound=House)


@frozen
class HouseWay:
    """One way to carry a motion: a threshold for any one house, and optionally another for all the others."""

    one: Threshold
    others: Threshold | None

    @property
    def each(self) -> bool:
        """Whether every house must meet the same threshold."""
        return self.one == self.others

    def demands(self, count: int) -> Iterator[tuple[Threshold | None, ...]]:
        """Yield the threshold of each house, once for each house that could be the one to meet `one_house`."""
        for leading in range(1 if self.each else count):
            yield tuple(self.one if house == leading else self.others for house in range(count))

    def __str__(self) -> str:
        """Return the canonical form, which `parse_house_thresholds` accepts."""
        if self.each:
            return f"{self.one} each"
        return f"{self.one} and {self.others}" if self.others else f"{self.one} one"


Ways = tuple[HouseWay, ...]
"""Alternative thresholds, any of which carries a motion."""
MAJORITIES: Final[Ways] = (HouseWay(*[Threshold.parse(">1/2", ThresholdBase.ROLL)] * 2),)
"""More than half of the seats of each house, the GNSO Council's default (ICANN Bylaws, section 11.3(i))."""


def lacking(ways: Ways, houses: Sequence[HouseVotesT]) -> tuple[HouseVotesT, ...]:
    """List the houses with too few votes in favour, under the alternative that the fewest houses fail.

    The list is empty if the motion is carried.
    """
    failures = (
        _unmet(thresholds, houses) for alternative in ways for thresholds in alternative.demands(len(houses))
    )
    return min(failures, key=len)


def _unmet(thresholds: Sequence[Threshold | None], houses: Sequence[HouseVotesT]) -> tuple[HouseVotesT, ...]:
    return tuple(
        house
        for threshold, house in zip(thresholds, houses, strict=True)
        if threshold is not None and not threshold.met(house.count(YES), _base(house, threshold.of))
    )


def _base(house: House, of: ThresholdBase) -> int:
    if of is ThresholdBase.ROLL:
        return house.seats
    return house.count(YES) + house.count(NO) + (house.count(ABSTAIN) if of is ThresholdBase.CAST else 0)


def read_ways(typed: str) -> Ways:
    """Parse alternatives such as `2/3 each | 3/4 and 1/2` or `>1/3 each or >2/3 one`.

    A bare threshold applies to each house.

    Raises:
        InvalidFractionError: A threshold is invalid, or there are no alternatives or too many.
    """
    parts = [part.strip() for part in re.split(r"\||\bor\b", typed.casefold()) if part.strip()]
    if not 0 < len(parts) <= _MOST_WAYS:
        raise BadFraction(typed, FractionFault.SYNTAX)
    return tuple(map(_way, parts))


def _way(typed: str) -> HouseWay:
    if typed.endswith(" one"):
        return HouseWay(Threshold.parse(typed.removesuffix(" one"), ThresholdBase.ROLL), None)
    first, separator, second = typed.removesuffix(" each").partition(" and ")
    threshold = Threshold.parse(first, ThresholdBase.ROLL)
    return HouseWay(threshold, Threshold.parse(second, ThresholdBase.ROLL) if separator else threshold)


def written_ways(ways: Ways) -> str:
    """Format alternative thresholds in the form that `parse_house_thresholds` accepts."""
    return " | ".join(map(str, ways))
