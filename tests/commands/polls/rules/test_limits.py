"""What charters ask besides a threshold: tables of decisive ballots, and properties."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from commands.governance.charters.lookup import presets
from commands.polls.rules.affiliation_caps import shared_out
from commands.polls.rules.counting import tally
from commands.polls.rules.methods import ABSTAIN, AGREE, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize, TallyMethod
from commands.polls.rules.results import BallotCount, PollResult
from commands.polls.rules.strictness import loosened
from commands.polls.rules.thresholds import Threshold
from commands.polls.rules.verdict import ResultReason
from tests.support.poll_cases import counts, examples, roll, vote


def rules_in(preset: str) -> PollRules:
    """The rules of the usual poll under a charter."""
    terms = presets()[preset].terms
    return PollRules.from_json(terms.ruled(terms.methods[0]))


def consents(rules: PollRules, size: int, agree: int, against: int = 0) -> PollResult:
    return tally(rules, (), roll(all=size), counts(all={AGREE: agree, OBJECT: against}))


# Single limits


def test_apache_s_table() -> None:
    for case in examples("rules")["apache"]["cases"]:
        plus = case.get("plus", case.get("binding_plus"))
        minus = case.get("minus", case.get("binding_minus"))
        match case["type"]:
            case "procedural":
                result = vote(PollRules(VotingMethod.VOTE), plus, minus)
            case "release":
                result = vote(rules_in("apache-release"), plus, minus, seats=20)
            case "code":
                result = consents(rules_in("apache-code-change"), 20, plus, minus)
            case "code_lazy":
                result = consents(rules_in("apache-lazy-consensus"), 20, plus, minus)
            case unknown:
                raise AssertionError(unknown)
        assert result.passed is case["passes"], case


@pytest.mark.parametrize(
    ("yes", "no", "passed"),
    [(24, 8, True), (23, 9, False), (3, 1, True), (2, 1, False), (61, 10, True), (53, 26, False)],
)
def test_at_most_a_quarter_against(yes: int, no: int, passed: bool) -> None:
    """24 of 32 was 75 %; 10 of 71 was 14 % (ISO/IEC DIS 29500, 2008)."""
    result = vote(rules_in("iso-ballot"), yes, no, abstain=5)
    assert result.passed is passed


def test_the_fewest_in_favour_are_named() -> None:
    found = vote(PollRules(VotingMethod.VOTE, least=4), 3, 2, seats=20).verdict
    assert (found.case, found.needed) == (ResultReason.THRESHOLD, 4)


def test_debian_s_majority_ratios() -> None:
    """So many prefer the option to the default one, and so many the default one to it; the quorum is met."""
    for case in examples("rules")["debian_supermajority"]["cases"]:
        rules = PollRules(VotingMethod.RANKED, counting=TallyMethod.DEBIAN, ratio=Fraction(case["N"]))
        ballots = counts(all={"#1>#2": case["for_"], "#2>#1": case["against"]})
        seats = case["for_"] + case["against"]
        result = tally(rules, ("Amend", "None of the above"), roll(all=seats), ballots)
        assert (result.winners == ("#1",)) is case["passes"], case
        assert PollRules.from_json(rules.to_json()) == rules


def test_a_ratio_needs_a_default_option() -> None:
    with pytest.raises(ValueError, match="default option"):
        PollRules(VotingMethod.RANKED, ratio=Fraction(3))
    with pytest.raises(ValueError, match="at least 1:1"):
        PollRules(VotingMethod.RANKED, counting=TallyMethod.DEBIAN, ratio=Fraction(1, 2))


# Balanced between stakeholder groups

GROUPS = roll(government=6, private=6, civil=6, technical=2)
BALANCED = rules_in("balanced")


def balanced(on: tuple[RollSize, ...] = GROUPS, **groups: tuple[int, int, int]) -> PollResult:
    """The result when so many of each stakeholder group say yes and no, and abstain."""
    sides = {name: dict(zip((YES, NO, ABSTAIN), held, strict=True)) for name, held in groups.items()}
    return tally(BALANCED, (), on, counts(**sides))


def test_each_stakeholder_group_that_votes_needs_a_majority() -> None:
    assert balanced(government=(2, 1, 0), private=(1, 0, 0), civil=(6, 0, 0)).passed
    stopped = balanced(government=(6, 0, 0), private=(1, 1, 0), civil=(6, 0, 0))
    assert (stopped.passed, stopped.verdict.groups) == (False, ("private",))


def test_who_takes_no_side_stops_nothing() -> None:
    result = balanced(government=(2, 1, 0), private=(1, 0, 0), civil=(0, 0, 4))
    assert result.passed
    assert [line.enough for line in result.lines] == [True, True, None, None]


def test_three_stakeholder_groups_vote_or_all_that_can() -> None:
    two: dict[str, tuple[int, int, int]] = {"government": (6, 0, 0), "private": (6, 0, 0)}
    found = balanced(GROUPS, **two).verdict
    assert (found.case, found.voted_groups, found.needed) == (ResultReason.TOO_FEW_GROUPS, 2, 3)
    assert balanced(roll(government=6, private=6, civil=0), **two).passed
    assert balanced(
        roll(government=6, private=6, civil=(4, 0)), **two
    ).passed  # Nobody waits for who is away.
    assert not balanced(roll(government=6, private=6, civil=1), **two).passed


def test_who_sits_for_none_is_no_stakeholder_group() -> None:
    on = (*roll(government=6, private=6, civil=6), RollSize("", 5, 5))
    rows = [*counts(government={YES: 1}, private={YES: 1}), BallotCount("", YES, 5)]
    assert tally(BALANCED, (), on, rows).verdict.case is ResultReason.TOO_FEW_GROUPS


# Caps


@pytest.mark.parametrize(
    ("ballots", "cap", "kept"),
    [
        ({YES: 5}, 2, {YES: 2}),
        ({YES: 1, NO: 1}, 2, {YES: 1, NO: 1}),
        ({YES: 2, NO: 1}, 2, {YES: 1, NO: 1}),
        ({YES: 3, NO: 1}, 2, {YES: 1}),  # level for the second
        ({YES: 4, NO: 1}, 2, {YES: 2}),
        ({YES: 2, NO: 1}, 1, {YES: 1}),
        ({YES: 2, NO: 2}, 1, {}),
        ({"a": 1, "b": 1, "c": 1}, 2, {}),
        ({"a": 9, "b": 1}, 5, {"a": 4}),  # 9/9 and 1/1 are level
    ],
)
def test_the_ballots_that_count_are_shared_out(
    ballots: Mapping[str, int], cap: int, kept: Mapping[str, int]
) -> None:
    assert shared_out(ballots, cap) == kept


def test_of_five_ballots_of_one_affiliation_two_count() -> None:
    rules = PollRules(VotingMethod.VOTE, cap=2)
    rows = [BallotCount("all", YES, 5, "tea ltd"), BallotCount("all", NO, 3)]
    result = tally(rules, (), roll(all=10), rows)
    assert not result.passed
    assert result.overall.counts == ((YES, 2), (NO, 3), ("abstain", 0))
    assert (result.overall.voted, result.overall.uncounted) == (8, 3)


def test_each_stakeholder_group_counts_for_itself() -> None:
    """In the whole two ballots of the affiliation count; in each stakeholder group those that are its own."""
    rules = PollRules(VotingMethod.VOTE, cap=2)
    rows = [BallotCount("government", YES, 2, "tea ltd"), BallotCount("civil", YES, 2, "tea ltd")]
    result = tally(rules, (), roll(government=2, civil=2), rows)
    assert result.overall.count(YES) == 2
    assert [line.count(YES) for line in result.lines] == [2, 2]


def test_who_took_part_took_part_though_the_ballot_does_not_count() -> None:
    rules = PollRules(VotingMethod.VOTE, cap=1, quorum=Fraction(1, 2))
    rows = [BallotCount("all", YES, 5, "tea ltd")]
    assert tally(rules, (), roll(all=10), rows).passed


# What may be tightened


@pytest.mark.parametrize(
    ("name", "tighter", "looser"),
    [
        ("least", 4, 2),
        ("most_against", Fraction(1, 5), Fraction(1, 2)),
        ("groups", 4, 2),
        ("cap", 1, 3),
        ("cap", 1, 0),
        ("group_threshold", Threshold.parse("2/3"), None),
    ],
)
def test_a_poll_may_ask_for_more(name: str, tighter: object, looser: object) -> None:
    charter = replace(BALANCED, least=3, most_against=Fraction(1, 4), cap=2)
    assert loosened(replace(charter, **{name: tighter}), charter) == ()  # type: ignore[arg-type]
    assert loosened(replace(charter, **{name: looser}), charter) == (name,)  # type: ignore[arg-type]


# Properties

people = st.lists(
    st.tuples(
        st.sampled_from(("government", "private", "civil", "technical")),
        st.sampled_from((YES, NO, ABSTAIN)),
        st.sampled_from(("", "a", "b", "c")),
    ),
    max_size=20,
)
FULL = roll(government=20, private=20, civil=20, technical=20)


@given(people, st.randoms(use_true_random=False), st.integers(0, 3))
def test_the_order_and_bundling_of_ballots_make_no_difference(
    ballots: list[tuple[str, str, str]], order: object, cap: int
) -> None:
    rules = replace(BALANCED, cap=cap)
    shuffled = list(ballots)
    order.shuffle(shuffled)  # type: ignore[attr-defined]
    single = [
        BallotCount(stakeholder, choice, 1, affiliation) for stakeholder, choice, affiliation in shuffled
    ]
    bundled = [BallotCount(*row[:2], number, row[2]) for row, number in Counter(ballots).items()]
    assert tally(rules, (), FULL, single) == tally(rules, (), FULL, bundled)


@given(st.dictionaries(st.sampled_from("xyz"), st.integers(0, 8)), st.sampled_from("xyz"), st.integers(1, 5))
def test_one_more_ballot_never_takes_one_from_its_choice_nor_gives_one_to_another(
    ballots: dict[str, int], choice: str, cap: int
) -> None:
    before = shared_out(ballots, cap)
    after = shared_out({**ballots, choice: ballots.get(choice, 0) + 1}, cap)
    assert after.total() <= cap
    assert after[choice] >= before[choice]
    if sum(ballots.values()) >= cap:
        assert all(after[other] <= before[other] for other in "xyz" if other != choice)
    assert all(after[other] <= ballots.get(other, 0) for other in "xyz" if other != choice)
