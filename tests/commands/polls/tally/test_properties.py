"""Properties of the counting rules that hold for any ballots."""

from dataclasses import replace

from hypothesis import assume, given, settings
from hypothesis import strategies as st

from bot.domain.polls.poll_rules import TallyMethod
from commands.polls.tally.elections import BallotSet, RankingTiers
from commands.polls.tally.methods import count_ballots
from commands.polls.tally.outcomes import TransferRound
from tests.support.samples.tally_cases import (
    election_strategy,
    find_condorcet_winner,
    find_runoff_winner,
    list_winner_names,
    reorder_options,
)

every_method = st.sampled_from((TallyMethod.IRV, TallyMethod.SCHULZE, TallyMethod.SCOTTISH_STV))


@given(election_strategy(), every_method, st.data())
def test_result_is_independent_of_ballot_order(ballot_set: BallotSet, rule: TallyMethod, data: st.DataObject) -> None:
    shuffled = dict(data.draw(st.permutations(list(ballot_set.ballot_counts.items()))))
    assert count_ballots(replace(ballot_set, ballot_counts=shuffled), rule) == count_ballots(ballot_set, rule)


@given(election_strategy(), every_method, st.data())
def test_result_is_independent_of_option_order(ballot_set: BallotSet, rule: TallyMethod, data: st.DataObject) -> None:
    """If a tie is unbroken, the same options tie."""
    other = reorder_options(ballot_set, data.draw(st.permutations(range(len(ballot_set.option_names)))))
    original, reordered = count_ballots(ballot_set, rule), count_ballots(other, rule)
    assert {ballot_set.option_names[w] for w in original.elected_and_tied_options} == {
        other.option_names[w] for w in reordered.elected_and_tied_options
    }
    assert {ballot_set.option_names[w] for w in original.tied_options} == {
        other.option_names[w] for w in reordered.tied_options
    }


@given(election_strategy(seats=2), st.data())
def test_multi_seat_result_is_independent_of_option_order(ballot_set: BallotSet, data: st.DataObject) -> None:
    rule = TallyMethod.SCOTTISH_STV
    other = reorder_options(ballot_set, data.draw(st.permutations(range(len(ballot_set.option_names)))))
    original, reordered = count_ballots(ballot_set, rule), count_ballots(other, rule)
    assert {ballot_set.option_names[w] for w in original.elected_and_tied_options} == {
        other.option_names[w] for w in reordered.elected_and_tied_options
    }
    assert {ballot_set.option_names[w] for w in original.tied_options} == {
        other.option_names[w] for w in reordered.tied_options
    }


@given(election_strategy())
def test_schulze_elects_condorcet_winner(ballot_set: BallotSet) -> None:
    winner = find_condorcet_winner(ballot_set)
    assume(winner is not None)
    assert count_ballots(ballot_set, TallyMethod.SCHULZE).elected_and_tied_options == (winner,)


def promote_option(ballot_set: BallotSet, option: int, index: int) -> BallotSet:
    """Move an option to first place on one ranking, keeping the order of the others."""
    rows = list(ballot_set.ballot_counts.items())
    ballot, weight = rows[index % len(rows)]
    rest = tuple(tier for tier in (tuple(o for o in tier if o != option) for tier in ballot) if tier)
    higher = ((option,), *rest)
    ballots: dict[RankingTiers, int] = {b: w for b, w in rows if b != ballot}
    ballots[higher] = ballots.get(higher, 0) + weight
    return BallotSet(ballot_set.option_names, ballots, ballot_set.seat_count)


@given(election_strategy(), st.integers(0, 8))
def test_additional_support_never_harms_schulze_winner(ballot_set: BallotSet, index: int) -> None:
    rule = TallyMethod.SCHULZE
    before = count_ballots(ballot_set, rule)
    assume(not before.tied_options)
    after = count_ballots(promote_option(ballot_set, before.elected_and_tied_options[0], index), rule)
    assert before.elected_and_tied_options[0] in after.elected_and_tied_options


@given(election_strategy())
def test_majority_of_first_preferences_wins(ballot_set: BallotSet) -> None:
    weights = ballot_set.ballot_counts
    ranked = sum(weight for ballot, weight in weights.items() if ballot)
    first = {
        option: sum(weight for ballot, weight in weights.items() if ballot[:1] == ((option,),))
        for option in range(len(ballot_set.option_names))
    }
    best = max(first, key=lambda option: first[option])
    assume(first[best] * 2 > ranked)
    for rule in (TallyMethod.IRV, TallyMethod.SCHULZE):
        assert count_ballots(ballot_set, rule).elected_and_tied_options == (best,)


@given(election_strategy(equal_ranks=False))
def test_instant_runoff_matches_reference(ballot_set: BallotSet) -> None:
    winner = find_runoff_winner(ballot_set)
    assume(winner is not None)
    assert count_ballots(ballot_set, TallyMethod.IRV).elected_and_tied_options == (winner,)


@settings(deadline=None)
@given(election_strategy(max_options=6, seats=2) | election_strategy(max_options=6, seats=3))
def test_every_seat_is_filled_or_tied(ballot_set: BallotSet) -> None:
    tally = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV)
    possible = set(tally.elected_and_tied_options)
    assert len(possible) == len(tally.elected_and_tied_options)
    assert len(possible - set(tally.tied_options)) <= ballot_set.seat_count <= len(possible)
    assert bool(tally.tied_options) == (len(possible) > ballot_set.seat_count)


@settings(deadline=None)
@given(election_strategy(max_options=6, seats=2), st.sampled_from((TallyMethod.SCOTTISH_STV, TallyMethod.IRV)))
def test_transfers_conserve_votes(ballot_set: BallotSet, rule: TallyMethod) -> None:
    if rule is TallyMethod.IRV:
        ballot_set = BallotSet(ballot_set.option_names, ballot_set.ballot_counts)
    totals = set()
    for stage in count_ballots(ballot_set, rule).rounds:
        assert isinstance(stage, TransferRound)
        assert stage.exhausted_votes >= 0
        totals.add(sum(stage.votes_by_option.values(), stage.exhausted_votes))
    assert len(totals) <= 1
    assert all(total == int(total) for total in totals)


@given(election_strategy(max_options=6, seats=2, equal_ranks=False))
def test_option_with_quota_of_first_preferences_is_elected(ballot_set: BallotSet) -> None:
    weights = ballot_set.ballot_counts
    valid = sum(weight for ballot, weight in weights.items() if ballot)
    for option in range(len(ballot_set.option_names)):
        first = sum(weight for ballot, weight in weights.items() if ballot[:1] == ((option,),))
        if first >= valid // 3 + 1:
            assert ballot_set.option_names[option] in list_winner_names(ballot_set, TallyMethod.SCOTTISH_STV)
