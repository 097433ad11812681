"""The boundaries of what a new poll may ask for."""

from datetime import UTC, datetime, timedelta

import pytest

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, TallyMethod
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.thresholds import InvalidFractionError
from bot.errors import CommandError
from commands.polls.services.editing.option_changes import check_options
from commands.polls.services.opening.method_options import require_attainable_rules, require_available_voters
from commands.polls.services.opening.validation import check_schedule

NOW = datetime(2026, 12, 1, tzinfo=UTC)
MAX_SECONDS = 400 * 24 * 3600


@pytest.mark.parametrize(
    ("opens", "closes", "expected"),
    [
        (0, 60, None),
        (MAX_SECONDS, 2 * MAX_SECONDS, None),
        (-1, 60, "in the past"),
        (0, 0, "in the past"),
        (60, 60, "before it opens"),
        (0, 59, "at least one minute"),
        (0, MAX_SECONDS + 1, "stay open for at most"),
        (MAX_SECONDS + 1, 2 * MAX_SECONDS, "days ahead"),
    ],
)
def test_dates_are_checked_to_the_second(opens: int, closes: int, expected: str | None) -> None:
    errors = list(check_schedule(NOW, NOW + timedelta(seconds=opens), NOW + timedelta(seconds=closes)))
    if expected is None:
        assert errors == []
    else:
        (error,) = errors
        assert expected in repr(error.text)


def test_quorum_can_be_all_available_voters() -> None:
    require_available_voters(Quorum(number=4), PollRules(VotingMethod.VOTE), RollSize("", 5, 4))
    with pytest.raises(CommandError):
        require_available_voters(Quorum(number=5), PollRules(VotingMethod.VOTE), RollSize("", 5, 4))


@pytest.mark.parametrize(
    ("rules", "minimum"),
    [
        (PollRules(VotingMethod.VOTE, house_thresholds=parse_house_thresholds(">1/2 each")), 2),
        (PollRules(VotingMethod.VOTE, min_votes_in_favor=3), 3),
        (PollRules(VotingMethod.VOTE, quorums=(Quorum(number=3),)), 3),
    ],
)
def test_rules_need_a_minimum_of_voters(rules: PollRules, minimum: int) -> None:
    roll = [RollSize("empty", 0, 0), *(RollSize(str(number), 1, 1) for number in range(minimum))]
    require_attainable_rules(rules, roll)
    with pytest.raises(CommandError):
        require_attainable_rules(rules, roll[:-1])


@pytest.mark.parametrize(
    "rules",
    [
        PollRules(VotingMethod.APPROVAL, max_choices=3),
        PollRules(VotingMethod.RANKED, tally_method=TallyMethod.SCHULZE, seat_count=2),
    ],
)
def test_rules_need_a_minimum_of_options(rules: PollRules) -> None:
    assert not list(check_options(rules, ("Green", "Black", "White"), field="options"))
    assert list(check_options(rules, ("Green", "Black"), field="options"))


def test_houses_have_one_to_eight_alternative_thresholds() -> None:
    assert len(parse_house_thresholds("2/3|" * 8).alternatives) == 8
    for count in (0, 9):
        with pytest.raises(InvalidFractionError):
            parse_house_thresholds("2/3|" * count)
