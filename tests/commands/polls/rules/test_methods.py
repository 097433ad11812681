"""The methods beyond the first four: what may stand on their ballots, what passes, and what may be told."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from functools import cache

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.models.audit_chain import canonical
from commands.polls.handlers.closing import result_json
from commands.polls.rules.ballots import list_choices, read_choice
from commands.polls.rules.counting import tally, with_objectors
from commands.polls.rules.houses import lacking, read_ways, written_ways
from commands.polls.rules.methods import ABSTAIN, BallotType, VotingMethod
from commands.polls.rules.options import BadOptions, ChoiceFault, InvalidChoiceError, check_options
from commands.polls.rules.poll_rules import PollRules, RollSize, TallyMethod
from commands.polls.rules.results import BallotCount, PollResult, ResultRow
from commands.polls.rules.scores import LEVELS, NONE
from commands.polls.rules.thresholds import Threshold
from commands.polls.rules.verdict import ResultReason
from storage.polls.polls import to_everybody
from tests.support.poll_cases import FIRST, examples, roll
from tests.support.table_cases import each_row

CITIES = ("Geneva", "Nairobi", "Montevideo")
NEW = tuple(method for method in VotingMethod if method not in FIRST and not to_everybody(method))
GROUPS = roll(government=6, civil=4, private=5)


def rules_for(method: VotingMethod, counting: TallyMethod | None = None) -> PollRules:
    return PollRules(method, counting=counting, places=2 if counting is TallyMethod.SCOTTISH_STV else 1)


def options_for(method: VotingMethod) -> tuple[str, ...]:
    return CITIES if method.has_options else ()


def of(held: Mapping[str, int], method: VotingMethod, **rules: object) -> PollResult:
    """The result of these ballots in one stakeholder group of ten."""
    rows = [BallotCount("all", choice, number) for choice, number in held.items()]
    return tally(PollRules(method, **rules), options_for(method), roll(all=10), rows)  # type: ignore[arg-type]


# ---------------------------------------------------------------- ballots


@each_row(
    ("method", "typed", "stored"),
    [
        (VotingMethod.GRADIENTS, "3", "step-3"),
        (VotingMethod.GRADIENTS, "step-8", "step-8"),
        (VotingMethod.FIST, "0", "fist-0"),
        (VotingMethod.CALL, "abstain", ABSTAIN),
        (VotingMethod.ROUGH, "I can live with it", "live"),
        (VotingMethod.ROUGH, "Je peux m’en accommoder", "live"),
        (VotingMethod.HOUSES, "oui", "yes"),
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
        (VotingMethod.SCORE, "0,0,0", NONE),
        (VotingMethod.SCORE, "abstain", ABSTAIN),
        (VotingMethod.HUM, "1=loud | 3=soft", "#1=loud|#3=soft"),
        (VotingMethod.HUM, "none", NONE),
        (VotingMethod.AVAILABILITY, "aucun", NONE),
        (VotingMethod.AVAILABILITY, "yes maybe no", "#1=yes|#2=maybe"),
        (VotingMethod.AVAILABILITY, "2=peut-être", "#2=maybe"),
        (VotingMethod.AVAILABILITY, "1 yes, 3 maybe", "#1=yes|#3=maybe"),
        (VotingMethod.AVAILABILITY, "all", "#1=yes|#2=yes|#3=yes"),
        (VotingMethod.HUM, "1 loud, Nairobi soft", "#1=loud|#2=soft"),
    ],
)
def test_ballots_are_read(method: VotingMethod, typed: str, stored: str) -> None:
    assert read_choice(PollRules(method), options_for(method), typed) == stored
    assert read_choice(PollRules(method), options_for(method), stored) == stored


@pytest.mark.parametrize(
    ("method", "typed", "fault"),
    [
        (VotingMethod.GRADIENTS, "9", ChoiceFault.UNKNOWN),
        (VotingMethod.FIST, "6", ChoiceFault.UNKNOWN),
        (VotingMethod.RANKED, "1 > 2 = 1", ChoiceFault.TWICE),
        (VotingMethod.RANKED, "1 > abstain", ChoiceFault.SEVERAL),
        (VotingMethod.RANKED, "1 > Paris", ChoiceFault.UNKNOWN),
        (VotingMethod.RANKED, "1 > > 2", ChoiceFault.UNKNOWN),
        (VotingMethod.RANKED, " | ", ChoiceFault.EMPTY),
        (VotingMethod.SCORE, "6 0 0", ChoiceFault.MARK),
        (VotingMethod.SCORE, "5 0", ChoiceFault.MARK),
        (VotingMethod.SCORE, "1=2, 1=3", ChoiceFault.TWICE),
        (VotingMethod.HUM, "1=roaring", ChoiceFault.MARK),
        (VotingMethod.HUM, "4=loud", ChoiceFault.UNKNOWN),
        (VotingMethod.AVAILABILITY, "", ChoiceFault.EMPTY),
    ],
)
def test_what_is_no_ballot_is_asked_again(method: VotingMethod, typed: str, fault: ChoiceFault) -> None:
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(method), options_for(method), typed)
    assert refused.value.fault is fault


def test_labels_hold_no_signs_that_ballots_are_made_of() -> None:
    for form in (BallotType.RANKING, BallotType.MARKS):
        for label in ("A > B", "x=1"):
            with pytest.raises(BadOptions):
                check_options((label, "Nairobi"), form)
    check_options(("A > B", "x=1"), BallotType.OPTION)


@cache
def ballots_of(method: VotingMethod) -> st.SearchStrategy[str]:
    """Any stored ballot of a poll with `CITIES`."""
    numbers = ("#1", "#2", "#3")
    match method.traits.form:
        case BallotType.RANKING:
            cuts = st.lists(st.sampled_from(">="), min_size=2, max_size=2)
            ranked = st.tuples(st.permutations(numbers), st.integers(1, 3), cuts).map(
                lambda drawn: "".join(
                    pick + (sign if at < drawn[1] - 1 else "")
                    for at, (pick, sign) in enumerate(
                        zip(drawn[0][: drawn[1]], [*drawn[2], ""], strict=False)
                    )
                )
            )
            return ranked.map(lambda typed: read_choice(PollRules(method), CITIES, typed)) | st.just(ABSTAIN)
        case BallotType.MARKS:
            row = st.lists(st.sampled_from(LEVELS[method]), min_size=3, max_size=3)
            return row.map(lambda marks: read_choice(PollRules(method), CITIES, " ".join(marks)))
        case _:
            return st.sampled_from(list_choices(PollRules(method)))


cases = st.sampled_from(
    [(each, None) for each in NEW] + [(VotingMethod.RANKED, each) for each in TallyMethod]
)


@given(st.data(), st.sampled_from(NEW))
def test_reading_what_is_stored_gives_the_same(data: st.DataObject, method: VotingMethod) -> None:
    stored = data.draw(ballots_of(method))
    assert read_choice(PollRules(method), options_for(method), stored) == stored


# ---------------------------------------------------------------- for every method


def drawn_ballots(data: st.DataObject, method: VotingMethod) -> list[tuple[str, str]]:
    seats = [size.stakeholder for size in GROUPS for _ in range(size.seats)]
    maybe = st.none() | ballots_of(method)
    found = [(group, data.draw(maybe)) for group in seats]
    return [(group, choice) for group, choice in found if choice is not None]


@settings(max_examples=20)
@given(st.data(), cases)
def test_the_order_of_ballots_makes_no_difference(
    data: st.DataObject, case: tuple[VotingMethod, TallyMethod | None]
) -> None:
    method, rules = case[0], rules_for(*case)
    cast = drawn_ballots(data, method)
    rows = [BallotCount(group, choice, 1) for group, choice in cast]
    result = tally(rules, options_for(method), GROUPS, rows)
    assert tally(rules, options_for(method), GROUPS, data.draw(st.permutations(rows))) == result
    summed: dict[tuple[str, str], int] = {}
    for each in cast:
        summed[each] = summed.get(each, 0) + 1
    together = [BallotCount(*each, number) for each, number in summed.items()]
    assert tally(rules, options_for(method), GROUPS, together) == result


@settings(max_examples=20)
@given(st.data(), cases)
def test_what_is_written_is_read_back(
    data: st.DataObject, case: tuple[VotingMethod, TallyMethod | None]
) -> None:
    method, rules = case[0], rules_for(*case)
    rows = [BallotCount(group, choice, 1) for group, choice in drawn_ballots(data, method)]
    result = tally(rules, options_for(method), GROUPS, rows)
    assert result_json.load_result(result_json.dump_result(result)) == result
    assert canonical(result_json.to_audit_facts(result))
    assert PollRules.from_json(rules.to_json()) == rules


@pytest.mark.parametrize("method", list(VotingMethod))
def test_where_nobody_can_abstain_there_is_no_such_answer(method: VotingMethod) -> None:
    rules, options = PollRules(method, no_abstaining=True), options_for(method)
    assert ABSTAIN not in list_choices(rules, options)
    if ABSTAIN in list_choices(PollRules(method), options):
        with pytest.raises(InvalidChoiceError):
            read_choice(rules, options, "abstain")


@pytest.mark.parametrize(
    ("method", "votes", "objectors", "counted"),
    [
        (VotingMethod.CALL, {"agree": 3}, {"agree": 1, "": 2}, {"agree": 2, "object": 3}),
        (VotingMethod.CONSENT, {"agree": 3, "object": 1}, {"object": 1}, {"agree": 3, "object": 1}),
        (
            VotingMethod.VOTE,
            {"yes": 3, "no": 1},
            {"yes": 1, "no": 1, "": 1},
            {"yes": 2, "no": 2, "abstain": 1},
        ),
    ],
)
def test_who_holds_an_open_objection_is_never_in_favour(
    method: VotingMethod, votes: Mapping[str, int], objectors: Mapping[str, int], counted: Mapping[str, int]
) -> None:
    rows, held = ([BallotCount("all", *each) for each in said.items()] for said in (votes, objectors))
    found = with_objectors(PollRules(method), rows, held)
    assert {row.choice: row.ballots for row in found} == counted


# ---------------------------------------------------------------- single methods


def test_a_veto_stops_what_others_endorse() -> None:
    assert of({"step-1": 2, "step-6": 1, "step-7": 1, "step-4": 4}, VotingMethod.GRADIENTS).passed
    stopped = of({"step-1": 8, "step-8": 1}, VotingMethod.GRADIENTS).verdict
    assert (stopped.case, stopped.yes, stopped.objections) == (ResultReason.BLOCKED, 8, 1)
    assert not of({"step-1": 1, "step-5": 1}, VotingMethod.GRADIENTS).passed  # half is not more than half


def test_all_show_three_fingers() -> None:
    assert of({"fist-3": 5, "abstain": 5}, VotingMethod.FIST).passed
    assert not of({"abstain": 5}, VotingMethod.FIST).passed
    assert of({"fist-5": 9, "fist-2": 1}, VotingMethod.FIST).verdict.case is ResultReason.BLOCKED


def test_no_reply_counts_as_agreement() -> None:
    assert of({}, VotingMethod.LAZY).passed
    assert not of({"agree": 9, "object": 1}, VotingMethod.LAZY).passed
    assert of({"abstain": 3}, VotingMethod.CALL).passed
    assert of({"agree": 2}, VotingMethod.CALL, least=2).passed
    assert of({}, VotingMethod.CALL, least=2).passed
    assert not of({"agree": 1}, VotingMethod.CALL, threshold=Threshold.parse("1/3 of roll")).passed


def test_rough_consensus_is_never_counted_out() -> None:
    nearly = of({"live": 9, "object": 1}, VotingMethod.ROUGH)
    assert (nearly.passed, nearly.verdict.case) == (False, ResultReason.TO_DECLARE)


def test_a_hum_is_told_by_its_loudness_and_only_of_five() -> None:
    result = of({"#1=loud": 5}, VotingMethod.HUM, secret=True)
    assert (result.passed, result.overall.counts) == (False, (("#1", 3), ("#2", 1), ("#3", 1)))
    assert of({"#1=loud": 4}, VotingMethod.HUM, secret=True).overall.counts == ()


def test_scores() -> None:
    won = of({"#1=5|#2=4": 2, "#2=5": 1}, VotingMethod.SCORE)
    assert (won.winners, won.verdict.answers) == (("#2",), (("#2", 13), ("#1", 10), ("#3", 0)))
    tied = of({"#1=5|#2=4": 1, "#2=1": 1}, VotingMethod.SCORE).verdict
    assert (tied.case, tied.answers) == (ResultReason.TIE, (("#1", 5), ("#2", 5)))


def test_each_rule_has_its_own_winner() -> None:
    """One set of ballots: first choices elect by instant run-off, the pairwise winner by Schulze."""
    ballots = {"#1>#2>#3": 4, "#3>#2>#1": 3, "#2>#3>#1": 2}
    assert of(ballots, VotingMethod.RANKED).winners == ("#3",)
    assert of(ballots, VotingMethod.RANKED, counting=TallyMethod.SCHULZE).winners == ("#2",)
    assert of(ballots, VotingMethod.RANKED, counting=TallyMethod.SCOTTISH_STV, places=2).winners == (
        "#1",
        "#3",
    )


def test_a_tie_of_rankings_is_named_and_left_to_a_draw() -> None:
    tied = of({"#1": 2, "#2": 2}, VotingMethod.RANKED)
    assert (tied.passed, tied.winners) == (False, ())
    assert (tied.verdict.case, tied.verdict.answers) == (ResultReason.TIE, (("#1", None), ("#2", None)))


def test_debian_s_default_option_wins_where_the_quorum_is_missed() -> None:
    ten = roll(all=10)  # 3/2 of the root of 10 is 4.74, so that five are needed
    rules = PollRules(VotingMethod.RANKED, counting=TallyMethod.DEBIAN)
    enough = tally(rules, CITIES, ten, [BallotCount("all", "#1>#3", 5)])
    assert (enough.passed, enough.winners) == (True, ("#1",))
    short = tally(rules, CITIES, ten, [BallotCount("all", "#1>#3", 4)])
    assert (short.passed, short.winners) == (False, ("#3",))


@pytest.mark.parametrize("counting", list(TallyMethod))
def test_a_thousand_rankings_of_twelve_options_have_winners(counting: TallyMethod) -> None:
    options = tuple(f"Option {letter}" for letter in "ABCDEFGHIJKL")
    papers = []
    for voter in range(1000):
        drawn = hashlib.sha256(str(voter).encode()).digest()
        order = [number for _, number in sorted(zip(drawn, range(1, 13), strict=False))]
        ranked = order[: drawn[-1] % 12 + 1]
        papers.append(BallotCount("all", ">".join(f"#{number}" for number in ranked), 1))
    rules = PollRules(
        VotingMethod.RANKED, counting=counting, places=5 if counting is TallyMethod.SCOTTISH_STV else 1
    )
    result = tally(rules, options, roll(all=1000), papers)
    assert result.winners


# ---------------------------------------------------------------- houses

COUNCIL = (7, 13)
MOTIONS = {
    "default": ">1/2 each",
    "issue_report": ">1/4 each | >1/2 one",
    "initiate_pdp_in_scope": ">1/3 each | >2/3 one",
    "supermajority": ">=2/3 each | >=3/4 and >1/2",
}


def council(ways: str, yes: Sequence[int]) -> bool:
    houses = [
        ResultRow("", seats, seats, votes, counts=(("yes", votes),))
        for seats, votes in zip(COUNCIL, yes, strict=True)
    ]
    return not lacking(read_ways(ways), houses)


@pytest.mark.parametrize(
    ("ways", "least"),
    [
        (MOTIONS["default"], [(4, 7)]),
        (MOTIONS["issue_report"], [(2, 4), (4, 0), (0, 7)]),
        (MOTIONS["initiate_pdp_in_scope"], [(3, 5), (5, 0), (0, 9)]),
        (MOTIONS["supermajority"], [(5, 9), (6, 7), (4, 10)]),
    ],
)
def test_the_council_s_numbers(ways: str, least: list[tuple[int, int]]) -> None:
    """Published by the Council's own committee: exactly these, and one vote less never."""
    for cph, ncph in least:
        assert council(ways, (cph, ncph))
    everything = [(cph, ncph) for cph in range(8) for ncph in range(14)]
    met = {votes for votes in everything if council(ways, votes)}
    assert met == {
        votes for votes in everything if any(votes[0] >= one and votes[1] >= other for one, other in least)
    }


def test_the_published_table_agrees() -> None:
    table = {row["id"]: row for row in examples("gnso-council")["thresholds"]}
    assert council(MOTIONS["default"], (table["default"]["CPH"], table["default"]["NCPH"]))
    each = table["issue_report"]["each"]
    assert council(MOTIONS["issue_report"], (each["CPH"], each["NCPH"]))


def test_each_stakeholder_group_is_a_house_and_nobody_else_is() -> None:
    rules = PollRules(VotingMethod.HOUSES, houses=read_ways("2/3 each"))
    on = (*roll(north=6, south=9, empty=0), RollSize("", 3, 3))
    rows = [BallotCount("north", "yes", 4), BallotCount("south", "yes", 6)]
    assert tally(rules, (), on, [*rows, BallotCount("", "no", 3)]).passed
    short = tally(
        rules, (), on, [rows[0], BallotCount("south", "yes", 5), BallotCount("south", "abstain", 4)]
    )
    assert not short.passed  # an abstention is not in favour


@pytest.mark.parametrize(
    "typed", ["2/3 each | 3/4 and 1/2", ">1/3 each or >2/3 one", "1/2", "2/3 of voting each"]
)
def test_ways_are_written_as_they_are_read(typed: str) -> None:
    ways = read_ways(typed)
    assert read_ways(written_ways(ways)) == ways


@pytest.mark.parametrize("typed", ["", "each", "2/3 and", "3/2 each", "|"])
def test_what_is_no_way_is_refused(typed: str) -> None:
    with pytest.raises(ValueError):
        read_ways(typed)


def test_nothing_passes_without_houses() -> None:
    nobody = (RollSize("", 4, 4),)
    assert not tally(PollRules(VotingMethod.HOUSES), (), nobody, [BallotCount("", "yes", 4)]).passed
