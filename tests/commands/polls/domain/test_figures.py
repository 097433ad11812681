"""The figures beside an outcome add up, and those that are withheld leave no trace."""

from dataclasses import replace

import pytest

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import Reach, ResultRow
from bot.domain.polls.thresholds import MAJORITY, Threshold
from bot.domain.polls.verdict import ResultReason, Verdict
from commands.polls.domain import disclosure
from commands.polls.domain.counting.quorum import calculate_default_reduced_quorum
from commands.polls.domain.counting.silence import UnnotifiedVoter, add_reach, withhold_decision
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import OPTIONS, count_motion, make_counts, make_roll

VOTE = PollRules(VotingMethod.VOTE)


def make_bare_verdict(reason: ResultReason, voters: int) -> Verdict:
    return Verdict(
        reason=reason, voted_count=voters, eligible_count=voters, in_favor_count=0, against_count=0, abstention_count=0
    )


def test_secret_rejection_keeps_only_the_turnout() -> None:
    rules = replace(VOTE, is_secret=True, stakeholder_threshold=Threshold.parse("2/3"))
    result = count_poll(rules, (), make_roll(a=5, b=5), make_counts(a={"yes": 5}, b={"no": 4, "abstain": 1}))
    shown = disclosure.disclose_to_members(result, rules, is_about_office=False)
    assert shown.verdict == make_bare_verdict(ResultReason.INSUFFICIENT_SUPPORT, 10)
    assert shown.stakeholder_rows == tuple(ResultRow(name, 5, 5, 5, is_withheld=True) for name in "ab")


@pytest.mark.parametrize(
    ("threshold", "is_about_office", "withheld"),
    [(None, False, [1]), (MAJORITY, False, [1]), (None, True, [1, 2, 3, 4])],
)
def test_totals_are_withheld_only_below_their_minimum(
    threshold: Threshold | None, is_about_office: bool, withheld: list[int]
) -> None:
    rules = replace(VOTE, is_secret=True, stakeholder_threshold=threshold)
    results = (count_poll(rules, (), make_roll(a=6, silent=6), make_counts(a={"yes": votes})) for votes in range(7))
    rows = (
        disclosure.disclose_to_members(result, rules, is_about_office=is_about_office).overall_row for result in results
    )
    assert [row.voted_count for row in rows if row.is_withheld] == withheld


def test_secret_threshold_needs_two_to_four_votes_of_five() -> None:
    rules = (replace(VOTE, stakeholder_threshold=Threshold.parse(f"{votes}/5")) for votes in range(1, 6))
    assert [*map(disclosure.can_keep_ballot_secret, rules)] == [False, True, True, True, False]


@pytest.mark.parametrize(
    ("name", "is_secret", "expected"),
    [("a", False, Reach(4, 1, 1)), ("a", True, Reach(6, 1, 2)), (None, False, Reach(3, 2, 1))],
)
def test_reach_divides_the_voters_of_a_row(name: str | None, is_secret: bool, expected: Reach) -> None:
    unnotified = [
        UnnotifiedVoter("a", has_voted=True, is_pending=False),
        UnnotifiedVoter("a", has_voted=False, is_pending=False),
        UnnotifiedVoter("a", has_voted=False, is_pending=True),
        UnnotifiedVoter("b", has_voted=False, is_pending=True),
    ]
    assert add_reach(ResultRow(name, 9, 9, 3), unnotified, is_secret=is_secret).reach == expected


def test_withheld_decision_names_no_winner() -> None:
    result = count_poll(PollRules(VotingMethod.CHOICE), OPTIONS, make_roll(a=3), make_counts(a={"#1": 3}))
    expected = replace(
        make_bare_verdict(ResultReason.GROUPS_NOT_REACHED, 3), failing_group_names=("b",), failing_group_count=1
    )
    assert withhold_decision(result, ["b"]) == replace(result, has_passed=False, winner_keys=(), verdict=expected)


def test_uncontested_candidate_needs_more_approvals_than_refusals() -> None:
    rules = PollRules(
        VotingMethod.APPROVAL, is_uncontested_election=True, decision_quorum=7, withdrawn_option_numbers=(3,)
    )
    result = count_poll(
        rules, OPTIONS, make_roll(a=7), make_counts(a={"#1|#2|#3": 2, "#2|#3": 1, "no": 1, "abstain": 3})
    )
    assert result.has_passed
    assert result.verdict == replace(
        make_bare_verdict(ResultReason.MOST_VOTES, 7),
        abstention_count=3,
        option_totals=(("#2", 3), ("#1", 2)),
        winner_count=1,
    )


@pytest.mark.parametrize(("base", "size"), [("voting", 5), ("cast", 7), ("roll", 9)])
def test_house_threshold_is_measured_against_its_base(base: str, size: int) -> None:
    house = ResultRow("a", 9, 9, 7, totals_by_choice=(("yes", 3), ("no", 2), ("abstain", 2)))
    assert parse_house_thresholds(f">=3/{size} of {base}").list_failing_names([house]) == []
    assert parse_house_thresholds(f">3/{size} of {base}").list_failing_names([house]) == ["a"]


@pytest.mark.parametrize(("names", "is_shown"), [([""], False), (["a"], True), (["", ""], True)])
def test_breakdown_never_just_repeats_the_total(names: list[str], is_shown: bool) -> None:
    result = replace(count_motion(VOTE, 1, 0), stakeholder_rows=tuple(ResultRow(name, 1, 1, 1) for name in names))
    assert bool(result.breakdown) is is_shown


def test_reduced_quorum_of_a_large_group_is_debians_rounded() -> None:
    for voters in range(37, 200):
        assert calculate_default_reduced_quorum(voters) == int(1.5 * voters**0.5 + 0.5)


def test_withheld_row_is_not_tested_against_a_threshold() -> None:
    rules = replace(VOTE, is_secret=True, stakeholder_threshold=MAJORITY)
    result = count_poll(rules, (), make_roll(a=3, b=3, c=5), make_counts(a={"yes": 3}, b={"yes": 3}, c={"yes": 5}))
    assert [row.meets_threshold for row in result.stakeholder_rows] == [None, None, True]
