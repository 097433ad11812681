"""Instant run-off voting (IRV) for one seat.

Each ballot counts for its highest-ranked continuing option, and is divided equally between options that
share that rank. An option with more than half of the continuing votes is elected. Otherwise the option with
the fewest votes is excluded and its ballots are transferred.
"""

from collections.abc import Iterable
from fractions import Fraction

from commands.polls.tally.elections import PreferenceProfile, RankingTiers
from commands.polls.tally.outcomes import RoundAction, Tally, VoteCount
from commands.polls.tally.ties import TieBreaker, TieSubject, count_with_tie_breaks
from commands.polls.tally.transfers import TransferCountState, list_next_preferences


def count_instant_runoff(profile: PreferenceProfile) -> Tally:
    """Count ranked ballots by instant run-off. If a tie is unbroken, all possible winners are reported as tied."""
    return count_with_tie_breaks(lambda tie_breaker: _run_count(profile, tie_breaker))


def _run_count(profile: PreferenceProfile, tie_breaker: TieBreaker) -> Tally:
    state = TransferCountState(1, profile.ballot_count, tie_breaker, set(profile.active_option_indexes))
    votes: dict[int, VoteCount] = dict.fromkeys(profile.active_option_indexes, 0)
    # The shares of one ranking are added up. Kept apart, their number would double with each exclusion from a tie.
    piles: dict[int, dict[RankingTiers, VoteCount]] = {option: {} for option in profile.active_option_indexes}
    ballots: Iterable[tuple[RankingTiers, VoteCount]] = profile.counts_by_ranking.items()
    excluded: tuple[int, ...] = ()
    while True:
        for tiers, weight in ballots:
            tier = list_next_preferences(tiers, state.continuing_options)
            share = weight if len(tier) < 2 else Fraction(weight, len(tier))
            for option in tier:
                piles[option][tiers] = piles[option].get(tiers, 0) + share
                votes[option] += share
        half = Fraction(sum(votes.values()), 2)
        reached = [option for option in state.continuing_options if votes[option] > half]
        action = RoundAction.EXCLUSION if excluded else RoundAction.FIRST_PREFERENCES
        if state.end_round(action, excluded, votes, reached):
            return state.make_tally()
        excluded = _select_for_exclusion(state)
        state.continuing_options.difference_update(excluded)
        ballots = [ballot for option in excluded for ballot in piles.pop(option).items()]
        for option in excluded:
            del votes[option]


def _select_for_exclusion(state: TransferCountState) -> tuple[int, ...]:
    """Select the options to exclude next.

    Options that tie for last place are excluded together if their combined votes are fewer than those of
    the next option, because none of them could overtake it.
    """
    votes = state.rounds[-1].votes_by_option
    fewest = min(votes.values())
    tied = tuple(option for option in votes if votes[option] == fewest)
    others = [votes[option] for option in votes if option not in tied]
    if others and fewest * len(tied) < min(others):
        return tied
    return (state.break_tie(tied, TieSubject.EXCLUSION),)
