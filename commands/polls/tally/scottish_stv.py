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

from collections.abc import Iterable
from fractions import Fraction
from typing import Final

from commands.polls.tally.elections import PreferenceProfile, RankingTiers, make_no_ballots_error
from commands.polls.tally.outcomes import RoundAction, Tally, VoteCount
from commands.polls.tally.ties import TieBreaker, TieSubject, count_with_tie_breaks
from commands.polls.tally.transfers import TransferCountState, list_next_preferences, make_uncontested_tally

DECIMAL_PLACES: Final = 5
"""The precision of transfer values."""

_Ballots = Iterable[tuple[RankingTiers, int, VoteCount]]
"""Tuples of a ranking, its number of ballots and the value of each ballot."""


def count_scottish_stv(profile: PreferenceProfile) -> Tally:
    """Count ranked ballots by the Scottish rules for the single transferable vote.

    Raises:
        CommandError: Every ballot has several first preferences.
    """
    if len(profile.active_option_indexes) <= profile.ballot_set.seat_count:
        return make_uncontested_tally(profile)
    ballots = [(tiers, number, 1) for tiers, number in profile.counts_by_ranking.items() if len(tiers[0]) == 1]
    if not ballots:
        raise make_no_ballots_error()
    return count_with_tie_breaks(lambda tie_breaker: _run_count(profile, ballots, tie_breaker))


def _run_count(profile: PreferenceProfile, valid_ballots: _Ballots, tie_breaker: TieBreaker) -> Tally:
    seats = profile.ballot_set.seat_count
    valid = sum(number for _, number, _ in valid_ballots)
    quota = valid // (seats + 1) + 1
    state = TransferCountState(seats, valid, tie_breaker, set(profile.active_option_indexes))
    votes: dict[int, VoteCount] = dict.fromkeys(profile.active_option_indexes, 0)
    piles: dict[int, list[tuple[RankingTiers, int, VoteCount]]] = {
        option: [] for option in profile.active_option_indexes
    }
    with_surplus: set[int] = set()  # Elected options whose surplus has not been transferred yet.

    def transfer(ballots: _Ballots) -> None:
        for tiers, number, value in ballots:
            next_options = list_next_preferences(tiers, state.continuing_options)
            if len(next_options) == 1:
                votes[next_options[0]] += number * value
                piles[next_options[0]].append((tiers, number, value))

    def end_round(action: RoundAction, transferred: tuple[int, ...]) -> None:
        reached = [option for option in state.continuing_options if votes[option] >= quota]
        elected = state.end_round(action, transferred, votes, reached, quota)
        with_surplus.update(option for option in elected if votes[option] > quota)

    transfer(valid_ballots)
    end_round(RoundAction.FIRST_PREFERENCES, ())
    while state.vacant_seat_count:
        if with_surplus:
            max_votes = max(votes[option] for option in with_surplus)
            option = state.break_tie(
                [candidate for candidate in with_surplus if votes[candidate] == max_votes], TieSubject.SURPLUS
            )
            with_surplus.remove(option)
            share = Fraction(max_votes - quota) / max_votes
            transfer((tiers, number, _truncate_decimals(share * value)) for tiers, number, value in piles.pop(option))
            votes[option] = quota
            end_round(RoundAction.TRANSFER_SURPLUS, (option,))
        else:
            excluded = state.exclude_lowest()
            for option in excluded:
                del votes[option]
                transfer(piles.pop(option))
            end_round(RoundAction.EXCLUSION, excluded)
    return state.make_tally()


def _truncate_decimals(value: Fraction) -> Fraction:
    return Fraction(int(value * 10**DECIMAL_PLACES), 10**DECIMAL_PLACES)
