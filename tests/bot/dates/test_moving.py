"""A series follows one of its dates to another day and hour."""

from datetime import UTC, date, datetime

import pytest

from bot.dates.moving import move_series
from bot.dates.recurrence import parse_recurrence
from bot.dates.series import Series


@pytest.mark.parametrize(
    ("rule", "day", "following"),
    [
        ("every monday", 7, "14 Dec"),
        ("every 2 weeks on monday", 11, "25 Dec"),
        ("every first monday of the month", 9, "13 Jan"),
        ("every first monday of the month", 30, "27 Jan"),
        ("every month on the 7th", 3, "03 Jan"),
        ("every weekday", 11, "14 Dec"),
        ("every weekday", 12, None),
        ("every 3 hours", 8, None),
    ],
)
def test_later_dates_follow_at_the_same_interval(rule: str, day: int, following: str | None) -> None:
    new = datetime(2026, 12, day, 16, 30, tzinfo=UTC)
    series = Series(parse_recurrence(rule), date(2026, 12, 7))
    moved = move_series(series, datetime(2026, 12, 7, 9, tzinfo=UTC), new, "UTC", datetime(2026, 12, 1, tzinfo=UTC))
    assert (moved and f"{moved.find_next(new, 'UTC', ()):%d %b %H:%M}") == (following and f"{following} 16:30")
