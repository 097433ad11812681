"""The decision quorum, its waiting period, and closing early once the result is certain."""

from datetime import UTC, datetime, timedelta
from fractions import Fraction
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.charter_values import QuorumRule, parse_quorum_rule
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.thresholds import MAJORITY, Threshold
from bot.domain.polls.verdict import ResultReason
from commands.governance.charters.selectors import load_presets
from commands.polls.domain.counting.certainty import is_result_certain
from commands.polls.domain.counting.quorum import (
    NO_QUORUM_EXCLUSIONS,
    QuorumExclusions,
    calculate_effective_quorum,
    with_decision_quorum,
)
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.periods import WorkingCalendar
from tests.support.samples.poll_cases import make_counts, make_roll

DEFAULT_RULE = parse_quorum_rule("1/2, or the usual number after 3 days")
THREE_DAYS = timedelta(days=3)


def calculate_quorums(rule: QuorumRule, voters: int, method: VotingMethod) -> tuple[int, int]:
    """Return the decision quorum of a short poll and of a long one."""
    rules = with_decision_quorum(PollRules(method), rule, voters)
    return rules.decision_quorum, rules.lowest_decision_quorum


@pytest.mark.parametrize(
    ("voters", "initial", "reduced"),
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
def test_default_quorum_depends_on_group_size(voters: int, initial: int, reduced: int) -> None:
    assert calculate_quorums(DEFAULT_RULE, voters, VotingMethod.VOTE) == (initial, reduced)


def test_reduced_consent_quorum_is_one_in_small_group() -> None:
    for method in (VotingMethod.CONSENSUS_CALL, VotingMethod.CONSENT):
        assert calculate_quorums(DEFAULT_RULE, 12, method) == (6, 1)
        assert calculate_quorums(DEFAULT_RULE, 55, method) == (28, 11)


@pytest.mark.parametrize(
    ("text", "voters", "initial", "reduced"),
    [
        ("1/2", 55, 28, 28),
        ("1/2, or 3 after 3 days", 5_000, 2_500, 3),
        ("1/2, or 40 after 3 days", 55, 40, 40),
        ("1/2, or 40 after 3 days", 10, 10, 10),
    ],
)
def test_custom_quorum_overrides_default(text: str, voters: int, initial: int, reduced: int) -> None:
    assert str(parse_quorum_rule(text)) == text
    for method in (VotingMethod.VOTE, VotingMethod.CONSENT):
        assert calculate_quorums(parse_quorum_rule(text), voters, method) == (initial, reduced)


@pytest.mark.parametrize(
    ("quorum", "seats", "exclusions", "expected"),
    [
        (0, 12, QuorumExclusions(proposer_vote_count=1), 0),  # There is no decision quorum.
        (3, 12, QuorumExclusions(proposer_vote_count=1), 3),
        (1, 12, QuorumExclusions(), 1),
        (1, 12, QuorumExclusions(proposer_vote_count=1), 2),  # The proposer cannot decide alone...
        (1, 1, QuorumExclusions(proposer_vote_count=1), 1),  # ...unless they are the only voter.
        (6, 13, QuorumExclusions(excluded_vote_count=1), 7),  # A new member cannot make up the quorum.
        (
            1,
            2,
            QuorumExclusions(excluded_vote_count=1, proposer_vote_count=1),
            2,
        ),  # The whole roll always suffices.
    ],
)
def test_excluded_votes_raise_effective_quorum(
    quorum: int, seats: int, exclusions: QuorumExclusions, expected: int
) -> None:
    assert calculate_effective_quorum(quorum, seats, exclusions) == expected


@pytest.mark.parametrize(
    ("start", "timezone", "end"),
    [
        ("2026-12-04 17:00", "Africa/Nairobi", "2026-12-09 17:00"),  # From Friday to Wednesday.
        ("2026-12-07 09:00", "Africa/Nairobi", "2026-12-10 09:00"),
        ("2026-12-05 12:00", "Africa/Nairobi", "2026-12-10 00:00"),  # The weekend is skipped.
        ("2026-12-07 09:00", "+05:30", "2026-12-10 09:00"),
    ],
)
def test_waiting_period_skips_weekend(start: str, timezone: str, end: str) -> None:
    offset = {"Africa/Nairobi": 3, "+05:30": 5.5}[timezone]
    begins, ends = (datetime.fromisoformat(value).replace(tzinfo=UTC) for value in (start, end))
    shift = timedelta(hours=offset)
    assert WorkingCalendar(timezone).add(begins - shift, THREE_DAYS) == ends - shift


def test_weekend_days_depend_on_country() -> None:
    thursday = datetime(2026, 12, 3, 9, tzinfo=UTC)
    assert WorkingCalendar("Africa/Cairo").add(thursday, THREE_DAYS) == thursday + timedelta(days=5)
    assert WorkingCalendar("Africa/Nairobi").add(thursday, THREE_DAYS) == thursday + timedelta(days=5)
    friday = thursday + timedelta(days=1)
    assert WorkingCalendar("Africa/Cairo").add(friday, THREE_DAYS) == datetime(2026, 12, 8, 22, tzinfo=UTC)


@given(st.integers(0, 365 * 24 * 60), st.integers(1, 10))
def test_waiting_period_is_never_shortened_and_ends_on_working_day(minutes: int, days: int) -> None:
    start = datetime(2026, 1, 1, tzinfo=UTC) + timedelta(minutes=minutes)
    end = WorkingCalendar("America/New_York").add(start, timedelta(days=days))
    assert end - start >= timedelta(days=days, hours=-1)  # Daylight saving time.
    assert (end - timedelta(seconds=1)).astimezone(ZoneInfo("America/New_York")).weekday() < 5


def test_result_below_decision_quorum_is_non_binding() -> None:
    voter_roll, rules = make_roll(all=12), PollRules(VotingMethod.VOTE, decision_quorum=3)
    two = count_poll(rules, (), voter_roll, make_counts(all={"yes": 2}))
    assert (two.has_passed, two.is_below_decision_quorum, two.verdict.reason) == (
        False,
        True,
        ResultReason.PASSED,
    )
    three = count_poll(rules, (), voter_roll, make_counts(all={"yes": 2, "no": 1}))
    assert (three.has_passed, three.is_below_decision_quorum) == (True, False)


def test_silence_does_not_meet_decision_quorum() -> None:
    assert (
        count_poll(PollRules(VotingMethod.CONSENSUS_CALL, decision_quorum=1), (), make_roll(all=5), []).verdict.reason
        is ResultReason.NOBODY_VOTED
    )


@pytest.mark.parametrize("preset", load_presets())
def test_no_preset_lets_one_voter_decide_immediately(preset: str) -> None:
    """Every binding preset requires a number of votes or a minimum voting period."""
    terms = load_presets()[preset].default_poll_policy
    is_of_roll = terms.threshold.endswith("of roll") or terms.roll_quorum
    if terms.binding is not False:
        assert terms.decision_quorum or terms.min_duration or (terms.min_votes_for or 0) >= 3 or is_of_roll, preset


# Closing early


@pytest.mark.parametrize(
    ("rules", "ballots", "certain"),
    [
        (PollRules(VotingMethod.VOTE, decision_quorum=3), {"yes": 7}, True),
        (PollRules(VotingMethod.VOTE, decision_quorum=3), {"no": 6}, True),  # A tie does not pass.
        (PollRules(VotingMethod.VOTE, decision_quorum=3), {"yes": 6}, False),
        (PollRules(VotingMethod.VOTE, Threshold.parse("2/3"), decision_quorum=3), {"yes": 7}, False),
        (
            PollRules(VotingMethod.VOTE, quorums=(Quorum(Fraction(2, 3)),)),
            {"yes": 7},
            False,
        ),  # The poll is not yet quorate.
        (PollRules(VotingMethod.CHOICE, decision_quorum=3), {"#1": 7}, True),
        (PollRules(VotingMethod.CHOICE, decision_quorum=3), {"#1": 5, "#2": 3}, False),
        (
            PollRules(VotingMethod.CONSENSUS_CALL, decision_quorum=1),
            {"agree": 11},
            False,
        ),  # Anyone can still object.
        (PollRules(VotingMethod.VOTE, is_secret=True), {"yes": 7}, False),
    ],
)
def test_result_is_certain_if_remaining_votes_cannot_change_it(
    rules: PollRules, ballots: dict[str, int], certain: bool
) -> None:
    actual = is_result_certain(
        rules, ("Geneva", "Nairobi"), make_roll(all=12), make_counts(all=ballots), NO_QUORUM_EXCLUSIONS
    )
    assert actual is certain


def test_result_is_uncertain_while_a_stakeholder_group_can_block() -> None:
    balanced, groups = PollRules(VotingMethod.VOTE, stakeholder_threshold=MAJORITY), make_roll(a=8, b=2)
    assert not is_result_certain(balanced, (), groups, make_counts(a={"yes": 8}), NO_QUORUM_EXCLUSIONS)
    assert is_result_certain(balanced, (), groups, make_counts(a={"yes": 8}, b={"yes": 2}), NO_QUORUM_EXCLUSIONS)
