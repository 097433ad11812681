"""The rules of one poll, and the size of its roll. A poll keeps both from its opening on.

So later changes of a charter never reach an open poll.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, fields, replace
from enum import StrEnum
from fractions import Fraction
from functools import lru_cache
from typing import Any, Final

from bot.frozen import frozen
from bot.models.charter_values import parse_ratio, ratio_written
from commands.polls.rules.houses import MAJORITIES, Ways, read_ways, written_ways
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.thresholds import MAJORITY, Threshold, ThresholdBase, is_share, read_share


class TallyMethod(StrEnum):
    """How rankings are counted: the names under which `convenor count` counts them again."""

    IRV = "irv"
    SCHULZE = "schulze"
    DEBIAN = "debian"
    """The last option is the default one, against which the others have to hold."""
    SCOTTISH_STV = "scottish-stv"


LEAST_SECRET: Final = 2
"""A secret poll needs so many votes for a result. A single one could be read from it."""


@frozen
class RollSize:
    """How many of a stakeholder group are on the roll, and how many of them are `available`. People without one have
    the name `""`.

    People who said before that they are away for the whole time are not available, and neither are those who were
    invited by e-mail and have not come. They do not count for the quorum, and may still vote.
    """

    stakeholder: str
    seats: int
    available: int


def roll_total(roll: Iterable[RollSize]) -> RollSize:
    """All stakeholder groups of a roll together, under no name."""
    sizes = tuple(roll)
    return RollSize("", sum(size.seats for size in sizes), sum(size.available for size in sizes))


def without_member(roll: Iterable[RollSize], stakeholder: str, *, available: bool) -> tuple[RollSize, ...]:
    """The roll when one of this stakeholder group steps aside and nobody takes the place. `available`: they were not
    away."""
    return tuple(
        replace(size, seats=size.seats - 1, available=size.available - available)
        if size.stakeholder == stakeholder
        else size
        for size in roll
    )


def with_member(roll: Iterable[RollSize], stakeholder: str, *, available: bool) -> tuple[RollSize, ...]:
    """The roll when one of this stakeholder group comes back to their place."""
    return tuple(
        replace(size, seats=size.seats + 1, available=size.available + available)
        if size.stakeholder == stakeholder
        else size
        for size in roll
    )


def with_substitute(roll: Iterable[RollSize], stakeholder: str, *, available: bool) -> tuple[RollSize, ...]:
    """The roll when a substitute, who is not away, takes the place of one of this stakeholder group."""
    return tuple(
        replace(size, available=size.available + (not available)) if size.stakeholder == stakeholder else size
        for size in roll
    )


FILL_SEVERAL: Final = (TallyMethod.SCOTTISH_STV, TallyMethod.SCHULZE)
"""The rules that can elect more than one. By Schulze's these are the first of its order."""


def votes_needed(quorum: Fraction, people: int) -> int:
    """How many must vote: this share of the people who are not away, rounded up."""
    return -(-quorum.numerator * people // quorum.denominator)


@frozen
class PollRules:
    """What a poll needs to pass. Raises `ValueError` for what contradicts itself."""

    method: VotingMethod
    threshold: Threshold | None = None
    """What those in favour must reach. Without one, the most votes win, or no objection is enough."""
    quorum: Fraction = Fraction(0)
    """The share of those who can vote that must take part, abstentions included."""
    turnout: int = 0
    """How many must vote for a decision. What fewer say is advice. (The quorum is what somebody asked for, and with
    fewer there is no result.)"""
    few: int = 0
    """How many are enough once the poll has more time. 0: as many."""
    group_threshold: Threshold | None = None
    """The same for each stakeholder group in which somebody took a side."""
    group_quorum: Fraction = Fraction(0)
    groups: int = 0
    """The fewest stakeholder groups that must vote, or all if there are fewer."""
    no_abstaining: bool = False
    """There is no such answer."""
    declared: bool = False
    """A facilitator weighs votes and objections, and declares the outcome."""
    counting: TallyMethod | None = None
    places: int = 1
    """How many options a ranking elects."""
    houses: Ways = ()
    """The ways in which the houses carry a motion."""
    least: int = 0
    """The fewest people in favour."""
    most_against: Fraction = Fraction(1)
    """The largest share of those who take a side that may be against."""
    most_opposed: int = 0
    """The largest number that may be against. 0: any."""
    most_abstaining: Fraction = Fraction(1)
    roll_quorum: Threshold | None = None
    unanswered: bool = False
    """It passes if nobody votes."""
    cap: int = 0
    """The most votes of one affiliation that count (see `caps`)."""
    ratio: Fraction = Fraction(1)
    """How many times as many must prefer an option to the default one as the other way round."""
    confirms: bool = False
    """Each option of an approval vote is decided by itself, as a yes or no vote under these rules."""
    withdrawn: str = ""
    """The numbers of the options of an election that stand no more, with blanks between them."""
    limits: str = ""
    """Options of which only so many are elected, before all others have their turn: "1+3+4:2 2+5:1"."""
    secret: bool = False
    """Small stakeholder groups are counted together (see `secrecy`)."""
    publish: bool = False
    """All votes of a secret ranking are published without names."""

    def __post_init__(self) -> None:
        method = self.method
        if method in (VotingMethod.VOTE, VotingMethod.GRADIENTS) and self.threshold is None:
            object.__setattr__(self, "threshold", MAJORITY)
        if method is VotingMethod.CONSENT and not (self.threshold or self.least):
            object.__setattr__(self, "least", 1)  # Somebody must agree.
        if method is VotingMethod.RANKED and self.counting is None:
            object.__setattr__(self, "counting", TallyMethod.IRV)
        if method is VotingMethod.HOUSES and not self.houses:
            object.__setattr__(self, "houses", MAJORITIES)
        if self.places < 1 or (self.places > 1 and self.counting not in FILL_SEVERAL):
            raise ValueError("only a rule for several places can fill them")
        if not all(map(is_share, (self.quorum, self.group_quorum, self.most_against))):
            raise ValueError("a quorum is a share from 0 to 1")
        if self.ratio < 1 or (self.ratio > 1 and self.counting is not TallyMethod.DEBIAN):
            raise ValueError("a ratio is at least 1:1, and needs a default option")
        if not self.most_against:
            raise ValueError("where nobody may be against, unanimity is the threshold")
        if min(self.groups, self.least, self.cap, self.turnout, self.few) < 0:
            raise ValueError("a limit is a number of people")

    @property
    def assents(self) -> bool:
        """Whether silence counts as agreement. It does not where a share of all members must agree."""
        of_all = self.threshold is not None and self.threshold.of is ThresholdBase.ROLL
        return self.method.traits.assents and not of_all

    def to_json(self) -> dict[str, str | int]:
        """Strings and integers only, without what is usual. `from_json` reads it."""
        values = {each.name: getattr(self, each.name) for each in fields(self)}
        defaults = {each.name: each.default for each in fields(self)}
        return {
            name: int(value) if isinstance(value, int) else _WRITTEN.get(name, str)(value)
            for name, value in values.items()
            if value != defaults[name]
        }

    @classmethod
    def from_json(cls, data: Mapping[str, object]) -> PollRules:
        """Read what `to_json` wrote. Raises `ValueError` for all else: rules are never guessed at."""
        if "method" not in data:
            raise ValueError("rules without a method")
        for name, value in data.items():
            kind = int if _READ.get(name) in (int, bool) else str
            if name not in _READ or not isinstance(value, kind) or isinstance(value, bool):
                raise ValueError(f"no such rule: {name}: {value!r}")
        return cls(**{name: _READ[name](value) for name, value in data.items()})


@lru_cache(maxsize=256)
def load_rules(text: str) -> PollRules:
    """The rules of a poll as they are kept with it."""
    return PollRules.from_json(json.loads(text))


_READ: Final[Mapping[str, Callable[[Any], Any]]] = {
    "method": VotingMethod,
    "threshold": Threshold.parse,
    "quorum": read_share,
    "turnout": int,
    "few": int,
    "group_threshold": Threshold.parse,
    "group_quorum": read_share,
    "groups": int,
    "no_abstaining": bool,
    "declared": bool,
    "counting": TallyMethod,
    "places": int,
    "houses": read_ways,
    "least": int,
    "most_against": read_share,
    "most_opposed": int,
    "most_abstaining": read_share,
    "roll_quorum": Threshold.parse,
    "unanswered": bool,
    "cap": int,
    "ratio": parse_ratio,
    "confirms": bool,
    "withdrawn": str,
    "limits": str,
    "secret": bool,
    "publish": bool,
}
_WRITTEN: Final[Mapping[str, Callable[[Any], str]]] = {"houses": written_ways, "ratio": ratio_written}


@dataclass(slots=True)
class ReservedVotes:
    """For people who had a role when a poll opened, and have not pressed anything yet. By stakeholder group."""

    free: Counter[str]
    lapsed: Counter[str] = field(default_factory=Counter)
    """Nobody waits for so many of them: fewer have the role now. They may get it back."""

    @classmethod
    def parse(cls, marks: str) -> ReservedVotes:
        """Reads `poll.marks`."""
        read = json.loads(marks or "{}")
        return cls(*(Counter({name: numbers[each] for name, numbers in read.items()}) for each in (0, 1)))

    def __str__(self) -> str:
        written = {name: (free, self.lapsed[name]) for name, free in self.free.items() if free > 0}
        return json.dumps(written, ensure_ascii=False) if written else ""

    @property
    def awaited(self) -> int:
        return (self.free - self.lapsed).total()
