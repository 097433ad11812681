"""People who sit for no stakeholder group: they count in the whole, and are not a group themselves."""

from __future__ import annotations

from fractions import Fraction

from hypothesis import given
from hypothesis import strategies as st

from commands.polls.rules.counting import tally
from commands.polls.rules.methods import ABSTAIN, NO, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.results import BallotCount
from commands.polls.rules.thresholds import MAJORITY
from tests.support.poll_cases import ballots_on, rolls, rows, rules_of

GROUPED = PollRules(VotingMethod.VOTE, group_threshold=MAJORITY, group_quorum=Fraction(1, 2))
ROLL = (RollSize("government", 3, 3), RollSize("", 1, 1))


def test_one_person_without_a_group_is_no_veto() -> None:
    cast = [BallotCount("government", YES, 3), BallotCount("", NO, 1)]
    result = tally(GROUPED, (), ROLL, cast)
    assert result.passed
    assert result.lines[1].enough is None
    assert result.overall.count(NO) == 1


def test_their_ballots_count_in_the_whole() -> None:
    result = tally(
        PollRules(VotingMethod.VOTE), (), ROLL, [BallotCount("government", YES, 1), BallotCount("", NO, 1)]
    )
    assert not result.passed


@given(st.data(), rules_of(VotingMethod.VOTE), rolls())
def test_without_a_group_nothing_is_asked_of_them(
    data: st.DataObject, rules: PollRules, on: tuple[RollSize, ...]
) -> None:
    """Whatever they vote, the groups stand as they would without them."""
    with_them = (*on, RollSize("", 2, 2))
    held = data.draw(ballots_on(VotingMethod.VOTE, on))
    extra = {("", seat): data.draw(st.sampled_from([YES, NO, ABSTAIN])) for seat in range(2)}
    alone = tally(rules, (), on, rows(held))
    together = tally(rules, (), with_them, rows({**held, **extra}))
    assert together.lines[:-1] == alone.lines
    assert together.lines[-1].enough is None
    assert together.overall.voted == alone.overall.voted + 2
    assert together.lines[-1].quorum == 0
