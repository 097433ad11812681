"""Vote counting under the Debian Constitution, version 1.9, section A.5, with the quorum of section 4.2.

One option is the default, "none of the above". Any other option is dropped if:

- fewer ballots than the quorum rank it above the default option (A.5.2), or
- it does not defeat the default option by its required majority ratio, such as 3:1 (A.5.3).

The remaining options are compared pairwise. The Schwartz set holds the options that no option outside it
defeats. Its weakest defeats are dropped until none remain (A.5.4 to A.5.7). If several options are left,
the elector with the casting vote chooses the winner (A.5.8).
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from fractions import Fraction

from bot.errors import CommandError, ErrorCode
from bot.i18n import Code, Text
from commands.polls.tally.elections import BallotSet, PreferenceProfile
from commands.polls.tally.outcomes import (
    DroppedOption,
    PairwiseMatrix,
    PairwiseResult,
    SchwartzRound,
    Tally,
    TallyRound,
    Tie,
    TieBreakMethod,
    TieSubject,
)
from commands.polls.tally.pairwise import add_defeats_transitively, make_pairwise_matrix


def count_debian(profile: PreferenceProfile) -> Tally:
    """Count ranked ballots by the Debian method. A tie stands.

    Raises:
        CommandError: The default option has withdrawn.
    """
    election = profile.ballot_set
    count_options = profile.ballot_set.count_options
    default = (
        len(election.option_names) - 1
        if count_options.default_option_index is None
        else count_options.default_option_index
    )
    if default in election.withdrawn_indexes:
        raise CommandError(
            Text(
                "The default option, {option}, has been withdrawn. Specify another with {parameter}.",
                option=election.format_options(default),
                parameter=Code("--default"),
            ),
            ErrorCode.MALFORMED,
        )
    quorum = calculate_debian_quorum(count_options.eligible_voter_count or 0)
    pairs = make_pairwise_matrix(profile)
    dropped = sorted(
        _iter_dropped_options(pairs, default, quorum, election),
        key=lambda drop: drop.failed_requirement != "quorum",
    )
    dropped_options = {drop.option_index for drop in dropped}
    schwartz_set, rounds = _reduce_schwartz_set(
        pairs, [option for option in pairs.preference_counts if option not in dropped_options]
    )
    rounds = (pairs, *dropped, *rounds)
    if len(schwartz_set) == 1:
        return Tally(schwartz_set, rounds)
    tie = Tie(0, TieSubject.SEAT, schwartz_set, None, TieBreakMethod.UNBROKEN)
    return Tally(schwartz_set, rounds, tied_options=schwartz_set, ties=(tie,))


def calculate_debian_quorum(voters: int) -> int:
    """Return the quorum 3Q, rounded up, where Q = √voters / 2 (Debian Constitution, section 4.2).

    The calculation uses integers only: votes >= 3√voters / 2 exactly when 4 votes² >= 9 voters.
    """
    return math.isqrt(-(-9 * voters // 4) - 1) + 1 if voters else 0


def _iter_dropped_options(
    pairs: PairwiseMatrix, default: int, quorum: int, election: BallotSet
) -> Iterator[DroppedOption]:
    """Yield the options that miss the quorum or the required majority over the default option."""
    ratios = dict(election.count_options.majority_ratios)
    for option, against in pairs.preference_counts[default].items():
        votes = pairs.preference_counts[option][default]
        ratio = ratios.get(option, Fraction(1))
        if votes < quorum:
            yield DroppedOption(option, "quorum", votes, against, quorum)
        elif votes < ratio * against or votes <= against:
            yield DroppedOption(option, "majority", votes, against, ratio)


def _reduce_schwartz_set(pairs: PairwiseMatrix, remaining: list[int]) -> tuple[tuple[int, ...], tuple[TallyRound, ...]]:
    """Return the final Schwartz set of the remaining options, and the rounds that led to it."""
    defeats = [
        pair
        for pair in pairs.list_results()
        if pair.winner_votes > pair.loser_votes and pair.winner_index in remaining and pair.loser_index in remaining
    ]
    rounds: list[TallyRound] = []
    while True:
        beaten = add_defeats_transitively({option: set() for option in remaining}, defeats)
        # A member transitively defeats every option that transitively defeats it (A.5.6).
        members = tuple(
            candidate
            for candidate in remaining
            if all(other in beaten[candidate] or candidate not in beaten[other] for other in remaining)
        )
        internal_defeats = [pair for pair in defeats if pair.winner_index in members and pair.loser_index in members]
        lowest = min(map(_get_defeat_strength, internal_defeats), default=None)
        weakest = tuple(pair for pair in internal_defeats if _get_defeat_strength(pair) == lowest)
        rounds.append(SchwartzRound(members, weakest))
        if not weakest:
            return members, tuple(rounds)
        defeats = [pair for pair in defeats if pair not in weakest]


def _get_defeat_strength(pair: PairwiseResult) -> tuple[int, int]:
    return pair.winner_votes, -pair.loser_votes
