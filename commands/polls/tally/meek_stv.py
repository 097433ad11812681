"""Single transferable vote by Meek's method (Reference Meek Rule, Proportional Representation Foundation).

An elected option retains a share of each ballot, its keep factor, so that it has exactly the quota. The
remainder is transferred as if excluded options had never stood. Each round recalculates the keep factors
until an option reaches the quota, or until the surplus is negligible, in which case the option with the
fewest votes is excluded.

Votes are integers in billionths, which gives nine decimal places. Retained votes are rounded up. The quota
is votes / (seats + 1), truncated, plus one billionth.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from fractions import Fraction
from typing import Final

from commands.polls.tally.elections import DrawOrder, PreferenceProfile, RankingTiers
from commands.polls.tally.outcomes import RoundAction, Tally, VotesByOption
from commands.polls.tally.ties import TieBreaker, count_with_tie_breaks
from commands.polls.tally.transfers import TransferCountState, make_uncontested_tally

_ONE_VOTE: Final = 10**9
_NEGLIGIBLE_SURPLUS: Final = 10**3
_ZERO: Final = Fraction(0)


def count_meek_stv(profile: PreferenceProfile, draw_order: DrawOrder) -> Tally:
    """Count ranked ballots by Meek's method of the single transferable vote."""
    if len(profile.active_option_indexes) <= profile.ballot_set.seat_count:
        return make_uncontested_tally(profile)
    return count_with_tie_breaks(lambda tie_breaker: _run_count(profile, tie_breaker), draw_order)


def _run_count(profile: PreferenceProfile, tie_breaker: TieBreaker) -> Tally:
    state = TransferCountState(
        profile.ballot_set.seat_count, profile.ballot_count, tie_breaker, set(profile.active_option_indexes)
    )
    keep: dict[int, int] = {}
    action = RoundAction.FIRST_PREFERENCES
    transferred = tuple[int, ...]()
    while True:
        paths = _truncate_rankings(profile.counts_by_ranking, state.continuing_options, keep)
        previous_surplus: float = math.inf
        while True:
            votes = _distribute_votes(paths, (*state.continuing_options, *state.elected_options), keep)
            quota = sum(votes.values()) // (state.seat_count + 1) + 1
            reached = [option for option in state.continuing_options if votes[option] >= quota]
            surplus = max(0, sum(votes[option] - quota for option in (*state.elected_options, *reached)))
            has_converged = surplus < _NEGLIGIBLE_SURPLUS or surplus >= previous_surplus
            if len(reached) > state.vacant_seat_count:
                # Rounding can bring more options to the quota than there are seats. They tie, and one is
                # excluded. The count has converged, because so many quotas leave no surplus.
                reached = []
            if reached or has_converged:
                break
            previous_surplus = surplus
            keep = {
                option: _divide_rounding_up(_divide_rounding_up(factor * quota, _ONE_VOTE) * _ONE_VOTE, votes[option])
                for option, factor in keep.items()
            }
        keep_factors = _to_fractions({option: keep[option] for option in sorted(keep)})
        elected = state.end_round(
            action, transferred, _to_fractions(votes), reached, Fraction(quota, _ONE_VOTE), keep_factors
        )
        if not state.vacant_seat_count:
            return state.make_tally()
        keep.update(dict.fromkeys(elected, _ONE_VOTE))
        if reached:
            action = RoundAction.UPDATE_KEEP_FACTORS
            transferred = ()
        else:
            action = RoundAction.EXCLUSION
            transferred = state.exclude_lowest(Fraction(surplus, _ONE_VOTE))


def _divide_rounding_up(value: int, divisor: int) -> int:
    return -(-value // divisor)


def _to_fractions(billionths: Mapping[int, int]) -> VotesByOption:
    return {option: Fraction(number, _ONE_VOTE) for option, number in billionths.items()}


def _truncate_rankings(
    weights: Mapping[RankingTiers, int], continuing: set[int], keep: Mapping[int, int]
) -> Mapping[RankingTiers, int]:
    """Truncate each ranking after its first tier with a continuing option, beyond which nothing transfers.

    Many rankings become identical, so few remain however many ballots there are.
    """
    paths: dict[RankingTiers, int] = {}
    for tiers, number in weights.items():
        path = []
        for tier in tiers:
            if remaining := tuple(option for option in tier if option in continuing or option in keep):
                path.append(remaining)
            if not continuing.isdisjoint(remaining):
                break
        paths[tuple(path)] = paths.get(tuple(path), 0) + number
    return paths


def _distribute_votes(
    paths: Mapping[RankingTiers, int], options: Iterable[int], keep: Mapping[int, int]
) -> dict[int, int]:
    """Return each option's votes under the given keep factors. Continuing options keep all that they receive."""
    votes = dict.fromkeys(options, 0)
    for path, number in paths.items():
        weight = _ONE_VOTE
        for tier in path:
            if len(tier) == 1:
                parts = {tier[0]: _divide_rounding_up(weight * keep.get(tier[0], _ONE_VOTE), _ONE_VOTE)}
            else:
                parts = split_equal_ranks(weight, tier, keep)
            for option, part in parts.items():
                votes[option] += part * number
                weight -= part
    return votes


def split_equal_ranks(weight: int, tier: tuple[int, ...], keep: Mapping[int, int]) -> dict[int, int]:
    """Split a ballot's weight between equally ranked options under Meek's method.

    Each option receives the mean of what it would keep in every possible order, rounded down. The weight
    and the keep factors are in billionths.
    """
    factors = {option: Fraction(keep.get(option, _ONE_VOTE), _ONE_VOTE) for option in tier}
    parts: dict[Fraction, int] = {}
    for factor in factors.values():
        if factor in parts:
            continue
        # If this option is at position t in a random order, each other option precedes it with probability t
        # and leaves (1 - t * factor) of the weight. The product of these terms is a polynomial in t, whose
        # integral from 0 to 1 is the mean share that reaches this option.
        others = list(factors.values())
        others.remove(factor)
        product = [Fraction(1)]
        for other in others:
            product = [a - other * b for a, b in zip([*product, _ZERO], [_ZERO, *product], strict=True)]
        mean_remainder = sum(number / (power + 1) for power, number in enumerate(product))
        parts[factor] = math.floor(weight * factor * mean_remainder)
    return {option: parts[factor] for option, factor in factors.items()}
