"""Single transferable vote, as counted in Scottish local elections.

It follows the Scottish Local Government Elections Order 2007 (SSI 2007/42), schedule 1, rules 45 to 52:

- The quota is ballots / (seats + 1), truncated, plus one (46). An option that reaches it is elected (47).
- The largest surplus is transferred first, using all of that option's ballots. Each ballot's transfer value
  is surplus x current value / votes, truncated to five decimal places (48).
- If there is no surplus, the option with the fewest votes is excluded. Its ballots keep their value (50).
- When the continuing options equal the vacant seats in number, they are elected (52).

A ballot becomes non-transferable where it ranks two continuing options equally. It is invalid if it has
several first preferences.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from fractions import Fraction
from typing import Final

from bot.i18n import Plural
from commands.polls.tally.elections import DrawOrder, Rankings, Tiers, nothing_to_count
from commands.polls.tally.outcomes import Number, RoundAction, Tally, TieSubject
from commands.polls.tally.ties import TieBreaker, with_ties
from commands.polls.tally.transfers import Rounds, all_elected, next_tier

_PLACES: Final = 10**5

_Ballots = Iterable[tuple[Tiers, int, Number]]
"""Tuples of a ranking, its number of ballots and the value of each ballot."""


def scottish_stv(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """Count ranked ballots by the Scottish rules for the single transferable vote.

    Raises:
        CommandError: Every ballot has several first preferences.
    """
    if len(rankings.options) <= rankings.election.seats:
        return all_elected(rankings)
    ballots = [(tiers, number, 1) for tiers, number in rankings.weights.items() if len(tiers[0]) == 1]
    if not ballots:
        raise nothing_to_count()
    tally = with_ties(lambda tie_breaker: _count(rankings, ballots, tie_breaker), drawn)
    with_equal_ranks = sum(
        number for tiers, number in rankings.weights.items() if any(len(tier) > 1 for tier in tiers)
    )
    if not with_equal_ranks:
        return tally
    note = Plural(
        "{n} ballot ranks options equally. By this rule it counts as far as it names one at a time.",
        "{n} ballots rank options equally. By this rule they count as far as they name one at a time.",
        n=with_equal_ranks,
    )
    return replace(tally, notes=(note,))


def _count(rankings: Rankings, first: _Ballots, ties: TieBreaker) -> Tally:
    seats, valid = rankings.election.seats, sum(number for _, number, _ in first)
    quota = valid // (seats + 1) + 1
    state = Rounds(seats, valid, ties, set(rankings.options))
    votes: dict[int, Number] = dict.fromkeys(rankings.options, 0)
    piles: dict[int, list[tuple[Tiers, int, Number]]] = {option: [] for option in rankings.options}
    with_surplus: set[int] = set()  # Elected options whose surplus has not been transferred yet.

    def transfer(ballots: _Ballots) -> None:
        for tiers, number, value in ballots:
            next_options = next_tier(tiers, state.standing)
            if len(next_options) == 1:
                votes[next_options[0]] += number * value
                piles[next_options[0]].append((tiers, number, value))

    def end_round(action: RoundAction, transferred: tuple[int, ...]) -> None:
        reached = [option for option in state.standing if votes[option] >= quota]
        elected = state.close(action, transferred, votes, reached, quota)
        with_surplus.update(option for option in elected if votes[option] > quota)

    transfer(first)
    end_round(RoundAction.FIRST, ())
    while state.free:
        if with_surplus:
            max_votes = max(votes[option] for option in with_surplus)
            option = state.take(
                [candidate for candidate in with_surplus if votes[candidate] == max_votes], TieSubject.SURPLUS
            )
            with_surplus.remove(option)
            share = Fraction(max_votes - quota) / max_votes
            transfer((tiers, number, _cut(share * value)) for tiers, number, value in piles.pop(option))
            votes[option] = quota
            end_round(RoundAction.SURPLUS, (option,))
        else:
            excluded = state.exclude()
            for option in excluded:
                del votes[option]
                transfer(piles.pop(option))
            end_round(RoundAction.EXCLUSION, excluded)
    return state.outcome()


def _cut(value: Fraction) -> Fraction:
    return Fraction(int(value * _PLACES), _PLACES)
