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

from bot.errors import CommandError, ErrorCode, invalid_argument
from bot.i18n import Code, LazyText, Plural, Text
from commands.polls.tally.elections import BallotSet, DrawOrder, Rankings
from commands.polls.tally.outcomes import (
    Dropped,
    PairwiseMatrix,
    PairwiseResult,
    Round,
    Schwartz,
    Tally,
    Tie,
    TieBreakMethod,
    TieSubject,
)
from commands.polls.tally.pairwise import compare, with_defeats


def debian(rankings: Rankings, _: DrawOrder) -> Tally:
    """Count ranked ballots by the Debian method. A tie stands unless a casting vote is given.

    Raises:
        CommandError: The default option has withdrawn, or the casting vote is not for a tied option.
    """
    election, count_options = rankings.election, rankings.election.terms
    default = len(election.options) - 1 if count_options.default is None else count_options.default
    if default in election.withdrawn:
        raise CommandError(
            Text(
                "The default option {option} has withdrawn. Name another with {parameter}.",
                option=election.shown(default),
                parameter=Code("--default"),
            ),
            ErrorCode.MALFORMED,
        )
    quorum = count_options.quorum
    if quorum is None and count_options.voters is not None:
        quorum = quorum_of(count_options.voters)
    pairs = compare(rankings)
    dropped = sorted(_dropped(pairs, default, quorum or 0, election), key=lambda drop: drop.test != "quorum")
    dropped_options = {drop.dropped for drop in dropped}
    schwartz_set, rounds = _schwartz(
        pairs, [option for option in pairs.pairs if option not in dropped_options]
    )
    rounds, notes = (pairs, *dropped, *rounds), tuple(_notes(election, quorum))
    if len(schwartz_set) == 1:
        return Tally(schwartz_set, rounds, notes=notes)
    if count_options.casting is None:
        tie = Tie(0, TieSubject.SEAT, schwartz_set, None, TieBreakMethod.NOBODY)
        return Tally(schwartz_set, rounds, tied=schwartz_set, ties=(tie,), notes=notes)
    if count_options.casting not in schwartz_set:
        options = election.shown(*schwartz_set)
        raise invalid_argument(
            "casting-vote", Text("The casting vote chooses between {options}.", options=options)
        )
    winner = schwartz_set[schwartz_set.index(count_options.casting)]
    tie = Tie(0, TieSubject.SEAT, schwartz_set, winner, TieBreakMethod.CASTING)
    return Tally((winner,), rounds, ties=(tie,), notes=notes)


def _notes(election: BallotSet, quorum: int | None) -> Iterator[LazyText]:
    if election.terms.default is None:
        last = election.shown(len(election.options) - 1)
        yield Text("The last option, {option}, is taken for the default option.", option=last)
    if quorum is None:
        yield Text("No quorum was asked: how many could have voted was not said.")
    else:
        yield Plural(
            "Quorum: {n} vote above the default option.",
            "Quorum: {n} votes above the default option.",
            n=quorum,
        )


def quorum_of(voters: int) -> int:
    """Return the quorum 3Q, rounded up, where Q = √voters / 2 (Debian Constitution, section 4.2).

    The calculation uses integers only: votes >= 3√voters / 2 exactly when 4 votes² >= 9 voters.
    """
    return math.isqrt(-(-9 * voters // 4) - 1) + 1 if voters else 0


def _dropped(pairs: PairwiseMatrix, default: int, quorum: int, election: BallotSet) -> Iterator[Dropped]:
    """Yield the options that miss the quorum or the required majority over the default option."""
    ratios = dict(election.terms.majorities)
    for option, against in pairs.pairs[default].items():
        votes, ratio = pairs.pairs[option][default], ratios.get(option, Fraction(1))
        if votes < quorum:
            yield Dropped(option, "quorum", votes, against, quorum)
        elif votes < ratio * against or votes <= against:
            yield Dropped(option, "majority", votes, against, ratio)


def _schwartz(pairs: PairwiseMatrix, kept: list[int]) -> tuple[tuple[int, ...], tuple[Round, ...]]:
    """Return the final Schwartz set of the remaining options, and the rounds that led to it."""
    defeats = [
        pair
        for pair in pairs.duels()
        if pair.votes > pair.against and pair.winner in kept and pair.loser in kept
    ]
    rounds: list[Round] = []
    while True:
        beaten = with_defeats({option: set() for option in kept}, defeats)
        # A member transitively defeats every option that transitively defeats it (A.5.6).
        members = tuple(
            candidate
            for candidate in kept
            if all(other in beaten[candidate] or candidate not in beaten[other] for other in kept)
        )
        internal_defeats = [pair for pair in defeats if pair.winner in members and pair.loser in members]
        lowest = min(map(_strength, internal_defeats), default=None)
        weakest = tuple(pair for pair in internal_defeats if _strength(pair) == lowest)
        rounds.append(Schwartz(members, weakest))
        if not weakest:
            return members, tuple(rounds)
        defeats = [pair for pair in defeats if pair not in weakest]


def _strength(duel: PairwiseResult) -> tuple[int, int]:
    return duel.votes, -duel.against
