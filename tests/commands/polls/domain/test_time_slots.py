"""Selection of a meeting time that shares night-time hours fairly between regions."""

from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import BallotCount, PollResult
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.time_slots import AvailabilityResponse, is_night_time, suggest_meeting_time
from tests.support.samples.poll_cases import make_roll

SLOTS = ("2027-03-03T06:00Z", "2027-03-03T14:00Z", "2027-03-03T22:00Z")


def to_local_time(instant: datetime, timezone: str) -> datetime:
    return instant.astimezone(ZoneInfo(timezone))


def count_responses(responses: list[AvailabilityResponse]) -> PollResult:
    rows = [BallotCount("all", response.choice, 1) for response in responses]
    result = count_poll(PollRules(VotingMethod.AVAILABILITY), SLOTS, make_roll(all=20), rows)
    return suggest_meeting_time(result, SLOTS, responses, to_local_time)


def get_suggested_slot(outcome: PollResult) -> str:
    """Return the key of the suggested slot, or "" if there is none."""
    return outcome.verdict.option_totals[0][0] if outcome.verdict.option_totals else ""


@pytest.mark.parametrize(
    ("hour", "minute", "is_night"),
    [(21, 59, False), (22, 0, True), (0, 0, True), (6, 59, True), (7, 0, False), (12, 0, False)],
)
def test_night_is_from_22_to_7(hour: int, minute: int, is_night: bool) -> None:
    assert is_night_time(datetime(2027, 3, 3, hour, minute, tzinfo=UTC)) is is_night


def test_suggestion_minimizes_burden_on_worst_affected_region() -> None:
    """06:00 UTC is at night for all of one region, 14:00 for a third of another, and 22:00 for half of all voters."""
    all_slots = "#1=yes|#2=yes|#3=yes"
    responses = [
        AvailabilityResponse("GRULAC", "America/Sao_Paulo", all_slots),
        AvailabilityResponse("GRULAC", "America/Montevideo", all_slots),
        AvailabilityResponse("Africa", "Africa/Nairobi", all_slots),
        AvailabilityResponse("Asia-Pacific", "Asia/Tokyo", all_slots),
        AvailabilityResponse("Asia-Pacific", "Asia/Kolkata", all_slots),
        AvailabilityResponse("Asia-Pacific", "Asia/Kolkata", all_slots),
    ]
    outcome = count_responses(responses)
    assert get_suggested_slot(outcome) == "#2"
    assert [slot.night_time_count for slot in outcome.slot_availabilities] == [2, 1, 3]


def test_slot_that_most_cannot_attend_is_not_suggested() -> None:
    responses = [AvailabilityResponse("Africa", "Africa/Nairobi", "#3=yes") for _ in range(3)]
    outcome = count_responses([*responses, AvailabilityResponse("WEOG", "Europe/Paris", "#2=yes")])
    assert get_suggested_slot(outcome) == "#3"  # 01:00 in Nairobi, but they can attend.


def test_slot_with_more_attendees_is_preferred() -> None:
    responses = [
        AvailabilityResponse("WEOG", "Africa/Accra", "#1=maybe|#2=yes"),
        AvailabilityResponse("WEOG", "Africa/Accra", "#2=maybe"),
    ]
    outcome = count_responses(responses)
    assert [(slot.yes_count, slot.maybe_count) for slot in outcome.slot_availabilities] == [
        (0, 1),
        (1, 1),
        (0, 0),
    ]
    assert get_suggested_slot(outcome) == "#2"


def test_no_suggestion_without_responses() -> None:
    result = count_poll(PollRules(VotingMethod.AVAILABILITY), SLOTS, make_roll(all=3), [])
    assert suggest_meeting_time(result, SLOTS, [], to_local_time) == result


response_strategy = st.builds(
    AvailabilityResponse,
    st.sampled_from(["Africa", "WEOG", ""]),
    st.sampled_from(["Africa/Nairobi", "Europe/Paris", "Asia/Tokyo", "America/Lima"]),
    st.sampled_from(["none", "#1=yes", "#1=yes|#2=maybe", "#2=yes|#3=yes", "#3=maybe"]),
)


@given(st.lists(response_strategy, min_size=1, max_size=12), st.data())
def test_suggestion_is_independent_of_response_order(
    responses: list[AvailabilityResponse], data: st.DataObject
) -> None:
    assert count_responses(data.draw(st.permutations(responses))) == count_responses(responses)


def test_slot_that_nobody_can_attend_is_not_suggested() -> None:
    responses = [
        AvailabilityResponse("WEOG", "Europe/Paris", "none"),
        AvailabilityResponse("African", "Africa/Nairobi", "none"),
    ]
    assert get_suggested_slot(count_responses(responses)) == ""
    assert (
        get_suggested_slot(count_responses([*responses, AvailabilityResponse("WEOG", "Europe/Paris", "#2=maybe")]))
        == "#2"
    )
