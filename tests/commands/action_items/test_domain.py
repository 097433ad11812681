"""The reminder schedule for overdue action items."""

from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import Series
from bot.dates.units import WEEK
from commands.action_items.domain import find_next_due_time, get_next_overdue_reminder_time

DUE = datetime(2026, 12, 10, 12, tzinfo=UTC)


def days_after_due(count: float) -> datetime:
    return DUE + timedelta(days=count)


@pytest.mark.parametrize(("after", "expected_days"), [(-30, 0), (-0.5, 0), (0, 7), (6.9, 7), (7, 14), (700, 707)])
def test_next_reminder_is_on_the_due_date_and_then_weekly(after: float, expected_days: float) -> None:
    assert get_next_overdue_reminder_time(DUE, days_after_due(after)) == days_after_due(expected_days)


@given(st.integers(0, 4000))
def test_next_overdue_reminder_is_at_most_a_week_away(hours: int) -> None:
    after = DUE + timedelta(hours=hours)
    assert timedelta(0) < get_next_overdue_reminder_time(DUE, after) - after <= WEEK


@given(
    rule=st.sampled_from(["daily", "every 2 weeks on friday", "monthly on the 31st"]),
    timezone=st.sampled_from(["UTC", "America/Santiago", "Pacific/Auckland"]),
    hours_late=st.lists(st.integers(-1000, 1000), max_size=4),
)
def test_time_of_completion_never_shifts_a_series(rule: str, timezone: str, hours_late: list[int]) -> None:
    series = Series(parse_recurrence(f"{rule} at 23:59"), DUE.date())
    due_at = series.find_first(timezone)
    for hours in hours_late:
        assert due_at is not None
        now = due_at + timedelta(hours=hours)
        expected = series.find_next_by_rule(max(now, due_at), timezone)
        due_at = find_next_due_time(series, due_at, now, timezone, ())
        assert due_at == expected
