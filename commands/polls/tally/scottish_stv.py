"""Single transferable vote, as Scotland counts it for several seats.

Scottish Local Government Elections Order 2007 (SSI 2007/42), schedule 1, rules 45 to 52:

- The quota is ballots / (seats + 1), cut to a whole number, and one more (46). Who reaches it is elected (47).
- Votes above the quota are a surplus. The largest one is passed on first, with every ballot of that option. Each
  ballot then counts for surplus x its value / votes, cut to five decimal places (48).
- Without a surplus, the option with the fewest votes is excluded. Its ballots keep their value (50).
- When as many options are left as seats, they are elected (52).

A ballot goes to one next option. It stops where it ranks two equally that are still in. If these are its first ones, it
does not count.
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
"""Ranking, how many have it, and what each of them counts."""


def scottish_stv(rankings: Rankings, drawn: DrawOrder) -> Tally:
    """The options that the rule elects, in order. Raises `CommandError` where every ballot ranks several options first."""
    if len(rankings.options) <= rankings.election.seats:
        return all_elected(rankings)
    ballots = [(tiers, number, 1) for tiers, number in rankings.weights.items() if len(tiers[0]) == 1]
    if not ballots:
        raise nothing_to_count()
    outcome = with_ties(lambda ties: _count(rankings, ballots, ties), drawn)
    equal = sum(number for tiers, number in rankings.weights.items() if any(len(tier) > 1 for tier in tiers))
    if not equal:
        return outcome
    note = Plural(
        "{n} ballot ranks options equally. By this rule it counts as far as it names one at a time.",
        "{n} ballots rank options equally. By this rule they count as far as they name one at a time.",
        n=equal,
    )
    return replace(outcome, notes=(note,))


def _count(rankings: Rankings, first: _Ballots, ties: TieBreaker) -> Tally:
    seats, valid = rankings.election.seats, sum(number for _, number, _ in first)
    quota = valid // (seats + 1) + 1
    rounds = Rounds(seats, valid, ties, set(rankings.options))
    votes: dict[int, Number] = dict.fromkeys(rankings.options, 0)
    piles: dict[int, list[tuple[Tiers, int, Number]]] = {option: [] for option in rankings.options}
    above: set[int] = set()  # elected, with a surplus that was not passed on yet

    def deal(ballots: _Ballots) -> None:
        for tiers, number, value in ballots:
            following = next_tier(tiers, rounds.standing)
            if len(following) == 1:
                votes[following[0]] += number * value
                piles[following[0]].append((tiers, number, value))

    def close(step: RoundAction, moved: tuple[int, ...]) -> None:
        reached = [option for option in rounds.standing if votes[option] >= quota]
        elected = rounds.close(step, moved, votes, reached, quota)
        above.update(option for option in elected if votes[option] > quota)

    deal(first)
    close(RoundAction.FIRST, ())
    while rounds.free:
        if above:
            most = max(votes[option] for option in above)
            option = rounds.take([each for each in above if votes[each] == most], TieSubject.SURPLUS)
            above.remove(option)
            share = Fraction(most - quota) / most
            deal((tiers, number, _cut(share * value)) for tiers, number, value in piles.pop(option))
            votes[option] = quota
            close(RoundAction.SURPLUS, (option,))
        else:
            excluded = rounds.exclude()
            for option in excluded:
                del votes[option]
                deal(piles.pop(option))
            close(RoundAction.EXCLUSION, excluded)
    return rounds.outcome()


def _cut(value: Fraction) -> Fraction:
    return Fraction(int(value * _PLACES), _PLACES)
