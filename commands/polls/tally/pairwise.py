"""Rules that compare options pair by pair: how many ballots rank one above the other.

An option left unranked is last: every ranked option is above it, and two unranked ones are equal (Debian constitution
A.5.1). That decides real elections. To see how, an election can say that a ballot has no opinion on what it leaves out.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import groupby

from commands.polls.tally.elections import DrawOrder, Rankings
from commands.polls.tally.outcomes import (
    Locking,
    PairwiseMatrix,
    PairwiseResult,
    Paths,
    Round,
    Tally,
    Tie,
    TieBreakMethod,
    TieSubject,
)

Beaten = dict[int, set[int]]
"""For each option those that it beats, also by way of others."""


def compare(rankings: Rankings) -> PairwiseMatrix:
    options = rankings.options
    pairs = {one: dict.fromkeys((other for other in options if other != one), 0) for one in options}
    for tiers, number in rankings.weights.items():
        ranked = {option for tier in tiers for option in tier}
        below = {*options} if rankings.election.terms.unranked_last else ranked
        for tier in tiers:
            below.difference_update(tier)
            for better in tier:
                votes = pairs[better]
                for worse in below:
                    votes[worse] += number
    return PairwiseMatrix(pairs)


def schulze(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """Schulze's method with winning votes: M. Schulze, "A new monotonic, clone-independent, reversal symmetric, and
    Condorcet-consistent single-winner election method" (2011).

    A defeat is as strong as the votes of its winner. Defeats that lead from one option to another are a path, which is
    as strong as its weakest defeat. An option beats another if its strongest path there is stronger than the one back.
    """
    compared = compare(rankings)
    pairs = compared.pairs
    paths = {
        one: {other: votes if votes > pairs[other][one] else 0 for other, votes in row.items()}
        for one, row in pairs.items()
    }
    for through, onward in paths.items():
        for start, row in paths.items():
            reach = row.get(through, 0)
            if reach:
                for end, strength in onward.items():
                    if end != start:
                        row[end] = max(row[end], min(reach, strength))
    beaten = {one: {other for other in row if row[other] > paths[other][one]} for one, row in paths.items()}
    return _first(beaten, (compared, Paths(paths)), drawn)


def ranked_pairs(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """Ranked pairs with winning votes: T. N. Tideman, "Independence of clones as a criterion for voting rules" (1987).

    Defeats are locked in, the strongest first, unless one would close a circle with those that are locked in already.
    Of equally strong defeats all are skipped that close a circle, alone or together.
    """
    pairs = compare(rankings)
    beaten: Beaten = {option: set() for option in rankings.options}
    steps = []
    defeats = (duel for duel in pairs.duels() if duel.votes > duel.against)
    for _, equals in groupby(defeats, key=lambda duel: (duel.votes, duel.against)):
        group = tuple(equals)
        possible = [duel for duel in group if duel.winner not in beaten[duel.loser]]
        together = with_defeats(beaten, possible)
        locked = tuple(duel for duel in possible if duel.winner not in together[duel.loser])
        beaten = with_defeats(beaten, locked)
        steps.append(Locking(locked, tuple(duel for duel in group if duel not in locked)))
    return _first(beaten, (pairs, *steps), drawn)


def with_defeats(beaten: Beaten, duels: Iterable[PairwiseResult]) -> Beaten:
    """Who beats whom when these defeats are added."""
    beaten = {option: set(others) for option, others in beaten.items()}
    for duel in duels:
        gained = {duel.loser, *beaten[duel.loser]}
        for option, others in beaten.items():
            if option == duel.winner or duel.winner in others:
                others.update(gained)
    return beaten


def _first(beaten: Mapping[int, set[int]], rounds: tuple[Round, ...], drawn: DrawOrder) -> Tally:
    """The outcome for one seat. First come the options that no other beats, then those that none of the rest beats, and
    so on."""
    left, ranking = list(beaten), []
    while left:
        top = tuple(one for one in left if not any(one in beaten[other] for other in left))
        ranking.append(top)
        left = [one for one in left if one not in top]
    first = ranking[0]
    if len(first) == 1:
        return Tally(first, rounds, ranking=tuple(ranking))
    if drawn:
        taken = min(first, key=drawn.index)
        tie = Tie(0, TieSubject.SEAT, first, taken, TieBreakMethod.DRAW)
        return Tally((taken,), rounds, ties=(tie,), ranking=tuple(ranking))
    tie = Tie(0, TieSubject.SEAT, first, None, TieBreakMethod.NOBODY)
    return Tally(first, rounds, tied=first, ties=(tie,), ranking=tuple(ranking))
