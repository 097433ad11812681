"""Instant run-off for one seat.

Each ballot counts for its best-ranked option that is still in. If it ranks several of them equally, it is divided
equally between them. An option with more than half of the votes that are left is elected. Otherwise the one with the
fewest is excluded, and its ballots pass on.
"""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction

from commands.polls.tally.elections import DrawOrder, Rankings, Tiers
from commands.polls.tally.outcomes import Number, RoundAction, Tally, TieSubject
from commands.polls.tally.ties import TieBreaker, with_ties
from commands.polls.tally.transfers import Rounds, next_tier


def instant_runoff(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """The winner, or all that may still win where a tie is unbroken."""
    return with_ties(lambda ties: _count(rankings, ties), drawn)


def _count(rankings: Rankings, ties: TieBreaker) -> Tally:
    rounds = Rounds(1, rankings.ballots, ties, set(rankings.options))
    votes: dict[int, Number] = dict.fromkeys(rankings.options, 0)
    piles: dict[int, list[tuple[Tiers, Number]]] = {option: [] for option in rankings.options}
    ballots: Iterable[tuple[Tiers, Number]] = rankings.weights.items()
    excluded: tuple[int, ...] = ()
    while True:
        for tiers, weight in ballots:
            tier = next_tier(tiers, rounds.standing)
            part = weight if len(tier) < 2 else Fraction(weight, len(tier))
            for option in tier:
                piles[option].append((tiers, part))
                votes[option] += part
        half = Fraction(sum(votes.values()), 2)
        reached = [option for option in rounds.standing if votes[option] > half]
        if rounds.close(RoundAction.EXCLUSION if excluded else RoundAction.FIRST, excluded, votes, reached):
            return rounds.outcome()
        excluded = _fewest(rounds)
        rounds.standing.difference_update(excluded)
        ballots = [ballot for option in excluded for ballot in piles.pop(option)]
        for option in excluded:
            del votes[option]


def _fewest(rounds: Rounds) -> tuple[int, ...]:
    """Who is excluded next. Those that tie go together if they have fewer votes together than the next option.

    None of them could overtake it.
    """
    votes = rounds.stages[-1].votes
    fewest = min(votes.values())
    tied = tuple(option for option in votes if votes[option] == fewest)
    others = [votes[option] for option in votes if option not in tied]
    if others and fewest * len(tied) < min(others):
        return tied
    return (rounds.take(tied, TieSubject.EXCLUSION),)
