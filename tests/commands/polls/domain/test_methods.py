"""Ballots and results of the scale, consensus, ranked, rated and house voting methods."""

import hashlib
from collections.abc import Mapping, Sequence
from fractions import Fraction
from functools import cache

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.domain.audit_chain import to_canonical_json
from bot.domain.polls.choices import ALL_LOWEST_RATINGS_CHOICE, RATING_SCALES
from bot.domain.polls.houses import (
    HouseThreshold,
    HouseThresholds,
    parse_house_thresholds,
)
from bot.domain.polls.methods import ABSTAIN, OPEN_CALL_METHODS, BallotType, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, TallyMethod
from bot.domain.polls.results import BallotCount, PollResult, ResultRow
from bot.domain.polls.thresholds import Threshold, ThresholdBase
from bot.domain.polls.verdict import ResultReason
from commands.polls.domain.ballots import list_choices, parse_choice
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.options import (
    ChoiceErrorCode,
    InvalidChoiceError,
    InvalidOptionsError,
    validate_options,
)
from commands.polls.selectors import audit_facts
from tests.support.samples.poll_cases import BASIC_METHODS, load_examples, make_roll, store_and_load_result

CITIES = ("Geneva", "Nairobi", "Montevideo")
OTHER_METHODS = tuple(
    method for method in VotingMethod if method not in BASIC_METHODS and method not in OPEN_CALL_METHODS
)
GROUPS = make_roll(government=6, civil=4, private=5)


def make_rules(method: VotingMethod, counting: TallyMethod | None = None) -> PollRules:
    return PollRules(method, tally_method=counting, seat_count=2 if counting is TallyMethod.SCOTTISH_STV else 1)


def make_options(method: VotingMethod) -> tuple[str, ...]:
    return CITIES if method.has_custom_options else ()


def count_ballots(choices: Mapping[str, int], method: VotingMethod, **rules: object) -> PollResult:
    """Count these ballots in one stakeholder group of ten voters."""
    rows = [BallotCount("all", choice, number) for choice, number in choices.items()]
    return count_poll(PollRules(method, **rules), make_options(method), make_roll(all=10), rows)  # type: ignore[arg-type]


# Ballots


@pytest.mark.parametrize(
    ("method", "text", "stored"),
    [
        (VotingMethod.CONSENSUS_CALL, "abstain", ABSTAIN),
        (VotingMethod.ROUGH_CONSENSUS, "I can live with it", "live"),
        (VotingMethod.ROUGH_CONSENSUS, "Je peux m’en accommoder", "live"),
        (VotingMethod.ROUGH_CONSENSUS, "support", "live"),
        (VotingMethod.ROUGH_CONSENSUS, "I support.", "live"),
        (VotingMethod.CONSENSUS_CALL, "In favour", "agree"),
        (VotingMethod.RANKED, "Nairobi > Geneva = montevideo", "#2>#1=#3"),
        (VotingMethod.RANKED, "2>1", "#2>#1"),
        (VotingMethod.RANKED, "3 = 1 > 2", "#1=#3>#2"),
        (VotingMethod.RANKED, "nairobi, geneva", "#2>#1"),
        (VotingMethod.RANKED, "2 | 3", "#2>#3"),
        (VotingMethod.RANKED, "nairobi geneva", "#2>#1"),
        (VotingMethod.RANKED, "Geneva", "#1"),
        (VotingMethod.RANKED, "abstain", ABSTAIN),
        (VotingMethod.SCORE, "5 0 3", "#1=5|#3=3"),
        (VotingMethod.SCORE, "Nairobi=4, 1=2", "#1=2|#2=4"),
        (VotingMethod.SCORE, "Nairobi 4, geneva: 2", "#1=2|#2=4"),
        (VotingMethod.SCORE, "0,0,0", ALL_LOWEST_RATINGS_CHOICE),
        (VotingMethod.SCORE, "abstain", ABSTAIN),
        (VotingMethod.AVAILABILITY, "aucun", ALL_LOWEST_RATINGS_CHOICE),
        (VotingMethod.AVAILABILITY, "yes maybe no", "#1=yes|#2=maybe"),
        (VotingMethod.AVAILABILITY, "2=peut-être", "#2=maybe"),
        (VotingMethod.AVAILABILITY, "1 yes, 3 maybe", "#1=yes|#3=maybe"),
        (VotingMethod.AVAILABILITY, "all", "#1=yes|#2=yes|#3=yes"),
    ],
)
def test_valid_ballot_parses_to_stored_choice(method: VotingMethod, text: str, stored: str) -> None:
    assert parse_choice(PollRules(method), make_options(method), text) == stored
    assert parse_choice(PollRules(method), make_options(method), stored) == stored


@pytest.mark.parametrize(
    ("method", "text", "code"),
    [
        (VotingMethod.RANKED, "1 > 2 = 1", ChoiceErrorCode.DUPLICATE),
        (VotingMethod.RANKED, "1 > abstain", ChoiceErrorCode.TOO_MANY),
        (VotingMethod.RANKED, "1 > Paris", ChoiceErrorCode.UNKNOWN),
        (VotingMethod.RANKED, "1 > > 2", ChoiceErrorCode.UNKNOWN),
        (VotingMethod.RANKED, " | ", ChoiceErrorCode.EMPTY),
        (VotingMethod.SCORE, "6 0 0", ChoiceErrorCode.INVALID_RATING),
        (VotingMethod.SCORE, "5 0", ChoiceErrorCode.INVALID_RATING),
        (VotingMethod.SCORE, "1=2, 1=3", ChoiceErrorCode.DUPLICATE),
        (VotingMethod.AVAILABILITY, "1=roaring", ChoiceErrorCode.INVALID_RATING),
        (VotingMethod.AVAILABILITY, "4=yes", ChoiceErrorCode.UNKNOWN),
        (VotingMethod.AVAILABILITY, "", ChoiceErrorCode.EMPTY),
    ],
)
def test_invalid_ballot_is_rejected(method: VotingMethod, text: str, code: ChoiceErrorCode) -> None:
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(method), make_options(method), text)
    assert error.value.code is code


def test_ranked_and_rated_labels_cannot_contain_separators() -> None:
    for ballot_type in (BallotType.RANKING, BallotType.RATINGS):
        for label in ("A > B", "x=1"):
            with pytest.raises(InvalidOptionsError):
                validate_options((label, "Nairobi"), ballot_type)
    validate_options(("A > B", "x=1"), BallotType.SINGLE_OPTION)


@cache
def choice_strategy(method: VotingMethod) -> st.SearchStrategy[str]:
    """Generate any stored choice of a poll with `CITIES`."""
    numbers = ("#1", "#2", "#3")
    match method.traits.ballot_type:
        case BallotType.RANKING:
            cuts = st.lists(st.sampled_from(">="), min_size=2, max_size=2)
            ranked = st.tuples(st.permutations(numbers), st.integers(1, 3), cuts).map(
                lambda drawn: "".join(
                    option_key + (sign if index < drawn[1] - 1 else "")
                    for index, (option_key, sign) in enumerate(zip(drawn[0][: drawn[1]], [*drawn[2], ""], strict=False))
                )
            )
            return ranked.map(lambda text: parse_choice(PollRules(method), CITIES, text)) | st.just(ABSTAIN)
        case BallotType.RATINGS:
            row = st.lists(st.sampled_from(RATING_SCALES[method]), min_size=3, max_size=3)
            return row.map(lambda ratings: parse_choice(PollRules(method), CITIES, " ".join(ratings)))
        case _:
            return st.sampled_from(list_choices(PollRules(method)))


cases = st.sampled_from(
    [(item, None) for item in OTHER_METHODS] + [(VotingMethod.RANKED, item) for item in TallyMethod]
)


@given(st.data(), st.sampled_from(OTHER_METHODS))
def test_stored_choice_parses_to_itself(data: st.DataObject, method: VotingMethod) -> None:
    stored = data.draw(choice_strategy(method))
    assert parse_choice(PollRules(method), make_options(method), stored) == stored


# Properties of every method


def draw_ballots(data: st.DataObject, method: VotingMethod) -> list[tuple[str, str]]:
    seats = [size.stakeholder_name for size in GROUPS for _ in range(size.eligible_count)]
    maybe = st.none() | choice_strategy(method)
    actual = [(group, data.draw(maybe)) for group in seats]
    return [(group, choice) for group, choice in actual if choice is not None]


@settings(max_examples=20)
@given(st.data(), cases)
def test_result_is_independent_of_ballot_order_and_grouping(
    data: st.DataObject, case: tuple[VotingMethod, TallyMethod | None]
) -> None:
    method, rules = case[0], make_rules(*case)
    cast = draw_ballots(data, method)
    rows = [BallotCount(group, choice, 1) for group, choice in cast]
    result = count_poll(rules, make_options(method), GROUPS, rows)
    assert count_poll(rules, make_options(method), GROUPS, data.draw(st.permutations(rows))) == result
    summed: dict[tuple[str, str], int] = {}
    for item in cast:
        summed[item] = summed.get(item, 0) + 1
    aggregated = [BallotCount(*item, number) for item, number in summed.items()]
    assert count_poll(rules, make_options(method), GROUPS, aggregated) == result


@settings(max_examples=20)
@given(st.data(), cases)
def test_result_and_rules_round_trip_through_json(
    data: st.DataObject, case: tuple[VotingMethod, TallyMethod | None]
) -> None:
    method, rules = case[0], make_rules(*case)
    rows = [BallotCount(group, choice, 1) for group, choice in draw_ballots(data, method)]
    result = count_poll(rules, make_options(method), GROUPS, rows)
    assert store_and_load_result(result) == result
    assert to_canonical_json(audit_facts.make_full_result_facts(result))
    assert PollRules.from_json(rules.to_json()) == rules


# Individual methods


def test_silence_counts_as_assent() -> None:
    assert count_ballots({}, VotingMethod.CONSENSUS_CALL).has_passed
    assert not count_ballots({"agree": 9, "object": 1}, VotingMethod.CONSENSUS_CALL).has_passed
    assert count_ballots({"abstain": 3}, VotingMethod.CONSENSUS_CALL).has_passed
    assert count_ballots({"agree": 2}, VotingMethod.CONSENSUS_CALL, min_votes_in_favor=2).has_passed
    assert count_ballots({}, VotingMethod.CONSENSUS_CALL, min_votes_in_favor=2).has_passed
    assert not count_ballots(
        {"agree": 1}, VotingMethod.CONSENSUS_CALL, threshold=Threshold.parse("1/3 of roll")
    ).has_passed


def test_rough_consensus_needs_determination() -> None:
    nearly = count_ballots({"live": 9, "object": 1}, VotingMethod.ROUGH_CONSENSUS)
    assert (nearly.has_passed, nearly.verdict.reason) == (False, ResultReason.NEEDS_DETERMINATION)


def test_highest_total_score_wins() -> None:
    won = count_ballots({"#1=5|#2=4": 2, "#2=5": 1}, VotingMethod.SCORE)
    assert (won.winner_keys, won.verdict.option_totals) == (("#2",), (("#2", 13), ("#1", 10), ("#3", 0)))
    tied = count_ballots({"#1=5|#2=4": 1, "#2=1": 1}, VotingMethod.SCORE).verdict
    assert (tied.reason, tied.option_totals) == (ResultReason.TIE, (("#1", 5), ("#2", 5)))


def test_tally_methods_can_elect_different_winners() -> None:
    ballots = {"#1>#2>#3": 4, "#3>#2>#1": 3, "#2>#3>#1": 2}
    assert count_ballots(ballots, VotingMethod.RANKED).winner_keys == ("#3",)
    assert count_ballots(ballots, VotingMethod.RANKED, tally_method=TallyMethod.SCHULZE).winner_keys == ("#2",)
    assert count_ballots(
        ballots, VotingMethod.RANKED, tally_method=TallyMethod.SCOTTISH_STV, seat_count=2
    ).winner_keys == (
        "#1",
        "#3",
    )


def test_tied_ranked_poll_reports_tied_options() -> None:
    tied = count_ballots({"#1": 2, "#2": 2}, VotingMethod.RANKED)
    assert (tied.has_passed, tied.winner_keys) == (False, ())
    assert (tied.verdict.reason, tied.verdict.option_totals) == (
        ResultReason.TIE,
        (("#1", None), ("#2", None)),
    )


@pytest.mark.parametrize("counting", list(TallyMethod))
def test_large_election_has_winners(counting: TallyMethod) -> None:
    options = tuple(f"Option {letter}" for letter in "ABCDEFGHIJKL")
    ballot_counts = []
    for voter in range(1000):
        drawn = hashlib.sha256(str(voter).encode()).digest()
        order = [number for _, number in sorted(zip(drawn, range(1, 13), strict=False))]
        ranked = order[: drawn[-1] % 12 + 1]
        ballot_counts.append(BallotCount("all", ">".join(f"#{number}" for number in ranked), 1))
    rules = PollRules(
        VotingMethod.RANKED,
        tally_method=counting,
        seat_count=5 if counting is TallyMethod.SCOTTISH_STV else 1,
    )
    result = count_poll(rules, options, make_roll(all=1000), ballot_counts)
    assert result.winner_keys


# Houses

COUNCIL = (7, 13)
MOTIONS = {
    "default": ">1/2 each",
    "issue_report": ">1/4 each | >1/2 one",
    "initiate_pdp_in_scope": ">1/3 each | >2/3 one",
    "supermajority": ">=2/3 each | >=3/4 and >1/2",
}


def is_carried(alternatives: str, yes: Sequence[int]) -> bool:
    houses = [
        ResultRow("", seats, seats, votes, totals_by_choice=(("yes", votes),))
        for seats, votes in zip(COUNCIL, yes, strict=True)
    ]
    return not parse_house_thresholds(alternatives).list_failing_names(houses)


@pytest.mark.parametrize(
    ("alternatives", "minimums"),
    [
        (MOTIONS["default"], [(4, 7)]),
        (MOTIONS["issue_report"], [(2, 4), (4, 0), (0, 7)]),
        (MOTIONS["initiate_pdp_in_scope"], [(3, 5), (5, 0), (0, 9)]),
        (MOTIONS["supermajority"], [(5, 9), (6, 7), (4, 10)]),
    ],
)
def test_house_thresholds_match_gnso_minimums(alternatives: str, minimums: list[tuple[int, int]]) -> None:
    """The minimums are those published by the GNSO Council's own committee."""
    for cph, ncph in minimums:
        assert is_carried(alternatives, (cph, ncph))
    all_votes = [(cph, ncph) for cph in range(8) for ncph in range(14)]
    met = {votes for votes in all_votes if is_carried(alternatives, votes)}
    assert met == {
        votes for votes in all_votes if any(votes[0] >= one and votes[1] >= other for one, other in minimums)
    }


def test_house_thresholds_match_published_table() -> None:
    table = {row["id"]: row for row in load_examples("gnso-council")["thresholds"]}
    assert is_carried(MOTIONS["default"], (table["default"]["CPH"], table["default"]["NCPH"]))
    item = table["issue_report"]["each"]
    assert is_carried(MOTIONS["issue_report"], (item["CPH"], item["NCPH"]))


def test_only_non_empty_stakeholder_groups_are_houses() -> None:
    rules = PollRules(VotingMethod.VOTE, house_thresholds=parse_house_thresholds("2/3 each"))
    voter_roll = (*make_roll(north=6, south=9, empty=0), RollSize("", 3, 3))
    rows = [BallotCount("north", "yes", 4), BallotCount("south", "yes", 6)]
    assert count_poll(rules, (), voter_roll, [*rows, BallotCount("", "no", 3)]).has_passed
    short = count_poll(
        rules, (), voter_roll, [rows[0], BallotCount("south", "yes", 5), BallotCount("south", "abstain", 4)]
    )
    assert not short.has_passed  # An abstention counts as not in favour.


@pytest.mark.parametrize("text", ["2/3 each | 3/4 and 1/2", ">1/3 each or >2/3 one", "1/2", "2/3 of voting each"])
def test_house_thresholds_round_trip_through_text(text: str) -> None:
    alternatives = parse_house_thresholds(text)
    assert parse_house_thresholds(str(alternatives)) == alternatives


@pytest.mark.parametrize(
    "text", ["", "each", "2/3 and", "3/2 each", "|", "a:", ": 2/3", "a: 2/3 b: 1/2", "a: 2/3, A: 1/2"]
)
def test_invalid_house_thresholds_are_rejected(text: str) -> None:
    with pytest.raises(ValueError):
        parse_house_thresholds(text)


def test_motion_fails_without_houses() -> None:
    unaffiliated = (RollSize("", 4, 4),)
    assert not count_poll(
        PollRules(VotingMethod.VOTE, house_thresholds=parse_house_thresholds(">1/2 each")),
        (),
        unaffiliated,
        [BallotCount("", "yes", 4)],
    ).has_passed


@pytest.mark.parametrize(
    ("base", "size"),
    [(ThresholdBase.FOR_AND_AGAINST, 6), (ThresholdBase.ALL_BALLOTS, 7), (ThresholdBase.ELIGIBLE_VOTERS, 10)],
)
def test_house_threshold_is_a_share_of_its_base(base: ThresholdBase, size: int) -> None:
    house = count_ballots({"yes": 4, "no": 2, ABSTAIN: 1}, VotingMethod.VOTE).overall_row
    at_least = Threshold(Fraction(4, size), must_exceed=False, base=base)
    more_than = Threshold(Fraction(4, size), must_exceed=True, base=base)
    assert not HouseThresholds((HouseThreshold(at_least, None),)).list_failing_names([house])
    assert HouseThresholds((HouseThreshold(more_than, None),)).list_failing_names([house])
