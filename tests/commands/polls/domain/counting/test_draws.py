"""Breaking tied polls by a random draw or a casting vote."""

from __future__ import annotations

from collections.abc import Mapping
from fractions import Fraction
from random import Random  # noqa: TID251 - used only as a type

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, TallyMethod
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.thresholds import Threshold
from bot.domain.random_draw import draw_random_order
from commands.polls.domain.counting.draws import apply_draw, list_draw_option_keys, needs_determination_by_person
from commands.polls.domain.counting.totals import count_rankings
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import OPTIONS, make_counts, make_roll

METHODS_WITH_DRAW = (TallyMethod.IRV, TallyMethod.SCHULZE, TallyMethod.SCOTTISH_STV)


def count_by_method(method: VotingMethod, **groups: Mapping[str, int]) -> PollResult:
    return count_by_rules(PollRules(method), **groups)


def count_by_rules(rules: PollRules, **groups: Mapping[str, int]) -> PollResult:
    sizes = make_roll(**{name: sum(ballots.values()) for name, ballots in groups.items()})
    return count_poll(rules, OPTIONS, sizes, make_counts(**groups))


@pytest.mark.parametrize("method", [VotingMethod.CHOICE, VotingMethod.APPROVAL])
def test_first_drawn_tied_option_wins(method: VotingMethod) -> None:
    result = count_by_method(method, government={"#1": 2, "#3": 2, "#2": 1})
    pool = list_draw_option_keys(PollRules(method), OPTIONS, result)
    assert pool == ("#1", "#3")
    resolved = apply_draw(PollRules(method), OPTIONS, result, (), ("#3", "#1"))
    assert (resolved.has_passed, resolved.winner_keys) == (True, ("#3",))


def test_draw_breaks_tie_on_points() -> None:
    result = count_by_method(VotingMethod.SCORE, government={"#1=5|#2=4": 1, "#2=1": 1})
    assert list_draw_option_keys(PollRules(VotingMethod.SCORE), OPTIONS, result) == ("#1", "#2")
    resolved = apply_draw(PollRules(VotingMethod.SCORE), OPTIONS, result, (), ("#2", "#1"))
    assert (resolved.has_passed, resolved.winner_keys) == (True, ("#2",))


def test_no_draw_if_no_tied_option_could_pass() -> None:
    rules = PollRules(VotingMethod.CHOICE, stakeholder_threshold=Threshold.parse(">=1/2 of cast"))
    result = count_by_rules(rules, government={"#1": 2, "#2": 1, "#3": 1}, civil={"#1": 1, "#2": 2, "#3": 0})
    assert list_draw_option_keys(rules, OPTIONS, result) == ()


def test_drawn_option_must_still_meet_group_threshold() -> None:
    rules = PollRules(VotingMethod.CHOICE, stakeholder_threshold=Threshold.parse(">=1/3 of cast"))
    result = count_by_rules(
        rules, government={"#1": 2, "#2": 3}, civil={"#1": 2, "#2": 2}, tech={"#1": 2, "#2": 1, "#3": 1}
    )
    assert list_draw_option_keys(rules, OPTIONS, result) == ("#1", "#2")
    assert apply_draw(rules, OPTIONS, result, (), ("#1", "#2")).has_passed
    missed = apply_draw(rules, OPTIONS, result, (), ("#2", "#1"))
    assert (missed.has_passed, missed.winner_keys) == (False, ())


@pytest.mark.parametrize(
    ("rules", "ballots"),
    [
        (PollRules(VotingMethod.CHOICE), {"#1": 2, "#2": 1}),
        (PollRules(VotingMethod.CHOICE), {"abstain": 2}),
        (PollRules(VotingMethod.SCORE), {"none": 2}),
        (PollRules(VotingMethod.RANKED), {"abstain": 2}),
        (PollRules(VotingMethod.RANKED), {"#1>#2": 2, "#2": 1}),
        (PollRules(VotingMethod.CHOICE, threshold=Threshold.parse("2/3 of cast")), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.CHOICE, quorum_share=Fraction(1, 2)), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.RANKED, quorum_share=Fraction(1, 2)), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.VOTE), {"yes": 1, "no": 1}),
    ],
)
def test_no_draw_without_a_decisive_tie(rules: PollRules, ballots: Mapping[str, int]) -> None:
    sizes = make_roll(government=6)
    assert (
        list_draw_option_keys(rules, OPTIONS, count_poll(rules, OPTIONS, sizes, make_counts(government=ballots))) == ()
    )


def test_debian_tie_needs_casting_vote() -> None:
    rules = PollRules(VotingMethod.RANKED, tally_method=TallyMethod.DEBIAN)
    result = count_by_rules(rules, government={"#1>#2>#3": 3, "#2>#1>#3": 3})
    assert list_draw_option_keys(rules, OPTIONS, result) == ()
    assert needs_determination_by_person(rules, result)


def test_draw_fills_all_seats_if_no_ballot_is_valid() -> None:
    rules = PollRules(VotingMethod.RANKED, tally_method=TallyMethod.SCOTTISH_STV, seat_count=2)
    result = count_by_rules(rules, government={"#1=#2=#3": 4})
    assert list_draw_option_keys(rules, OPTIONS, result) == ("#1", "#2", "#3")
    resolved = apply_draw(rules, OPTIONS, result, (("#1=#2=#3", 4),), ("#3", "#1", "#2"))
    assert (resolved.has_passed, resolved.winner_keys) == (True, ("#3", "#1"))


_CHOICE = st.lists(st.sampled_from(("#1", "#2", "#3")), min_size=1, max_size=3, unique=True).map(">".join)
_ROW = st.builds(BallotCount, st.sampled_from(("north", "south")), _CHOICE, st.integers(1, 3))
_ROWS = st.lists(_ROW, min_size=1, max_size=6)


@st.composite
def ranked_poll_strategy(draw: st.DrawFn) -> tuple[PollRules, tuple[RollSize, ...], list[BallotCount]]:
    counting = draw(st.sampled_from(METHODS_WITH_DRAW))
    places = draw(st.integers(1, 2)) if counting is TallyMethod.SCOTTISH_STV else 1
    return (
        PollRules(VotingMethod.RANKED, tally_method=counting, seat_count=places),
        make_roll(north=30, south=30),
        draw(_ROWS),
    )


@given(
    ranked_poll_strategy(),
    st.randoms(use_true_random=False),
    st.tuples(st.integers(0, 10**6), st.integers(0, 10**6)),
)
def test_draw_fills_all_seats(
    case: tuple[PollRules, tuple[RollSize, ...], list[BallotCount]],
    shuffle: Random,
    numbers: tuple[int, int],
) -> None:
    rules, sizes, rows = case
    result = count_poll(rules, OPTIONS, sizes, rows)
    pool = list_draw_option_keys(rules, OPTIONS, result)
    assert bool(pool) == (not result.has_passed)
    if not pool:
        return
    ranking_counts = count_rankings(rules, rows)
    shuffle.shuffle(rows)
    assert count_rankings(rules, rows) == ranking_counts  # The order of the ballots is irrelevant.
    sources = tuple(map(str, numbers))
    order = tuple(pool[number - 1] for number in draw_random_order(sources, len(pool)))
    resolved = apply_draw(rules, OPTIONS, result, ranking_counts, order)
    assert resolved.has_passed
    assert len(resolved.winner_keys) == rules.seat_count
    tied = {option_key for option_key, _ in result.verdict.option_totals}
    assert {*result.winner_keys} <= {*resolved.winner_keys} <= {*result.winner_keys, *tied}
    assert (resolved.overall_row, resolved.stakeholder_rows) == (result.overall_row, result.stakeholder_rows)


@given(st.permutations(("#1", "#2", "#3")), st.integers(1, 4))
def test_draw_elects_only_a_tied_option(order: list[str], votes: int) -> None:
    rules = PollRules(VotingMethod.CHOICE, quorum_share=Fraction(1, 2))
    result = count_by_rules(rules, government={"#1": votes, "#3": votes, "#2": votes - 1})
    resolved = apply_draw(rules, OPTIONS, result, (), order)
    assert resolved.winner_keys == (min(("#1", "#3"), key=order.index),)
