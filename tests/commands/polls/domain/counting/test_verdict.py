"""The reason given for each kind of poll result."""

from fractions import Fraction

import pytest

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.results import BallotCount, ObjectionCounts
from bot.domain.polls.thresholds import MAJORITY, Threshold
from bot.domain.polls.verdict import ResultReason, Verdict
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import make_counts, make_roll

CITIES = ("Nairobi", "Geneva", "Lima")
HALF = Fraction(1, 2)
TWO_THIRDS = Threshold(Fraction(2, 3), must_exceed=False)
GROUPS = make_roll(government=4, civil=4, private=4)


def get_verdict(rules: PollRules, *ballots: BallotCount, objections: ObjectionCounts | None = None) -> Verdict:
    """Return the verdict on these ballots from three stakeholder groups of four voters each."""
    return count_poll(rules, CITIES if rules.method.has_custom_options else (), GROUPS, ballots, objections).verdict


def test_nobody_voted() -> None:
    assert get_verdict(PollRules(VotingMethod.VOTE, quorums=(Quorum(HALF),))).reason is ResultReason.NOBODY_VOTED


def test_quorum_not_reached() -> None:
    verdict = get_verdict(PollRules(VotingMethod.VOTE, quorums=(Quorum(HALF),)), *make_counts(civil={"yes": 2}))
    assert (verdict.reason, verdict.voted_count, verdict.eligible_count, verdict.required_count) == (
        ResultReason.NO_QUORUM,
        2,
        12,
        6,
    )


def test_group_quorum_not_reached() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.VOTE, stakeholder_quorum_share=HALF),
        *make_counts(civil={"yes": 2}, government={"yes": 2}),
    )
    assert (verdict.reason, verdict.failing_group_names) == (ResultReason.NO_GROUP_QUORUM, ("private",))


def test_too_few_stakeholder_groups_voted() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.VOTE, min_stakeholder_groups=3),
        *make_counts(civil={"yes": 2}, government={"yes": 1}),
    )
    assert (verdict.reason, verdict.voting_group_count, verdict.required_count) == (
        ResultReason.TOO_FEW_GROUPS,
        2,
        3,
    )


def test_open_objection_blocks_consent() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.CONSENT),
        *make_counts(civil={"agree": 3, "object": 1}),
        objections=ObjectionCounts(1),
    )
    assert (verdict.reason, verdict.in_favor_count, verdict.blocking_count) == (ResultReason.OBJECTED, 3, 1)


def test_stakeholder_group_misses_threshold() -> None:
    votes = make_counts(civil={"yes": 1, "no": 2}, government={"yes": 4}, private={"abstain": 1})
    verdict = get_verdict(PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY), *votes)
    assert (verdict.reason, verdict.in_favor_count, verdict.against_count, verdict.abstention_count) == (
        ResultReason.GROUPS_AGAINST,
        5,
        2,
        1,
    )
    assert (verdict.failing_group_names, verdict.failing_group_count, verdict.tested_group_count) == (
        ("civil",),
        1,
        2,
    )


def test_supermajority_not_reached() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.VOTE, TWO_THIRDS),
        *make_counts(civil={"yes": 4}, private={"yes": 3}, government={"no": 4}),
    )
    assert (verdict.reason, verdict.in_favor_count, verdict.against_count, verdict.required_count) == (
        ResultReason.BELOW_THRESHOLD,
        7,
        4,
        8,
    )


def test_tied_motion_is_rejected() -> None:
    verdict = get_verdict(PollRules(VotingMethod.VOTE), *make_counts(civil={"yes": 4}, government={"no": 4}))
    assert (verdict.reason, verdict.in_favor_count, verdict.against_count) == (ResultReason.REJECTED, 4, 4)


def test_majority_passes() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.VOTE),
        *make_counts(civil={"yes": 4, "no": 0}, government={"no": 2, "abstain": 1}),
    )
    assert (verdict.reason, verdict.in_favor_count, verdict.against_count, verdict.abstention_count) == (
        ResultReason.PASSED,
        4,
        2,
        1,
    )


@pytest.mark.parametrize("method", [VotingMethod.CONSENT, VotingMethod.CONSENSUS_CALL])
def test_resolved_objection_does_not_block(method: VotingMethod) -> None:
    verdict = get_verdict(
        PollRules(method), *make_counts(civil={"agree": 3}), objections=ObjectionCounts(0, resolved=1)
    )
    assert (verdict.reason, verdict.in_favor_count, verdict.resolved_objection_count) == (
        ResultReason.NO_OPEN_OBJECTION,
        3,
        1,
    )


def test_consensus_call_passes_without_responses() -> None:
    verdict = get_verdict(PollRules(VotingMethod.CONSENSUS_CALL))
    assert (verdict.reason, verdict.in_favor_count) == (ResultReason.NO_OPEN_OBJECTION, 0)


def test_option_with_most_votes_wins() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.CHOICE),
        *make_counts(civil={"#2": 3, "#3": 1}, private={"#1": 2, "abstain": 1}),
    )
    assert (verdict.reason, verdict.option_totals) == (
        ResultReason.MOST_VOTES,
        (("#2", 3), ("#1", 2), ("#3", 1)),
    )


def test_tie_lists_leading_options() -> None:
    verdict = get_verdict(PollRules(VotingMethod.CHOICE), *make_counts(civil={"#2": 2, "#3": 1}, private={"#1": 2}))
    assert (verdict.reason, verdict.option_totals) == (ResultReason.TIE, (("#1", 2), ("#2", 2)))


def test_run_off_verdict_lists_only_its_winner() -> None:
    verdict = get_verdict(
        PollRules(VotingMethod.RANKED), *make_counts(civil={"#2>#3": 3, "#3>#1": 1}, private={"#1>#3": 2})
    )
    assert (verdict.reason, verdict.option_totals) == (ResultReason.WON_BY_RANKING, (("#2", None),))
    assert verdict.winner_count == 1


def test_score_verdict_lists_points() -> None:
    verdict = get_verdict(PollRules(VotingMethod.SCORE), *make_counts(civil={"#1=5|#3=1": 2, "#2=4": 1}))
    assert (verdict.reason, verdict.option_totals) == (
        ResultReason.MOST_POINTS,
        (("#1", 10), ("#2", 4), ("#3", 2)),
    )


def test_rough_consensus_needs_determination() -> None:
    verdict = get_verdict(PollRules(VotingMethod.ROUGH_CONSENSUS), *make_counts(civil={"live": 3, "object": 1}))
    assert verdict.reason is ResultReason.NEEDS_DETERMINATION


def test_roll_threshold_reports_votes_needed() -> None:
    rules = PollRules(VotingMethod.VOTE, Threshold.parse(">1/2 of roll"))
    verdict = count_poll(rules, (), [RollSize("", 12, 12)], [BallotCount("", "yes", 5)]).verdict
    assert (verdict.reason, verdict.required_count) == (ResultReason.BELOW_THRESHOLD, 7)


def test_failing_house_is_named() -> None:
    rules = PollRules(VotingMethod.VOTE, house_thresholds=parse_house_thresholds(">1/3 each | >2/3 one"))
    verdict = get_verdict(rules, *make_counts(government={"yes": 2}, civil={"no": 4}, private={"yes": 2}))
    assert (verdict.reason, verdict.failing_group_names, verdict.tested_group_count) == (
        ResultReason.GROUPS_AGAINST,
        ("civil",),
        3,
    )
