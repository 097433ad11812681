"""The time of the daily notification, in the recipient's time zone and on their working days."""

from datetime import UTC, datetime

import pytest

from bot.domain.notifications import NotificationFrequency, NotificationSchedule

NAIROBI = NotificationSchedule("Africa/Nairobi")
PARIS = NotificationSchedule("Europe/Paris")


def make_time(day: int, hour: int, month: int = 12) -> datetime:
    return datetime(2026, month, day, hour, tzinfo=UTC)


@pytest.mark.parametrize(
    ("schedule", "after", "expected"),
    [
        (NAIROBI, make_time(1, 5), make_time(1, 6)),
        (NAIROBI, make_time(1, 6), make_time(2, 6)),
        (NAIROBI, make_time(4, 7), make_time(7, 6)),  # Friday: the weekend is quiet
        (
            NotificationSchedule("Africa/Nairobi", NotificationFrequency.WEEKLY),
            make_time(1, 5),
            make_time(7, 6),
        ),
        (
            NotificationSchedule("Africa/Nairobi", quiet_weekdays=frozenset((4, 5))),
            make_time(3, 7),
            make_time(6, 6),
        ),  # they work on Sunday
        (NotificationSchedule("UTC", hour=18), make_time(1, 9), make_time(1, 18)),
        (
            NotificationSchedule("UTC", quiet_weekdays=frozenset(range(7))),
            make_time(1, 9),
            make_time(7, 9),
        ),  # all quiet: Monday has one
        (
            PARIS,
            make_time(23, 12, 10),
            make_time(26, 8, 10),
        ),  # clocks go back on 25 October: 9:00 is an hour later in UTC
        (PARIS, make_time(27, 12, 3), make_time(30, 7, 3)),  # and forward on 29 March
    ],
)
def test_next_send_time_follows_the_schedule(
    schedule: NotificationSchedule, after: datetime, expected: datetime
) -> None:
    assert schedule.get_next_send_time(after) == expected


def test_item_due_on_a_quiet_day_is_sent_on_the_previous_working_day() -> None:
    assert NAIROBI.get_last_send_time_on_or_before(make_time(6, 12).date()) == make_time(4, 6)
    assert NAIROBI.get_last_send_time_on_or_before(make_time(3, 2).date()) == make_time(3, 6), (
        "the message of the same day, also if it is still to come"
    )
