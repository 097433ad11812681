"""The output of a count: its rounds, its winners, and every tie with the way it was broken.

`json_output` serialises these classes field by field for other programs, and defines their JSON keys.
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

VoteCount = int | Fraction
"""A number of votes, which is fractional under some rules."""
VotesByOption = Mapping[int, VoteCount]
"""The votes for each option index, in ballot order."""


class RoundAction(StrEnum):
    """The action taken in a round of a transferable vote count."""

    FIRST_PREFERENCES = "first preferences"
    SURPLUS = "surplus"
    EXCLUSION = "exclusion"
    LAST_SEATS = "last seats"
    """The remaining options are elected because they do not outnumber the seats."""
    KEEP_FACTORS = "keep factors"
    """Surpluses are transferred by recalculating the keep factors (Meek's method)."""


@frozen
class TransferRound:
    """The state of a transferable vote count at the end of one round."""

    round: int
    step: RoundAction
    moved: tuple[int, ...]
    """The options whose votes were transferred."""
    votes: VotesByOption
    """The votes of all elected and continuing options."""
    exhausted: VoteCount
    """The non-transferable votes, including fractions lost to rounding."""
    quota: VoteCount | None = None
    elected: tuple[int, ...] = ()
    """The options elected in this round, in order."""
    excluded: tuple[int, ...] = ()
    keep: VotesByOption = field(default_factory=dict)
    """Meek's method: the keep factor of each elected option."""


@frozen
class PairwiseResult:
    """A head-to-head comparison of two options, with the number of ballots that prefer each to the other.

    The two numbers are equal in a pairwise tie.
    """

    winner: int
    loser: int
    votes: int
    against: int


OptionMatrix = Mapping[int, Mapping[int, int]]
"""A number for each ordered pair of distinct options."""


@frozen
class PairwiseMatrix:
    """The pairwise preferences: `preference_counts[a][b]` ballots rank option `a` above option `b`."""

    pairs: OptionMatrix

    def list_results(self) -> list[PairwiseResult]:
        """List the result of each pair, strongest first. In a tie, the earlier option is listed as the winner."""
        results = []
        for first, second in combinations(self.pairs, 2):
            votes, against = self.pairs[first][second], self.pairs[second][first]
            first_wins = votes >= against
            results.append(
                PairwiseResult(first, second, votes, against)
                if first_wins
                else PairwiseResult(second, first, against, votes)
            )
        return sorted(
            results, key=lambda result: (-result.votes, result.against, result.winner, result.loser)
        )


@frozen
class StrongestPaths:
    """Schulze method: `path_strengths[a][b]` is the strength of the strongest path from option `a` to option `b`."""

    paths: OptionMatrix


@frozen
class LockingRound:
    """Ranked pairs: equally strong defeats, divided into those locked in and those that would create a cycle."""

    locked: tuple[PairwiseResult, ...]
    skipped: tuple[PairwiseResult, ...]


@frozen
class DroppedOption:
    """Debian method: an option that missed the quorum or the required majority over the default option.

    The votes are the numbers of ballots that rank it above and below the default option.
    """

    dropped: int
    test: Literal["quorum", "majority"]
    votes: int
    against: int
    needed: VoteCount


@frozen
class SchwartzRound:
    """Debian method: a Schwartz set and its weakest defeats, which are dropped. The final set has none."""

    schwartz: tuple[int, ...]
    dropped: tuple[PairwiseResult, ...]


@frozen
class OptionTotals:
    """The approvals or points of each option, and the highest total that the ballots could have given."""

    totals: Mapping[int, int]
    most: int
    ballots: int


@frozen
class HouseTotals:
    """The votes and absences in one house."""

    name: str
    voters: int
    yes: int
    no: int
    abstain: int
    absent: int

    def count(self, choice: str) -> int:
        """Return the number of votes for `yes_count`, `no_count` or `abstention_count`."""
        return {"yes": self.yes, "no": self.no, "abstain": self.abstain}[choice]


@frozen
class HouseThresholdCheck:
    """One alternative threshold for a motion, and whether it was met.

    `other_houses_share` is "" if only one house must meet a share. The two tuples give the shares in votes
    for each house, in order.
    """

    one: str
    others: str
    needed_one: tuple[int, ...]
    needed_others: tuple[int, ...]
    met: bool


@frozen
class HousesRound:
    """A vote by houses: the type of motion, the totals of each house, and each alternative threshold."""

    motion: str
    houses: tuple[HouseTotals, ...]
    ways: tuple[HouseThresholdCheck, ...]


@frozen
class ShareCheck:
    """A test of `vote_count` out of `total_votes` against a minimum or maximum share, `share_limit`."""

    votes: int
    base: int
    limit: str
    met: bool


@frozen
class EnquiryRound:
    """An ISO enquiry vote: its two approval criteria, and the numbers of votes excluded from them."""

    participants: ShareCheck
    negatives: ShareCheck
    abstained: int
    unreasoned: int


TallyRound = (
    TransferRound
    | PairwiseMatrix
    | StrongestPaths
    | LockingRound
    | DroppedOption
    | SchwartzRound
    | OptionTotals
    | HousesRound
    | EnquiryRound
)


class TieSubject(StrEnum):
    """The step of a count at which a tie arose."""

    SEAT = "seat"
    EXCLUSION = "exclusion"
    SURPLUS = "surplus"


class TieBreakMethod(StrEnum):
    """The way in which a tie was broken, if it was."""

    EARLIER_ROUNDS = "earlier rounds"
    DRAW = "draw"
    CASTING_VOTE = "casting vote"
    IMMATERIAL = "makes no difference"
    """The same options are elected whichever way the tie is broken."""
    UNBROKEN = "unbroken"


@frozen
class Tie:
    """A tie between options, and how it was broken.

    `round_number` is 0 if the method has no rounds. `selected_option` is the one that was elected, excluded
    or transferred first, or None if the tie is unbroken.
    """

    round: int
    over: TieSubject
    between: tuple[int, ...]
    taken: int | None
    by: TieBreakMethod


@frozen
class Tally:
    """The result of a count."""

    winners: tuple[int, ...]
    """The elected options in order of election, followed by any `tied_options` options."""
    rounds: tuple[TallyRound, ...]
    tied: tuple[int, ...] = ()
    """The options that tie for the remaining seats."""
    ties: tuple[Tie, ...] = ()
    ranking: tuple[tuple[int, ...], ...] = ()
    """All options in tiers, best first, if the rule ranks them."""
    carried: bool | None = None
    """Whether a motion was carried, or None in an election."""
    notes: tuple[LazyText, ...] = ()
