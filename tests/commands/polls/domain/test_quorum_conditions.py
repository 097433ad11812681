"""Quorums as numbers and shares, houses by name, and the stored rules of earlier releases."""

import pytest

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.poll_rules import PollRules, RollSize, StoredPollRules
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.results import BallotCount
from bot.domain.polls.verdict import ResultReason
from commands.polls.domain.counting.verdict import count_poll
from storage.db.base import PydanticJson


@pytest.mark.parametrize(
    ("text", "stored", "needed"),
    [
        ("10", "10", 10),
        (">10", "11", 11),
        ("at least 5 organisations", "5", 5),
        ("1", "1", 10),
        ("1 person", "1 person", 1),
        ("1/2", "1/2", 5),
        ("majority", ">1/2", 6),
        ("50% of roll", "1/2 of roll", 6),
        (">1/2 of roll", ">1/2 of roll", 7),
        (">1/2 of voting", ">1/2", 6),
        (">3/4 Yes or No", ">3/4 yes or no", 8),
        ("2/3 yes or no of roll", "2/3 of roll yes or no", 8),
    ],
)
def test_quorum_of_twelve_members_of_whom_two_are_away(text: str, stored: str, needed: int) -> None:
    quorum = Quorum.parse(text)
    assert (str(quorum), quorum.count_required_votes(12, 10)) == (stored, needed)
    assert Quorum.parse(stored) == quorum


@pytest.mark.parametrize("text", ["", ">1", "3/2", "yes or no", "most", "-3"])
def test_quorum_that_nobody_could_meet_or_read_is_refused(text: str) -> None:
    with pytest.raises(ValueError):
        Quorum.parse(text)


def test_released_rules_keep_their_text_and_count_abstentions() -> None:
    stored = '{"method":"vote","threshold":">1/2 of voting","quorum":"1/2","roll_quorum":">1/2 of voting"}'
    column = PydanticJson(StoredPollRules)
    rules = column.process_result_value(stored, None)
    assert column.serialize(rules) == stored
    roll = [RollSize("", 10, 10)]
    assert count_poll(rules, (), roll, [BallotCount("", "yes", 2), BallotCount("", "abstain", 4)]).has_passed
    assert count_poll(rules, (), roll, [BallotCount("", "yes", 5)]).verdict.reason is ResultReason.NO_QUORUM


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("issuers: 2/3, consumers: majority", ["issuers", "consumers"]),
        ("Law and Order: 66,7% and 3GPP, others: 1/2", ["Law and Order", "3GPP, others"]),
        ("Société civile:2/3 of roll", ["Société civile"]),
    ],
)
def test_names_of_houses_survive_being_stored(text: str, names: list[str]) -> None:
    houses = parse_house_thresholds(text)
    assert [house.name for house in houses.named] == names
    assert parse_house_thresholds(str(houses)) == houses


@pytest.mark.parametrize(
    ("consumers", "failing"), [({"yes": 1}, ()), ({"abstain": 2}, ("Consumers",)), ({}, ("Consumers",))]
)
def test_named_house_needs_a_yes_and_other_voters_count_only_towards_the_quorum(
    consumers: dict[str, int], failing: tuple[str, ...]
) -> None:
    rules = PollRules.from_json({"method": "vote", "houses": "issuers: 2/3, consumers: majority", "quorum": "9"})
    roll = [RollSize("Issuers", 3, 3), RollSize("Consumers", 2, 2), RollSize("Auditors", 9, 9)]
    votes = [BallotCount("Consumers", choice, count) for choice, count in consumers.items()]
    result = count_poll(rules, (), roll, [BallotCount("Issuers", "yes", 2), BallotCount("Auditors", "no", 9), *votes])
    assert (result.has_passed, result.verdict.failing_group_names) == (not failing, failing)
