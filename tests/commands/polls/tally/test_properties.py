"""Properties of the counting rules that hold for any ballots."""

from __future__ import annotations

import itertools
import math
from collections.abc import Sequence
from fractions import Fraction

from hypothesis import assume, example, given, settings
from hypothesis import strategies as st

from commands.polls.tally.ballot_files import parse_ballot_file
from commands.polls.tally.elections import Ballot, BallotSet, CountOptions, RankedBallot
from commands.polls.tally.json_output import serialize_tally
from commands.polls.tally.meek_stv import split_equal_ranks
from commands.polls.tally.methods import count_by_rule
from commands.polls.tally.outcomes import TieBreakMethod, TransferRound
from tests.support.samples.tally_cases import (
    MULTI_SEAT_RULES,
    RANKED_RULES,
    ReferenceMeekCount,
    election_strategy,
    find_condorcet_winner,
    find_runoff_winner,
    get_ranked_ballots,
    list_winner_names,
    make_blt,
    reorder_options,
)

every_rule = st.sampled_from((*RANKED_RULES, "approval"))


@given(election_strategy(), every_rule, st.data())
def test_result_is_independent_of_ballot_order_and_grouping(
    ballot_set: BallotSet, rule: str, data: st.DataObject
) -> None:
    rows = [(weight, ballot.tiers) for ballot, weight in get_ranked_ballots(ballot_set).items()]
    single = [(1, tiers) for weight, tiers in rows for _ in range(weight)]
    shuffled = data.draw(st.permutations(rows))
    results = [
        serialize_tally(parsed, rule, count_by_rule(parsed, rule))
        for parsed in (parse_ballot_file(make_blt(ballot_set, lines)) for lines in (rows, single, shuffled))
    ]
    assert results[0] == results[1] == results[2]


@given(
    election_strategy(),
    st.sampled_from((*(rule for rule in RANKED_RULES if rule != "debian"), "approval")),
    st.data(),
)
def test_result_is_independent_of_option_order(ballot_set: BallotSet, rule: str, data: st.DataObject) -> None:
    """If a tie is unbroken, the same options tie."""
    other = reorder_options(ballot_set, data.draw(st.permutations(range(len(ballot_set.option_names)))))
    original, reordered = count_by_rule(ballot_set, rule), count_by_rule(other, rule)
    assert {ballot_set.option_names[w] for w in original.elected_and_tied_options} == {
        other.option_names[w] for w in reordered.elected_and_tied_options
    }
    assert {ballot_set.option_names[w] for w in original.tied_options} == {
        other.option_names[w] for w in reordered.tied_options
    }


@given(election_strategy(seats=2), st.sampled_from(MULTI_SEAT_RULES), st.data())
def test_multi_seat_result_is_independent_of_option_order(
    ballot_set: BallotSet, rule: str, data: st.DataObject
) -> None:
    other = reorder_options(ballot_set, data.draw(st.permutations(range(len(ballot_set.option_names)))))
    original, reordered = count_by_rule(ballot_set, rule), count_by_rule(other, rule)
    assert {ballot_set.option_names[w] for w in original.elected_and_tied_options} == {
        other.option_names[w] for w in reordered.elected_and_tied_options
    }
    assert {ballot_set.option_names[w] for w in original.tied_options} == {
        other.option_names[w] for w in reordered.tied_options
    }


@given(election_strategy())
def test_condorcet_methods_elect_condorcet_winner(ballot_set: BallotSet) -> None:
    winner = find_condorcet_winner(ballot_set)
    assume(winner is not None)
    for rule in ("schulze", "ranked-pairs", "debian"):
        assert count_by_rule(ballot_set, rule).elected_and_tied_options == (winner,), rule


def promote_option(ballot_set: BallotSet, option: int, index: int) -> BallotSet:
    """Move an option to first place on one ranking, keeping the order of the others."""
    rows = list(get_ranked_ballots(ballot_set).items())
    ballot, weight = rows[index % len(rows)]
    rest = tuple(tier for tier in (tuple(o for o in tier if o != option) for tier in ballot.tiers) if tier)
    higher = RankedBallot(((option,), *rest))
    ballots: dict[Ballot, int] = {b: w for b, w in rows if b != ballot}
    ballots[higher] = ballots.get(higher, 0) + weight
    return BallotSet(ballot_set.option_names, ballots, ballot_set.seat_count)


@given(election_strategy(), st.sampled_from(("schulze", "ranked-pairs", "approval")), st.integers(0, 8))
def test_additional_support_never_harms_winner(ballot_set: BallotSet, rule: str, index: int) -> None:
    before = count_by_rule(ballot_set, rule)
    assume(not before.tied_options)
    after = count_by_rule(promote_option(ballot_set, before.elected_and_tied_options[0], index), rule)
    assert before.elected_and_tied_options[0] in after.elected_and_tied_options


@given(election_strategy())
def test_majority_of_first_preferences_wins(ballot_set: BallotSet) -> None:
    weights = get_ranked_ballots(ballot_set)
    ranked = sum(weight for ballot, weight in weights.items() if ballot.tiers)
    first = {
        option: sum(weight for ballot, weight in weights.items() if ballot.tiers[:1] == ((option,),))
        for option in range(len(ballot_set.option_names))
    }
    best = max(first, key=lambda option: first[option])
    assume(first[best] * 2 > ranked)
    for rule in ("irv", "schulze", "ranked-pairs"):
        assert count_by_rule(ballot_set, rule).elected_and_tied_options == (best,)


@given(election_strategy(equal_ranks=False))
def test_instant_runoff_matches_reference(ballot_set: BallotSet) -> None:
    winner = find_runoff_winner(ballot_set)
    assume(winner is not None)
    assert count_by_rule(ballot_set, "irv").elected_and_tied_options == (winner,)


@settings(deadline=None)
@given(
    election_strategy(max_options=6, seats=2, equal_ranks=False)
    | election_strategy(max_options=6, seats=3, equal_ranks=False)
)
def test_meek_stv_matches_reference(ballot_set: BallotSet) -> None:
    reference = ReferenceMeekCount(ballot_set).run()
    assume(not reference.tied)
    tally = count_by_rule(ballot_set, "meek-stv")
    assert set(tally.elected_and_tied_options) == set(reference.elected)
    for stage in tally.rounds:
        assert isinstance(stage, TransferRound)
        if len(stage.votes_by_option) == ballot_set.seat_count:
            break  # The reference rule does not count the final round, which the tally shows.
        assert any(
            all(votes.get(option) == weights for option, weights in stage.votes_by_option.items())
            for votes in reference.rounds
        )


@given(st.lists(st.integers(1, 10**9), max_size=3), st.integers(0, 3), st.integers(1, 10**9), st.booleans())
def test_meek_splits_equal_ranks_as_mean_of_all_orders(
    keeps: list[int], hopeful: int, weight: int, first: bool
) -> None:
    elected = tuple(range(len(keeps)))
    others = tuple(range(len(keeps), len(keeps) + hopeful))
    assume(elected or others)
    keep = dict(enumerate(keeps))
    expected = dict.fromkeys((*elected, *others), Fraction(0))
    orders = list(itertools.permutations((*others, *elected) if first else (*elected, *others)))
    for order in orders:
        remaining = Fraction(weight)
        for option in order:
            kept = remaining * Fraction(keep.get(option, 10**9), 10**9)
            expected[option] += kept / len(orders)
            remaining -= kept
    assert dict(split_equal_ranks(weight, (*elected, *others), keep)) == {
        o: math.floor(part) for o, part in expected.items()
    }


# Under Meek's method, rounding brings three options to the quota for two seats.
EXCESS_WINNERS = BallotSet(
    option_names=("A", "B", "C", "D", "E"),
    ballot_counts={
        RankedBallot(((0,),)): 1,
        RankedBallot(((0,), (3, 4))): 1,
        RankedBallot(((0, 3, 4),)): 3,
        RankedBallot(((1,), (0,), (3, 4))): 11,
        RankedBallot(((3,),)): 6,
        RankedBallot(((4,),)): 6,
    },
    seat_count=2,
)


@settings(deadline=None)
@given(
    election_strategy(max_options=6, seats=2) | election_strategy(max_options=6, seats=3),
    st.sampled_from(MULTI_SEAT_RULES),
    st.lists(st.integers(0, 99), min_size=1, max_size=3),
)
@example(EXCESS_WINNERS, "meek-stv", [0])
def test_draw_fills_every_seat(ballot_set: BallotSet, rule: str, numbers: Sequence[int]) -> None:
    tally = count_by_rule(ballot_set, rule, [" ".join(map(str, numbers))])
    assert len(tally.elected_and_tied_options) == len(set(tally.elected_and_tied_options)) == ballot_set.seat_count
    assert not tally.tied_options
    assert all(tie.break_method in (TieBreakMethod.EARLIER_ROUNDS, TieBreakMethod.DRAW) for tie in tally.ties)


@settings(deadline=None)
@given(election_strategy(max_options=6, seats=2), st.sampled_from(MULTI_SEAT_RULES), st.integers(0, 99))
def test_draw_elects_only_possible_winners(ballot_set: BallotSet, rule: str, number: int) -> None:
    undrawn, drawn = count_by_rule(ballot_set, rule), count_by_rule(ballot_set, rule, [str(number)])
    assert set(drawn.elected_and_tied_options) <= set(undrawn.elected_and_tied_options)
    assert set(undrawn.elected_and_tied_options) - set(undrawn.tied_options) <= set(drawn.elected_and_tied_options)


@settings(deadline=None)
@given(election_strategy(max_options=6, seats=2), st.sampled_from((*MULTI_SEAT_RULES, "irv")))
def test_transfers_conserve_votes(ballot_set: BallotSet, rule: str) -> None:
    if rule == "irv":
        ballot_set = BallotSet(ballot_set.option_names, ballot_set.ballot_counts)
    totals = set()
    for stage in count_by_rule(ballot_set, rule).rounds:
        assert isinstance(stage, TransferRound)
        assert stage.exhausted_votes >= 0
        totals.add(sum(stage.votes_by_option.values(), stage.exhausted_votes))
    assert len(totals) <= 1
    assert all(total == int(total) for total in totals)


@given(election_strategy(max_options=6, seats=2, equal_ranks=False))
def test_option_with_quota_of_first_preferences_is_elected(ballot_set: BallotSet) -> None:
    weights = get_ranked_ballots(ballot_set)
    valid = sum(weight for ballot, weight in weights.items() if ballot.tiers)
    for option in range(len(ballot_set.option_names)):
        first = sum(weight for ballot, weight in weights.items() if ballot.tiers[:1] == ((option,),))
        if first >= valid // 3 + 1:
            assert ballot_set.option_names[option] in list_winner_names(ballot_set, "scottish-stv")
            assert ballot_set.option_names[option] in list_winner_names(ballot_set, "meek-stv")


@given(election_strategy(), st.integers(1, 60))
def test_higher_quorum_never_drops_fewer_options(ballot_set: BallotSet, quorum: int) -> None:
    last = len(ballot_set.option_names) - 1

    def dropped(needed: int) -> set[int]:
        count_options = CountOptions(default_option_index=last, quorum_votes=needed)
        tally = count_by_rule(
            BallotSet(ballot_set.option_names, ballot_set.ballot_counts, count_options=count_options),
            "debian",
        )
        data = serialize_tally(ballot_set, "debian", tally)["rounds"]
        return {
            ballot_set.option_names.index(original["dropped"]) for original in data if original.get("test") == "quorum"
        }

    assert dropped(quorum) <= dropped(quorum + 1)
    assert last not in dropped(quorum)
