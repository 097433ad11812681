"""Published and hand-counted elections for each counting rule."""

from __future__ import annotations

import itertools
from dataclasses import replace
from fractions import Fraction
from typing import Any

import pytest

from bot.domain.random_draw import draw_random_order
from bot.errors import CommandError
from commands.polls.tally.ballot_files import decode_ballot_file, parse_ballot_file
from commands.polls.tally.elections import (
    Ballot,
    BallotSet,
    CountOptions,
    MotionBallot,
    MotionVote,
    RankedBallot,
    ScoreBallot,
)
from commands.polls.tally.json_output import serialize_tally
from commands.polls.tally.methods import COUNTING_RULES, count_by_rule
from commands.polls.tally.motions import GNSO_MOTION_THRESHOLDS
from commands.polls.tally.outcomes import (
    DroppedOption,
    HousesRound,
    IsoEnquiryRound,
    PairwiseMatrix,
    TieBreakMethod,
    TieSubject,
    TransferRound,
)
from commands.polls.tally.ties import TieBreaker
from tests.support.samples.poll_cases import PUBLISHED_DATA_DIR, load_examples
from tests.support.samples.tally_cases import (
    RANKED_RULES,
    format_error,
    get_round_votes,
    list_option_names,
    list_winner_names,
    make_election,
    render_tally_text,
)

YEARS = ("2006", "2007")


def load_tally_sheet(year: str) -> BallotSet:
    return parse_ballot_file(decode_ballot_file((PUBLISHED_DATA_DIR / f"debian-{year}.txt").read_bytes()))


# Debian


@pytest.mark.parametrize("year", [*YEARS, "2019"])
def test_debian_matches_published_results(year: str) -> None:
    ballot_set, expected = load_tally_sheet(year), load_examples("debian")[year]
    assert list(ballot_set.option_names) == expected["options"]
    assert sum(ballot_set.ballot_counts.values()) == expected["n_ballots"]
    tally = count_by_rule(ballot_set, "debian")
    assert list_option_names(ballot_set, tally.elected_and_tied_options) == expected["winner"]
    pairs = tally.rounds[0]
    assert isinstance(pairs, PairwiseMatrix)
    rows = [[row.get(other, 0) for other in pairs.preference_counts] for row in pairs.preference_counts.values()]
    assert rows == expected["beat_matrix"]
    dropped = [ballot_set.option_names[item.option_index] for item in tally.rounds if isinstance(item, DroppedOption)]
    assert dropped == expected["dropped_by_default"]


@pytest.mark.parametrize("year", YEARS)
@pytest.mark.parametrize("rule", ["debian", "schulze"])
def test_treatment_of_unranked_options_can_change_winner(year: str, rule: str) -> None:
    """The 2006 election has a different winner if unranked means no preference."""
    ballot_set, expected = load_tally_sheet(year), load_examples("debian")[year]
    no_preference = replace(
        ballot_set, count_options=replace(ballot_set.count_options, ranks_omitted_options_last=False)
    )
    assert list_winner_names(no_preference, rule) == expected["winner_if_unranked_treated_as_no_preference"]
    assert list_winner_names(ballot_set, rule) == expected["winner"]


def test_debian_quorum_is_rounded_up() -> None:
    for vector in load_examples("rules")["debian_quorum"]["cases"]:
        enough = int(vector["R"]) + (vector["R"] != int(vector["R"]))
        for votes, wins in ((enough, "A"), (enough - 1, "D")):
            ballot_set = make_election([(votes, "A > D"), (1, "D")], "AD")
            ballot_set = replace(
                ballot_set,
                count_options=CountOptions(default_option_index=1, eligible_voter_count=vector["n"]),
            )
            assert list_winner_names(ballot_set, "debian") == [wins], (vector, votes)


def test_debian_supermajority_matches_published_cases() -> None:
    for vector in load_examples("rules")["debian_supermajority"]["cases"]:
        ballot_set = make_election([(vector["for_"], "A > D"), (vector["against"], "D > A")], "AD")
        count_options = CountOptions(default_option_index=1, majority_ratios=((0, Fraction(vector["N"])),))
        assert list_winner_names(replace(ballot_set, count_options=count_options), "debian") == [
            "A" if vector["passes"] else "D"
        ], vector


def test_debian_drops_weakest_defeat_in_cycle() -> None:
    ballot_set = make_election([(9, "A > B > C > D"), (8, "B > C > A > D"), (7, "C > A > B > D")], "ABCD")
    assert list_winner_names(ballot_set, "debian") == ["A"]


def test_casting_vote_breaks_debian_tie() -> None:
    ballot_set = make_election([(3, "A > B > D"), (3, "B > A > D")], "ABD")
    tied_tally = count_by_rule(ballot_set, "debian", ["1 2 3"])  # The Debian method ignores a draw.
    assert list_option_names(ballot_set, tied_tally.tied_options) == ["A", "B"]
    assert "casting vote" in render_tally_text(ballot_set, "debian", tied_tally)
    cast = count_by_rule(replace(ballot_set, count_options=CountOptions(casting_vote_option_index=1)), "debian")
    assert (
        list_option_names(ballot_set, cast.elected_and_tied_options),
        cast.tied_options,
        cast.ties[0].break_method,
    ) == (
        ["B"],
        (),
        TieBreakMethod.CASTING_VOTE,
    )
    with pytest.raises(CommandError) as error:
        count_by_rule(replace(ballot_set, count_options=CountOptions(casting_vote_option_index=2)), "debian")
    assert "must be for one of the tied options: A and B" in format_error(error.value)


# Pairwise methods


ELECTIONS: dict[str, dict[str, Any]] = {case["name"]: case for case in load_examples("elections")}


def load_election(name: str) -> BallotSet:
    case = ELECTIONS[name]
    ballot_set = make_election(case["ballots"], case["options"], case.get("seats", 1))
    return replace(ballot_set, count_options=CountOptions(ranks_omitted_options_last=case.get("unranked_last", True)))


@pytest.mark.parametrize("name", ELECTIONS)
def test_winners_match_published_elections(name: str) -> None:
    ballot_set, case = load_election(name), ELECTIONS[name]
    assert {rule: list_winner_names(ballot_set, rule) for rule in case["winners"]} == case["winners"]


@pytest.mark.parametrize(("name", "rule"), [("Five candidates", "schulze"), ("Tennessee", "ranked-pairs")])
def test_ranking_matches_published_order(name: str, rule: str) -> None:
    ballot_set = load_election(name)
    assert [list_option_names(ballot_set, tier) for tier in count_by_rule(ballot_set, rule).ranking] == ELECTIONS[name][
        "order"
    ]


def test_ranked_pairs_skips_equal_defeats_that_form_cycle() -> None:
    cycle = make_election([(1, "A > B > C > D"), (1, "B > C > A > D"), (1, "C > A > B > D")], "ABCD")
    tally = count_by_rule(cycle, "ranked-pairs")
    assert list_option_names(cycle, tally.tied_options) == ["A", "B", "C"]
    assert [list_option_names(cycle, tier) for tier in tally.ranking] == [["A", "B", "C"], ["D"]]
    assert "contradicts the wins already confirmed" in render_tally_text(cycle, "ranked-pairs", tally)


# Transferable vote methods


def test_scottish_stv_matches_published_rounds() -> None:
    """The published values are exact, whereas the Scottish rules truncate transfer values to five places."""
    ballot_set, case = load_election("Two seats"), ELECTIONS["Two seats"]
    rounds = count_by_rule(ballot_set, "scottish-stv").rounds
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
    second = serialize_tally(ballot_set, "scottish-stv", count_by_rule(ballot_set, "scottish-stv"))["rounds"][1]
    # A's 28 and 14 ballots transfer at 8/42 = 0.19047.
    assert second["votes"] == {"A": 34, "B": "20.33316", "C": "19.66658", "D": 26}
    assert second["exhausted"] == "0.00026"


def test_transferred_ballots_lose_value_again_in_second_surplus() -> None:
    """The quota is 4. A's six ballots transfer at 2/6 = 0.33333, and again at a reduced value with B's surplus."""
    ballot_set = make_election([(6, "A > B > C"), (2, "B > D"), (1, "B > C"), (2, "C"), (2, "D")], "ABCD", seats=3)
    assert list_winner_names(ballot_set, "scottish-stv")[0] == "A"
    rounds = count_by_rule(ballot_set, "scottish-stv").rounds
    after_a = get_round_votes(rounds, 1)
    assert after_a[1] == 3 + 6 * Fraction(33333, 100_000)
    after_b = get_round_votes(rounds, 2)
    surplus, votes = after_a[1] - 4, after_a[1]
    value = Fraction(int(surplus * Fraction(33333, 100_000) / votes * 10**5), 10**5)
    assert after_b[2] == 2 + 6 * value + Fraction(int(surplus / votes * 10**5), 10**5)


def test_scottish_ballot_is_exhausted_at_equal_ranks() -> None:
    ballot_set = make_election([(5, "A > B = C"), (3, "B"), (1, "C"), (2, "B = C")], "ABC", seats=2)
    tally = count_by_rule(ballot_set, "scottish-stv")
    first = tally.rounds[0]
    assert isinstance(first, TransferRound)
    assert first.quota == 9 // 3 + 1  # The two ballots with equal first preferences are invalid.
    assert get_round_votes(tally.rounds, 1) == {0: 4, 1: 3, 2: 1}
    assert "7 ballots give two or more options the same rank" in render_tally_text(ballot_set, "scottish-stv", tally)


def test_instant_runoff_divides_equal_ranks() -> None:
    ballot_set = make_election([(3, "A = B = C"), (2, "A"), (2, "B"), (1, "C")], "ABC")
    first = serialize_tally(ballot_set, "irv", count_by_rule(ballot_set, "irv", ["5"]))["rounds"][0]
    assert first["votes"] == {"A": 3, "B": 3, "C": 2}
    thirds = make_election([(1, "A = B = C"), (2, "A"), (3, "B")], "ABC")
    assert serialize_tally(thirds, "irv", count_by_rule(thirds, "irv"))["rounds"][0]["votes"] == {
        "A": "7/3",
        "B": "10/3",
        "C": "1/3",
    }
    assert "2 1/3" in render_tally_text(thirds, "irv", count_by_rule(thirds, "irv"))


# Ties


def test_options_without_votes_are_excluded_together_if_the_others_just_fill_the_seats() -> None:
    ballot_set = make_election([(10, "A"), (1, "B")], "ABCD", seats=2)
    last_round = count_by_rule(ballot_set, "scottish-stv").rounds[-1]
    assert isinstance(last_round, TransferRound)
    assert list_option_names(ballot_set, last_round.excluded_options) == ["C", "D"]


def test_options_that_cannot_overtake_are_excluded_together() -> None:
    """C and D together have fewer votes than B. If they had as many, one of them could overtake B."""
    ballot_set = make_election([(6, "A"), (5, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    tally = count_by_rule(ballot_set, "irv")
    assert [
        list_option_names(ballot_set, stage.excluded_options)
        for stage in tally.rounds
        if isinstance(stage, TransferRound)
    ] == [
        [],
        ["C", "D"],
    ]
    assert tally.ties == ()
    close = make_election([(6, "A"), (4, "B"), (2, "C > D"), (2, "D > C")], "ABCD")
    assert count_by_rule(close, "irv").ties[0].subject is TieSubject.EXCLUSION


def test_earlier_round_breaks_tie() -> None:
    """B and C tie after D is excluded, and C had fewer votes in the round before."""
    ballot_set = make_election([(6, "A"), (4, "B"), (3, "C"), (1, "D > C")], "ABCD")
    tally = count_by_rule(ballot_set, "irv")
    assert [(tie.round_number, tie.subject, tie.break_method) for tie in tally.ties] == [
        (3, TieSubject.EXCLUSION, TieBreakMethod.EARLIER_ROUNDS)
    ]
    assert tally.ties[0].selected_option == ballot_set.option_names.index("C")
    assert "C was selected by comparing the vote totals in earlier rounds" in render_tally_text(
        ballot_set, "irv", tally
    )


@pytest.mark.parametrize(
    ("subject", "tied", "rounds", "selected", "method"),
    [
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (5, 5, 9)], 1, TieBreakMethod.EARLIER_ROUNDS),
        (TieSubject.SURPLUS, (0, 1), [(3, 2, 9), (5, 5, 9)], 0, TieBreakMethod.EARLIER_ROUNDS),
        # The most recent round that differs decides, not the first.
        (TieSubject.EXCLUSION, (0, 1), [(3, 2, 9), (3, 4, 9), (5, 5, 9)], 0, TieBreakMethod.EARLIER_ROUNDS),
        # A round that separates one of three options narrows the tie.
        (
            TieSubject.EXCLUSION,
            (0, 1, 2),
            [(2, 1, 0), (3, 3, 4), (5, 5, 5)],
            1,
            TieBreakMethod.EARLIER_ROUNDS,
        ),
        (TieSubject.SURPLUS, (0, 1, 2), [(2, 1, 0), (4, 4, 3), (5, 5, 5)], 0, TieBreakMethod.EARLIER_ROUNDS),
        (
            TieSubject.EXCLUSION,
            (0, 2),
            [(5, 4, 5)],
            0,
            TieBreakMethod.DRAW,
        ),  # Option 2 was drawn before option 0, so it continues.
        (TieSubject.SURPLUS, (0, 2), [(5, 4, 5)], 2, TieBreakMethod.DRAW),
        (TieSubject.SURPLUS, (0, 1, 2), [(6, 4, 6), (5, 5, 5)], 2, TieBreakMethod.DRAW),
    ],
)
def test_ties_are_broken_by_earlier_rounds_then_draw(
    subject: TieSubject,
    tied: tuple[int, ...],
    rounds: list[tuple[int, ...]],
    selected: int,
    method: TieBreakMethod,
) -> None:
    tie_breaker = TieBreaker(draw_order=(1, 2, 0))
    history = [{option: Fraction(votes) for option, votes in enumerate(item)} for item in rounds]
    assert tie_breaker.break_tie(4, tied, subject, history) == selected
    assert [(tie.round_number, tie.tied_options, tie.break_method) for tie in tie_breaker.ties] == [(4, tied, method)]


def test_decisive_tie_is_reported_as_unbroken() -> None:
    ballot_set = make_election([(3, "A > B"), (3, "B > A")], "AB")
    for rule in RANKED_RULES:
        given = ballot_set if rule != "debian" else make_election([(3, "A > B > D"), (3, "B > A > D")], "ABD")
        tally = count_by_rule(given, rule)
        assert list_option_names(given, tally.tied_options) == ["A", "B"], rule
        assert tally.ties[-1].break_method is TieBreakMethod.UNBROKEN
        assert tally.ties[-1].selected_option is None
        assert "Undecided: A and B are tied for 1 seat." in render_tally_text(given, rule, tally)


def test_draw_breaks_decisive_tie() -> None:
    ballot_set = make_election([(3, "A > B"), (3, "B > A")], "AB")
    # With two options, the RFC 3797 key `1./` draws 2 then 1, and `4./` draws 1 then 2.
    for rule in ("irv", "schulze", "ranked-pairs", "scottish-stv", "meek-stv", "approval"):
        selected = {list_winner_names(ballot_set, rule, [str(seed)])[0] for seed in range(12)}
        assert selected == {"A", "B"}, rule
        tally = count_by_rule(ballot_set, rule, ["3 1"])
        assert tally.ties[-1].break_method is TieBreakMethod.DRAW
        assert not tally.tied_options
        assert "was selected by a random draw" in render_tally_text(ballot_set, rule, tally)


def test_draw_favors_same_option_under_every_rule() -> None:
    ballot_set = make_election([(3, "A > B"), (3, "B > A")], "AB")
    for seed in range(8):
        by_rule = {
            tuple(list_winner_names(ballot_set, rule, [str(seed)])) for rule in ("irv", "schulze", "scottish-stv")
        }
        assert len(by_rule) == 1


def test_immaterial_tie_is_reported_and_count_continues() -> None:
    ballot_set = make_election([(5, "A"), (4, "B"), (2, "C > A"), (2, "D > A")], "ABCD", seats=1)
    tally = count_by_rule(ballot_set, "scottish-stv")
    assert list_option_names(ballot_set, tally.elected_and_tied_options) == ["A"]
    assert tally.tied_options == ()
    assert [tie.break_method for tie in tally.ties] == [TieBreakMethod.IMMATERIAL]
    assert (
        "Round 2: C and D tied for elimination. C was selected, but the same candidates are elected"
        " whichever way this tie is broken"
    ) in render_tally_text(ballot_set, "scottish-stv", tally)


def test_certain_winners_are_reported_beside_tie() -> None:
    ballot_set = make_election([(9, "A"), (2, "B"), (2, "C")], "ABC", seats=2)
    for rule in ("scottish-stv", "meek-stv"):
        tally = count_by_rule(ballot_set, rule)
        assert list_option_names(ballot_set, tally.elected_and_tied_options) == ["A", "B", "C"]
        assert list_option_names(ballot_set, tally.tied_options) == ["B", "C"]
        report = render_tally_text(ballot_set, rule, tally)
        assert "Elected: A." in report
        assert "Undecided: B and C are tied for 1 seat." in report


def test_too_many_tie_break_alternatives_leave_all_options_tied() -> None:
    options = "ABCDEFGH"
    ballot_set = make_election([(1, option) for option in options], options)
    tally = count_by_rule(ballot_set, "irv")
    assert list_option_names(ballot_set, tally.tied_options) == list(options)


# Approval, score and motions


def test_approval_and_score_add_up_totals() -> None:
    approvals = make_election([(3, "A = B"), (2, "B"), (1, "C")], "ABC", seats=2)
    assert list_winner_names(approvals, "approval") == ["B", "A"]
    assert serialize_tally(approvals, "approval", count_by_rule(approvals, "approval"))["rounds"][0]["totals"] == {
        "A": 3,
        "B": 5,
        "C": 1,
    }
    ballots: dict[Ballot, int] = {ScoreBallot(((0, 5), (1, 4))): 2, ScoreBallot(((1, 2),)): 1}
    scores = BallotSet(("A", "B"), ballots)
    assert serialize_tally(scores, "score", count_by_rule(scores, "score"))["rounds"][0]["totals"] == {
        "A": 10,
        "B": 10,
    }
    assert list_option_names(scores, count_by_rule(scores, "score").tied_options) == ["A", "B"]
    below = replace(scores, count_options=CountOptions(score_range=(-1, 5)))  # An omitted score is the lowest.
    assert serialize_tally(below, "score", count_by_rule(below, "score"))["rounds"][0]["totals"] == {
        "A": 9,
        "B": 10,
    }


def make_council_vote(motion: str, **yes: int) -> BallotSet:
    ballots: dict[Ballot, int] = {MotionBallot(MotionVote.YES, house): votes for house, votes in yes.items() if votes}
    return BallotSet(
        ("Motion",),
        ballots or {MotionBallot(MotionVote.NO, "CPH"): 1},
        count_options=CountOptions(motion_type=motion),
    )


def test_gnso_thresholds_match_published_counts() -> None:
    """Every pair of votes in favour, against the published counts."""
    thresholds = {item["id"]: item for item in load_examples("gnso-council")["thresholds"]}
    motion_names = {
        "default": "default",
        "issue_report": "issue-report",
        "initiate_pdp_in_scope": "initiate-pdp",
        "gnso_supermajority": "supermajority",
        "chair_election": "chair",
    }
    assert set(motion_names) == set(thresholds)
    assert set(motion_names.values()) == set(GNSO_MOTION_THRESHOLDS)
    for published, motion in motion_names.items():
        item = thresholds[published]
        each = item.get("each", item)
        alone = item.get("one", {"CPH": 99, "NCPH": 99})
        for cph, ncph in itertools.product(range(8), range(14)):
            expected = (
                (cph >= each["CPH"] and ncph >= each["NCPH"])
                or (published != "gnso_supermajority" and (cph >= alone["CPH"] or ncph >= alone["NCPH"]))
                or any(cph >= other["CPH"] and ncph >= other["NCPH"] for other in item.get("alt", ()))
            )
            carried = count_by_rule(make_council_vote(motion, CPH=cph, NCPH=ncph), "gnso-council").is_motion_carried
            assert carried is expected, (motion, cph, ncph)


def test_gnso_rule_matches_published_votes() -> None:
    red_cross, igo = load_examples("gnso-council")["votes"]
    ballots: dict[Ballot, int] = {}
    for house in ("CPH", "NCPH"):
        for side in MotionVote:
            if votes := red_cross[house][side.value]:
                ballots[MotionBallot(side, house)] = votes
    ballot_set = BallotSet(("Red Cross",), ballots, count_options=CountOptions(motion_type="initiate-pdp"))
    tally = count_by_rule(ballot_set, "gnso-council")
    assert tally.is_motion_carried
    report = render_tally_text(ballot_set, "gnso-council", tally)
    assert "100.00%" in report
    assert "84.62%" in report
    houses = tally.rounds[0]
    assert isinstance(houses, HousesRound)
    assert [house.absent_count for house in houses.house_totals] == [0, 1]

    weighted: dict[Ballot, int] = {
        MotionBallot(MotionVote.YES, "Council"): sum(igo["yes"]),
        MotionBallot(MotionVote.NO, "Council"): sum(igo["no"]),
        MotionBallot(MotionVote.ABSTAIN, "Council"): sum(igo["abstain"]),
    }
    old = BallotSet(
        ("IGO",),
        weighted,
        count_options=CountOptions(seats_by_house={"Council": igo["published"]["total_votes"]}),
    )
    assert count_by_rule(old, "gnso-council").is_motion_carried is False


def test_iso_enquiry_applies_both_criteria() -> None:
    """DIS 29500: 24 of 32 P-members, 10 of 71 negative; and 17 of 32 with 18 of 69 the year before."""

    def vote(p_yes: int, p_no: int, o_yes: int, o_no: int, **rest: int) -> bool | None:
        ballots: dict[Ballot, int] = {
            MotionBallot(MotionVote.YES): p_yes,
            MotionBallot(MotionVote.NO): p_no,
            MotionBallot(MotionVote.YES, is_p_member=False): o_yes,
            MotionBallot(MotionVote.NO, is_p_member=False): o_no,
            MotionBallot(MotionVote.ABSTAIN): rest.get("abstain", 0),
            MotionBallot(MotionVote.NO, has_technical_reasons=False): rest.get("unreasoned", 0),
        }
        return count_by_rule(BallotSet(("DIS",), ballots), "iso-dis").is_motion_carried

    assert vote(24, 8, 37, 2)
    assert not vote(17, 15, 34, 3)
    assert vote(2, 1, 1, 0)  # Exactly two thirds in favour and one quarter negative.
    assert not vote(2, 1, 0, 0)  # One third is negative.
    assert vote(2, 1, 1, 0, abstain=50)
    assert vote(2, 1, 1, 0, unreasoned=50)
    enquiry = count_by_rule(BallotSet(("DIS",), {MotionBallot(MotionVote.ABSTAIN): 3}), "iso-dis").rounds[0]
    assert isinstance(enquiry, IsoEnquiryRound)
    assert not enquiry.p_member_approval_check.is_met


def test_rule_rejects_wrong_ballot_type() -> None:
    ranked = make_election([(1, "A > B")])
    scored = BallotSet(("A", "B"), {ScoreBallot(((0, 1),)): 1})
    for rule in ("score", "gnso-council", "iso-dis"):
        with pytest.raises(CommandError):
            count_by_rule(ranked, rule)
    for rule in (*RANKED_RULES, "approval"):
        with pytest.raises(CommandError):
            count_by_rule(scored, rule)


def test_single_seat_rule_rejects_two_seats() -> None:
    for rule in ("irv", "schulze", "ranked-pairs", "debian"):
        with pytest.raises(CommandError) as error:
            count_by_rule(make_election([(1, "A > B")], seats=2), rule)
        assert "--seats 1" in format_error(error.value)


def test_withdrawn_options_are_ignored() -> None:
    rows = [(4, "A > B > C"), (3, "B > C"), (2, "C = A > B"), (1, "A")]
    for rule in RANKED_RULES:
        ballot_set = replace(make_election(rows, "ABCD"), withdrawn_indexes=frozenset((0,)))
        without = make_election([(4, "B > C"), (3, "B > C"), (2, "C > B")], "BCD")
        assert list_winner_names(ballot_set, rule) == list_winner_names(without, rule), rule
        assert "1 ballot ranks no valid option" in render_tally_text(ballot_set, rule, count_by_rule(ballot_set, rule))


def test_all_options_are_elected_if_seats_suffice() -> None:
    ballot_set = make_election([(4, "A > B"), (3, "B")], "AB", seats=3)
    for rule in ("scottish-stv", "meek-stv", "approval"):
        assert sorted(list_winner_names(ballot_set, rule)) == ["A", "B"]


def test_election_without_valid_ballots_is_rejected() -> None:
    for ballot_set in (BallotSet(("A", "B"), {}), BallotSet(("A", "B"), {RankedBallot(()): 4})):
        for rule in COUNTING_RULES:
            if rule == "approval" and ballot_set.ballot_counts:
                continue  # A blank approval ballot is valid.
            with pytest.raises(CommandError):
                count_by_rule(ballot_set, rule)


def test_large_election_has_winners() -> None:
    """Nearly all of the rankings are distinct."""
    ballots: dict[Ballot, int] = {}
    for seed in range(1000):
        ballots[RankedBallot(tuple((number - 1,) for number in draw_random_order((str(seed),), 12)))] = 1
    for rule in ("schulze", "ranked-pairs", "irv", "scottish-stv", "meek-stv"):
        ballot_set = BallotSet(tuple("ABCDEFGHIJKL"), ballots, seat_count=4 if "stv" in rule else 1)
        assert count_by_rule(ballot_set, rule).elected_and_tied_options, rule
