"""What a digest counts as news."""

from datetime import UTC, datetime

import pytest

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import Series
from bot.framework.summaries import SummaryItem
from bot.i18n import Text
from commands.digests.domain.periods import is_news, is_weekly
from storage.digests.schedules import DigestSchedule, ScheduleAudience


def in_june(day: int) -> datetime:
    return datetime(2027, 6, day, 9, tzinfo=UTC)


def list_issues(item: SummaryItem) -> list[int]:
    """List the days of the weekly issues that mention an item."""
    return [day for day in (8, 15, 22) if is_news(item, in_june(day - 7), in_june(day), in_june(day + 7))]


def test_event_at_the_time_of_an_issue_is_in_that_issue_only() -> None:
    assert list_issues(SummaryItem(in_june(8), Text("Passed"))) == [8]


def test_poll_is_news_when_it_opens_and_before_it_closes() -> None:
    assert list_issues(SummaryItem(in_june(29), Text("Open"), opened_at=in_june(8))) == [8, 22]


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        (None, True),
        ("mondays", True),
        ("every other monday", False),
        ("every monday and friday", False),
        ("daily", False),
    ],
)
def test_digest_is_weekly_if_it_comes_once_in_every_week(rule: str | None, expected: bool) -> None:
    series = Series(parse_recurrence(rule), in_june(1).date()) if rule else None
    schedule = DigestSchedule(
        key="", group_id=1, audience=ScheduleAudience.COORDINATORS, series=series, period_end=in_june(1)
    )
    assert is_weekly(schedule) is expected
