"""The reminder schedule for overdue action items."""

from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from commands.action_items.rules import WEEK, next_reminder

DUE = datetime(2026, 12, 10, 12, tzinfo=UTC)


def days(count: float) -> datetime:
    return DUE + timedelta(days=count)


@pytest.mark.parametrize(
    ("after", "expected_days"), [(-30, 0), (-0.5, 0), (0, 7), (6.9, 7), (7, 14), (700, 707)]
)
def test_what_comes_next(after: float, expected_days: float) -> None:
    assert next_reminder(DUE, days(after)) == days(expected_days)


@given(st.integers(0, 4000))
def test_what_is_late_is_told_every_week(hours: int) -> None:
    after = DUE + timedelta(hours=hours)
    assert timedelta(0) < next_reminder(DUE, after) - after <= WEEK
