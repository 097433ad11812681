"""Instant run-off voting (IRV) for one seat.

Each ballot counts for its highest-ranked continuing option, and is divided equally between options that
share that rank. An option with more than half of the continuing votes is elected. Otherwise the option with
the fewest votes is excluded and its ballots are transferred.
"""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction

from commands.polls.tally.elections import DrawOrder, Rankings, Tiers
from commands.polls.tally.outcomes import Number, RoundAction, Tally, TieSubject
from commands.polls.tally.ties import TieBreaker, with_ties
from commands.polls.tally.transfers import Rounds, next_tier


def instant_runoff(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """Count ranked ballots by instant run-off. If a tie is unbroken, all possible winners are reported as tied."""
    return with_ties(lambda tie_breaker: _count(rankings, tie_breaker), drawn)


def _count(rankings: Rankings, ties: TieBreaker) -> Tally:
    state = Rounds(1, rankings.ballots, ties, set(rankings.options))
    votes: dict[int, Number] = dict.fromkeys(rankings.options, 0)
    piles: dict[int, list[tuple[Tiers, Number]]] = {option: [] for option in rankings.options}
    ballots: Iterable[tuple[Tiers, Number]] = rankings.weights.items()
    excluded: tuple[int, ...] = ()
    while True:
        for tiers, weight in ballots:
            tier = next_tier(tiers, state.standing)
            share = weight if len(tier) < 2 else Fraction(weight, len(tier))
            for option in tier:
                piles[option].append((tiers, share))
                votes[option] += share
        half = Fraction(sum(votes.values()), 2)
        reached = [option for option in state.standing if votes[option] > half]
        if state.close(RoundAction.EXCLUSION if excluded else RoundAction.FIRST, excluded, votes, reached):
            return state.outcome()
        excluded = _fewest(state)
        state.standing.difference_update(excluded)
        ballots = [ballot for option in excluded for ballot in piles.pop(option)]
        for option in excluded:
            del votes[option]


def _fewest(rounds: Rounds) -> tuple[int, ...]:
    """Select the options to exclude next.

    Options that tie for last place are excluded together if their combined votes are fewer than those of
    the next option, because none of them could overtake it.
    """
    votes = rounds.stages[-1].votes
    fewest = min(votes.values())
    tied = tuple(option for option in votes if votes[option] == fewest)
    others = [votes[option] for option in votes if option not in tied]
    if others and fewest * len(tied) < min(others):
        return tied
    return (rounds.take(tied, TieSubject.EXCLUSION),)
