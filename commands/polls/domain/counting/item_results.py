"""The overall result of a multipart poll and its average scores, from the separate counts of its items."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction

from bot.domain.polls.choices import Ratings, format_option_key
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.domain.polls.poll_rules import RollSize, sum_roll_sizes
from bot.domain.polls.results import PollResult, ResultRow
from bot.domain.polls.verdict import ResultReason, Verdict
from bot.frozen import frozen

SCORED_ITEM_PLACEHOLDER_OPTIONS = ("it",)
"""The option list of a scored item. It has one placeholder, because the score applies to the item itself."""
CONFLICT_OF_INTEREST_CHOICE = "interest"
"""The input with which a voter declares an interest in an item instead of scoring it."""
MAX_TOP_ITEMS = 3
"""The number of top-scoring items that a result names."""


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


@frozen
class ScoreTotal:
    """The sum of the points given to an item and the number of voters who scored it, excluding abstentions."""

    points: int = 0
    scorer_count: int = 0

    def __add__(self, other: ScoreTotal) -> ScoreTotal:
        return ScoreTotal(self.points + other.points, self.scorer_count + other.scorer_count)

    @property
    def average(self) -> Fraction:
        """The mean score, or 0 if nobody scored the item."""
        return Fraction(self.points, self.scorer_count) if self.scorer_count else Fraction(0)

    @property
    def rounded_average(self) -> float:
        """The mean score to one decimal place, as it is published."""
        return round(float(self.average), 1)

    def __str__(self) -> str:
        return f"{self.rounded_average:.1f}" if self.scorer_count else "–"


def parse_item_score(choice: str) -> int:
    """Return the points that a stored choice gives to an item."""
    return Ratings.parse(choice).to_points(VotingMethod.SCORE).get(0, 0)


def make_score_total(choice: str, voters: int = 1) -> ScoreTotal:
    """Return the score total of a number of voters who all cast the same stored choice."""
    if choice == ABSTAIN:
        return ScoreTotal()
    return ScoreTotal(voters * parse_item_score(choice), voters)


def list_top_items(totals: Mapping[str, ScoreTotal]) -> list[str]:
    """List the keys of the items with the highest average scores, best first, up to `MAX_TOP_ITEMS`."""
    scored: Iterable[str] = (name for name in totals if totals[name].scorer_count)
    return sorted(scored, key=lambda name: -totals[name].average)[:MAX_TOP_ITEMS]
