"""Ties in polls, and what comes out once a draw or a casting vote broke them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction
from random import Random  # noqa: TID251 - only its type

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.models.random_draw import draw_order
from commands.polls.rules.counting import tally
from commands.polls.rules.draws import after_draw, to_declare, to_draw
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize, TallyMethod
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.results import BallotCount, PollResult
from commands.polls.rules.thresholds import Threshold
from commands.polls.rules.totals import rankings
from commands.polls.tally.elections import BallotSet, Ranked
from commands.polls.tally.methods import count
from tests.support.poll_cases import OPTIONS, counts, roll

BY_DRAW = (TallyMethod.IRV, TallyMethod.SCHULZE, TallyMethod.SCOTTISH_STV)
VALUES = ("3 7 21 30", "9319.5")


def held(method: VotingMethod, **groups: Mapping[str, int]) -> PollResult:
    return ruled(PollRules(method), **groups)


def ruled(rules: PollRules, **groups: Mapping[str, int]) -> PollResult:
    sizes = roll(**{name: sum(ballots.values()) for name, ballots in groups.items()})
    return tally(rules, OPTIONS, sizes, counts(**groups))


@pytest.mark.parametrize("method", [VotingMethod.CHOICE, VotingMethod.APPROVAL])
def test_whoever_was_drawn_first_of_those_that_tie_wins(method: VotingMethod) -> None:
    result = held(method, government={"#1": 2, "#3": 2, "#2": 1})
    drawn = to_draw(PollRules(method), OPTIONS, result)
    assert drawn == ("#1", "#3")
    done = after_draw(PollRules(method), OPTIONS, result, (), ("#3", "#1"))
    assert (done.passed, done.winners) == (True, ("#3",))


def test_points_that_tie_are_drawn_too() -> None:
    result = held(VotingMethod.SCORE, government={"#1=5|#2=4": 1, "#2=1": 1})
    assert to_draw(PollRules(VotingMethod.SCORE), OPTIONS, result) == ("#1", "#2")
    done = after_draw(PollRules(VotingMethod.SCORE), OPTIONS, result, (), ("#2", "#1"))
    assert (done.passed, done.winners) == (True, ("#2",))


def test_a_draw_that_could_make_nothing_pass_is_not_offered() -> None:
    rules = PollRules(VotingMethod.CHOICE, group_threshold=Threshold.parse(">=1/2 of cast"))
    result = ruled(rules, government={"#1": 2, "#2": 1, "#3": 1}, civil={"#1": 1, "#2": 2, "#3": 0})
    assert to_draw(rules, OPTIONS, result) == ()


def test_what_a_draw_takes_may_still_miss_what_is_asked_of_a_stakeholder_group() -> None:
    rules = PollRules(VotingMethod.CHOICE, group_threshold=Threshold.parse(">=1/3 of cast"))
    result = ruled(
        rules, government={"#1": 2, "#2": 3}, civil={"#1": 2, "#2": 2}, tech={"#1": 2, "#2": 1, "#3": 1}
    )
    assert to_draw(rules, OPTIONS, result) == ("#1", "#2")
    assert after_draw(rules, OPTIONS, result, (), ("#1", "#2")).passed
    missed = after_draw(rules, OPTIONS, result, (), ("#2", "#1"))
    assert (missed.passed, missed.winners) == (False, ())


@pytest.mark.parametrize(
    ("rules", "ballots"),
    [
        (PollRules(VotingMethod.CHOICE), {"#1": 2, "#2": 1}),
        (PollRules(VotingMethod.CHOICE), {"abstain": 2}),
        (PollRules(VotingMethod.SCORE), {"none": 2}),
        (PollRules(VotingMethod.RANKED), {"abstain": 2}),
        (PollRules(VotingMethod.RANKED), {"#1>#2": 2, "#2": 1}),
        (PollRules(VotingMethod.CHOICE, threshold=Threshold.parse("2/3 of cast")), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.CHOICE, quorum=Fraction(1, 2)), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.RANKED, quorum=Fraction(1, 2)), {"#1": 1, "#2": 1}),
        (PollRules(VotingMethod.VOTE), {"yes": 1, "no": 1}),
    ],
)
def test_there_is_nothing_to_draw(rules: PollRules, ballots: Mapping[str, int]) -> None:
    sizes = roll(government=6)
    assert to_draw(rules, OPTIONS, tally(rules, OPTIONS, sizes, counts(government=ballots))) == ()


def test_debians_rule_leaves_a_tie_to_a_person() -> None:
    rules = PollRules(VotingMethod.RANKED, counting=TallyMethod.DEBIAN)
    result = ruled(rules, government={"#1>#2>#3": 3, "#2>#1>#3": 3})
    assert to_draw(rules, OPTIONS, result) == ()
    assert to_declare(rules, result)


def test_ballots_that_the_rule_cannot_count_leave_it_all_to_the_draw() -> None:
    rules = PollRules(VotingMethod.RANKED, counting=TallyMethod.SCOTTISH_STV, places=2)
    result = ruled(rules, government={"#1=#2=#3": 4})
    assert to_draw(rules, OPTIONS, result) == ("#1", "#2", "#3")
    done = after_draw(rules, OPTIONS, result, (("#1=#2=#3", 4),), ("#3", "#1", "#2"))
    assert (done.passed, done.winners) == (True, ("#3", "#1"))


_CHOICE = st.lists(st.sampled_from(("#1", "#2", "#3")), min_size=1, max_size=3, unique=True).map(">".join)
_ROW = st.builds(BallotCount, st.sampled_from(("north", "south")), _CHOICE, st.integers(1, 3))
_ROWS = st.lists(_ROW, min_size=1, max_size=6)


@st.composite
def ranked(draw: st.DrawFn) -> tuple[PollRules, tuple[RollSize, ...], list[BallotCount]]:
    counting = draw(st.sampled_from(BY_DRAW))
    places = draw(st.integers(1, 2)) if counting is TallyMethod.SCOTTISH_STV else 1
    return (
        PollRules(VotingMethod.RANKED, counting=counting, places=places),
        roll(north=30, south=30),
        draw(_ROWS),
    )


def outside(rules: PollRules, kept: Sequence[tuple[str, int]], sources: Sequence[str]) -> tuple[str, ...]:
    """Who wins by `convenor count`, which knows nothing of polls."""
    election = BallotSet(OPTIONS, {Ranked(tiers_of(choice)): n for choice, n in kept}, rules.places)
    return tuple(f"#{winner + 1}" for winner in count(election, str(rules.counting), sources).winners)


@given(ranked(), st.randoms(use_true_random=False), st.tuples(st.integers(0, 10**6), st.integers(0, 10**6)))
def test_a_drawn_election_is_complete_and_anybody_gets_the_same(
    held: tuple[PollRules, tuple[RollSize, ...], list[BallotCount]], shuffle: Random, numbers: tuple[int, int]
) -> None:
    rules, sizes, rows = held
    result = tally(rules, OPTIONS, sizes, rows)
    drawn = to_draw(rules, OPTIONS, result)
    assert bool(drawn) == (not result.passed)
    if not drawn:
        return
    kept = rankings(rules, rows)
    shuffle.shuffle(rows)
    assert rankings(rules, rows) == kept  # The order of ballots makes no difference.
    values = tuple(map(str, numbers))
    taken = tuple(drawn[number - 1] for number in draw_order(values, len(drawn)))
    done = after_draw(rules, OPTIONS, result, kept, taken)
    assert done.passed
    assert len(done.winners) == rules.places
    tied = {pick for pick, _ in result.verdict.answers}
    assert {*result.winners} <= {*done.winners} <= {*result.winners, *tied}
    assert done.winners == outside(rules, kept, values)
    assert (done.overall, done.lines) == (result.overall, result.lines)


@given(st.permutations(("#1", "#2", "#3")), st.integers(1, 4))
def test_a_draw_never_elects_what_did_not_tie(taken: list[str], votes: int) -> None:
    rules = PollRules(VotingMethod.CHOICE, quorum=Fraction(1, 2))
    result = ruled(rules, government={"#1": votes, "#3": votes, "#2": votes - 1})
    done = after_draw(rules, OPTIONS, result, (), taken)
    assert done.winners == (min(("#1", "#3"), key=taken.index),)
