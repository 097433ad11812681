"""The model of a series, compared with a walk through the calendar."""

from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import DayRange, Series
from bot.dates.series_phrase import SeriesPhrase, parse_series_phrase
from bot.i18n.input_words import use_input_languages

DAYS = st.dates(date(2027, 3, 1), date(2027, 4, 30))  # Both time zones change their clocks in these months.
PAUSES = st.none() | st.tuples(DAYS, DAYS).map(lambda days: DayRange(*sorted(days)))


@given(
    series=st.builds(
        Series,
        st.sampled_from(["daily 00:00", "every 3 days 23:00", "every 14 days 09:00"]).map(parse_recurrence),
        DAYS,
        DAYS,
        st.frozensets(DAYS),
        PAUSES,
    ),
    holiday=PAUSES,
    timezone=st.sampled_from(["Pacific/Auckland", "America/Los_Angeles"]),
)
def test_a_series_occurs_on_the_days_that_nothing_omits(
    series: Series, holiday: DayRange | None, timezone: str
) -> None:
    assert series.last_day is not None
    rule = series.recurrence.parsed_rule
    expected = []
    for offset in range(0, (series.last_day - series.first_day).days + 1, rule.interval):
        day = series.first_day + timedelta(days=offset)
        is_paused = any(pause and pause.first <= day <= pause.last for pause in (series.pause, holiday))
        if not is_paused and day not in series.skipped_days:
            expected.append(datetime.combine(day, time(rule.hours[0]), ZoneInfo(timezone)))

    found = [datetime(2027, 1, 1, tzinfo=UTC)]
    while occurrence := series.find_next(found[-1], timezone, holiday):
        found.append(occurrence)

    assert found[1:] == expected
    assert Series.deserialize(series.serialize()) == series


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
