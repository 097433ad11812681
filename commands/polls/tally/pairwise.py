"""The Schulze method, which compares the options pair by pair.

Unranked options rank equal last (Debian Constitution, section A.5.1). This has decided real elections.
"""

from collections.abc import Mapping

from commands.polls.tally.elections import PreferenceProfile
from commands.polls.tally.outcomes import (
    PairwiseMatrix,
    StrongestPaths,
    Tally,
    TallyRound,
)


def make_pairwise_matrix(profile: PreferenceProfile) -> PairwiseMatrix:
    """Count, for each ordered pair of options, the ballots that rank the first above the second."""
    options = profile.active_option_indexes
    pairs = {option: dict.fromkeys((other for other in options if other != option), 0) for option in options}
    for tiers, number in profile.counts_by_ranking.items():
        below = set(options)
        for tier in tiers:
            below.difference_update(tier)
            for better in tier:
                votes = pairs[better]
                for worse in below:
                    votes[worse] += number
    return PairwiseMatrix(pairs)


def count_schulze(profile: PreferenceProfile) -> Tally:
    """Count ranked ballots by the Schulze method, using winning votes.

    A defeat's strength is its winner's votes, and a path of defeats is as strong as its weakest link. One
    option beats another if its strongest path to it is stronger than the strongest path back. See M.
    Schulze, "A new monotonic, clone-independent, reversal symmetric, and Condorcet-consistent single-winner
    election method" (2011).
    """
    matrix = make_pairwise_matrix(profile)
    pairs = matrix.preference_counts
    paths = {
        option: {other: votes if votes > pairs[other][option] else 0 for other, votes in row.items()}
        for option, row in pairs.items()
    }
    for via, onward in paths.items():
        for start, row in paths.items():
            reach = row.get(via, 0)
            if reach:
                for end, strength in onward.items():
                    if end != start:
                        row[end] = max(row[end], min(reach, strength))
    beaten = {option: {other for other in row if row[other] > paths[other][option]} for option, row in paths.items()}
    return _make_tally(beaten, (matrix, StrongestPaths(paths)))


def _make_tally(beaten: Mapping[int, set[int]], rounds: tuple[TallyRound, ...]) -> Tally:
    """Rank the options by repeatedly removing the undefeated ones, and elect the first."""
    remaining = list(beaten)
    ranking = []
    while remaining:
        top = tuple(option for option in remaining if not any(option in beaten[other] for other in remaining))
        ranking.append(top)
        remaining = [option for option in remaining if option not in top]
    leaders = ranking[0]
    tied = leaders if len(leaders) > 1 else ()
    return Tally(leaders, rounds, tied, tuple(ranking))
