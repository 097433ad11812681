"""What it changes that somebody steps aside from a poll."""

from __future__ import annotations

from fractions import Fraction

import pytest

from commands.polls.rules.counting import tally
from commands.polls.rules.methods import YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize, with_substitute, without_member
from commands.polls.rules.results import BallotCount
from commands.polls.rules.thresholds import Threshold
from tests.support.poll_cases import roll


def test_the_quorum_is_of_those_who_are_left() -> None:
    rules, on = PollRules(VotingMethod.VOTE, quorum=Fraction(1, 2)), roll(civil=4)
    assert tally(rules, (), on, [BallotCount("civil", YES, 1)]).verdict.needed == 2
    assert tally(
        rules, (), without_member(on, "civil", available=True), [BallotCount("civil", YES, 2)]
    ).passed


def test_nothing_is_asked_of_a_stakeholder_group_whose_only_member_stepped_aside() -> None:
    rules = PollRules(VotingMethod.VOTE, group_quorum=Fraction(1, 2), groups=2)
    now = without_member(roll(civil=3, private=1), "private", available=True)
    assert tally(rules, (), now, [BallotCount("civil", YES, 3)]).passed


def test_a_threshold_of_the_roll_counts_those_who_are_left() -> None:
    rules, before = PollRules(VotingMethod.VOTE, Threshold.parse("majority of roll")), roll(civil=5)
    votes = [BallotCount("civil", YES, 2)]
    assert not tally(rules, (), before, votes).passed
    now = without_member(without_member(before, "civil", available=True), "civil", available=True)
    assert tally(rules, (), now, votes).passed


def test_a_substitute_keeps_the_seat_and_ends_an_absence() -> None:
    assert with_substitute(roll(civil=3), "civil", available=True) == roll(civil=3)
    assert with_substitute(roll(civil=(3, 2)), "civil", available=False) == roll(civil=3)


@pytest.mark.parametrize(
    ("available", "left"), [(True, RollSize("civil", 2, 1)), (False, RollSize("civil", 2, 2))]
)
def test_who_steps_aside_leaves_the_roll(available: bool, left: RollSize) -> None:
    assert without_member(roll(civil=(3, 2)), "civil", available=available) == (left,)
