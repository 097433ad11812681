"""A ranked result records how a tie was broken."""

from __future__ import annotations

import pytest

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, TallyMethod
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.verdict import TieBreak
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.disclosure import disclose_to_members


def count_rankings(rules: PollRules, rankings: dict[str, int]) -> PollResult:
    counts = [BallotCount("", ranking, number) for ranking, number in rankings.items()]
    return count_poll(rules, ("Geneva", "Nairobi", "Lima"), [RollSize("", 9, 9)], counts)


@pytest.mark.parametrize(
    ("method", "rankings", "expected"),
    [
        (TallyMethod.IRV, {"#1": 3, "#2": 2, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        (TallyMethod.SCOTTISH_STV, {"#1": 3, "#2": 2, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        # The last round is tied only if Lima goes out before Nairobi.
        (TallyMethod.IRV, {"#1": 2, "#2>#1": 1, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        (TallyMethod.IRV, {"#1": 3, "#2": 2, "#3>#1": 1}, None),
        (TallyMethod.SCHULZE, {"#1>#3>#2": 2, "#2>#1>#3": 1, "#3>#2>#1": 1}, TieBreak.STRONGEST_PATH),
        (TallyMethod.SCHULZE, {"#1>#2>#3": 1, "#1>#3>#2": 1}, None),
    ],
)
def test_result_records_a_broken_tie(method: TallyMethod, rankings: dict[str, int], expected: TieBreak | None) -> None:
    result = count_rankings(PollRules(method=VotingMethod.RANKED, tally_method=method), rankings)

    assert (result.winner_keys, result.verdict.tie_break) == (("#1",), expected)


def test_broken_tie_is_withheld_with_the_totals() -> None:
    rules = PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.IRV, is_secret=True)
    result = count_rankings(rules, {"#1": 2, "#2>#3": 1, "#3>#2": 1})

    assert disclose_to_members(result, rules, is_about_office=False).verdict.tie_break
    assert disclose_to_members(result, rules, is_about_office=True).verdict.tie_break is None
