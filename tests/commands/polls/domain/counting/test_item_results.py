"""The figures of a multipart poll, which are derived from those of its items."""

from __future__ import annotations

from bot.domain.polls.choices import ALL_LOWEST_RATINGS_CHOICE
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import PollResult, ResultRow
from commands.polls.domain.counting.item_results import (
    ScoreTotal,
    list_top_items,
    make_score_total,
    summarize_item_results,
)
from tests.support.samples.poll_cases import count_motion, make_roll

RULES = PollRules(VotingMethod.VOTE)


def summarize_items(*results: PollResult) -> PollResult:
    """Combine the items of a poll in which four of five people voted."""
    items = {str(number): result for number, result in enumerate(results, start=1)}
    return summarize_item_results(VotingMethod.VOTE, make_roll(all=5), {"all": 4}, items, list(items))


def test_poll_passes_if_one_item_does() -> None:
    passed = count_motion(RULES, 3, 1)
    failed = count_motion(RULES, 1, 3)
    result = summarize_items(passed, failed, failed)
    assert result.has_passed
    assert (result.verdict.in_favor_count, result.verdict.against_count, result.verdict.abstention_count) == (1, 2, 0)
    assert not summarize_items(failed, failed).has_passed


def test_poll_without_counted_items_has_only_a_turnout() -> None:
    assert summarize_items().overall_row == ResultRow(None, eligible_count=5, available_count=5, voted_count=4)


def test_average_includes_zero_scores_but_no_abstentions() -> None:
    total = make_score_total(ALL_LOWEST_RATINGS_CHOICE, 2) + ScoreTotal(5, 1) + make_score_total(ABSTAIN, 4)
    assert total == ScoreTotal(points=5, scorer_count=3)
    assert total.rounded_average == 1.7
    assert ScoreTotal().average == 0


def test_top_items_are_ordered_by_average() -> None:
    totals = {"many points": ScoreTotal(9, 3), "unscored": ScoreTotal(), "best": ScoreTotal(4, 1)}
    assert list_top_items(totals) == ["best", "many points"]
