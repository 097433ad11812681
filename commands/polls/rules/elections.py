"""Counting of a ranked poll by its tally method, with seat limits and an optional tie-breaking draw."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence

from bot.errors import CommandError
from bot.frozen import frozen
from commands.polls.rules.poll_rules import PollRules, TallyMethod
from commands.polls.rules.rankings import tiers_of
from commands.polls.tally.elections import Ballot, BallotSet, CountOptions, Ranked, rankings
from commands.polls.tally.methods import RULES
from commands.polls.tally.outcomes import PairwiseMatrix, Tally, TransferRound
from commands.polls.tally.pairwise import compare


@frozen
class Elected:
    """The result of counting ranked ballots, with options given as keys such as `#2`."""

    winners: tuple[str, ...]
    """The elected options, in order of election."""
    tied: tuple[str, ...] = ()
    """The options that tie for the remaining seats."""
    others: tuple[str, ...] = ()
    """The options that were not elected, best first, if the method ranks them."""
    preferred: tuple[tuple[str, int, int], ...] = ()
    """Debian method: each option with the ballots that rank it above and below the default option, best first."""
    nothing: bool = False
    """Whether the Debian method's default option won, so that nothing is adopted."""
    equal: tuple[str, ...] = ()
    """The runners-up that rank equally with the option listed before them."""
    passed_over: tuple[str, ...] = ()
    """The runners-up that would have been elected but for a seat limit."""


def elect(
    rules: PollRules,
    options: Sequence[str],
    voters: int,
    ranking_counts: Iterable[tuple[str, int]],
    drawn: Sequence[int] = (),
) -> Elected:
    """Count ranked ballots by the poll's tally method.

    Args:
        rules: The poll's rules.
        options: The option labels.
        eligible_voters: The size of the voter roll, for Debian's quorum.
        ranking_counts: Each ranking as a stored choice, with its number of ballots.
        draw_order: Zero-based option indexes in the order of a tie-breaking draw (RFC 3797), if there was one.
    """
    ballot_set = election(rules, options, voters, ranking_counts)
    candidates = tuple(map(_pick, ballot_set.standing))
    try:
        tally = RULES[rules.counting or TallyMethod.IRV].count(ballot_set, tuple(drawn))
    except CommandError:
        # No ballot is valid: each is blank or has several first preferences, which Scottish STV rejects.
        selected = tuple(_pick(option) for option in drawn if option in ballot_set.standing)[: rules.places]
        selected = selected if ballot_set.ballots else ()
        return Elected(selected, () if selected else candidates)
    if rules.counting is TallyMethod.SCHULZE and (rules.places > 1 or rules.limits):
        return _first(tally.ranking, rules, drawn)
    if rules.limits and not tally.tied:
        order = dict.fromkeys((*tally.winners, *_order(tally), *ballot_set.standing))
        return _first([(option,) for option in order], rules, ())
    winners = tuple(_pick(option) for option in tally.winners if option not in tally.tied)
    runners_up = tuple(option for option in map(_pick, _order(tally)) if option not in winners)
    tied = tuple(map(_pick, tally.tied))
    if rules.counting is not TallyMethod.DEBIAN:
        return Elected(winners, tied, runners_up, equal=_equal(tally.ranking, tally.winners))
    return Elected(winners, tied, runners_up, _preferred(tally), nothing=winners == candidates[-1:])


def _first(order: Sequence[Sequence[int]], rules: PollRules, drawn: Sequence[int]) -> Elected:
    """Fill the seats from a ranking whose tiers hold equally ranked options.

    A candidate who would exceed an affiliation limit is passed over (RFC 8713, section 4.17). Equally
    ranked candidates who cannot all be elected remain tied unless there is a draw.
    """
    if drawn:
        order = [(option,) for tier in order for option in sorted(tier, key=drawn.index)]
    limits_by_option, remaining = defaultdict[int, list[str]](list), dict[str, int]()
    for limit in dict.fromkeys(rules.limits.split()):
        options, _, max_seats = limit.partition(":")
        for option in options.split("+"):
            limits_by_option[int(option) - 1].append(limit)
        remaining[limit] = int(max_seats)
    eligible_tiers: list[Sequence[int]] = []
    excluded_tiers: list[Sequence[int]] = []
    oversubscribed_tiers: list[Sequence[int]] = []
    for tier in order:
        excluded_tiers.append(
            [option for option in tier if any(remaining[limit] < 1 for limit in limits_by_option[option])]
        )
        eligible_tiers.append([option for option in tier if option not in excluded_tiers[-1]])
        for limit, number in Counter(
            limit for option in eligible_tiers[-1] for limit in limits_by_option[option]
        ).items():
            remaining[limit] -= number
            if remaining[limit] < 0:
                oversubscribed_tiers.append(eligible_tiers[-1])
    winners: list[int] = []
    tied: Sequence[int] = ()
    passed_over: list[int] = []
    for tier, excluded in zip(eligible_tiers, excluded_tiers, strict=True):
        if len(winners) < rules.places:
            passed_over += excluded
        if len(winners) + len(tier) > rules.places or tier in oversubscribed_tiers:
            tied = tier if len(winners) < rules.places else ()
            break
        winners += tier
    runners_up = (option for tier in order for option in tier if option not in winners)
    tied_with_previous = _equal(order, winners)
    return Elected(
        tuple(map(_pick, winners)),
        tuple(map(_pick, tied)),
        tuple(map(_pick, runners_up)),
        equal=tied_with_previous,
        passed_over=tuple(map(_pick, passed_over)),
    )


def compare_pairs(
    rules: PollRules, options: Sequence[str], ranking_counts: Iterable[tuple[str, int]]
) -> tuple[tuple[int, int, int, int], ...]:
    """List each pair of options as (winner, loser, votes for, votes against), strongest win first.

    Options are zero-based indexes. The list is empty if no ballot ranks an option.
    """
    try:
        profile = rankings(election(rules, options, 0, ranking_counts))
    except CommandError:  # Nobody ranked anything.
        return ()
    return tuple((pair.winner, pair.loser, pair.votes, pair.against) for pair in compare(profile).duels())


def _equal(order: Iterable[Sequence[int]], winners: Sequence[int]) -> tuple[str, ...]:
    unelected_tiers = ([option for option in tier if option not in winners] for tier in order)
    return tuple(_pick(option) for tier in unelected_tiers for option in tier[1:])


def _preferred(outcome: Tally) -> tuple[tuple[str, int, int], ...]:
    """Compare each option with the default option, which is the last one."""
    (pairs,) = (round_.pairs for round_ in outcome.rounds if isinstance(round_, PairwiseMatrix))
    *options, default = pairs
    comparisons = [(_pick(option), pairs[option][default], pairs[default][option]) for option in options]
    return tuple(sorted(comparisons, key=lambda pair: (-pair[1], pair[2])))


def election(
    rules: PollRules,
    options: Sequence[str],
    voters: int,
    ranking_counts: Iterable[tuple[str, int]],
    title: str = "",
) -> BallotSet:
    """Build the ballot set that `convenor count` would count from stored rankings and their frequencies."""
    ballots: dict[Ballot, int] = {
        Ranked(tiers): number for choice, number in sorted(ranking_counts) if (tiers := tiers_of(choice))
    }
    count_options = CountOptions()
    if rules.counting is TallyMethod.DEBIAN:
        default = len(options) - 1
        ratios = tuple((option, rules.ratio) for option in range(default)) if rules.ratio > 1 else ()
        count_options = CountOptions(default=default, voters=voters, majorities=ratios)
    withdrawn = frozenset(int(number) - 1 for number in rules.withdrawn.split())
    seats = 1 if rules.counting is TallyMethod.SCHULZE else min(rules.places, len(options) - len(withdrawn))
    return BallotSet(tuple(options), ballots, seats, withdrawn, title=title, terms=count_options)


def _order(outcome: Tally) -> tuple[int, ...]:
    """Rank all options, best first, or return nothing if the method gives no order.

    In a count by rounds, an option that was excluded later ranks higher.
    """
    if outcome.ranking:
        return tuple(option for tier in outcome.ranking for option in tier)
    rounds = [round_ for round_ in outcome.rounds if isinstance(round_, TransferRound)]
    if not rounds:
        return ()
    excluded = [option for round_ in reversed(rounds) for option in round_.excluded]
    votes = rounds[-1].votes
    return (
        *sorted((option for option in votes if option not in excluded), key=lambda option: -votes[option]),
        *excluded,
    )


def _pick(option: int) -> str:
    return f"#{option + 1}"
