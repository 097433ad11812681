"""What comes out of a count: rounds, winners, and every tie with how it was broken.

`json_output` writes these values as they stand here, field by field. **Fixed**: other programs read them.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from enum import StrEnum
from fractions import Fraction
from itertools import combinations
from typing import Literal

from bot.frozen import frozen
from bot.i18n import LazyText

Number = int | Fraction
"""Votes. Some rules divide them."""
Votes = Mapping[int, Number]
"""The votes of each option, in the order of the options."""


class RoundAction(StrEnum):
    """What happened in a round in which votes pass from option to option."""

    FIRST = "first preferences"
    SURPLUS = "surplus"
    EXCLUSION = "exclusion"
    LAST = "last seats"
    """No more options stand than there are seats."""
    MEEK = "keep factors"


@frozen
class TransferRound:
    """A round in which votes pass from option to option, as it stands at its end."""

    round: int
    step: RoundAction
    moved: tuple[int, ...]
    """Whose votes were passed on."""
    votes: Votes
    """The votes of all options that are elected or still in."""
    exhausted: Number
    """Votes that are with no option any more, lost fractions included."""
    quota: Number | None = None
    elected: tuple[int, ...] = ()
    """By this round, in order."""
    excluded: tuple[int, ...] = ()
    keep: Votes = field(default_factory=dict)
    """By Meek's method: the share of each vote that an elected option keeps."""


@frozen
class PairwiseResult:
    """`votes` ballots rank `winner` above `loser`, and `against` the other way round. Both can be equal."""

    winner: int
    loser: int
    votes: int
    against: int


Matrix = Mapping[int, Mapping[int, int]]
"""A number for each option and each other option."""


@frozen
class PairwiseMatrix:
    """`pairs[one][other]` ballots rank the one option above the other."""

    pairs: Matrix

    def duels(self) -> list[PairwiseResult]:
        """Each pair once, the strongest first. Of equal options the winner is the one with the lower number."""
        duels = []
        for one, other in combinations(self.pairs, 2):
            votes, against = self.pairs[one][other], self.pairs[other][one]
            is_won = votes >= against
            duels.append(
                PairwiseResult(one, other, votes, against)
                if is_won
                else PairwiseResult(other, one, against, votes)
            )
        return sorted(duels, key=lambda duel: (-duel.votes, duel.against, duel.winner, duel.loser))


@frozen
class Paths:
    """Schulze: `paths[one][other]` is the strength of the strongest path from the one option to the other."""

    paths: Matrix


@frozen
class Locking:
    """Ranked pairs: defeats of one strength, those that were locked in and those that would close a circle."""

    locked: tuple[PairwiseResult, ...]
    skipped: tuple[PairwiseResult, ...]


@frozen
class Dropped:
    """Debian: an option that falls to the default option. `votes` rank it above, `against` below.

    `needed` is the quorum in votes, or the ratio of its majority.
    """

    dropped: int
    test: Literal["quorum", "majority"]
    votes: int
    against: int
    needed: Number


@frozen
class Schwartz:
    """Debian: the Schwartz set, and its weakest defeats, which are dropped. The last set has none."""

    schwartz: tuple[int, ...]
    dropped: tuple[PairwiseResult, ...]


@frozen
class Totals:
    """The approvals or points of each option, and the `most` that were possible with so many `ballots`."""

    totals: Mapping[int, int]
    most: int
    ballots: int


@frozen
class HouseLine:
    """The votes of one house."""

    name: str
    seats: int
    yes: int
    no: int
    abstain: int
    absent: int

    def count(self, choice: str) -> int:
        return {"yes": self.yes, "no": self.no, "abstain": self.abstain}[choice]


@frozen
class WayLine:
    """One way to carry a motion, and whether it was met: what one house must reach, and what all others must.

    Both also as votes in favour, in the order of the houses.
    """

    one: str
    others: str
    needed_one: tuple[int, ...]
    needed_others: tuple[int, ...]
    met: bool


@frozen
class Houses:
    motion: str
    houses: tuple[HouseLine, ...]
    ways: tuple[WayLine, ...]


@frozen
class Share:
    """`votes` of `base`, and whether that is within the `limit`."""

    votes: int
    base: int
    limit: str
    met: bool


@frozen
class Standards:
    """ISO: both tests of an enquiry vote, and the votes that are left out of them."""

    participants: Share
    negatives: Share
    abstained: int
    unreasoned: int


Round = TransferRound | PairwiseMatrix | Paths | Locking | Dropped | Schwartz | Totals | Houses | Standards


class TieSubject(StrEnum):
    """What a tie was about."""

    SEAT = "seat"
    EXCLUSION = "exclusion"
    SURPLUS = "surplus"


class TieBreakMethod(StrEnum):
    """How a tie was broken."""

    EARLIER = "earlier rounds"
    DRAW = "draw"
    CASTING = "casting vote"
    ALIKE = "makes no difference"
    NOBODY = "unbroken"


@frozen
class Tie:
    """`between` tied in this round (0: outside the rounds). `taken` was elected, excluded or went first."""

    round: int
    over: TieSubject
    between: tuple[int, ...]
    taken: int | None
    by: TieBreakMethod


@frozen
class Tally:
    """The result of a count."""

    winners: tuple[int, ...]
    """In the order of election. Behind them come the `tied`, if there are any."""
    rounds: tuple[Round, ...]
    tied: tuple[int, ...] = ()
    """Those who share the seats that are left."""
    ties: tuple[Tie, ...] = ()
    ranking: tuple[tuple[int, ...], ...] = ()
    """All options, the best first, where the rule gives an order."""
    carried: bool | None = None
    """Whether a single text was adopted."""
    notes: tuple[LazyText, ...] = ()
