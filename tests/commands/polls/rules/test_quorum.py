"""How many votes decide: half of the group at once, or few after three working days."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from fractions import Fraction
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.models.charter_values import read_turnout
from commands.governance.charters.lookup import presets
from commands.polls.rules.counting import tally
from commands.polls.rules.early_close import is_certain
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.quorum import NONE_APART, Apart, after_workdays, needed, votes_that_decide
from commands.polls.rules.thresholds import MAJORITY, Threshold
from commands.polls.rules.verdict import ResultReason
from tests.support.poll_cases import counts, roll
from tests.support.table_cases import each_row

OURS = read_turnout("1/2, or the usual number after 3 days")
THREE_DAYS = timedelta(days=3)


@pytest.mark.parametrize(
    ("people", "at_once", "later"),
    [
        (1, 1, 1),
        (2, 1, 1),
        (3, 2, 2),
        (4, 2, 2),
        (5, 3, 3),
        (6, 3, 3),
        (8, 4, 3),
        (12, 6, 3),
        (13, 7, 4),
        (36, 18, 9),
        (37, 19, 9),
        (55, 28, 11),
        (100, 50, 15),
        (5_000, 2_500, 106),
    ],
)
def test_how_many_must_vote(people: int, at_once: int, later: int) -> None:
    found = needed(OURS, people, VotingMethod.VOTE)
    assert (found.at_once, found.later) == (at_once, later)


def test_by_consent_one_person_is_enough_later_in_a_small_group() -> None:
    assert needed(OURS, 12, VotingMethod.CALL).later == needed(OURS, 12, VotingMethod.CONSENT).later == 1
    assert needed(OURS, 55, VotingMethod.CALL).later == needed(OURS, 55, VotingMethod.CONSENT).later == 11


@pytest.mark.parametrize(
    ("written", "people", "at_once", "later"),
    [
        ("1/2", 55, 28, 28),
        ("1/2, or 3 after 3 days", 5_000, 2_500, 3),
        ("1/2, or 40 after 3 days", 55, 40, 40),
        ("1/2, or 40 after 3 days", 10, 10, 10),
    ],
)
def test_a_number_that_the_group_chose_holds(written: str, people: int, at_once: int, later: int) -> None:
    assert str(read_turnout(written)) == written
    for method in (VotingMethod.VOTE, VotingMethod.CONSENT):
        found = needed(read_turnout(written), people, method)
        assert (found.at_once, found.later) == (at_once, later)


@pytest.mark.parametrize(
    ("turnout", "seats", "apart", "decide"),
    [
        (0, 12, Apart(asker=True), 0),  # Nothing is asked.
        (3, 12, Apart(asker=True), 3),
        (1, 12, Apart(), 1),
        (1, 12, Apart(asker=True), 2),  # Nobody decides alone...
        (1, 1, Apart(asker=True), 1),  # ...unless there is nobody else.
        (6, 13, Apart(others=1), 7),  # A new member does not help to reach the number.
        (1, 2, Apart(others=1, asker=True), 2),  # If everybody votes, that is always enough.
    ],
)
def test_some_votes_do_not_help_to_reach_the_number(
    turnout: int, seats: int, apart: Apart, decide: int
) -> None:
    assert votes_that_decide(turnout, seats, apart) == decide


@pytest.mark.parametrize(
    ("start", "zone", "end"),
    [
        ("2026-12-04 17:00", "Africa/Nairobi", "2026-12-09 17:00"),  # From Friday to Wednesday.
        ("2026-12-07 09:00", "Africa/Nairobi", "2026-12-10 09:00"),
        ("2026-12-05 12:00", "Africa/Nairobi", "2026-12-10 00:00"),  # Saturday and Sunday are left out.
        ("2026-12-07 09:00", "+05:30", "2026-12-10 09:00"),
    ],
)
def test_three_days_are_counted_without_the_weekend(start: str, zone: str, end: str) -> None:
    offset = {"Africa/Nairobi": 3, "+05:30": 5.5}[zone]
    begins, ends = (datetime.fromisoformat(each).replace(tzinfo=UTC) for each in (start, end))
    shift = timedelta(hours=offset)
    assert after_workdays(begins - shift, THREE_DAYS, zone) == ends - shift


def test_the_weekend_is_that_of_the_country() -> None:
    thursday = datetime(2026, 12, 3, 9, tzinfo=UTC)
    assert after_workdays(thursday, THREE_DAYS, "Africa/Cairo") == thursday + timedelta(days=5)
    assert after_workdays(thursday, THREE_DAYS, "Africa/Nairobi") == thursday + timedelta(days=5)
    friday = thursday + timedelta(days=1)
    assert after_workdays(friday, THREE_DAYS, "Africa/Cairo") == datetime(2026, 12, 8, 22, tzinfo=UTC)


@given(st.integers(0, 365 * 24 * 60), st.integers(1, 10))
def test_so_much_time_is_never_less_and_ends_on_a_working_day(minutes: int, days: int) -> None:
    start = datetime(2026, 1, 1, tzinfo=UTC) + timedelta(minutes=minutes)
    end = after_workdays(start, timedelta(days=days), "America/New_York")
    assert end - start >= timedelta(days=days, hours=-1)  # Clocks change.
    assert (end - timedelta(seconds=1)).astimezone(ZoneInfo("America/New_York")).weekday() < 5


def test_few_votes_are_advice() -> None:
    everybody, rules = roll(all=12), PollRules(VotingMethod.VOTE, turnout=3)
    two = tally(rules, (), everybody, counts(all={"yes": 2}))
    assert (two.passed, two.too_few_decide, two.verdict.case) == (False, True, ResultReason.PASSED)
    three = tally(rules, (), everybody, counts(all={"yes": 2, "no": 1}))
    assert (three.passed, three.too_few_decide) == (True, False)


def test_few_secret_votes_are_not_even_advice() -> None:
    """They would tell who voted what."""
    result = tally(
        PollRules(VotingMethod.VOTE, turnout=6, secret=True), (), roll(a=8, b=4), counts(a={"yes": 4})
    )
    assert (result.verdict.case, result.verdict.needed, result.verdict.yes) == (ResultReason.WITHHELD, 6, 0)
    assert result.overall.counts == ()
    assert result.merged is None


def test_silence_decides_nothing_where_votes_are_needed() -> None:
    assert (
        tally(PollRules(VotingMethod.CALL, turnout=1), (), roll(all=5), []).verdict.case
        is ResultReason.NOBODY_VOTED
    )


@each_row("preset", presets())
def test_no_rules_let_one_person_decide_at_once(preset: str) -> None:
    """Each set that binds asks for votes or for time, or leaves the outcome to a person."""
    terms = presets()[preset].terms
    of_all = terms.threshold.endswith("of roll") or terms.roll_quorum
    if terms.binding is not False:
        assert terms.turnout or terms.minimum or (terms.least or 0) >= 3 or of_all, preset


# When the missing votes change nothing


@pytest.mark.parametrize(
    ("rules", "ballots", "certain"),
    [
        (PollRules(VotingMethod.VOTE, turnout=3), {"yes": 7}, True),
        (PollRules(VotingMethod.VOTE, turnout=3), {"no": 6}, True),  # A tie does not pass.
        (PollRules(VotingMethod.VOTE, turnout=3), {"yes": 6}, False),
        (PollRules(VotingMethod.VOTE, Threshold.parse("2/3"), turnout=3), {"yes": 7}, False),
        (
            PollRules(VotingMethod.VOTE, quorum=Fraction(2, 3)),
            {"yes": 7},
            False,
        ),  # So far there is no result.
        (PollRules(VotingMethod.CHOICE, turnout=3), {"#1": 7}, True),
        (PollRules(VotingMethod.CHOICE, turnout=3), {"#1": 5, "#2": 3}, False),
        (PollRules(VotingMethod.CALL, turnout=1), {"agree": 11}, False),  # An objection can always come.
        (PollRules(VotingMethod.VOTE, secret=True), {"yes": 7}, False),
    ],
)
def test_when_the_result_is_certain(rules: PollRules, ballots: dict[str, int], certain: bool) -> None:
    found = is_certain(rules, ("Geneva", "Nairobi"), roll(all=12), counts(all=ballots), NONE_APART)
    assert found is certain


def test_a_silent_stakeholder_group_can_still_stop_it() -> None:
    balanced, groups = PollRules(VotingMethod.VOTE, group_threshold=MAJORITY), roll(a=8, b=2)
    assert not is_certain(balanced, (), groups, counts(a={"yes": 8}), NONE_APART)
    assert is_certain(balanced, (), groups, counts(a={"yes": 8}, b={"yes": 2}), NONE_APART)
