"""Breaking a tied poll by a publicly verifiable random draw (RFC 3797).

In a ranked poll the draw orders all options, as in `convenor count`, and the ballots are recounted. In
other polls only the tied options are drawn.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.domain.polls.choices import list_option_keys, parse_option_key
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, TallyMethod
from bot.domain.polls.results import ObjectionCounts, PollResult
from bot.domain.polls.verdict import ResultReason
from commands.polls.domain.counting.elections import count_election
from commands.polls.domain.counting.runoffs import is_tie_decided_by_lot
from commands.polls.domain.counting.verdict import determine_result

RankingCounts = tuple[tuple[str, int], ...]
"""Each counted ranking as a stored choice, with its number of ballots."""


def needs_determination_by_person(rules: PollRules, result: PollResult) -> bool:
    """Return whether a person must determine the outcome.

    This applies where the votes only inform a facilitator, and to a tie that is broken by a casting vote
    (Debian Constitution, section A.5.8).
    """
    reason = result.verdict.reason
    return reason is ResultReason.NEEDS_DETERMINATION or (
        reason is ResultReason.TIE and rules.tally_method is TallyMethod.DEBIAN
    )


def list_draw_option_keys(rules: PollRules, options: Sequence[str], result: PollResult) -> tuple[str, ...]:
    """List the option keys that take part in a tie-breaking draw, in ballot order.

    The list is empty if there is no tie, a casting vote applies, or no draw could make the poll pass. It is also empty
    for a secret ballot with a stakeholder threshold, where a second result would say more about each group's votes.
    """
    if rules.is_secret and rules.stakeholder_threshold:
        return ()
    tied = [option_key for option_key, votes in result.verdict.option_totals if votes != 0]
    if result.verdict.reason is not ResultReason.TIE or not tied or needs_determination_by_person(rules, result):
        return ()
    if rules.method is VotingMethod.RANKED:
        return list_option_keys(options)
    if any(apply_draw(rules, options, result, (), (option_key,)).has_passed for option_key in tied):
        return tuple(sorted(tied, key=parse_option_key))
    return ()


def apply_draw(
    rules: PollRules,
    options: Sequence[str],
    result: PollResult,
    ballots: RankingCounts,
    draw_order: Sequence[str],
) -> PollResult:
    """Return the result with its tie broken. `draw_order` lists the option keys as they were drawn."""
    election_result = None
    winner = None
    if rules.method is VotingMethod.RANKED:
        drawn = [parse_option_key(option_key) for option_key in draw_order]
        election_result = count_election(rules, options, result.overall_row.eligible_count, ballots, drawn)
    else:
        tied = {option_key for option_key, _ in result.verdict.option_totals}
        winner = next(option_key for option_key in draw_order if option_key in tied)
    if is_tie_decided_by_lot(rules, len(options)):
        rules = replace(rules, threshold=None)
    recounted = determine_result(
        rules,
        result.overall_row,
        result.stakeholder_rows,
        result.merged_small_groups_row,
        ObjectionCounts(),
        election_result=election_result,
        drawn_winner=winner,
    )
    return replace(
        recounted,
        ballot_digest=result.ballot_digest,
        published_ballots=result.published_ballots,
        pairwise_results=result.pairwise_results,
        verdict=replace(recounted.verdict, was_tie_broken_by_draw=True),
    )
