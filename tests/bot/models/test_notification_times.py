"""The time of the daily notification, in the recipient's time zone and on their working days."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest

from bot.models.notifications import NotificationFrequency, NotificationSchedule

NAIROBI = NotificationSchedule("Africa/Nairobi")
PARIS = NotificationSchedule("Europe/Paris")


def at(day: int, hour: int, month: int = 12, minute: int = 0) -> datetime:
    return datetime(2026, month, day, hour, minute, tzinfo=UTC)


@pytest.mark.parametrize(
    ("schedule", "after", "expected"),
    [
        (NAIROBI, at(1, 5), at(1, 6)),
        (NAIROBI, at(1, 6), at(2, 6)),
        (NAIROBI, at(4, 7), at(7, 6)),  # Friday: the weekend is quiet
        (NotificationSchedule("Africa/Nairobi", NotificationFrequency.WEEKLY), at(1, 5), at(7, 6)),
        (
            NotificationSchedule("Africa/Nairobi", quiet=frozenset((4, 5))),
            at(3, 7),
            at(6, 6),
        ),  # they work on Sunday
        (NotificationSchedule("UTC", hour=18), at(1, 9), at(1, 18)),
        (
            NotificationSchedule("UTC", quiet=frozenset(range(7))),
            at(1, 9),
            at(7, 9),
        ),  # all quiet: Monday has one
        (PARIS, at(23, 12, 10), at(26, 8, 10)),  # clocks go back on 25 October: 9:00 is an hour later in UTC
        (PARIS, at(27, 12, 3), at(30, 7, 3)),  # and forward on 29 March
    ],
)
def test_the_next_message(schedule: NotificationSchedule, after: datetime, expected: datetime) -> None:
    assert schedule.next(after) == expected


def test_what_falls_on_a_quiet_day_stands_in_the_message_before() -> None:
    assert NAIROBI.get_last_by(at(6, 12).date()) == at(4, 6)
    assert NAIROBI.get_last_by(at(3, 2).date()) == at(3, 6), (
        "the message of the same day, also if it is still to come"
    )
