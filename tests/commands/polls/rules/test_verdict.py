"""The one reason that a card gives: each row of the surface book, section 4.3."""

from __future__ import annotations

from fractions import Fraction

import pytest

from commands.polls.rules.counting import tally
from commands.polls.rules.houses import read_ways
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.results import BallotCount, Objections
from commands.polls.rules.thresholds import MAJORITY, Threshold
from commands.polls.rules.verdict import ResultReason, Verdict
from tests.support.poll_cases import counts, roll

CITIES = ("Nairobi", "Geneva", "Lima")
HALF = Fraction(1, 2)
TWO_THIRDS = Threshold(Fraction(2, 3), strict=False)
GROUPS = roll(government=4, civil=4, private=4)


def said(rules: PollRules, *ballots: BallotCount, objections: Objections | None = None) -> Verdict:
    """The verdict on these ballots of three stakeholder groups with four people each."""
    return tally(rules, CITIES if rules.method.has_options else (), GROUPS, ballots, objections).verdict


def test_nobody_voted() -> None:
    assert said(PollRules(VotingMethod.VOTE, quorum=HALF)).case is ResultReason.NOBODY_VOTED


def test_too_few_voted() -> None:
    found = said(PollRules(VotingMethod.VOTE, quorum=HALF), *counts(civil={"yes": 2}))
    assert (found.case, found.voted, found.seats, found.needed) == (ResultReason.QUORUM, 2, 12, 6)


def test_too_few_of_a_stakeholder_group_voted() -> None:
    found = said(
        PollRules(VotingMethod.VOTE, group_quorum=HALF), *counts(civil={"yes": 2}, government={"yes": 2})
    )
    assert (found.case, found.groups) == (ResultReason.GROUP_QUORUM, ("private",))


def test_too_few_stakeholder_groups_voted() -> None:
    found = said(PollRules(VotingMethod.VOTE, groups=3), *counts(civil={"yes": 2}, government={"yes": 1}))
    assert (found.case, found.voted_groups, found.needed) == (ResultReason.TOO_FEW_GROUPS, 2, 3)


def test_an_objection_is_open() -> None:
    found = said(
        PollRules(VotingMethod.CONSENT), *counts(civil={"agree": 3, "object": 1}), objections=Objections(1)
    )
    assert (found.case, found.yes, found.objections) == (ResultReason.OBJECTED, 3, 1)


def test_a_stakeholder_group_is_against_it() -> None:
    votes = counts(civil={"yes": 1, "no": 2}, government={"yes": 4}, private={"abstain": 1})
    found = said(PollRules(VotingMethod.VOTE, group_threshold=MAJORITY), *votes)
    assert (found.case, found.yes, found.no, found.abstained) == (ResultReason.GROUPS_AGAINST, 5, 2, 1)
    assert (found.groups, found.missed, found.asked) == (("civil",), 1, 2)


def test_a_higher_threshold_is_missed() -> None:
    found = said(
        PollRules(VotingMethod.VOTE, TWO_THIRDS),
        *counts(civil={"yes": 4}, private={"yes": 3}, government={"no": 4}),
    )
    assert (found.case, found.yes, found.no, found.needed) == (ResultReason.THRESHOLD, 7, 4, 8)


def test_there_is_no_majority() -> None:
    found = said(PollRules(VotingMethod.VOTE), *counts(civil={"yes": 4}, government={"no": 4}))
    assert (found.case, found.yes, found.no) == (ResultReason.MINORITY, 4, 4)


def test_it_passed() -> None:
    found = said(
        PollRules(VotingMethod.VOTE), *counts(civil={"yes": 4, "no": 0}, government={"no": 2, "abstain": 1})
    )
    assert (found.case, found.yes, found.no, found.abstained) == (ResultReason.PASSED, 4, 2, 1)


@pytest.mark.parametrize("method", [VotingMethod.CONSENT, VotingMethod.CALL])
def test_nobody_objects_any_more(method: VotingMethod) -> None:
    found = said(PollRules(method), *counts(civil={"agree": 3}), objections=Objections(0, settled=1))
    assert (found.case, found.yes, found.settled) == (ResultReason.AGREED, 3, 1)


def test_a_call_that_nobody_answers_passes() -> None:
    found = said(PollRules(VotingMethod.CALL))
    assert (found.case, found.yes) == (ResultReason.AGREED, 0)


def test_an_answer_wins() -> None:
    found = said(
        PollRules(VotingMethod.CHOICE), *counts(civil={"#2": 3, "#3": 1}, private={"#1": 2, "abstain": 1})
    )
    assert (found.case, found.answers) == (ResultReason.MOST_VOTES, (("#2", 3), ("#1", 2), ("#3", 1)))


def test_a_tie() -> None:
    found = said(PollRules(VotingMethod.CHOICE), *counts(civil={"#2": 2, "#3": 1}, private={"#1": 2}))
    assert (found.case, found.answers) == (ResultReason.TIE, (("#1", 2), ("#2", 2)))


def test_a_ranking_gives_the_order() -> None:
    found = said(
        PollRules(VotingMethod.RANKED), *counts(civil={"#2>#3": 3, "#3>#1": 1}, private={"#1>#3": 2})
    )
    assert (found.case, found.answers) == (ResultReason.RANKED, (("#2", None), ("#1", None), ("#3", None)))
    assert found.winners == 1


def test_points() -> None:
    found = said(PollRules(VotingMethod.SCORE), *counts(civil={"#1=5|#3=1": 2, "#2=4": 1}))
    assert (found.case, found.answers) == (ResultReason.MOST_POINTS, (("#1", 10), ("#2", 4), ("#3", 2)))


def test_an_outcome_is_left_to_a_person() -> None:
    found = said(PollRules(VotingMethod.ROUGH), *counts(civil={"live": 3, "object": 1}))
    assert found.case is ResultReason.TO_DECLARE


def test_no_support_from_the_whole_roll_is_a_threshold() -> None:
    everybody = PollRules(VotingMethod.VOTE, Threshold.parse(">1/2 of roll"))
    found = tally(everybody, (), [RollSize("", 12, 12)], [BallotCount("", "yes", 5)]).verdict
    assert (found.case, found.needed) == (ResultReason.THRESHOLD, 7)


def test_a_house_with_too_few_is_named() -> None:
    rules = PollRules(VotingMethod.HOUSES, houses=read_ways(">1/3 each | >2/3 one"))
    found = said(rules, *counts(government={"yes": 2}, civil={"no": 4}, private={"yes": 2}))
    assert (found.case, found.groups, found.asked) == (ResultReason.GROUPS_AGAINST, ("civil",), 3)
