"""The effect of recusals on the voter roll, quorums and thresholds."""

from __future__ import annotations

from fractions import Fraction

import pytest

from bot.domain.polls.methods import YES, VotingMethod
from bot.domain.polls.poll_rules import (
    PollRules,
    RollSize,
    remove_voter_from_sizes,
)
from bot.domain.polls.results import BallotCount
from bot.domain.polls.thresholds import Threshold
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import make_roll


def test_quorum_excludes_recused_voters() -> None:
    rules, voter_roll = PollRules(VotingMethod.VOTE, quorum_share=Fraction(1, 2)), make_roll(civil=4)
    assert count_poll(rules, (), voter_roll, [BallotCount("civil", YES, 1)]).verdict.required_count == 2
    assert count_poll(
        rules,
        (),
        remove_voter_from_sizes(voter_roll, "civil", available=True),
        [BallotCount("civil", YES, 2)],
    ).has_passed


def test_group_is_exempt_if_its_only_member_is_recused() -> None:
    rules = PollRules(VotingMethod.VOTE, stakeholder_quorum_share=Fraction(1, 2), min_stakeholder_groups=2)
    after = remove_voter_from_sizes(make_roll(civil=3, private=1), "private", available=True)
    assert count_poll(rules, (), after, [BallotCount("civil", YES, 3)]).has_passed


def test_roll_threshold_excludes_recused_voters() -> None:
    rules, before = PollRules(VotingMethod.VOTE, Threshold.parse("majority of roll")), make_roll(civil=5)
    votes = [BallotCount("civil", YES, 2)]
    assert not count_poll(rules, (), before, votes).has_passed
    after = remove_voter_from_sizes(remove_voter_from_sizes(before, "civil", available=True), "civil", available=True)
    assert count_poll(rules, (), after, votes).has_passed


@pytest.mark.parametrize(
    ("available", "remaining"), [(True, RollSize("civil", 2, 1)), (False, RollSize("civil", 2, 2))]
)
def test_recusal_removes_voter_from_roll(available: bool, remaining: RollSize) -> None:
    assert remove_voter_from_sizes(make_roll(civil=(3, 2)), "civil", available=available) == (remaining,)
