"""The output of a count: its rounds, its winners, and the options that remain tied."""

from collections.abc import Mapping
from enum import StrEnum
from fractions import Fraction
from itertools import combinations

from bot.frozen import frozen

VoteCount = int | Fraction
"""A number of votes, which is fractional under some rules."""
VotesByOption = Mapping[int, VoteCount]
"""The votes for each option index, in ballot order."""


class RoundAction(StrEnum):
    """The action taken in a round of a transferable vote count."""

    FIRST_PREFERENCES = "first preferences"
    TRANSFER_SURPLUS = "surplus"
    EXCLUSION = "exclusion"
    FILL_REMAINING_SEATS = "last seats"
    """The remaining options are elected because they do not outnumber the seats."""


@frozen
class TransferRound:
    """The state of a transferable vote count at the end of one round."""

    round_number: int
    action: RoundAction
    transferred_options: tuple[int, ...]
    """The options whose votes were transferred."""
    votes_by_option: VotesByOption
    """The votes of all elected and continuing options."""
    exhausted_votes: VoteCount
    """The non-transferable votes, including fractions lost to rounding."""
    quota: VoteCount | None = None
    elected_options: tuple[int, ...] = ()
    """The options elected in this round, in order."""
    excluded_options: tuple[int, ...] = ()


@frozen
class PairwiseResult:
    """A head-to-head comparison of two options, with the number of ballots that prefer each to the other.

    The two numbers are equal in a pairwise tie.
    """

    winner_index: int
    loser_index: int
    winner_votes: int
    loser_votes: int


OptionMatrix = Mapping[int, Mapping[int, int]]
"""A number for each ordered pair of distinct options."""


@frozen
class PairwiseMatrix:
    """The pairwise preferences: `preference_counts[a][b]` ballots rank option `a` above option `b`."""

    preference_counts: OptionMatrix

    def list_results(self) -> list[PairwiseResult]:
        """List the result of each pair, strongest first. In a tie, the earlier option is listed as the winner."""
        results = []
        for first, second in combinations(self.preference_counts, 2):
            votes = self.preference_counts[first][second]
            against = self.preference_counts[second][first]
            first_wins = votes >= against
            results.append(
                PairwiseResult(first, second, votes, against)
                if first_wins
                else PairwiseResult(second, first, against, votes)
            )
        return sorted(
            results,
            key=lambda result: (
                -result.winner_votes,
                result.loser_votes,
                result.winner_index,
                result.loser_index,
            ),
        )


@frozen
class StrongestPaths:
    """Schulze method: `path_strengths[a][b]` is the strength of the strongest path from option `a` to option `b`."""

    path_strengths: OptionMatrix


TallyRound = TransferRound | PairwiseMatrix | StrongestPaths


@frozen
class Tally:
    """The result of a count."""

    elected_and_tied_options: tuple[int, ...]
    """The elected options in order of election, followed by any `tied_options` options."""
    rounds: tuple[TallyRound, ...]
    tied_options: tuple[int, ...] = ()
    """The options that tie for the remaining seats."""
    ranking: tuple[tuple[int, ...], ...] = ()
    """All options in tiers, best first, if the rule ranks them."""
    uses_earlier_rounds: bool = False
    """Whether an earlier round broke a tie, in these rounds or in a recount that confirmed their result."""
