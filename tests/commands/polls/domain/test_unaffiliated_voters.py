"""Voters without a stakeholder group, who count in the total but do not form a group."""

from fractions import Fraction

from hypothesis import given
from hypothesis import strategies as st

from bot.domain.polls.methods import ABSTAIN, NO, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.results import BallotCount
from bot.domain.polls.thresholds import MAJORITY
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import aggregate_ballots, ballots_strategy, roll_strategy, rules_strategy

GROUPED = PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY, stakeholder_quorum_share=Fraction(1, 2))
ROLL = (RollSize("government", 3, 3), RollSize("", 1, 1))


def test_unaffiliated_voter_cannot_veto() -> None:
    cast = [BallotCount("government", YES, 3), BallotCount("", NO, 1)]
    result = count_poll(GROUPED, (), ROLL, cast)
    assert result.has_passed
    assert result.stakeholder_rows[1].meets_threshold is None
    assert result.overall_row.count(NO) == 1


def test_unaffiliated_ballots_count_in_total() -> None:
    result = count_poll(
        PollRules(VotingMethod.VOTE), (), ROLL, [BallotCount("government", YES, 1), BallotCount("", NO, 1)]
    )
    assert not result.has_passed


@given(st.data(), rules_strategy(VotingMethod.VOTE), roll_strategy())
def test_unaffiliated_voters_do_not_affect_group_rows(
    data: st.DataObject, rules: PollRules, voter_roll: tuple[RollSize, ...]
) -> None:
    extended_roll = (*voter_roll, RollSize("", 2, 2))
    ballots = data.draw(ballots_strategy(VotingMethod.VOTE, voter_roll))
    extra = {("", seat): data.draw(st.sampled_from([YES, NO, ABSTAIN])) for seat in range(2)}
    alone = count_poll(rules, (), voter_roll, aggregate_ballots(ballots))
    together = count_poll(rules, (), extended_roll, aggregate_ballots({**ballots, **extra}))
    assert together.stakeholder_rows[:-1] == alone.stakeholder_rows
    assert together.stakeholder_rows[-1].meets_threshold is None
    assert together.overall_row.voted_count == alone.overall_row.voted_count + 2
    assert together.stakeholder_rows[-1].result_quorum == 0
