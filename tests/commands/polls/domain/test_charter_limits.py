"""Charter rules other than the threshold: vote limits, stakeholder balance and affiliation caps."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.polls.methods import ABSTAIN, AGREE, NO, OBJECT, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.thresholds import Threshold
from bot.domain.polls.verdict import ResultReason
from commands.governance.charters.selectors import load_presets
from commands.polls.domain.counting.totals import apportion_votes
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.strictness import list_weaker_rules
from tests.support.samples.poll_cases import count_motion, load_examples, make_counts, make_roll


def load_preset_rules(preset: str) -> PollRules:
    """Return the rules of a preset's default voting method."""
    terms = load_presets()[preset].default_poll_policy
    return PollRules.from_json(terms.to_rule_values(terms.methods[0]))


def count_consent(rules: PollRules, size: int, agree: int, against: int = 0) -> PollResult:
    return count_poll(rules, (), make_roll(all=size), make_counts(all={AGREE: agree, OBJECT: against}))


# Vote limits


def test_apache_presets_match_published_cases() -> None:
    for case in load_examples("rules")["apache"]["cases"]:
        plus = case.get("plus", case.get("binding_plus"))
        minus = case.get("minus", case.get("binding_minus"))
        match case["type"]:
            case "procedural":
                result = count_motion(PollRules(VotingMethod.VOTE), plus, minus)
            case "release":
                result = count_motion(load_preset_rules("apache-release"), plus, minus, seats=20)
            case "code":
                result = count_consent(load_preset_rules("apache-code-change"), 20, plus, minus)
            case "code_lazy":
                result = count_consent(load_preset_rules("apache-lazy-consensus"), 20, plus, minus)
            case unknown:
                raise AssertionError(unknown)
        assert result.has_passed is case["passes"], case


def test_verdict_reports_minimum_votes_in_favor() -> None:
    verdict = count_motion(PollRules(VotingMethod.VOTE, min_votes_in_favor=4), 3, 2, seats=20).verdict
    assert (verdict.reason, verdict.required_count) == (ResultReason.BELOW_THRESHOLD, 4)


# Balance between stakeholder groups

GROUPS = make_roll(government=6, private=6, civil=6, technical=2)
BALANCED = load_preset_rules("balanced")


def count_balanced(voter_roll: tuple[RollSize, ...] = GROUPS, **groups: tuple[int, int, int]) -> PollResult:
    """Count a poll from the (yes, no, abstain) votes of each stakeholder group."""
    sides = {name: dict(zip((YES, NO, ABSTAIN), votes, strict=True)) for name, votes in groups.items()}
    return count_poll(BALANCED, (), voter_roll, make_counts(**sides))


def test_each_stakeholder_group_that_votes_needs_a_majority() -> None:
    assert count_balanced(government=(2, 1, 0), private=(1, 0, 0), civil=(6, 0, 0)).has_passed
    stopped = count_balanced(government=(6, 0, 0), private=(1, 1, 0), civil=(6, 0, 0))
    assert (stopped.has_passed, stopped.verdict.failing_group_names) == (False, ("private",))


def test_abstaining_group_does_not_block() -> None:
    result = count_balanced(government=(2, 1, 0), private=(1, 0, 0), civil=(0, 0, 4))
    assert result.has_passed
    assert [line.meets_threshold for line in result.stakeholder_rows] == [True, True, None, None]


def test_three_stakeholder_groups_must_vote_if_available() -> None:
    two: dict[str, tuple[int, int, int]] = {"government": (6, 0, 0), "private": (6, 0, 0)}
    verdict = count_balanced(GROUPS, **two).verdict
    assert (verdict.reason, verdict.voting_group_count, verdict.required_count) == (
        ResultReason.TOO_FEW_GROUPS,
        2,
        3,
    )
    assert count_balanced(make_roll(government=6, private=6, civil=0), **two).has_passed
    assert count_balanced(
        make_roll(government=6, private=6, civil=(4, 0)), **two
    ).has_passed  # An absent group is not required to vote.
    assert not count_balanced(make_roll(government=6, private=6, civil=1), **two).has_passed


def test_unaffiliated_voters_do_not_count_as_a_group() -> None:
    voter_roll = (*make_roll(government=6, private=6, civil=6), RollSize("", 5, 5))
    rows = [*make_counts(government={YES: 1}, private={YES: 1}), BallotCount("", YES, 5)]
    assert count_poll(BALANCED, (), voter_roll, rows).verdict.reason is ResultReason.TOO_FEW_GROUPS


# Affiliation caps


@pytest.mark.parametrize(
    ("ballots", "cap", "counted"),
    [
        ({YES: 5}, 2, {YES: 2}),
        ({YES: 1, NO: 1}, 2, {YES: 1, NO: 1}),
        ({YES: 2, NO: 1}, 2, {YES: 1, NO: 1}),
        ({YES: 3, NO: 1}, 2, {YES: 1}),  # A tie for the second vote.
        ({YES: 4, NO: 1}, 2, {YES: 2}),
        ({YES: 2, NO: 1}, 1, {YES: 1}),
        ({YES: 2, NO: 2}, 1, {}),
        ({"a": 1, "b": 1, "c": 1}, 2, {}),
        ({"a": 9, "b": 1}, 5, {"a": 4}),  # 9/9 ties with 1/1.
    ],
)
def test_capped_votes_are_apportioned_by_sainte_lague(
    ballots: Mapping[str, int], cap: int, counted: Mapping[str, int]
) -> None:
    assert apportion_votes(ballots, cap) == counted


def test_cap_limits_votes_of_one_affiliation() -> None:
    rules = PollRules(VotingMethod.VOTE, max_votes_per_affiliation=2)
    rows = [BallotCount("all", YES, 5, "tea ltd"), BallotCount("all", NO, 3)]
    result = count_poll(rules, (), make_roll(all=10), rows)
    assert not result.has_passed
    assert result.overall_row.totals_by_choice == ((YES, 2), (NO, 3), ("abstain", 0))
    assert (result.overall_row.voted_count, result.overall_row.votes_over_affiliation_cap) == (8, 3)


def test_cap_applies_separately_in_each_stakeholder_group() -> None:
    rules = PollRules(VotingMethod.VOTE, max_votes_per_affiliation=2)
    rows = [BallotCount("government", YES, 2, "tea ltd"), BallotCount("civil", YES, 2, "tea ltd")]
    result = count_poll(rules, (), make_roll(government=2, civil=2), rows)
    assert result.overall_row.count(YES) == 2
    assert [line.count(YES) for line in result.stakeholder_rows] == [2, 2]


def test_votes_above_cap_count_towards_quorum() -> None:
    rules = PollRules(VotingMethod.VOTE, max_votes_per_affiliation=1, quorums=(Quorum(Fraction(1, 2)),))
    rows = [BallotCount("all", YES, 5, "tea ltd")]
    assert count_poll(rules, (), make_roll(all=10), rows).has_passed


# Stricter rules than the charter


@pytest.mark.parametrize(
    ("name", "stricter", "weaker"),
    [
        ("min_votes_in_favor", 4, 2),
        ("min_stakeholder_groups", 4, 2),
        ("max_votes_per_affiliation", 1, 3),
        ("max_votes_per_affiliation", 1, 0),
        ("stakeholder_threshold", Threshold.parse("2/3"), None),
    ],
)
def test_poll_may_be_stricter_than_charter(name: str, stricter: object, weaker: object) -> None:
    charter = replace(BALANCED, min_votes_in_favor=3, max_votes_per_affiliation=2)
    assert list_weaker_rules(replace(charter, **{name: stricter}), charter) == ()  # type: ignore[arg-type]
    assert list_weaker_rules(replace(charter, **{name: weaker}), charter) == (name,)  # type: ignore[arg-type]


# Properties

ballot_lists = st.lists(
    st.tuples(
        st.sampled_from(("government", "private", "civil", "technical")),
        st.sampled_from((YES, NO, ABSTAIN)),
        st.sampled_from(("", "a", "b", "c")),
    ),
    max_size=20,
)
FULL_ROLL = make_roll(government=20, private=20, civil=20, technical=20)


@given(ballot_lists, st.randoms(use_true_random=False), st.integers(0, 3))
def test_capped_result_is_independent_of_ballot_order_and_grouping(
    ballots: list[tuple[str, str, str]], order: object, cap: int
) -> None:
    rules = replace(BALANCED, max_votes_per_affiliation=cap)
    shuffled = list(ballots)
    order.shuffle(shuffled)  # type: ignore[attr-defined]
    single = [BallotCount(stakeholder, choice, 1, affiliation) for stakeholder, choice, affiliation in shuffled]
    bundled = [BallotCount(*row[:2], number, row[2]) for row, number in Counter(ballots).items()]
    assert count_poll(rules, (), FULL_ROLL, single) == count_poll(rules, (), FULL_ROLL, bundled)


@given(st.dictionaries(st.sampled_from("xyz"), st.integers(0, 8)), st.sampled_from("xyz"), st.integers(1, 5))
def test_apportionment_is_monotonic(ballots: dict[str, int], choice: str, cap: int) -> None:
    before = apportion_votes(ballots, cap)
    after = apportion_votes({**ballots, choice: ballots.get(choice, 0) + 1}, cap)
    assert after.total() <= cap
    assert after[choice] >= before[choice]
    if sum(ballots.values()) >= cap:
        assert all(after[other] <= before[other] for other in "xyz" if other != choice)
    assert all(after[other] <= ballots.get(other, 0) for other in "xyz" if other != choice)
