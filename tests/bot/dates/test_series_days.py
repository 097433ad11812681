"""What a series says about single days, at the edges of its breaks and periods."""

from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta

import pytest

from bot.dates.recurrence import find_first_occurrence, find_next_occurrence, parse_recurrence
from bot.dates.series import DayRange, Series, list_remaining_breaks, merge_breaks, subtract_days

MIDNIGHT = datetime(2027, 3, 1, tzinfo=UTC)
HOUR = timedelta(hours=1)


def make_range(first: int, last: int) -> DayRange:
    return DayRange(date(2027, 3, first), date(2027, 3, last))


@pytest.mark.parametrize(("rule", "expected"), [("daily 00:00", [3, 4, 5, 6, 7]), ("every 2 days 23:59", [3, 5, 7])])
def test_first_and_last_days_are_included(rule: str, expected: list[int]) -> None:
    series = Series(parse_recurrence(rule), date(2027, 3, 3), date(2027, 3, 7), (make_range(5, 5),))
    days = [date(2027, 3, day) for day in range(1, 11)]
    assert [day.day for day in days if series.has_occurrence_on(day, "UTC")] == expected
    assert [day.day for day in days if series.includes(datetime.combine(day, time(), UTC), "UTC", ())] == [3, 4, 6, 7]
    found = series.iterate_days((make_range(3, 4), make_range(7, 9)), MIDNIGHT, "UTC")
    assert [day.day for day in found] == [day for day in expected if day not in (5, 6)]


@pytest.mark.parametrize(
    ("rule", "length"),
    [
        ("daily 00:00", 24 * HOUR - datetime.resolution),
        ("FREQ=DAILY;BYHOUR=0,12;BYMINUTE=0", timedelta()),
        ("every 6 hours", timedelta()),
    ],
)
def test_occurrence_lasts_for_its_day_unless_there_are_several(rule: str, length: timedelta) -> None:
    assert Series(parse_recurrence(rule), MIDNIGHT.date()).get_period_end(MIDNIGHT, "UTC") == MIDNIGHT + length


def test_breaks_are_joined_and_cut_to_the_day() -> None:
    breaks = (make_range(1, 2), make_range(5, 6), make_range(8, 9), make_range(10, 11))
    assert merge_breaks(breaks) == (*breaks[:2], make_range(8, 11))
    assert merge_breaks(breaks, max_gap_days=1) == (breaks[0], make_range(5, 11))
    assert subtract_days(breaks, breaks[0]) == breaks[1:]
    assert list_remaining_breaks(breaks, date(2027, 3, 6)) == breaks[1:]


def test_skipped_days_stay_apart_and_are_described_until_they_have_passed() -> None:
    plain = Series(parse_recurrence("daily 09:00"), MIDNIGHT.date())
    skipped = (make_range(1, 1), make_range(2, 2))
    assert plain.with_breaks((*skipped, make_range(3, 4), make_range(5, 6)), plain.first_day).breaks == (
        *skipped,
        make_range(3, 6),
    )
    series = replace(plain, breaks=skipped)
    assert series.describe(date(2027, 3, 2), None) != plain.describe(date(2027, 3, 2), None)
    assert series.describe(date(2027, 3, 3), None) == plain.describe(date(2027, 3, 3), None)


def test_hourly_rule_begins_on_the_next_whole_hour_and_never_before_its_anchor() -> None:
    recurrence = parse_recurrence("every 6 hours")
    assert find_first_occurrence(recurrence, "UTC", MIDNIGHT - HOUR / 7) == MIDNIGHT
    for hours, expected in ((-20, 0), (-1, 0), (0, 6), (11, 12)):
        assert find_next_occurrence(recurrence, "UTC", MIDNIGHT + hours * HOUR, MIDNIGHT) == MIDNIGHT + expected * HOUR


@pytest.mark.parametrize(("frequency", "interval", "months"), [("MONTHLY", 1, 1), ("MONTHLY", 5, 5), ("YEARLY", 2, 24)])
@pytest.mark.parametrize("first_month", [1, 12])
def test_long_series_keeps_its_interval(frequency: str, interval: int, months: int, first_month: int) -> None:
    recurrence = parse_recurrence(f"FREQ={frequency};INTERVAL={interval};BYHOUR=0;BYMINUTE=0")
    anchor = MIDNIGHT.replace(month=first_month)
    assert find_first_occurrence(recurrence, "UTC", anchor) == anchor
    for count in range(40):
        years, month = divmod(first_month - 1 + count * months, 12)
        expected = anchor.replace(year=anchor.year + years, month=month + 1)
        assert find_next_occurrence(recurrence, "UTC", expected - HOUR, anchor) == expected
