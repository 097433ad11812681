"""Single transferable vote by Meek's method: the Reference Meek Rule of the Proportional Representation Foundation.

An elected option keeps a share of each ballot, its keep factor, and so has just the quota. The rest passes on, as if
excluded options had never stood. In each round the keep factors are worked out again and again. The round ends when
somebody reaches the quota. It also ends when nearly nothing is left to pass on: then the option with the fewest votes
is excluded.

Votes have nine decimal places here, as whole billionths. What is kept is rounded up. The quota is
votes / (seats + 1), cut, and one billionth more.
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
    """The options that the rule elects, in order."""
    if len(rankings.options) <= rankings.election.seats:
        return all_elected(rankings)
    return with_ties(lambda ties: _count(rankings, ties), drawn)


def _count(rankings: Rankings, ties: TieBreaker) -> Tally:
    rounds = Rounds(rankings.election.seats, rankings.ballots, ties, set(rankings.options))
    keep: dict[int, int] = {}
    step, moved = RoundAction.FIRST, tuple[int, ...]()
    while True:
        paths = _paths(rankings.weights, rounds.standing, keep)
        before: float = math.inf
        while True:
            votes = _votes(paths, (*rounds.standing, *rounds.elected), keep)
            quota = sum(votes.values()) // (rounds.seats + 1) + 1
            reached = [option for option in rounds.standing if votes[option] >= quota]
            surplus = max(0, sum(votes[option] - quota for option in (*rounds.elected, *reached)))
            is_settled = surplus < _NEARLY_NOTHING or surplus >= before
            if len(reached) > rounds.free:
                # Rounding lets one more reach the quota than there are seats: they tie, and one has to go.
                reached, is_settled = [], True
            if reached or is_settled:
                break
            before = surplus
            keep = {
                option: _up(_up(factor * quota, _ONE) * _ONE, votes[option])
                for option, factor in keep.items()
            }
        kept = _exact({option: keep[option] for option in sorted(keep)})
        elected = rounds.close(step, moved, _exact(votes), reached, Fraction(quota, _ONE), kept)
        if not rounds.free:
            return rounds.outcome()
        keep.update(dict.fromkeys(elected, _ONE))
        step, moved = (
            (RoundAction.MEEK, ())
            if reached
            else (RoundAction.EXCLUSION, rounds.exclude(Fraction(surplus, _ONE)))
        )


def _up(value: int, divisor: int) -> int:
    """Divided and rounded up."""
    return -(-value // divisor)


def _exact(billionths: Mapping[int, int]) -> Votes:
    return {option: Fraction(number, _ONE) for option, number in billionths.items()}


def _paths(weights: Mapping[Tiers, int], standing: set[int], keep: Mapping[int, int]) -> Mapping[Tiers, int]:
    """The rankings, cut behind the first tier with an option that is still in: nothing passes on from there.

    Many become equal, so few are left however many ballots there are.
    """
    paths: dict[Tiers, int] = {}
    for tiers, number in weights.items():
        path = []
        for tier in tiers:
            if left := tuple(option for option in tier if option in standing or option in keep):
                path.append(left)
            if not standing.isdisjoint(left):
                break
        paths[tuple(path)] = paths.get(tuple(path), 0) + number
    return paths


def _votes(paths: Mapping[Tiers, int], options: Iterable[int], keep: Mapping[int, int]) -> dict[int, int]:
    """The votes of each option with these keep factors. Options that are still in keep all."""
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
    """What options that a ballot ranks equally get of its weight: the mean over all their orders, rounded down."""
    factors = {option: Fraction(keep.get(option, _ONE), _ONE) for option in tier}
    parts: dict[Fraction, int] = {}
    for factor in factors.values():
        if factor in parts:
            continue
        # In an order by chance, each other option comes before this one with a chance of t, and takes its factor then.
        # So (1 - t x factor) is left of each. Their product is a polynomial of t; its mean over all t is what is left.
        others = list(factors.values())
        others.remove(factor)
        product = [Fraction(1)]
        for other in others:
            product = [a - other * b for a, b in zip([*product, _NOTHING], [_NOTHING, *product], strict=True)]
        left = sum(number / (power + 1) for power, number in enumerate(product))
        parts[factor] = math.floor(weight * factor * left)
    return {option: parts[factor] for option, factor in factors.items()}
