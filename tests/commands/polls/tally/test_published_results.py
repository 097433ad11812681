"""Published and hand-counted elections for each counting rule."""

import itertools
from dataclasses import replace
from fractions import Fraction
from typing import Any

import pytest

from bot.domain.polls.poll_rules import TallyMethod
from bot.errors import CommandError
from commands.polls.tally.elections import (
    BallotSet,
    RankingTiers,
)
from commands.polls.tally.methods import count_ballots
from commands.polls.tally.outcomes import (
    PairwiseMatrix,
    TransferRound,
)
from commands.polls.tally.ties import TieBreaker, TieSubject
from tests.support.samples.poll_cases import load_examples
from tests.support.samples.published_elections import load_debian_election
from tests.support.samples.tally_cases import (
    get_round_votes,
    list_option_names,
    list_winner_names,
    make_election,
    render_rounds_text,
)

METHODS = (TallyMethod.IRV, TallyMethod.SCHULZE, TallyMethod.SCOTTISH_STV)

# Published elections


@pytest.mark.parametrize("year", ["2006", "2007", "2019"])
def test_schulze_matches_debians_published_results(year: str) -> None:
    """The election of 2006 would have another winner if unranked options did not rank last."""
    ballot_set, expected = load_debian_election(year), load_examples("debian")[year]
    assert list(ballot_set.option_names) == expected["options"]
    assert sum(ballot_set.ballot_counts.values()) == expected["n_ballots"]
    tally = count_ballots(ballot_set, TallyMethod.SCHULZE)
    assert list_option_names(ballot_set, tally.elected_and_tied_options) == expected["winner"]
    pairs = tally.rounds[0]
    assert isinstance(pairs, PairwiseMatrix)
    rows = [[row.get(other, 0) for other in pairs.preference_counts] for row in pairs.preference_counts.values()]
    assert rows == expected["beat_matrix"]


ELECTIONS: dict[str, dict[str, Any]] = {case["name"]: case for case in load_examples("elections")}


def load_election(name: str) -> BallotSet:
    case = ELECTIONS[name]
    return make_election(case["ballots"], case["options"], case.get("seats", 1))


@pytest.mark.parametrize("name", ELECTIONS)
def test_winners_match_published_elections(name: str) -> None:
    ballot_set, case = load_election(name), ELECTIONS[name]
    assert {rule: list_winner_names(ballot_set, TallyMethod(rule)) for rule in case["winners"]} == case["winners"]


@pytest.mark.parametrize("name", ["Five candidates", "Tennessee"])
def test_schulze_ranking_matches_published_order(name: str) -> None:
    ballot_set = load_election(name)
    ranking = count_ballots(ballot_set, TallyMethod.SCHULZE).ranking
    assert [list_option_names(ballot_set, tier) for tier in ranking] == ELECTIONS[name]["order"]


# Transferable vote methods


def test_scottish_stv_matches_published_rounds() -> None:
    """The published values are exact, whereas the Scottish rules truncate transfer values to five places."""
    ballot_set, case = load_election("Two seats"), ELECTIONS["Two seats"]
    rounds = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV).rounds
    first = rounds[0]
    assert isinstance(first, TransferRound)
    assert first.quota == case["quota"]
    for index, round_votes in enumerate(case["rounds"], 1):
        votes = get_round_votes(rounds, index)
        for name, exact in round_votes.items():
            lost = Fraction(exact) - votes[ballot_set.option_names.index(name)]
            assert -Fraction(1, 10**6) < lost < Fraction(100, 10**5), (index, name)


def test_scottish_transfer_values_are_truncated_to_five_places() -> None:
    ballot_set = load_election("Two seats")
    second = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV).rounds[1]
    assert isinstance(second, TransferRound)
    # A's 28 and 14 ballots transfer at 8/42 = 0.19047.
    assert second.votes_by_option == {0: 34, 1: Fraction("20.33316"), 2: Fraction("19.66658"), 3: 26}
    assert second.exhausted_votes == Fraction("0.00026")
    assert {"20.33316", "0.00026"} <= set(render_rounds_text(ballot_set, TallyMethod.SCOTTISH_STV).split())


def test_transferred_ballots_lose_value_again_in_second_surplus() -> None:
    """The quota is 4. A's six ballots transfer at 2/6 = 0.33333, and again at a reduced value with B's surplus."""
    ballot_set = make_election([(6, "A > B > C"), (2, "B > D"), (1, "B > C"), (2, "C"), (2, "D")], "ABCD", seats=3)
    assert list_winner_names(ballot_set, TallyMethod.SCOTTISH_STV)[0] == "A"
    rounds = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV).rounds
    after_a = get_round_votes(rounds, 1)
    assert after_a[1] == 3 + 6 * Fraction(33333, 100_000)
    after_b = get_round_votes(rounds, 2)
    surplus, votes = after_a[1] - 4, after_a[1]
    value = Fraction(int(surplus * Fraction(33333, 100_000) / votes * 10**5), 10**5)
    assert after_b[2] == 2 + 6 * value + Fraction(int(surplus / votes * 10**5), 10**5)


def test_scottish_ballot_is_exhausted_at_equal_ranks() -> None:
    ballot_set = make_election([(5, "A > B = C"), (3, "B"), (1, "C"), (2, "B = C")], "ABC", seats=2)
    tally = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV)
    first = tally.rounds[0]
    assert isinstance(first, TransferRound)
    assert first.quota == 9 // 3 + 1  # The two ballots with equal first preferences are invalid.
    assert get_round_votes(tally.rounds, 1) == {0: 4, 1: 3, 2: 1}


def test_instant_runoff_divides_equal_ranks() -> None:
    ballot_set = make_election([(3, "A = B = C"), (2, "A"), (2, "B"), (1, "C")], "ABC")
    assert get_round_votes(count_ballots(ballot_set, TallyMethod.IRV).rounds, 0) == {0: 3, 1: 3, 2: 2}
    thirds = make_election([(1, "A = B = C"), (2, "A"), (3, "B")], "ABC")
    first = get_round_votes(count_ballots(thirds, TallyMethod.IRV).rounds, 0)
    assert first == {0: Fraction(7, 3), 1: Fraction(10, 3), 2: Fraction(1, 3)}
    assert "2 1/3" in render_rounds_text(thirds, TallyMethod.IRV)


# Ties


def test_options_without_votes_are_excluded_together_if_the_others_just_fill_the_seats() -> None:
    ballot_set = make_election([(10, "A"), (1, "B")], "ABCD", seats=2)
    last_round = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV).rounds[-1]
    assert isinstance(last_round, TransferRound)
    assert list_option_names(ballot_set, last_round.excluded_options) == ["C", "D"]


def list_exclusions(ballot_set: BallotSet) -> list[list[str]]:
    """List the options that each round of an instant run-off excludes, from the second round."""
    rounds = count_ballots(ballot_set, TallyMethod.IRV).rounds[1:]
    return [
        list_option_names(ballot_set, stage.excluded_options) for stage in rounds if isinstance(stage, TransferRound)
    ]


def test_options_that_cannot_overtake_are_excluded_together() -> None:
    """C and D together have fewer votes than B. If they had as many, one of them could overtake B."""
    ballot_set = make_election([(6, "A"), (5, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    assert list_exclusions(ballot_set) == [["C", "D"]]
    close = make_election([(6, "A"), (4, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    assert all(len(options) < 2 for options in list_exclusions(close))


def test_earlier_round_breaks_tie() -> None:
    """B and C tie after D is excluded, and C had fewer votes in the round before."""
    ballot_set = make_election([(6, "A"), (4, "B"), (3, "C"), (1, "D > C")], "ABCD")
    assert list_exclusions(ballot_set) == [["D"], ["C"]]


@pytest.mark.parametrize(
    ("subject", "tied", "rounds", "selected"),
    [
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (5, 5, 9)], 1),
        (TieSubject.SURPLUS, (0, 1), [(3, 2, 9), (5, 5, 9)], 0),
        # The most recent round that differs decides, not the first.
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (3, 4, 9), (5, 5, 9)], 0),
        # A round that separates one of three options narrows the tie.
        (TieSubject.EXCLUSION, (0, 1, 2), [(2, 1, 0), (3, 3, 4), (5, 5, 5)], 1),
        (TieSubject.SURPLUS, (0, 1, 2), [(2, 1, 0), (4, 4, 3), (5, 5, 5)], 0),
    ],
)
def test_ties_are_broken_by_earlier_rounds(
    subject: TieSubject,
    tied: tuple[int, ...],
    rounds: list[tuple[int, ...]],
    selected: int,
) -> None:
    tie_breaker = TieBreaker()
    history = [{option: Fraction(votes) for option, votes in enumerate(item)} for item in rounds]
    assert tie_breaker.break_tie(4, tied, subject, history) == selected
    assert not tie_breaker.unbroken_ties


def test_decisive_tie_is_reported_as_unbroken() -> None:
    ballot_set = make_election([(3, "A > B"), (3, "B > A")], "AB")
    for rule in METHODS:
        tally = count_ballots(ballot_set, rule)
        assert list_option_names(ballot_set, tally.tied_options) == ["A", "B"], rule


def test_count_continues_after_a_tie_that_makes_no_difference() -> None:
    ballot_set = make_election([(5, "A"), (4, "B"), (2, "C > A"), (2, "D > A")], "ABCD", seats=1)
    tally = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV)
    assert list_option_names(ballot_set, tally.elected_and_tied_options) == ["A"]
    assert tally.tied_options == ()


def test_certain_winners_are_reported_beside_tie() -> None:
    ballot_set = make_election([(9, "A"), (2, "B"), (2, "C")], "ABC", seats=2)
    tally = count_ballots(ballot_set, TallyMethod.SCOTTISH_STV)
    assert list_option_names(ballot_set, tally.elected_and_tied_options) == ["A", "B", "C"]
    assert list_option_names(ballot_set, tally.tied_options) == ["B", "C"]


def test_too_many_tie_break_alternatives_leave_all_options_tied() -> None:
    options = "ABCDEFGH"
    ballot_set = make_election([(1, option) for option in options], options)
    tally = count_ballots(ballot_set, TallyMethod.IRV)
    assert list_option_names(ballot_set, tally.tied_options) == list(options)


# Withdrawals, and unusual numbers of ballots and seats


def test_withdrawn_options_are_ignored() -> None:
    rows = [(4, "A > B > C"), (3, "B > C"), (2, "C = A > B"), (1, "A")]
    for rule in METHODS:
        ballot_set = replace(make_election(rows, "ABCD"), withdrawn_indexes=frozenset((0,)))
        without = make_election([(4, "B > C"), (3, "B > C"), (2, "C > B")], "BCD")
        assert list_winner_names(ballot_set, rule) == list_winner_names(without, rule), rule


def test_all_options_are_elected_if_seats_suffice() -> None:
    ballot_set = make_election([(4, "A > B"), (3, "B")], "AB", seats=3)
    assert sorted(list_winner_names(ballot_set, TallyMethod.SCOTTISH_STV)) == ["A", "B"]


@pytest.mark.parametrize("rule", METHODS)
def test_election_without_valid_ballots_is_rejected(rule: TallyMethod) -> None:
    for ballot_set in (BallotSet(("A", "B"), {}), BallotSet(("A", "B"), {(): 4})):
        with pytest.raises(CommandError):
            count_ballots(ballot_set, rule)


@pytest.mark.parametrize("rule", METHODS)
def test_large_election_has_winners(rule: TallyMethod) -> None:
    rankings = itertools.islice(itertools.permutations(range(12)), 0, 997_000, 997)
    ballots: dict[RankingTiers, int] = {tuple((option,) for option in reversed(ranking)): 1 for ranking in rankings}
    ballot_set = BallotSet(tuple("ABCDEFGHIJKL"), ballots, seat_count=4 if rule is TallyMethod.SCOTTISH_STV else 1)
    assert count_ballots(ballot_set, rule).elected_and_tied_options
