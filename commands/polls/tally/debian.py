"""Counting by the Debian constitution v1.9, section A.5, with the quorum of section 4.2.

One option is the default, "none of the above". Another option falls

- when fewer ballots than the quorum rank it above the default option (A.5.2), or
- when it does not defeat the default option by its majority: 3:1 means three times as many votes (A.5.3).

Those that are left are compared pair by pair. The Schwartz set holds the options that nobody outside it beats. Its
weakest defeats are dropped until there are none (A.5.4 to A.5.7). If several options remain, the elector with the
casting vote chooses one (A.5.8).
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
    """The winner; several where the casting vote is needed and was not given. Raises `CommandError` where the default option
    has withdrawn, and for a casting vote for another option than these."""
    election, terms = rankings.election, rankings.election.terms
    default = len(election.options) - 1 if terms.default is None else terms.default
    if default in election.withdrawn:
        raise CommandError(
            Text(
                "The default option {option} has withdrawn. Name another with {parameter}.",
                option=election.shown(default),
                parameter=Code("--default"),
            ),
            ErrorCode.MALFORMED,
        )
    quorum = terms.quorum
    if quorum is None and terms.voters is not None:
        quorum = quorum_of(terms.voters)
    pairs = compare(rankings)
    dropped = sorted(_dropped(pairs, default, quorum or 0, election), key=lambda drop: drop.test != "quorum")
    fallen = {drop.dropped for drop in dropped}
    members, rounds = _schwartz(pairs, [option for option in pairs.pairs if option not in fallen])
    rounds, notes = (pairs, *dropped, *rounds), tuple(_notes(election, quorum))
    if len(members) == 1:
        return Tally(members, rounds, notes=notes)
    if terms.casting is None:
        tie = Tie(0, TieSubject.SEAT, members, None, TieBreakMethod.NOBODY)
        return Tally(members, rounds, tied=members, ties=(tie,), notes=notes)
    if terms.casting not in members:
        options = election.shown(*members)
        raise invalid_argument(
            "casting-vote", Text("The casting vote chooses between {options}.", options=options)
        )
    taken = members[members.index(terms.casting)]
    tie = Tie(0, TieSubject.SEAT, members, taken, TieBreakMethod.CASTING)
    return Tally((taken,), rounds, ties=(tie,), notes=notes)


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
    """3Q, with Q = √voters / 2, as whole votes: votes >= 3√voters / 2 exactly when 4 votes² >= 9 voters."""
    return math.isqrt(-(-9 * voters // 4) - 1) + 1 if voters else 0


def _dropped(pairs: PairwiseMatrix, default: int, quorum: int, election: BallotSet) -> Iterator[Dropped]:
    """The options that fall to the default option."""
    ratios = dict(election.terms.majorities)
    for option, against in pairs.pairs[default].items():
        votes, ratio = pairs.pairs[option][default], ratios.get(option, Fraction(1))
        if votes < quorum:
            yield Dropped(option, "quorum", votes, against, quorum)
        elif votes < ratio * against or votes <= against:
            yield Dropped(option, "majority", votes, against, ratio)


def _schwartz(pairs: PairwiseMatrix, kept: list[int]) -> tuple[tuple[int, ...], tuple[Round, ...]]:
    """The last Schwartz set of the kept options, and the steps to it."""
    defeats = [
        duel
        for duel in pairs.duels()
        if duel.votes > duel.against and duel.winner in kept and duel.loser in kept
    ]
    rounds: list[Round] = []
    while True:
        beaten = with_defeats({option: set() for option in kept}, defeats)
        # Those that beat everybody by whom they are beaten, also by way of others (A.5.6).
        members = tuple(
            one for one in kept if all(other in beaten[one] or one not in beaten[other] for other in kept)
        )
        inside = [duel for duel in defeats if duel.winner in members and duel.loser in members]
        lowest = min(map(_strength, inside), default=None)
        weakest = tuple(duel for duel in inside if _strength(duel) == lowest)
        rounds.append(Schwartz(members, weakest))
        if not weakest:
            return members, tuple(rounds)
        defeats = [duel for duel in defeats if duel not in weakest]


def _strength(duel: PairwiseResult) -> tuple[int, int]:
    return duel.votes, -duel.against
