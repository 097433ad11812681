"""The rule of disclosure, with an attacker who tries every assignment of votes against the stored result."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import combinations_with_replacement, product

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.domain.polls.methods import ABSTAIN, NO, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.thresholds import MAJORITY, Threshold
from bot.domain.polls.verdict import ResultReason
from commands.polls.domain.counting.silence import UnnotifiedVoter, list_silent_groups, withhold_decision
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.disclosure import (
    MIN_VOTES_FOR_ANONYMITY,
    can_keep_ballot_secret,
    disclose_to_members,
    disclose_to_public,
    list_small_groups,
)
from tests.support.samples.poll_cases import OPTIONS, make_counts, make_roll, rules_strategy

SECRET = PollRules(VotingMethod.VOTE, is_secret=True)
BALANCED = PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY)
SECRET_BALANCED = replace(BALANCED, is_secret=True)
BALLOTS = {
    VotingMethod.VOTE: (YES, NO, ABSTAIN),
    VotingMethod.CHOICE: ("#1", "#2", ABSTAIN),
    VotingMethod.APPROVAL: ("#1", "#2", "#1|#2"),
    VotingMethod.RANKED: ("#1>#2>#3", "#2>#3>#1", "#3>#1"),
    VotingMethod.SCORE: ("#1=5", "#1=1|#2=4", ABSTAIN),
}


def publish_result(
    rules: PollRules,
    roll: Sequence[RollSize],
    counts: Sequence[BallotCount],
    *,
    is_about_office: bool = False,
    unnotified: Sequence[UnnotifiedVoter] = (),
) -> PollResult:
    options = OPTIONS if rules.method.has_custom_options else ()
    return disclose_to_members(
        count_poll(rules, options, roll, counts, unnotified=unnotified), rules, is_about_office=is_about_office
    )


def list_exposed_groups(
    rules: PollRules, turnout: Mapping[str, int], ballots: Sequence[str], *, absent_count: int = 0
) -> list[str]:
    """List the stakeholder groups whose votes some result makes certain, although that result is not unanimous.

    The attacker knows who voted. The members of one group are interchangeable, so a member's vote is certain
    exactly if the whole group casts the same ballot in every assignment that gives the result.
    """
    roll = [RollSize(name, voted + absent_count, voted + absent_count) for name, voted in turnout.items()]
    possible: dict[PollResult, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for assignment in product(*(combinations_with_replacement(ballots, voted) for voted in turnout.values())):
        votes = dict(zip(turnout, assignment, strict=True))
        counts = make_counts(**{name: Counter(cast) for name, cast in votes.items()})
        result = publish_result(rules, roll, counts)
        for name, cast in votes.items():
            possible[result][name].update(cast)
    return [
        name
        for by_group in possible.values()
        for name, cast in by_group.items()
        if len(cast) == 1 and len(set().union(*by_group.values())) > 1
    ]


# Secret ballots


@pytest.mark.parametrize("method", BALLOTS)
def test_no_method_makes_a_secret_vote_certain(method: VotingMethod) -> None:
    rules = PollRules(method, is_secret=True, publishes_anonymous_ballots=True)
    assert not list_exposed_groups(rules, {"civil": 5, "government": 5}, BALLOTS[method][:2])


@pytest.mark.parametrize("turnout", [{"a": 5, "b": 7}, {"a": 1, "b": 5, "c": 6}, {"a": 1, "b": 3}, {"a": 5, "": 5}])
def test_stakeholder_threshold_makes_no_secret_vote_certain(turnout: dict[str, int]) -> None:
    assert not list_exposed_groups(SECRET_BALANCED, turnout, (YES, NO))


@settings(max_examples=settings().max_examples // 2)
@given(
    rules_strategy(VotingMethod.VOTE, VotingMethod.CHOICE, VotingMethod.APPROVAL).filter(can_keep_ballot_secret),
    st.tuples(st.integers(0, 6), st.integers(0, 6), st.sampled_from((0, 1, 5))),
    st.integers(0, 2),
)
def test_no_accepted_rule_makes_a_secret_vote_certain(
    rules: PollRules, sizes: tuple[int, int, int], absent_count: int
) -> None:
    turnout = dict(zip(("a", "b", ""), sizes, strict=True))
    ballots = BALLOTS[rules.method][: 3 if sum(sizes) <= 11 else 2]
    assert not list_exposed_groups(replace(rules, is_secret=True), turnout, ballots, absent_count=absent_count)


@pytest.mark.parametrize("threshold", ["90%", ">1/2 of roll"])
def test_rules_that_could_need_every_vote_of_a_group_are_refused(threshold: str) -> None:
    rules = replace(SECRET, stakeholder_threshold=Threshold.parse(threshold))
    assert list_exposed_groups(rules, {"a": 5, "b": 10}, (YES, NO), absent_count=4)
    assert not can_keep_ballot_secret(rules)


def test_rule_that_one_vote_of_a_group_meets_is_refused() -> None:
    low = Threshold.parse("10%")
    rules = replace(SECRET, threshold=low, stakeholder_threshold=low)
    assert list_exposed_groups(rules, {"a": 5, "": 5}, (YES, NO))
    assert not can_keep_ballot_secret(rules)


@pytest.mark.parametrize(("rules", "is_exposed"), [(SECRET, False), (SECRET_BALANCED, False), (BALANCED, True)])
def test_reach_does_not_tell_who_voted_in_secret(rules: PollRules, is_exposed: bool) -> None:
    """The attacker knows who was not notified, as a coordinator does, and tries every set of voters."""
    results_by_turnout: dict[int, set[PollResult]] = defaultdict(set)
    for voted in product((False, True), repeat=4):
        unnotified = [UnnotifiedVoter("a", voted[0], is_pending=False), UnnotifiedVoter("a", voted[1], is_pending=True)]
        counts = make_counts(a={YES: 1 + sum(voted)}, b={YES: 5})
        results_by_turnout[sum(voted)].add(publish_result(rules, make_roll(a=5, b=5), counts, unnotified=unnotified))
    assert any(len(results) > 1 for results in results_by_turnout.values()) is is_exposed
    assert all(len(set(map(disclose_to_public, results))) == 1 for results in results_by_turnout.values())


def test_secret_ballot_keeps_its_totals_and_turnout() -> None:
    votes = make_counts(civil={YES: 5, NO: 2}, government={NO: 5})
    result = publish_result(SECRET, make_roll(civil=7, government=6), votes)
    assert result.overall_row.totals_by_choice == ((YES, 5), (NO, 7), (ABSTAIN, 0))
    assert [row.voted_count for row in result.stakeholder_rows] == [7, 5]
    assert not result.breakdown


def test_groups_with_few_secret_votes_face_the_threshold_together() -> None:
    roll = make_roll(civil=9, private=5, youth=5)
    outvoted = publish_result(SECRET_BALANCED, roll, make_counts(civil={YES: 8}, private={YES: 3}, youth={NO: 2}))
    blocked = publish_result(SECRET_BALANCED, roll, make_counts(civil={YES: 8}, private={YES: 2}, youth={NO: 3}))
    assert outvoted.has_passed
    assert blocked.verdict.reason is ResultReason.INSUFFICIENT_SUPPORT


def test_secret_rejection_does_not_say_which_requirement_failed() -> None:
    rules = replace(SECRET_BALANCED, threshold=Threshold.parse("2/3"))
    roll = make_roll(civil=5, youth=5)
    in_one_group = make_counts(civil={YES: 5}, youth={YES: 2, NO: 3})
    in_both = make_counts(civil={NO: 5}, youth={NO: 5})
    overall = make_counts(civil={YES: 3, NO: 2}, youth={YES: 3, NO: 2})
    assert (
        publish_result(rules, roll, in_one_group)
        == publish_result(rules, roll, in_both)
        == publish_result(rules, roll, overall)
    )


def test_secret_tie_under_a_stakeholder_threshold_has_no_totals() -> None:
    rules = replace(SECRET_BALANCED, method=VotingMethod.APPROVAL)
    result = publish_result(rules, make_roll(civil=5, youth=5), make_counts(civil={"#1|#2": 5}, youth={"#1|#2": 5}))
    assert result.verdict.option_totals == (("#1", None), ("#2", None))


def test_single_secret_vote_gives_no_result() -> None:
    roll = make_roll(civil=9)
    result = publish_result(SECRET, roll, make_counts(civil={YES: 1}))
    assert (result.verdict.reason, result.verdict.required_count) == (ResultReason.NO_QUORUM, 2)
    assert result == publish_result(SECRET, roll, make_counts(civil={ABSTAIN: 1}))


def test_secret_result_below_decision_quorum_is_withheld() -> None:
    """Even a non-binding result would reveal how individuals voted."""
    rules = replace(SECRET, decision_quorum=6)
    roll = make_roll(a=8, b=4)
    result = publish_result(rules, roll, make_counts(a={YES: 4}))
    assert (result.verdict.reason, result.verdict.required_count) == (ResultReason.TOO_FEW_SECRET_VOTES, 6)
    assert result == publish_result(rules, roll, make_counts(a={NO: 4}))


def test_small_secret_election_keeps_only_its_outcome() -> None:
    roll = make_roll(civil=9)
    narrow = publish_result(SECRET, roll, make_counts(civil={YES: 2, NO: 1, ABSTAIN: 1}), is_about_office=True)
    assert narrow.has_passed
    assert narrow == publish_result(SECRET, roll, make_counts(civil={YES: 4}), is_about_office=True)


def test_small_secret_election_does_not_keep_the_order_of_the_losers() -> None:
    rules = PollRules(VotingMethod.RANKED, is_secret=True)
    first, second = (
        publish_result(rules, make_roll(civil=4), make_counts(civil={"#1": 3, other: 1}), is_about_office=True)
        for other in ("#2", "#3")
    )
    assert first.winner_keys == ("#1",)
    assert first == second


def test_anonymous_ballots_are_published_only_if_announced_and_numerous() -> None:
    votes = [
        BallotCount("civil", "#2>#1", 3),
        BallotCount("youth", "#1>#2", 1),
        BallotCount("youth", "#2>#1", 1),
    ]
    roll = make_roll(civil=9, youth=9)
    unannounced = PollRules(VotingMethod.RANKED, is_secret=True)
    announced = replace(unannounced, publishes_anonymous_ballots=True)
    assert publish_result(announced, roll, votes).published_ballots == (("#1>#2", 1), ("#2>#1", 4))
    assert not publish_result(announced, roll, votes[:2]).published_ballots
    assert not publish_result(unannounced, roll, votes).published_ballots


# The public


@pytest.mark.parametrize(
    ("sizes", "small"),
    [
        ({"a": 9, "b": 5}, ""),
        ({"a": 9, "b": 5, "c": 0}, "cb"),
        ({"a": 9, "b": 3, "c": 2}, "cb"),
        ({"a": 9, "b": 6, "c": 4}, "cb"),  # Four could be derived by subtraction, so the next group is added.
        ({"a": 9, "b": 2, "c": 2, "d": 7}, "bcd"),
        ({"a": 2, "b": 2}, "ab"),
    ],
)
def test_small_groups_are_combined(sizes: dict[str, int], small: str) -> None:
    assert "".join(list_small_groups(sizes)) == small


@given(st.lists(st.tuples(st.integers(0, 9), st.integers(0, 3)), min_size=2, max_size=5))
def test_public_rows_add_up_and_none_is_small(sizes: list[tuple[int, int]]) -> None:
    names = ["", "a", "b", "c", "d"]
    roll = [RollSize(name, sum(size), sum(size)) for name, size in zip(names, sizes, strict=False)]
    votes = [BallotCount(name, YES, voted) for name, (voted, _) in zip(names, sizes, strict=False) if voted]
    public = disclose_to_public(count_poll(PollRules(VotingMethod.VOTE), (), roll, votes))
    turnout = [row.eligible_count for row in public.stakeholder_rows if row.eligible_count]
    counts = [row.count(YES) for row in public.breakdown if row.voted_count]
    assert sum(turnout) == public.overall_row.eligible_count
    assert sum(counts) in (0, public.overall_row.voted_count)
    for numbers in (turnout, counts):
        assert len(numbers) <= 1 or min(numbers) >= MIN_VOTES_FOR_ANONYMITY


def test_public_does_not_learn_which_small_group_blocked_a_proposal() -> None:
    roll = make_roll(civil=9, private=4, youth=1)
    youth = count_poll(BALANCED, (), roll, make_counts(civil={YES: 8}, private={YES: 4}, youth={NO: 1}))
    private = count_poll(BALANCED, (), roll, make_counts(civil={YES: 8}, private={NO: 4}, youth={YES: 1}))
    assert youth.verdict.failing_group_names == ("youth",)
    assert disclose_to_public(youth) == disclose_to_public(private)
    assert [row.stakeholder_name for row in disclose_to_public(youth).breakdown] == ["civil"]


def test_public_does_not_learn_which_small_group_missed_its_quorum() -> None:
    rules = PollRules(VotingMethod.VOTE, stakeholder_quorum_share=MAJORITY.fraction)
    roll = make_roll(civil=9, private=1, youth=1)
    youth = count_poll(rules, (), roll, make_counts(civil={YES: 8}, private={YES: 1}))
    private = count_poll(rules, (), roll, make_counts(civil={YES: 8}, youth={YES: 1}))
    assert youth.verdict.failing_group_names == ("youth",)
    assert disclose_to_public(youth) == disclose_to_public(private)


def test_public_does_not_learn_which_small_group_was_not_reached() -> None:
    roll = make_roll(civil=9, private=1, youth=1, state=6)
    seen = set()
    for heard, silent in (("private", "youth"), ("youth", "private")):
        unnotified = [UnnotifiedVoter(silent, has_voted=False, is_pending=False)]
        result = publish_result(BALANCED, roll, make_counts(state={YES: 5}, **{heard: {YES: 1}}), unnotified=unnotified)
        seen.add(disclose_to_public(withhold_decision(result, [silent])))
    (public,) = seen
    assert list_silent_groups(public.stakeholder_rows) == ("civil",)


def test_verdict_keeps_no_figure_of_withheld_totals() -> None:
    counts = make_counts(a={YES: 4, NO: 1}, b={YES: 3, NO: 1, ABSTAIN: 1})
    verdict = publish_result(SECRET_BALANCED, make_roll(a=5, b=5), counts).verdict
    assert (verdict.in_favor_count, verdict.against_count, verdict.abstention_count) == (0, 0, 0)
