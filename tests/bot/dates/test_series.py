"""The model of a series, compared with a walk through the calendar."""

from datetime import UTC, date, datetime, time, timedelta
from itertools import pairwise
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import Breaks, DayRange, Series, merge_breaks, subtract_days
from bot.dates.series_phrase import SeriesPhrase, parse_series_phrase
from bot.i18n.input_words import use_input_languages
from tests.support.scenarios.breaks import expand_breaks

DAYS = st.dates(date(2027, 3, 1), date(2027, 4, 30))  # Both time zones change their clocks in these months.
RANGES = st.builds(lambda first, length: DayRange(first, first + timedelta(days=length)), DAYS, st.integers(0, 12))
BREAKS = st.lists(RANGES, max_size=5).map(tuple)


@given(
    series=st.builds(
        Series,
        st.sampled_from(["daily 00:00", "every 3 days 23:00", "every 14 days 09:00"]).map(parse_recurrence),
        DAYS,
        DAYS,
        BREAKS,
    ),
    holidays=BREAKS,
    timezone=st.sampled_from(["Pacific/Auckland", "America/Los_Angeles"]),
)
def test_a_series_occurs_on_the_days_that_nothing_omits(series: Series, holidays: Breaks, timezone: str) -> None:
    assert series.last_day is not None
    rule = series.recurrence.parsed_rule
    expected = []
    for offset in range(0, (series.last_day - series.first_day).days + 1, rule.interval):
        day = series.first_day + timedelta(days=offset)
        if day not in expand_breaks(series.breaks + holidays):
            expected.append(datetime.combine(day, time(rule.hours[0]), ZoneInfo(timezone)))

    found = [datetime(2027, 1, 1, tzinfo=UTC)]
    while occurrence := series.find_next(found[-1], timezone, holidays):
        found.append(occurrence)

    assert found[1:] == expected
    assert Series.deserialize(series.serialize()) == series


@given(breaks=BREAKS, others=BREAKS)
def test_breaks_are_added_and_removed_like_sets_of_days(breaks: Breaks, others: Breaks) -> None:
    series = Series(parse_recurrence("daily 09:00"), date(2027, 3, 1), breaks=breaks)
    assert expand_breaks(series.with_breaks(others, series.first_day).breaks) == expand_breaks(breaks + others)
    assert expand_breaks(subtract_days(breaks, *others)) == expand_breaks(breaks) - expand_breaks(others)
    assert all((later.first - earlier.last).days > 1 for earlier, later in pairwise(merge_breaks(breaks)))


@pytest.mark.parametrize(
    ("text", "rule", "starts", "until"),
    [
        ("Every day 17:00 until friday", "daily 17:00", "", "friday"),
        ("every other tuesday starting 15 december", "every other tuesday", "15 december", ""),
        ("every monday until 1 march, starting on 4 jan", "mondays", "4 jan", "1 march"),
        ("every monday until friday", "mondays", "", "friday"),
        ("mondays until friday", "mondays", "", "friday"),
        ("every day from monday to friday", "weekdays", "", ""),
        ("every day starting monday until friday", "daily", "monday", "friday"),
        ("every month starting 15 december", "monthly", "15 december", ""),
        ("every year starting 1 march 2028", "yearly", "1 march 2028", ""),
        ("du lundi au vendredi", "weekdays", "", ""),
        ("tous les jours jusqu'à vendredi", "daily", "", "vendredi"),
        ("cada lunes a partir del 4 de enero hasta el 1 de marzo", "mondays", "4 de enero", "1 de marzo"),
    ],
)
def test_a_phrase_may_name_a_first_and_a_last_day(text: str, rule: str, starts: str, until: str) -> None:
    with use_input_languages("es", "fr"):
        phrase = parse_series_phrase(text)
        assert phrase == SeriesPhrase(parse_recurrence(rule), starts, until)
        assert parse_series_phrase(str(phrase)) == phrase


def test_an_hourly_series_begins_at_its_first_hour() -> None:
    series = Series(parse_recurrence("every 6 hours"), date(2027, 3, 1), first_hour=14)
    assert series.find_first("UTC") == datetime(2027, 3, 1, 14, tzinfo=UTC)


def test_a_weekly_series_without_a_weekday_begins_on_its_first_day() -> None:
    series = Series(parse_recurrence("weekly 09:00"), date(2027, 3, 1))
    assert series.find_first("UTC") == datetime(2027, 3, 1, 9, tzinfo=UTC)
