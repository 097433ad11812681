"""Worked elections: what was published comes out, rule by rule."""

from __future__ import annotations

import itertools
from dataclasses import replace
from fractions import Fraction
from typing import Any

import pytest

from bot.errors import CommandError
from bot.models.random_draw import draw_order
from commands.polls.tally.ballot_files import decode, read
from commands.polls.tally.elections import Ballot, BallotSet, CountOptions, Position, Ranked, Scored, Side
from commands.polls.tally.json_output import as_data
from commands.polls.tally.methods import RULES, count
from commands.polls.tally.motions import MOTIONS
from commands.polls.tally.outcomes import (
    Dropped,
    Houses,
    PairwiseMatrix,
    Standards,
    TieBreakMethod,
    TieSubject,
    TransferRound,
)
from commands.polls.tally.ties import TieBreaker
from tests.support.poll_cases import PUBLISHED, examples
from tests.support.tally_cases import RANKED, election, names, said, stage_votes, text, winners

YEARS = ("2006", "2007")


def sheet(year: str) -> BallotSet:
    return read(decode((PUBLISHED / f"debian-{year}.txt").read_bytes()))


# ---------------------------------------------------------------- Debian


@pytest.mark.parametrize("year", [*YEARS, "2019"])
def test_debian_s_published_results(year: str) -> None:
    whole, expected = sheet(year), examples("debian")[year]
    assert list(whole.options) == expected["options"]
    assert sum(whole.ballots.values()) == expected["n_ballots"]
    outcome = count(whole, "debian")
    assert names(whole, outcome.winners) == expected["winner"]
    pairs = outcome.rounds[0]
    assert isinstance(pairs, PairwiseMatrix)
    rows = [[row.get(other, 0) for other in pairs.pairs] for row in pairs.pairs.values()]
    assert rows == expected["beat_matrix"]
    fallen = [whole.options[one.dropped] for one in outcome.rounds if isinstance(one, Dropped)]
    assert fallen == expected["dropped_by_default"]


@pytest.mark.parametrize("year", YEARS)
@pytest.mark.parametrize("rule", ["debian", "schulze"])
def test_unranked_options_decide(year: str, rule: str) -> None:
    """2006 has another winner where unranked means no opinion."""
    whole, expected = sheet(year), examples("debian")[year]
    apart = replace(whole, terms=replace(whole.terms, unranked_last=False))
    assert winners(apart, rule) == expected["winner_if_unranked_treated_as_no_preference"]
    assert winners(whole, rule) == expected["winner"]


def test_debian_quorum() -> None:
    """3Q is not rounded: an option needs the next whole number of votes."""
    for vector in examples("rules")["debian_quorum"]["cases"]:
        enough = int(vector["R"]) + (vector["R"] != int(vector["R"]))
        for votes, wins in ((enough, "A"), (enough - 1, "D")):
            whole = election([(votes, "A > D"), (1, "D")], "AD")
            whole = replace(whole, terms=CountOptions(default=1, voters=vector["n"]))
            assert winners(whole, "debian") == [wins], (vector, votes)


def test_debian_supermajority() -> None:
    for vector in examples("rules")["debian_supermajority"]["cases"]:
        whole = election([(vector["for_"], "A > D"), (vector["against"], "D > A")], "AD")
        terms = CountOptions(default=1, majorities=((0, Fraction(vector["N"])),))
        assert winners(replace(whole, terms=terms), "debian") == ["A" if vector["passes"] else "D"], vector


def test_debian_drops_the_weakest_defeat_of_a_circle() -> None:
    whole = election([(9, "A > B > C > D"), (8, "B > C > A > D"), (7, "C > A > B > D")], "ABCD")
    assert winners(whole, "debian") == ["A"]


def test_the_casting_vote_breaks_a_tie() -> None:
    whole = election([(3, "A > B > D"), (3, "B > A > D")], "ABD")
    open_ = count(whole, "debian", ["1 2 3"])  # a draw is not for this rule
    assert names(whole, open_.tied) == ["A", "B"]
    assert "casting vote" in text(whole, "debian", open_)
    cast = count(replace(whole, terms=CountOptions(casting=1)), "debian")
    assert (names(whole, cast.winners), cast.tied, cast.ties[0].by) == (["B"], (), TieBreakMethod.CASTING)
    with pytest.raises(CommandError) as refused:
        count(replace(whole, terms=CountOptions(casting=2)), "debian")
    assert "chooses between A and B" in said(refused.value)


# ---------------------------------------------------------------- pairs


ELECTIONS: dict[str, dict[str, Any]] = {case["name"]: case for case in examples("elections")}


def held(name: str) -> BallotSet:
    case = ELECTIONS[name]
    whole = election(case["ballots"], case["options"], case.get("seats", 1))
    return replace(whole, terms=CountOptions(unranked_last=case.get("unranked_last", True)))


@pytest.mark.parametrize("name", ELECTIONS)
def test_published_elections(name: str) -> None:
    whole, case = held(name), ELECTIONS[name]
    assert {rule: winners(whole, rule) for rule in case["winners"]} == case["winners"]


@pytest.mark.parametrize(("name", "rule"), [("Five candidates", "schulze"), ("Tennessee", "ranked-pairs")])
def test_the_published_order(name: str, rule: str) -> None:
    whole = held(name)
    assert [names(whole, tier) for tier in count(whole, rule).ranking] == ELECTIONS[name]["order"]


def test_equal_defeats_that_close_a_circle_are_skipped_together() -> None:
    circle = election([(1, "A > B > C > D"), (1, "B > C > A > D"), (1, "C > A > B > D")], "ABCD")
    outcome = count(circle, "ranked-pairs")
    assert names(circle, outcome.tied) == ["A", "B", "C"]
    assert [names(circle, tier) for tier in outcome.ranking] == [["A", "B", "C"], ["D"]]
    assert "would close a circle" in text(circle, "ranked-pairs", outcome)


# ---------------------------------------------------------------- transfers


def test_two_seats() -> None:
    """The published values are exact; Scotland cuts each ballot's value to five places."""
    whole, case = held("Two seats"), ELECTIONS["Two seats"]
    rounds = count(whole, "scottish-stv").rounds
    first = rounds[0]
    assert isinstance(first, TransferRound)
    assert first.quota == case["quota"]
    for at, round_votes in enumerate(case["rounds"], 1):
        votes = stage_votes(rounds, at)
        for name, exact in round_votes.items():
            lost = Fraction(exact) - votes[whole.options.index(name)]
            assert -Fraction(1, 10**6) < lost < Fraction(100, 10**5), (at, name)


def test_scottish_values_are_cut_to_five_places() -> None:
    whole = held("Two seats")
    second = as_data(whole, "scottish-stv", count(whole, "scottish-stv"))["rounds"][1]
    # 28 ballots at 8/42 = 0.19047, and 14
    assert second["votes"] == {"A": 34, "B": "20.33316", "C": "19.66658", "D": 26}
    assert second["exhausted"] == "0.00026"


def test_a_surplus_of_a_surplus() -> None:
    """By hand: quota 4; A's six pass on at 2/6 = 0.33333, then B's four at 0.33333 x 0.66665 / 4.66665."""
    whole = election([(6, "A > B > C"), (2, "B > D"), (1, "B > C"), (2, "C"), (2, "D")], "ABCD", seats=3)
    assert winners(whole, "scottish-stv")[0] == "A"
    rounds = count(whole, "scottish-stv").rounds
    after_a = stage_votes(rounds, 1)
    assert after_a[1] == 3 + 6 * Fraction(33333, 100_000)
    after_b = stage_votes(rounds, 2)
    surplus, votes = after_a[1] - 4, after_a[1]
    value = Fraction(int(surplus * Fraction(33333, 100_000) / votes * 10**5), 10**5)
    assert after_b[2] == 2 + 6 * value + Fraction(int(surplus / votes * 10**5), 10**5)


def test_scottish_ballots_stop_at_equal_ranks() -> None:
    whole = election([(5, "A > B = C"), (3, "B"), (1, "C"), (2, "B = C")], "ABC", seats=2)
    outcome = count(whole, "scottish-stv")
    first = outcome.rounds[0]
    assert isinstance(first, TransferRound)
    assert first.quota == 9 // 3 + 1  # the two that rank two options first do not count
    assert stage_votes(outcome.rounds, 1) == {0: 4, 1: 3, 2: 1}
    assert "7 ballots rank options equally" in text(whole, "scottish-stv", outcome)


def test_equal_ranks_are_divided_in_a_runoff() -> None:
    whole = election([(3, "A = B = C"), (2, "A"), (2, "B"), (1, "C")], "ABC")
    first = as_data(whole, "irv", count(whole, "irv", ["5"]))["rounds"][0]
    assert first["votes"] == {"A": 3, "B": 3, "C": 2}
    thirds = election([(1, "A = B = C"), (2, "A"), (3, "B")], "ABC")
    assert as_data(thirds, "irv", count(thirds, "irv"))["rounds"][0]["votes"] == {
        "A": "7/3",
        "B": "10/3",
        "C": "1/3",
    }
    assert "2 1/3" in text(thirds, "irv", count(thirds, "irv"))


# ---------------------------------------------------------------- ties


def test_those_who_cannot_overtake_go_together() -> None:
    """C and D have fewer votes together than B; where they have as many, one of them could overtake it."""
    whole = election([(6, "A"), (5, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    outcome = count(whole, "irv")
    assert [names(whole, stage.excluded) for stage in outcome.rounds if isinstance(stage, TransferRound)] == [
        [],
        ["C", "D"],
    ]
    assert outcome.ties == ()
    close = election([(6, "A"), (4, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    assert count(close, "irv").ties[0].over is TieSubject.EXCLUSION


def test_an_earlier_round_breaks_a_tie() -> None:
    """B and C are equal after D has gone; before, C was behind."""
    whole = election([(6, "A"), (4, "B"), (3, "C"), (1, "D > C")], "ABCD")
    outcome = count(whole, "irv")
    assert [(tie.round, tie.over, tie.by) for tie in outcome.ties] == [
        (3, TieSubject.EXCLUSION, TieBreakMethod.EARLIER)
    ]
    assert outcome.ties[0].taken == whole.options.index("C")
    assert "The earlier rounds told them apart: it was C" in text(whole, "irv", outcome)


@pytest.mark.parametrize(
    ("over", "tied", "rounds", "taken", "by"),
    [
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (5, 5, 9)], 1, TieBreakMethod.EARLIER),
        (TieSubject.SURPLUS, (0, 1), [(3, 2, 9), (5, 5, 9)], 0, TieBreakMethod.EARLIER),
        # the most recent round that differs, not the first one
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (3, 4, 9), (5, 5, 9)], 0, TieBreakMethod.EARLIER),
        # a round that tells only one of three apart narrows the tie
        (TieSubject.EXCLUSION, (0, 1, 2), [(2, 1, 0), (3, 3, 4), (5, 5, 5)], 1, TieBreakMethod.EARLIER),
        (TieSubject.SURPLUS, (0, 1, 2), [(2, 1, 0), (4, 4, 3), (5, 5, 5)], 0, TieBreakMethod.EARLIER),
        (
            TieSubject.EXCLUSION,
            (0, 2),
            [(5, 4, 5)],
            0,
            TieBreakMethod.DRAW,
        ),  # 2 was drawn before 0, and stays
        (TieSubject.SURPLUS, (0, 2), [(5, 4, 5)], 2, TieBreakMethod.DRAW),
        (TieSubject.SURPLUS, (0, 1, 2), [(6, 4, 6), (5, 5, 5)], 2, TieBreakMethod.DRAW),
    ],
)
def test_how_ties_are_broken(
    over: TieSubject, tied: tuple[int, ...], rounds: list[tuple[int, ...]], taken: int, by: TieBreakMethod
) -> None:
    ties = TieBreaker(drawn=(1, 2, 0))
    history = [{option: Fraction(votes) for option, votes in enumerate(one)} for one in rounds]
    assert ties.take(4, tied, over, history) == taken
    assert [(tie.round, tie.between, tie.by) for tie in ties.ties] == [(4, tied, by)]


def test_a_tie_that_decides_is_named_and_not_broken() -> None:
    whole = election([(3, "A > B"), (3, "B > A")], "AB")
    for rule in RANKED:
        given = whole if rule != "debian" else election([(3, "A > B > D"), (3, "B > A > D")], "ABD")
        outcome = count(given, rule)
        assert names(given, outcome.tied) == ["A", "B"], rule
        assert outcome.ties[-1].by is TieBreakMethod.NOBODY
        assert outcome.ties[-1].taken is None
        assert "Not decided: A and B tie for 1 seat." in text(given, rule, outcome)


def test_a_draw_breaks_it_and_can_be_repeated() -> None:
    whole = election([(3, "A > B"), (3, "B > A")], "AB")
    # RFC 3797 with the key `1./` picks 2 then 1 of two, and with `4./` 1 then 2: see test_draw.
    for rule in ("irv", "schulze", "ranked-pairs", "scottish-stv", "meek-stv", "approval"):
        taken = {winners(whole, rule, [str(seed)])[0] for seed in range(12)}
        assert taken == {"A", "B"}, rule
        outcome = count(whole, rule, ["3 1"])
        assert outcome.ties[-1].by is TieBreakMethod.DRAW
        assert not outcome.tied
        assert "The draw fell on" in text(whole, rule, outcome)


def test_the_same_draw_prefers_the_same_option_under_every_rule() -> None:
    whole = election([(3, "A > B"), (3, "B > A")], "AB")
    for seed in range(8):
        by_rule = {tuple(winners(whole, rule, [str(seed)])) for rule in ("irv", "schulze", "scottish-stv")}
        assert len(by_rule) == 1


def test_a_tie_that_decides_nothing_is_said_and_passed() -> None:
    whole = election([(5, "A"), (4, "B"), (2, "C > A"), (2, "D > A")], "ABCD", seats=1)
    outcome = count(whole, "scottish-stv")
    assert names(whole, outcome.winners) == ["A"]
    assert outcome.tied == ()
    assert [tie.by for tie in outcome.ties] == [TieBreakMethod.ALIKE]
    assert "The same are elected in any case" in text(whole, "scottish-stv", outcome)


def test_what_is_certain_beside_a_tie_is_said() -> None:
    whole = election([(9, "A"), (2, "B"), (2, "C")], "ABC", seats=2)
    for rule in ("scottish-stv", "meek-stv"):
        outcome = count(whole, rule)
        assert names(whole, outcome.winners) == ["A", "B", "C"]
        assert names(whole, outcome.tied) == ["B", "C"]
        shown = text(whole, rule, outcome)
        assert "Elected: A." in shown
        assert "Not decided: B and C tie for 1 seat." in shown


def test_too_many_ways_to_break_ties_leave_everybody_tied() -> None:
    options = "ABCDEFGH"
    whole = election([(1, option) for option in options], options)
    outcome = count(whole, "irv")
    assert names(whole, outcome.tied) == list(options)


# ---------------------------------------------------------------- points and positions


def test_approval_and_score() -> None:
    approvals = election([(3, "A = B"), (2, "B"), (1, "C")], "ABC", seats=2)
    assert winners(approvals, "approval") == ["B", "A"]
    assert as_data(approvals, "approval", count(approvals, "approval"))["rounds"][0]["totals"] == {
        "A": 3,
        "B": 5,
        "C": 1,
    }
    ballots: dict[Ballot, int] = {Scored(((0, 5), (1, 4))): 2, Scored(((1, 2),)): 1}
    scores = BallotSet(("A", "B"), ballots)
    assert as_data(scores, "score", count(scores, "score"))["rounds"][0]["totals"] == {"A": 10, "B": 10}
    assert names(scores, count(scores, "score").tied) == ["A", "B"]
    below = replace(scores, terms=CountOptions(scale=(-1, 5)))  # no score is the lowest score
    assert as_data(below, "score", count(below, "score"))["rounds"][0]["totals"] == {"A": 9, "B": 10}


def council(motion: str, **yes: int) -> BallotSet:
    ballots: dict[Ballot, int] = {Position(Side.YES, house): votes for house, votes in yes.items() if votes}
    return BallotSet(("Motion",), ballots or {Position(Side.NO, "CPH"): 1}, terms=CountOptions(motion=motion))


def test_council_thresholds() -> None:
    """Every pair of votes in favour, against the published counts."""
    thresholds = {one["id"]: one for one in examples("gnso-council")["thresholds"]}
    ours = {
        "default": "default",
        "issue_report": "issue-report",
        "initiate_pdp_in_scope": "initiate-pdp",
        "gnso_supermajority": "supermajority",
        "chair_election": "chair",
    }
    assert set(ours) == set(thresholds)
    assert set(ours.values()) == set(MOTIONS)
    for published, motion in ours.items():
        one = thresholds[published]
        each = one.get("each", one)
        alone = one.get("one", {"CPH": 99, "NCPH": 99})
        for cph, ncph in itertools.product(range(8), range(14)):
            expected = (
                (cph >= each["CPH"] and ncph >= each["NCPH"])
                or (published != "gnso_supermajority" and (cph >= alone["CPH"] or ncph >= alone["NCPH"]))
                or any(cph >= other["CPH"] and ncph >= other["NCPH"] for other in one.get("alt", ()))
            )
            carried = count(council(motion, CPH=cph, NCPH=ncph), "gnso-council").carried
            assert carried is expected, (motion, cph, ncph)


def test_council_votes() -> None:
    red_cross, igo = examples("gnso-council")["votes"]
    ballots: dict[Ballot, int] = {}
    for house in ("CPH", "NCPH"):
        for side in Side:
            if votes := red_cross[house][side.value]:
                ballots[Position(side, house)] = votes
    whole = BallotSet(("Red Cross",), ballots, terms=CountOptions(motion="initiate-pdp"))
    outcome = count(whole, "gnso-council")
    assert outcome.carried
    shown = text(whole, "gnso-council", outcome)
    assert "100.00%" in shown
    assert "84.62%" in shown
    houses = outcome.rounds[0]
    assert isinstance(houses, Houses)
    assert [house.absent for house in houses.houses] == [0, 1]

    weighted: dict[Ballot, int] = {
        Position(Side.YES, "Council"): sum(igo["yes"]),
        Position(Side.NO, "Council"): sum(igo["no"]),
        Position(Side.ABSTAIN, "Council"): sum(igo["abstain"]),
    }
    old = BallotSet(
        ("IGO",), weighted, terms=CountOptions(houses={"Council": igo["published"]["total_votes"]})
    )
    assert count(old, "gnso-council").carried is False


def test_an_enquiry_vote() -> None:
    """DIS 29500: 24 of 32 P-members, 10 of 71 negative; and 17 of 32 with 18 of 69 the year before."""

    def vote(p_yes: int, p_no: int, o_yes: int, o_no: int, **rest: int) -> bool | None:
        ballots: dict[Ballot, int] = {
            Position(Side.YES): p_yes,
            Position(Side.NO): p_no,
            Position(Side.YES, participant=False): o_yes,
            Position(Side.NO, participant=False): o_no,
            Position(Side.ABSTAIN): rest.get("abstain", 0),
            Position(Side.NO, reasoned=False): rest.get("unreasoned", 0),
        }
        return count(BallotSet(("DIS",), ballots), "iso-dis").carried

    assert vote(24, 8, 37, 2)
    assert not vote(17, 15, 34, 3)
    assert vote(2, 1, 1, 0)  # exactly two thirds, and one quarter
    assert not vote(2, 1, 0, 0)  # one third negative
    assert vote(2, 1, 1, 0, abstain=50)
    assert vote(2, 1, 1, 0, unreasoned=50)
    tests = count(BallotSet(("DIS",), {Position(Side.ABSTAIN): 3}), "iso-dis").rounds[0]
    assert isinstance(tests, Standards)
    assert not tests.participants.met


def test_a_rule_refuses_ballots_of_another_kind() -> None:
    ranked = election([(1, "A > B")])
    scored = BallotSet(("A", "B"), {Scored(((0, 1),)): 1})
    for rule in ("score", "gnso-council", "iso-dis"):
        with pytest.raises(CommandError):
            count(ranked, rule)
    for rule in (*RANKED, "approval"):
        with pytest.raises(CommandError):
            count(scored, rule)


def test_a_rule_for_one_seat_refuses_two() -> None:
    for rule in ("irv", "schulze", "ranked-pairs", "debian"):
        with pytest.raises(CommandError) as refused:
            count(election([(1, "A > B")], seats=2), rule)
        assert "--seats 1" in said(refused.value)


def test_withdrawn_options_never_stood() -> None:
    rows = [(4, "A > B > C"), (3, "B > C"), (2, "C = A > B"), (1, "A")]
    for rule in RANKED:
        whole = replace(election(rows, "ABCD"), withdrawn=frozenset((0,)))
        without = election([(4, "B > C"), (3, "B > C"), (2, "C > B")], "BCD")
        assert winners(whole, rule) == winners(without, rule), rule
        assert "1 ballot ranks no option that stands" in text(whole, rule, count(whole, rule))


def test_no_more_options_than_seats() -> None:
    whole = election([(4, "A > B"), (3, "B")], "AB", seats=3)
    for rule in ("scottish-stv", "meek-stv", "approval"):
        assert sorted(winners(whole, rule)) == ["A", "B"]


def test_nothing_to_count() -> None:
    for whole in (BallotSet(("A", "B"), {}), BallotSet(("A", "B"), {Ranked(()): 4})):
        for rule in RULES:
            if rule == "approval" and whole.ballots:
                continue  # whoever approves nobody has voted
            with pytest.raises(CommandError):
                count(whole, rule)


def test_a_thousand_ballots_over_twelve_options() -> None:
    """Nearly all of them differ."""
    ballots: dict[Ballot, int] = {}
    for seed in range(1000):
        ballots[Ranked(tuple((number - 1,) for number in draw_order((str(seed),), 12)))] = 1
    for rule in ("schulze", "ranked-pairs", "irv", "scottish-stv", "meek-stv"):
        whole = BallotSet(tuple("ABCDEFGHIJKL"), ballots, seats=4 if "stv" in rule else 1)
        assert count(whole, rule).winners, rule
