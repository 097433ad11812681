"""The rule by which delegates share their organisation's votes."""

import pytest

from bot.domain.polls.seats import Seating, SeatRule


@pytest.mark.parametrize(("cap", "seats", "spare"), [(0, 6, 0), (1, 3, 2), (2, 5, 1)])
def test_delegates_share_as_many_votes_as_the_cap_allows(cap, seats, spare) -> None:
    rule = SeatRule(cap)
    assert (rule.count_seats([3, 2, 1, 0]), rule.count_spare(3)) == (seats, spare)
    assert [rule.is_filled_by(count) for count in range(4)] == [0 < cap <= count for count in range(4)]


def test_colleagues_hold_one_seat_and_a_later_voter_another() -> None:
    seating = Seating(1, ((1, 2), (3,), (4,)), 0)
    assert (seating.seat_count, seating.count_held({1, 2}), seating.count_held({1, 2, 3, 9})) == (3, 1, 3)
