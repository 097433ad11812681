"""Small numbers: what is never told where votes are not shown by name."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from commands.polls.rules.counting import tally
from commands.polls.rules.methods import ABSTAIN, NO, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.results import BallotCount, ResultRow
from commands.polls.rules.secrecy import FEW, merged, without_small_numbers
from commands.polls.rules.thresholds import MAJORITY
from commands.polls.rules.verdict import ResultReason
from tests.support.poll_cases import OPTIONS, counts, roll

SECRET = PollRules(VotingMethod.VOTE, secret=True)


def line(stakeholder: str, voted: int) -> ResultRow:
    return ResultRow(stakeholder, 20, 20, voted, counts=((YES, voted), (NO, 0)))


@pytest.mark.parametrize(
    ("voted", "together"),
    [
        ({"a": 9, "b": 5, "c": 0}, ""),
        ({"a": 9, "b": 3, "c": 2}, "bc"),
        (
            {"a": 9, "b": 6, "c": 4},
            "bc",
        ),  # Four could be had by subtraction, so the next smallest joins them.
        ({"a": 9, "b": 2, "c": 2, "d": 7}, "bcd"),
        ({"a": 2, "b": 2}, "ab"),  # Only the total is left.
        ({"a": 7}, ""),
    ],
)
def test_stakeholder_groups_with_few_votes_are_counted_together(voted: dict[str, int], together: str) -> None:
    lines, one = merged([line(name, number) for name, number in voted.items()])
    assert "".join(each.stakeholder or "" for each in lines if each.withheld) == together
    assert [each.voted for each in lines] == list(voted.values())
    assert (one.count(YES) if one else 0) == sum(voted[name] for name in together)


@given(st.lists(st.integers(0, 9), min_size=1, max_size=5))
def test_nothing_small_follows_by_subtraction(voted: list[int]) -> None:
    lines, together = merged([line(str(at), number) for at, number in enumerate(voted)])
    shown = [each for each in lines if each.voted and not each.withheld]
    assert all(each.voted >= FEW for each in shown)
    if together and shown:
        assert together.voted >= FEW


def test_small_stakeholder_groups_have_one_say_in_a_secret_poll() -> None:
    rules = PollRules(VotingMethod.VOTE, group_threshold=MAJORITY, secret=True)
    on = roll(civil=9, private=3, youth=3)
    votes = counts(civil={YES: 8}, private={YES: 1, NO: 2}, youth={NO: 3})
    found = tally(rules, (), on, votes)
    assert (found.passed, found.verdict.case) == (False, ResultReason.GROUPS_AGAINST)
    assert (found.verdict.groups, found.verdict.missed, found.verdict.asked) == ((), 1, 2)
    assert (found.verdict.yes, found.verdict.no) == (9, 5)
    assert found.merged is not None
    assert found.merged.counts == ((YES, 1), (NO, 5), (ABSTAIN, 0))


def test_a_single_secret_vote_is_no_result() -> None:
    found = tally(SECRET, (), roll(civil=9), counts(civil={YES: 1}))
    assert (found.verdict.case, found.verdict.needed, found.verdict.yes) == (ResultReason.QUORUM, 2, 0)
    assert found.overall.counts == ()
    assert all(each.counts == () for each in found.lines)


def test_a_poll_by_name_hides_small_stakeholder_groups_on_public_pages() -> None:
    rules = PollRules(VotingMethod.VOTE, group_threshold=MAJORITY)
    result = tally(rules, (), roll(civil=9, youth=3), counts(civil={YES: 8}, youth={NO: 3}))
    assert result.verdict.groups == ("youth",)
    public = without_small_numbers(result)
    assert (public.verdict.groups, public.verdict.missed) == ((), 1)
    assert all(each.withheld for each in public.lines)


def test_votes_are_published_without_names_where_that_was_announced() -> None:
    rows = [
        BallotCount("civil", "#2>#1", 3),
        BallotCount("youth", "#1>#2", 1),
        BallotCount("youth", "#2>#1", 1),
    ]
    on = roll(civil=9, youth=9)
    published = tally(PollRules(VotingMethod.RANKED, secret=True, publish=True), OPTIONS, on, rows).published
    assert published == (("#1>#2", 1), ("#2>#1", 4))
    assert not tally(PollRules(VotingMethod.RANKED, secret=True), OPTIONS, on, rows).published
    assert not tally(
        PollRules(VotingMethod.RANKED, secret=True, publish=True), OPTIONS, on, rows[:2]
    ).published
