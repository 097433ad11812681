"""The overall result of a multipart poll, derived from the separately counted results of its items."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.domain.polls.choices import format_option_key
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.domain.polls.poll_rules import RollSize, sum_roll_sizes
from bot.domain.polls.results import PollResult, ResultRow
from bot.domain.polls.verdict import ResultReason, Verdict
from commands.polls.domain.item_scores import ScoreTotal, list_top_items


def summarize_item_results(
    method: VotingMethod,
    roll: Sequence[RollSize],
    voted: Mapping[str, int],
    item_results: Mapping[str, PollResult],
    titles: Sequence[str],
) -> PollResult:
    """Combine the results of a multipart poll's items into one result, which passes if any item passed.

    Args:
        method: The poll's voting method.
        roll: The size of each stakeholder group on the voter roll.
        voted: The number of voters in each stakeholder group who voted on at least one item.
        item_results: The result of each item, by item number.
        titles: The titles of the items, in the same order.
    """
    results = [*item_results.values()]
    total = sum_roll_sizes(roll)
    group_rows = tuple(
        ResultRow(
            size.stakeholder_name,
            size.eligible_count,
            size.available_count,
            voted.get(size.stakeholder_name, 0),
        )
        for size in roll
    )
    # If no item reached the decision quorum, neither does the poll.
    all_inquorate = results and all(result.is_below_decision_quorum for result in results)
    decision_quorum = max(result.overall_row.decision_quorum for result in results) if all_inquorate else 0
    overall = ResultRow(
        None,
        total.eligible_count,
        total.available_count,
        sum(voted.values()),
        decision_quorum=decision_quorum,
        proxy_count=max((result.overall_row.proxy_count for result in results), default=0),
    )
    passed = sum(result.has_passed for result in results)
    verdict = Verdict(
        reason=ResultReason.ITEMS_COUNTED_SEPARATELY,
        voted_count=overall.voted_count,
        eligible_count=overall.eligible_count,
        in_favor_count=passed,
        against_count=len(results) - passed,
        abstention_count=0,
        group_or_item_count=len(results),
    )
    if method is VotingMethod.SCORE:
        totals = {number: get_score_total(result.overall_row) for number, result in item_results.items()}
        titles_by_number = dict(zip(item_results, titles, strict=True))
        # With only two or three items, naming them all as the best would say nothing.
        top_items = list_top_items(totals)[: max(1, len(totals) - 1)]
        averages = tuple(
            (titles_by_number[number], round(100 * totals[number].rounded_average)) for number in top_items
        )
        verdict = replace(verdict, reason=ResultReason.ITEMS_SCORED, option_totals=averages)
    if results and all(
        result.verdict.has_no_result or result.verdict.reason is ResultReason.NEEDS_DETERMINATION for result in results
    ):
        verdict = results[0].verdict
    return PollResult(method, passed > 0, (), verdict, overall, group_rows)


def get_score_total(row: ResultRow) -> ScoreTotal:
    """Return the points and the number of scorers in a result row of a scored item."""
    return ScoreTotal(row.count(format_option_key(0)), row.voted_count - row.count(ABSTAIN))
