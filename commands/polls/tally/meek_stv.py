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

from commands.polls.tally.elections import DrawOrder, Rankings, Tiers
from commands.polls.tally.outcomes import RoundAction, Tally, Votes
from commands.polls.tally.ties import TieBreaker, with_ties
from commands.polls.tally.transfers import Rounds, all_elected

_ONE: Final = 10**9
_NEARLY_NOTHING: Final = 10**3
_NOTHING: Final = Fraction(0)


def meek_stv(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """Count ranked ballots by Meek's method of the single transferable vote."""
    if len(rankings.options) <= rankings.election.seats:
        return all_elected(rankings)
    return with_ties(lambda tie_breaker: _count(rankings, tie_breaker), drawn)


def _count(rankings: Rankings, ties: TieBreaker) -> Tally:
    state = Rounds(rankings.election.seats, rankings.ballots, ties, set(rankings.options))
    keep: dict[int, int] = {}
    action, transferred = RoundAction.FIRST, tuple[int, ...]()
    while True:
        paths = _paths(rankings.weights, state.standing, keep)
        previous_surplus: float = math.inf
        while True:
            votes = _votes(paths, (*state.standing, *state.elected), keep)
            quota = sum(votes.values()) // (state.seats + 1) + 1
            reached = [option for option in state.standing if votes[option] >= quota]
            surplus = max(0, sum(votes[option] - quota for option in (*state.elected, *reached)))
            has_converged = surplus < _NEARLY_NOTHING or surplus >= previous_surplus
            if len(reached) > state.free:
                # Rounding can bring more options to the quota than there are seats. They tie, and one is
                # excluded.
                reached, has_converged = [], True
            if reached or has_converged:
                break
            previous_surplus = surplus
            keep = {
                option: _up(_up(factor * quota, _ONE) * _ONE, votes[option])
                for option, factor in keep.items()
            }
        keep_factors = _exact({option: keep[option] for option in sorted(keep)})
        elected = state.close(
            action, transferred, _exact(votes), reached, Fraction(quota, _ONE), keep_factors
        )
        if not state.free:
            return state.outcome()
        keep.update(dict.fromkeys(elected, _ONE))
        if reached:
            action, transferred = RoundAction.MEEK, ()
        else:
            action, transferred = RoundAction.EXCLUSION, state.exclude(Fraction(surplus, _ONE))


def _up(value: int, divisor: int) -> int:
    return -(-value // divisor)


def _exact(billionths: Mapping[int, int]) -> Votes:
    return {option: Fraction(number, _ONE) for option, number in billionths.items()}


def _paths(weights: Mapping[Tiers, int], standing: set[int], keep: Mapping[int, int]) -> Mapping[Tiers, int]:
    """Truncate each ranking after its first tier with a continuing option, beyond which nothing transfers.

    Many rankings become identical, so few remain however many ballots there are.
    """
    paths: dict[Tiers, int] = {}
    for tiers, number in weights.items():
        path = []
        for tier in tiers:
            if remaining := tuple(option for option in tier if option in standing or option in keep):
                path.append(remaining)
            if not standing.isdisjoint(remaining):
                break
        paths[tuple(path)] = paths.get(tuple(path), 0) + number
    return paths


def _votes(paths: Mapping[Tiers, int], options: Iterable[int], keep: Mapping[int, int]) -> dict[int, int]:
    """Return each option's votes under the given keep factors. Continuing options keep all that they receive."""
    votes = dict.fromkeys(options, 0)
    for path, number in paths.items():
        weight = _ONE
        for tier in path:
            if len(tier) == 1:
                parts = {tier[0]: _up(weight * keep.get(tier[0], _ONE), _ONE)}
            else:
                parts = shared(weight, tier, keep)
            for option, part in parts.items():
                votes[option] += part * number
                weight -= part
    return votes


def shared(weight: int, tier: tuple[int, ...], keep: Mapping[int, int]) -> dict[int, int]:
    """Split a ballot's weight between equally ranked options under Meek's method.

    Each option receives the mean of what it would keep in every possible order, rounded down. The weight
    and the keep factors are in billionths.
    """
    factors = {option: Fraction(keep.get(option, _ONE), _ONE) for option in tier}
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
            product = [a - other * b for a, b in zip([*product, _NOTHING], [_NOTHING, *product], strict=True)]
        mean_remainder = sum(number / (power + 1) for power, number in enumerate(product))
        parts[factor] = math.floor(weight * factor * mean_remainder)
    return {option: parts[factor] for option, factor in factors.items()}
