"""Suppression of small counts in secret polls and on public pages."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from commands.polls.rules.counting import count_poll
from commands.polls.rules.methods import ABSTAIN, NO, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.results import BallotCount, ResultRow
from commands.polls.rules.secrecy import MIN_VOTES_FOR_ANONYMITY, merge_small_groups, suppress_small_counts
from commands.polls.rules.thresholds import MAJORITY
from commands.polls.rules.verdict import ResultReason
from tests.support.poll_cases import OPTIONS, make_counts, make_roll

SECRET = PollRules(VotingMethod.VOTE, is_secret=True)


def make_row(stakeholder: str, voted: int) -> ResultRow:
    return ResultRow(stakeholder, 20, 20, voted, totals_by_choice=((YES, voted), (NO, 0)))


@pytest.mark.parametrize(
    ("voted", "together"),
    [
        ({"a": 9, "b": 5, "c": 0}, ""),
        ({"a": 9, "b": 3, "c": 2}, "bc"),
        (
            {"a": 9, "b": 6, "c": 4},
            "bc",
        ),  # Four votes could be derived by subtraction, so the next group is added.
        ({"a": 9, "b": 2, "c": 2, "d": 7}, "bcd"),
        ({"a": 2, "b": 2}, "ab"),  # Only the total is shown.
        ({"a": 7}, ""),
    ],
)
def test_small_stakeholder_groups_are_merged(voted: dict[str, int], together: str) -> None:
    group_rows, merged_row = merge_small_groups([make_row(name, number) for name, number in voted.items()])
    assert "".join(row.stakeholder_name or "" for row in group_rows if row.is_withheld) == together
    assert [row.voted_count for row in group_rows] == list(voted.values())
    assert (merged_row.count(YES) if merged_row else 0) == sum(voted[name] for name in together)


@given(st.lists(st.integers(0, 9), min_size=1, max_size=5))
def test_small_counts_cannot_be_derived_by_subtraction(voted: list[int]) -> None:
    group_rows, together = merge_small_groups(
        [make_row(str(index), number) for index, number in enumerate(voted)]
    )
    shown = [row for row in group_rows if row.voted_count and not row.is_withheld]
    assert all(row.voted_count >= MIN_VOTES_FOR_ANONYMITY for row in shown)
    if together and shown:
        assert together.voted_count >= MIN_VOTES_FOR_ANONYMITY


def test_merged_groups_face_threshold_together_in_secret_poll() -> None:
    rules = PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY, is_secret=True)
    voter_roll = make_roll(civil=9, private=3, youth=3)
    votes = make_counts(civil={YES: 8}, private={YES: 1, NO: 2}, youth={NO: 3})
    result = count_poll(rules, (), voter_roll, votes)
    assert (result.has_passed, result.verdict.reason) == (False, ResultReason.GROUPS_AGAINST)
    assert (
        result.verdict.failing_group_names,
        result.verdict.failing_group_count,
        result.verdict.group_or_item_count,
    ) == ((), 1, 2)
    assert (result.verdict.in_favor_count, result.verdict.against_count) == (9, 5)
    assert result.merged_small_groups_row is not None
    assert result.merged_small_groups_row.totals_by_choice == ((YES, 1), (NO, 5), (ABSTAIN, 0))


def test_single_secret_vote_gives_no_result() -> None:
    result = count_poll(SECRET, (), make_roll(civil=9), make_counts(civil={YES: 1}))
    assert (result.verdict.reason, result.verdict.required_count, result.verdict.in_favor_count) == (
        ResultReason.NO_QUORUM,
        2,
        0,
    )
    assert result.overall_row.totals_by_choice == ()
    assert all(row.totals_by_choice == () for row in result.stakeholder_rows)


def test_public_result_of_recorded_vote_hides_small_groups() -> None:
    rules = PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY)
    result = count_poll(rules, (), make_roll(civil=9, youth=3), make_counts(civil={YES: 8}, youth={NO: 3}))
    assert result.verdict.failing_group_names == ("youth",)
    public = suppress_small_counts(result)
    assert (public.verdict.failing_group_names, public.verdict.failing_group_count) == ((), 1)
    assert all(row.is_withheld for row in public.stakeholder_rows)


def test_anonymous_ballots_are_published_only_if_announced_and_numerous() -> None:
    rows = [
        BallotCount("civil", "#2>#1", 3),
        BallotCount("youth", "#1>#2", 1),
        BallotCount("youth", "#2>#1", 1),
    ]
    voter_roll = make_roll(civil=9, youth=9)
    published = count_poll(
        PollRules(VotingMethod.RANKED, is_secret=True, publishes_anonymous_ballots=True),
        OPTIONS,
        voter_roll,
        rows,
    ).published_ballots
    assert published == (("#1>#2", 1), ("#2>#1", 4))
    assert not count_poll(
        PollRules(VotingMethod.RANKED, is_secret=True), OPTIONS, voter_roll, rows
    ).published_ballots
    assert not count_poll(
        PollRules(VotingMethod.RANKED, is_secret=True, publishes_anonymous_ballots=True),
        OPTIONS,
        voter_roll,
        rows[:2],
    ).published_ballots
