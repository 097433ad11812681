"""Counting of a ranked poll by its tally method."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import takewhile

from bot.domain.polls.choices import Ranking, format_option_key
from bot.domain.polls.poll_rules import PollRules, TallyMethod
from bot.domain.polls.verdict import TieBreak
from bot.errors import CommandError
from bot.frozen import frozen
from commands.polls.tally.elections import (
    BallotSet,
    make_preference_profile,
)
from commands.polls.tally.methods import count_ballots
from commands.polls.tally.outcomes import PairwiseMatrix, Tally
from commands.polls.tally.pairwise import make_pairwise_matrix


@frozen
class ElectionResult:
    """The result of counting ranked ballots, with options given as keys such as `#2`."""

    winner_keys: tuple[str, ...]
    """The elected options, in order of election."""
    tied_keys: tuple[str, ...] = ()
    """The options that tie for the remaining seats."""
    runner_up_keys: tuple[str, ...] = ()
    """The options that follow the winners, best first, up to the first tie. A run-off ranks none."""
    tie_break: TieBreak | None = None


def count_election(
    rules: PollRules,
    options: Sequence[str],
    ranking_counts: Iterable[tuple[str, int]],
) -> ElectionResult:
    """Count ranked ballots by the poll's tally method.

    Args:
        options: The option labels.
        ranking_counts: Each ranking as a stored choice, with its number of ballots.
    """
    ballot_set = make_ballot_set(rules, options, ranking_counts)
    candidates = tuple(map(format_option_key, ballot_set.active_option_indexes))
    try:
        tally = count_ballots(ballot_set, rules.tally_method or TallyMethod.IRV)
    except CommandError:
        # No ballot is valid: each is blank or has several first preferences, which Scottish STV rejects.
        return ElectionResult((), tied_keys=candidates)
    if rules.tally_method is TallyMethod.SCHULZE and rules.seat_count > 1:
        result = _fill_seats(tally.ranking, rules)
    else:
        result = _read_tally(tally)
    return replace(
        result,
        runner_up_keys=_list_runners_up(tally, result.winner_keys),
        tie_break=_find_tie_break(tally, result.winner_keys),
    )


def _find_tie_break(tally: Tally, winner_keys: Sequence[str]) -> TieBreak | None:
    matrices = (round_ for round_ in tally.rounds if isinstance(round_, PairwiseMatrix))
    for pair in (pair for matrix in matrices for pair in matrix.list_results()):
        keys = {format_option_key(pair.winner_index), format_option_key(pair.loser_index)}
        if pair.winner_votes == pair.loser_votes and len(keys.intersection(winner_keys)) == 1:
            return TieBreak.STRONGEST_PATH
    return TieBreak.EARLIER_ROUND if winner_keys and tally.uses_earlier_rounds else None


def _read_tally(tally: Tally) -> ElectionResult:
    winners = tuple(
        format_option_key(option) for option in tally.elected_and_tied_options if option not in tally.tied_options
    )
    tied = tuple(map(format_option_key, tally.tied_options))
    return ElectionResult(winners, tied)


def _fill_seats(order: Sequence[Sequence[int]], rules: PollRules) -> ElectionResult:
    """Fill the seats from a ranking whose tiers hold equally ranked options.

    Equally ranked candidates who cannot all be elected remain tied.
    """
    winners: list[int] = []
    tied: list[int] = []
    for tier in order:
        if len(winners) == rules.seat_count:
            break
        if len(winners) + len(tier) > rules.seat_count:
            tied = [*tier]
            break
        winners += tier
    return ElectionResult(tuple(map(format_option_key, winners)), tuple(map(format_option_key, tied)))


def list_pairwise_results(
    rules: PollRules, options: Sequence[str], ranking_counts: Iterable[tuple[str, int]]
) -> tuple[tuple[int, int, int, int], ...]:
    """List each pair of options as (winner, loser, winner's votes, loser's votes), strongest win first.

    Options are zero-based indexes. Withdrawn options are left out. The list is empty if no ballot ranks an option.
    """
    try:
        profile = make_preference_profile(make_ballot_set(rules, options, ranking_counts))
    except CommandError:  # Nobody ranked anything.
        return ()
    return tuple(
        (pair.winner_index, pair.loser_index, pair.winner_votes, pair.loser_votes)
        for pair in make_pairwise_matrix(profile).list_results()
    )


def make_ballot_set(
    rules: PollRules,
    options: Sequence[str],
    ranking_counts: Iterable[tuple[str, int]],
) -> BallotSet:
    """Build a ballot set from stored rankings and their frequencies."""
    ballots = {tiers: number for choice, number in sorted(ranking_counts) if (tiers := Ranking.parse(choice).tiers)}
    withdrawn = frozenset(number - 1 for number in rules.withdrawn_option_numbers)
    seats = 1 if rules.tally_method is TallyMethod.SCHULZE else min(rules.seat_count, len(options) - len(withdrawn))
    return BallotSet(tuple(options), ballots, seats, withdrawn)


def _list_runners_up(tally: Tally, winner_keys: Sequence[str]) -> tuple[str, ...]:
    tiers = ([*map(format_option_key, tier)] for tier in tally.ranking)
    losing_tiers = (tier for tier in tiers if tier[0] not in winner_keys)
    return tuple(key for (key,) in takewhile(lambda tier: len(tier) == 1, losing_tiers))
