"""What is counted: options, and ballots of one of four kinds, equal ones together."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from fractions import Fraction

from bot.errors import CommandError, ErrorCode
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text, join_and, verbatim


class Option(int):
    """The place of an option in its election, from 0. People and programs see its name."""


Tiers = tuple[tuple[int, ...], ...]
"""A ranking, best first. Options of one tier are ranked equally. Those left out are last."""

DrawOrder = tuple[int, ...]
"""All options in the order of a public draw, which breaks ties. Empty where nothing was drawn."""


@frozen
class Ranked:
    tiers: Tiers


@frozen
class Approved:
    options: tuple[int, ...]


@frozen
class Scored:
    """(option, score). An option without a score has the lowest."""

    scores: tuple[tuple[int, int], ...]


class Side(StrEnum):
    """A side taken on a single text."""

    YES = "yes"
    NO = "no"
    ABSTAIN = "abstain"


@frozen
class Position:
    """A position on a single text.

    `house` is where the voter sits (`gnso-council`). `participant` says whether a P-member voted, and
    `reasoned` whether a negative vote came with technical reasons (`iso-dis`).
    """

    side: Side
    house: str = ""
    participant: bool = True
    reasoned: bool = True


Ballot = Ranked | Approved | Scored | Position


@frozen
class CountOptions:
    """What a rule needs to know beside the ballots. None and empty: it was not said."""

    default: int | None = None
    """The option that means "none of these" (`debian`)."""
    voters: int | None = None
    """How many could have voted. `debian` works out its quorum from it."""
    quorum: int | None = None
    """The votes that an option needs above the default option (`debian`)."""
    majorities: tuple[tuple[int, Fraction], ...] = ()
    """(option, ratio): 3 where the option needs 3:1 against the default option (`debian`)."""
    casting: int | None = None
    """The option that got the casting vote (`debian`)."""
    scale: tuple[int, int] = (0, 5)
    """The lowest and the highest score (`score`)."""
    houses: Mapping[str, int] | None = None
    """The voting seats of each house (`gnso-council`), where they are not those of today's Council."""
    unranked_last: bool = True
    """Whether an option left unranked is last. Otherwise the ballot says nothing about it (pairwise rules)."""
    motion: str = "default"
    """Which thresholds are asked (`gnso-council`)."""


@frozen
class BallotSet:
    """Everything that a ballot file holds. An option without a name is called by its number, from 1."""

    options: tuple[str | int, ...]
    ballots: Mapping[Ballot, int]
    seats: int = 1
    withdrawn: frozenset[int] = frozenset()
    title: str = ""
    terms: CountOptions = CountOptions()

    def shown(self, *options: int) -> LazyText:
        """These options in a sentence."""
        return Text("{options}", options=join_and(*(_called(self.options[option]) for option in options)))

    @property
    def standing(self) -> tuple[int, ...]:
        """The options that have not withdrawn."""
        return tuple(Option(place) for place in range(len(self.options)) if place not in self.withdrawn)


def _called(name: str | int) -> LazyText:
    return verbatim(name) if isinstance(name, str) else Text("option {number}", number=Code(str(name)))


@frozen
class Rankings:
    """The rankings of an election, as if the options that withdrew had never stood."""

    election: BallotSet
    options: tuple[int, ...]
    weights: Mapping[Tiers, int]
    """How many ballots have each ranking. None is empty."""

    @property
    def ballots(self) -> int:
        return sum(self.weights.values())


def rankings(election: BallotSet) -> Rankings:
    """Raises `CommandError` for ballots of another kind, and where no ballot ranks an option that stands."""
    weights: dict[Tiers, int] = {}
    for ballot, weight in election.ballots.items():
        if not isinstance(ballot, Ranked):
            raise CommandError(
                Text("This rule counts rankings, and the ballots are none."), ErrorCode.MALFORMED
            )
        if tiers := _without(ballot.tiers, election.withdrawn):
            weights[tiers] = weights.get(tiers, 0) + weight
    if not weights:
        raise nothing_to_count()
    return Rankings(election, election.standing, weights)


def _without(tiers: Tiers, gone: frozenset[int]) -> Tiers:
    if not gone:
        return tiers
    kept = (tuple(option for option in tier if option not in gone) for tier in tiers)
    return tuple(tier for tier in kept if tier)


def nothing_to_count() -> CommandError:
    return CommandError(
        Text("There is nothing to count: no ballot chooses an option that stands."), ErrorCode.MALFORMED
    )
