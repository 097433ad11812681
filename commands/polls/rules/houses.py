"""Houses: a vote that several houses must carry. Each stakeholder group is a house.

A motion has one or more ways to be carried, such as "two thirds of each, or three quarters of one and a majority of the
other". A house is measured by all its seats, unless a way says otherwise. So abstaining and staying away both count as
not in favour (GNSO Operating Procedures 4.5).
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
    """The votes of one house."""

    @property
    def seats(self) -> int: ...
    def count(self, choice: str) -> int: ...


AnyHouse = TypeVar("AnyHouse", bound=House)


@frozen
class HouseWay:
    """One way to carry a motion: one house meets `one`, and each of the others meets `others`, if that is asked."""

    one: Threshold
    others: Threshold | None

    @property
    def each(self) -> bool:
        """Whether all houses have to meet the same."""
        return self.one == self.others

    def demands(self, count: int) -> Iterator[tuple[Threshold | None, ...]]:
        """What so many houses have to meet, for each house that could be the one."""
        for one in range(1 if self.each else count):
            yield tuple(self.one if house == one else self.others for house in range(count))

    def __str__(self) -> str:
        """What `read_ways` reads back."""
        if self.each:
            return f"{self.one} each"
        return f"{self.one} and {self.others}" if self.others else f"{self.one} one"


Ways = tuple[HouseWay, ...]
MAJORITIES: Final[Ways] = (HouseWay(*[Threshold.parse(">1/2", ThresholdBase.ROLL)] * 2),)
"""More than half of the seats of each house."""


def lacking(ways: Ways, houses: Sequence[AnyHouse]) -> tuple[AnyHouse, ...]:
    """The houses in which too few said yes, by the way that lacks the fewest. Empty where the motion is carried."""
    every = (_unmet(thresholds, houses) for way in ways for thresholds in way.demands(len(houses)))
    return min(every, key=len)


def _unmet(thresholds: Sequence[Threshold | None], houses: Sequence[AnyHouse]) -> tuple[AnyHouse, ...]:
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
    """Reads `2/3 each | 3/4 and 1/2` or `>1/3 each or >2/3 one`. Without a word, each house is meant. Raises
    `BadFraction`."""
    parts = [part.strip() for part in re.split(r"\||\bor\b", typed.casefold()) if part.strip()]
    if not 0 < len(parts) <= _MOST_WAYS:
        raise BadFraction(typed, FractionFault.SYNTAX)
    return tuple(map(_way, parts))


def _way(typed: str) -> HouseWay:
    if typed.endswith(" one"):
        return HouseWay(Threshold.parse(typed.removesuffix(" one"), ThresholdBase.ROLL), None)
    first, several, second = typed.removesuffix(" each").partition(" and ")
    one = Threshold.parse(first, ThresholdBase.ROLL)
    return HouseWay(one, Threshold.parse(second, ThresholdBase.ROLL) if several else one)


def written_ways(ways: Ways) -> str:
    """What `read_ways` reads."""
    return " | ".join(map(str, ways))
