"""Tests for parsing and describing recurrences, and for calculating their occurrences."""

from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from time import process_time
from zoneinfo import ZoneInfo

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from bot.contracts.interactions import UserLocale
from bot.dates import local_to_utc
from bot.dates.recurrence import (
    Recurrence,
    fill_in_recurrence_day,
    find_first_occurrence,
    find_next_occurrence,
    parse_recurrence,
)
from bot.dates.rrule import LAST_IN_MONTH, Frequency, RRule, clamp_month_day, validate_rule
from bot.dates.timezones import get_timezone
from bot.errors import ParseError
from bot.i18n import LazyText
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import use_input_languages
from bot.rendering.formatter import PlainMarkup, format_text

BERLIN, NEW_YORK = "Europe/Berlin", "America/New_York"
TIMEZONES = (
    BERLIN,
    NEW_YORK,
    "Pacific/Apia",
    "Australia/Lord_Howe",
    "America/Santiago",
    "Africa/Cairo",
    "UTC",
    "+05:30",
)


def format_english(message: LazyText) -> str:
    return format_text(message, UserLocale("en", "UTC"), PlainMarkup())


def split_cases(texts: str) -> list[str]:
    return [text.strip() for line in texts.strip().splitlines() for text in line.split("|")]


# Parsing

ACCEPTED = {
    "FREQ=DAILY": "daily | every day | day | each day | tous les jours | chaque jour | FREQ=DAILY;INTERVAL=1",
    "FREQ=DAILY;BYHOUR=9;BYMINUTE=0": "daily at 9 | every day 9:00 | 9:00 daily | at 9am every day | chaque jour à 9h",
    "FREQ=DAILY;BYHOUR=0;BYMINUTE=0": "daily at midnight | every day at 24:00 | tous les jours à minuit",
    "FREQ=DAILY;INTERVAL=10": "every 10 days | every ten days | tous les dix jours",
    "FREQ=DAILY;BYHOUR=18;BYMINUTE=0": "every evening | tous les soirs | every day in the evening",
    "FREQ=WEEKLY;BYDAY=MO;BYHOUR=9;BYMINUTE=0": "monday mornings | every monday morning | chaque lundi matin",
    "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR": "daily except weekends | tous les jours sauf le week-end | en semaine",
    "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR;BYHOUR=9;BYMINUTE=0": (
        "weekdays 9:00 | every weekday at 9 | mon-fri 9:00 | Monday – Friday, 9:00 | monday to friday 9am"
        "| jours ouvrés 9h | du lundi au vendredi à 9h | working days 9:00"
    ),
    "FREQ=WEEKLY;BYDAY=MO,WE,FR;BYHOUR=9;BYMINUTE=0": "MWF 9am | m/w/f at 9 | lun, mer, ven 9h",
    "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR,SA": "every day except sunday | every day but sunday",
    "FREQ=WEEKLY;BYDAY=MO,TU,TH,FR": "weekdays except wed | daily mon-fri, not on wednesday",
    "FREQ=WEEKLY;BYDAY=SA,SU": "sat & sun | every sat and sun",
    "FREQ=WEEKLY;BYDAY=TU;BYHOUR=14;BYMINUTE=0": (
        "every tuesday 14:00 | Tuesdays at 2 pm | every week on tuesday 14:00 | weekly on tue, 14:00"
        "| tous les mardis à 14h | chaque mardi 14h00 | mardi 14h | toutes les semaines le mardi à 14 h"
    ),
    "FREQ=WEEKLY;BYDAY=TU;BYHOUR=14;BYMINUTE=0;TZID=UTC": "every tuesday 14:00 UTC | tous les mardis à 14h UTC",
    "FREQ=WEEKLY;BYDAY=TU;BYHOUR=14;BYMINUTE=0;TZID=America/New_York": "tuesdays 2pm New York",
    "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU;BYHOUR=14;BYMINUTE=0": (
        "every other tuesday 14:00 | every 2 weeks on tuesday 14:00 | tuesdays every 2 weeks 14:00"
        "| fortnightly on tuesday 14:00 | un mardi sur deux à 14h | tous les deux mardis à 14h"
        "| aux deux semaines le mardi 14h | tous les 15 jours le mardi à 14h"
    ),
    "FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,TH;BYHOUR=10;BYMINUTE=0": (
        "every 2 weeks on mon and thu at 10:00 | every two weeks on Thursday, Monday 10:00"
        "| toutes les deux semaines le lundi et le jeudi à 10h"
    ),
    "FREQ=WEEKLY;INTERVAL=2": "every 2 weeks | every other week | every fortnight | fortnightly | une semaine sur deux",
    "FREQ=MONTHLY": "monthly | every month | month | tous les mois | mensuel",
    "FREQ=MONTHLY;INTERVAL=3": "every 3 months | quarterly | every quarter | tous les trois mois | trimestriel",
    "FREQ=MONTHLY;BYMONTHDAY=15;BYHOUR=8;BYMINUTE=30": (
        "monthly on the 15th 8:30 | every 15th at 8:30 | the 15th of every month 8:30 | le 15 de chaque mois à 8h30"
        "| tous les mois le 15 à 8h30"
    ),
    "FREQ=MONTHLY;BYMONTHDAY=28,29,30,31;BYSETPOS=-1": (
        "monthly on the 31st | the 31st of every month | every 31st | every month on the 31st | tous les mois le 31"
    ),
    "FREQ=MONTHLY;BYMONTHDAY=28,29;BYSETPOS=-1": "monthly on the 29th",
    "FREQ=MONTHLY;BYMONTHDAY=-1": "last day of the month | monthly on the last day | le dernier jour du mois",
    "FREQ=MONTHLY;BYMONTHDAY=1": "beginning of every month | début de chaque mois",
    "FREQ=MONTHLY;BYMONTHDAY=1,15": "the 1st and 15th of the month | le 1er et le 15 du mois",
    "FREQ=MONTHLY;BYMONTHDAY=15,-1": "the 15th and the 31st of every month | the 15th and the last day of the month",
    "FREQ=MONTHLY;BYDAY=1MO;BYHOUR=15;BYMINUTE=0": (
        "first monday of the month 15:00 | every first monday of the month 3pm | every first monday at 15:00"
        "| monthly on the 1st monday 15:00 | le premier lundi du mois à 15h | le premier lundi de chaque mois à 15h"
    ),
    "FREQ=MONTHLY;BYDAY=-1FR": "last friday of the month | last friday of every month | le dernier vendredi du mois",
    "FREQ=MONTHLY;BYDAY=2TU": "every second tuesday of the month | every month on the second tuesday",
    "FREQ=MONTHLY;BYDAY=1TU,3TU": "1st and 3rd tuesday of the month",
    "FREQ=MONTHLY;INTERVAL=3;BYDAY=1MO": "first monday of every 3 months | every 3 months on the first monday",
    "FREQ=MONTHLY;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1": "last weekday of the month | last working day of the month",
    "FREQ=YEARLY": "yearly | every year | annually | tous les ans | chaque année",
    "FREQ=YEARLY;BYMONTH=3;BYMONTHDAY=1": (
        "yearly on 1 march | every 1 march | march 1 every year | every year on March 1st | chaque année le 1er mars"
    ),
    "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=28,29;BYSETPOS=-1": "yearly on 29 february | tous les ans le 29 février",
    "FREQ=YEARLY;BYMONTH=11;BYDAY=-1TH": "last thursday of november | every year on the last thursday of november",
    "FREQ=HOURLY;BYMINUTE=0": "hourly | every hour | toutes les heures | chaque heure | rrule:freq=hourly",
    "FREQ=HOURLY;INTERVAL=6;BYMINUTE=0": "every 6 hours | every six hours | every 6h | toutes les 6 heures",
    "FREQ=DAILY;BYHOUR=9,17;BYMINUTE=0": (
        "every day at 9:00 and 17:00 | twice a day at 9 and 5pm | deux fois par jour à 9h et 17h"
    ),
    "FREQ=WEEKLY;BYDAY=TU;BYHOUR=9,15": "FREQ=WEEKLY;BYDAY=TU;BYHOUR=15,9 | freq=weekly; byday=tu; byhour=9,15",
}  # fmt: skip


@pytest.mark.parametrize(
    ("rule", "phrase"), [(rule, phrase) for rule, texts in ACCEPTED.items() for phrase in split_cases(texts)]
)
def test_phrase_is_parsed_into_rule(rule: str, phrase: str) -> None:
    assert parse_recurrence(phrase).rule == rule


@pytest.mark.parametrize("rule", ACCEPTED)
def test_canonical_rule_is_unchanged_by_parsing(rule: str) -> None:
    assert parse_recurrence(rule).rule == rule


REJECTED = {
    "could mean every 2 weeks on Tuesday at 09:00 or every month on the second Tuesday at 09:00. Which do you mean?": (
        "every second tuesday | every 2nd tuesday"
    ),
    "could mean every Tuesday at 07:00 or every Tuesday at 19:00": "every tuesday at 7",
    "Saturday only, or Saturday and Sunday?": "every weekend | every week-end | weekends | tous les week-ends",
    "Please specify which days": "twice a week | three times a month | deux fois par semaine",
    "could mean every Friday at 00:00 or every Friday at 23:59": "every friday at midnight",
    "The end of this schedule": (
        "every monday for 4 weeks | daily until friday | daily by friday | weekdays until friday"
        "| every friday by 5pm until monday | tous les jours jusqu'à vendredi | tous les mois jusqu'au 15"
    ),
    "is ambiguous. Use a more specific schedule": "bi-weekly | biweekly | bimonthly on monday",
    "rather than that exact number of days. Enter every 2 weeks or every 15 days": "tous les 15 jours",
    "That date does not exist": (
        "every 0 | 30 february | every 31 april | every 36th of the month | FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30"
    ),
    "A schedule cannot repeat more than once an hour": "every 30 minutes | toutes les 5 minutes",
    "from 1 to 366": "every 999 days | FREQ=DAILY;INTERVAL=400",
    "Specify the time zone as a city instead of EST": "every tuesday 14:00 EST",
    "This recurrence rule is not supported": (
        "FREQ=DAILY;BYSECOND=30 | FREQ=YEARLY;BYWEEKNO=20 | FREQ=WEEKLY;BYDAY=1MO | FREQ=DAILY;BYDAY=XX"
        "| FREQ=DAILY;BYHOUR=24 | FREQ=DAILY;BYHOUR=x | FREQ=MONTHLY;BYMONTHDAY=0 | FREQ=MONTHLY;BYMONTHDAY=-2"
        "| FREQ=MONTHLY;BYMONTHDAY=13;BYDAY=1FR | FREQ=DAILY;BYMINUTE=0,30;BYHOUR=9 | FREQ= | FREQ=MINUTELY"
        "| FREQ=SECONDLY;INTERVAL=30 | FREQ=DAILY;COUNT=3 | FREQ=DAILY;UNTIL=20270101T000000Z | FREQ=HOURLY;BYHOUR=9"
        "| FREQ=MONTHLY;BYDAY=MO | FREQ=MONTHLY;BYMONTH=3;BYMONTHDAY=1 | FREQ=YEARLY;BYMONTH=3"
        "| FREQ=YEARLY;BYMONTHDAY=3 | FREQ=DAILY;BYMINUTE=30 | FREQ=WEEKLY;WKST=SU"
        "| FREQ=YEARLY;BYMONTH=1,2,3,4,5,6,7;BYMONTHDAY=1,2"
    ),
    "is not a valid recurring schedule": (
        "second last friday of the month | monday at 9 and thursday at 10"
        "| x | every | every 0 days | every 00 months | every monday Paris"
        "| tuesday tuesday at | every day 14:00:30 | ☂ | daily 25:00"
        "| daily starting monday | every friday starting monday"
    ),
}  # fmt: skip


@pytest.mark.parametrize(
    ("message", "phrase"),
    [(message, phrase) for message, texts in REJECTED.items() for phrase in split_cases(texts)],
)
def test_invalid_recurrence_is_rejected_with_reason(message: str, phrase: str) -> None:
    with pytest.raises(ParseError) as raised:
        parse_recurrence(phrase)
    assert message in format_english(raised.value.text)


@pytest.mark.parametrize("phrase", ["cada día hasta el viernes", "cada lunes hasta el viernes", "cada mes hasta el 15"])
def test_spanish_recurrence_with_an_end_is_rejected(phrase: str) -> None:
    with use_input_languages("es"), pytest.raises(ParseError) as raised:
        parse_recurrence(phrase)
    assert "The end of this schedule" in format_english(raised.value.text)


def test_overlong_or_empty_input_is_rejected() -> None:
    for phrase in ("mon " * 5000, "FREQ=DAILY;" * 5000, ""):
        with pytest.raises(ParseError):
            parse_recurrence(phrase)


def test_parsing_is_fast() -> None:
    started = process_time()
    for _ in range(100):
        parse_recurrence("the 1st 2nd 3rd 4th 5th 6th 7th 8th 9th 10th 11th 12th and 13th of every month 10:00")
    assert process_time() - started < 2


# Descriptions

DESCRIPTIONS = {
    "daily": "every day at 09:00",
    "every 3 days 8:15": "every 3 days at 08:15",
    "weekdays 9:00": "Monday to Friday at 09:00",
    "every mon and thu 10:00": "every Monday and Thursday at 10:00",
    "tuesdays 2pm New York": "every Tuesday at 14:00 New York",
    "every other tuesday 14:00": "every 2 weeks on Tuesday at 14:00",
    "weekly": "every week on the same day at 09:00",
    "monthly on the 31st": "every month on the 31st at 09:00 (or on the last day of shorter months)",
    "FREQ=MONTHLY;BYMONTHDAY=31": "every month on the 31st at 09:00 (skipped when that date does not exist)",
    "the 1st, 2nd, 3rd and 12th of the month": "every month on the 1st, the 2nd, the 3rd and the 12th at 09:00",
    "last day of the month": "every month on the last day at 09:00",
    "first monday of every 3 months": "every 3 months on the first Monday at 09:00",
    "fifth friday of the month": "every month on the fifth Friday at 09:00 (skipped when that date does not exist)",
    "last weekday of the month": "every month on the last weekday at 09:00",
    "1 march": "every year on 1 March at 09:00",
    "29 february": "every year on 29 February at 09:00 (or on the last day of shorter months)",
    "first monday of march": "every year on the first Monday of March at 09:00",
    "FREQ=YEARLY;BYMONTH=3;BYMONTHDAY=-1": "every year on the last day of March at 09:00",
    "every year": "every year on the same day at 09:00",
    "hourly": "every hour, on the hour",
    "FREQ=HOURLY;INTERVAL=6;BYMINUTE=15": "every 6 hours, 15 minutes past the hour",
    "FREQ=DAILY;BYHOUR=9,15": "every day at 09:00 and 15:00",
}


@pytest.mark.parametrize("phrase", DESCRIPTIONS)
def test_recurrence_is_described_in_words(phrase: str) -> None:
    assert format_english(parse_recurrence(phrase).describe()) == DESCRIPTIONS[phrase]


@pytest.mark.parametrize("language", list_languages())
@pytest.mark.parametrize("unit", ["days", "weeks on monday", "months on the 5th"])
def test_description_includes_interval_in_every_language(language: str, unit: str) -> None:
    """Chinese has a single plural form, which once omitted the number."""
    second, third = (
        format_text(parse_recurrence(f"every {n} {unit}").describe(), UserLocale(language, "UTC"), PlainMarkup())
        for n in (2, 3)
    )
    assert second != third


# Occurrences


def parse_local(text: str, timezone: str = BERLIN) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=ZoneInfo(timezone)).astimezone(UTC)


def list_occurrences(phrase: str, starts_at: datetime, count: int, timezone: str = BERLIN) -> list[str]:
    """List the first occurrences of a recurrence, formatted in local time."""
    recurrence = parse_recurrence(phrase)
    occurrence = anchor = find_first_occurrence(recurrence, timezone, starts_at)
    assert anchor is not None
    occurrences = []
    for _ in range(count):
        assert occurrence is not None
        assert occurrence.tzinfo is UTC
        occurrences.append(f"{occurrence.astimezone(get_timezone(timezone)):%a %Y-%m-%d %H:%M}")
        occurrence = find_next_occurrence(recurrence, timezone, occurrence, anchor)
    return occurrences


WEDNESDAY = parse_local("2027-01-27 12:00")


def test_fortnightly_rule_starts_at_next_match_and_keeps_interval() -> None:
    assert list_occurrences("every other tuesday 14:00", WEDNESDAY, 3) == [
        "Tue 2027-02-02 14:00",
        "Tue 2027-02-16 14:00",
        "Tue 2027-03-02 14:00",
    ]
    assert list_occurrences("every 2 weeks on mon and thu 10:00", WEDNESDAY, 4) == [
        "Thu 2027-01-28 10:00",
        "Mon 2027-02-08 10:00",
        "Thu 2027-02-11 10:00",
        "Mon 2027-02-22 10:00",
    ]


def test_31st_is_clamped_in_shorter_months() -> None:
    assert list_occurrences("monthly on the 31st", WEDNESDAY, 4) == [
        "Sun 2027-01-31 09:00",
        "Sun 2027-02-28 09:00",
        "Wed 2027-03-31 09:00",
        "Fri 2027-04-30 09:00",
    ]
    assert list_occurrences("FREQ=MONTHLY;BYMONTHDAY=31", WEDNESDAY, 2) == [
        "Sun 2027-01-31 09:00",
        "Wed 2027-03-31 09:00",
    ]


def test_anchor_day_is_restored_after_a_short_month() -> None:
    assert list_occurrences("every 3 months", parse_local("2026-11-30 08:00"), 3) == [
        "Mon 2026-11-30 09:00",
        "Sun 2027-02-28 09:00",
        "Sun 2027-05-30 09:00",
    ]
    assert list_occurrences("weekly 9:00", parse_local("2027-01-27 10:00"), 1) == ["Wed 2027-02-03 09:00"]
    assert list_occurrences("yearly on 29 february", WEDNESDAY, 2) == [
        "Sun 2027-02-28 09:00",
        "Tue 2028-02-29 09:00",
    ]


def test_nth_and_last_weekdays_are_calculated() -> None:
    assert list_occurrences("first monday of the month 15:00", WEDNESDAY, 2) == [
        "Mon 2027-02-01 15:00",
        "Mon 2027-03-01 15:00",
    ]
    assert list_occurrences("last weekday of the month", WEDNESDAY, 2) == [
        "Fri 2027-01-29 09:00",
        "Fri 2027-02-26 09:00",
    ]
    assert list_occurrences("fifth friday of the month", WEDNESDAY, 2) == [
        "Fri 2027-01-29 09:00",
        "Fri 2027-04-30 09:00",
    ]
    assert list_occurrences("first monday of march", WEDNESDAY, 2) == [
        "Mon 2027-03-01 09:00",
        "Mon 2028-03-06 09:00",
    ]


def test_local_time_is_kept_across_daylight_saving_changes() -> None:
    for starts_at in ("2027-03-26 12:00", "2027-10-29 12:00"):
        assert {formatted[-5:] for formatted in list_occurrences("daily 9:00", parse_local(starts_at), 5)} == {"09:00"}
        assert {
            formatted[-5:]
            for formatted in list_occurrences("weekly 9:00", parse_local(starts_at, NEW_YORK), 30, NEW_YORK)
        } == {"09:00"}


def test_named_timezone_overrides_default() -> None:
    assert [
        formatted[-5:] for formatted in list_occurrences("daily 17:00 UTC", parse_local("2027-03-27 00:00"), 2)
    ] == [
        "18:00",
        "19:00",
    ]


def test_skipped_time_occurs_once_after_the_gap() -> None:
    # 28 March 2027: 02:00 becomes 03:00.
    assert list_occurrences("daily 2:30", parse_local("2027-03-27 00:00"), 3) == [
        "Sat 2027-03-27 02:30",
        "Sun 2027-03-28 03:00",
        "Mon 2027-03-29 02:30",
    ]
    assert list_occurrences("FREQ=DAILY;BYHOUR=2,3", parse_local("2027-03-28 00:00"), 3) == [
        "Sun 2027-03-28 03:00",
        "Mon 2027-03-29 02:00",
        "Mon 2027-03-29 03:00",
    ]


def test_repeated_time_occurs_once() -> None:
    # 31 October 2027: 03:00 becomes 02:00.
    recurrence = parse_recurrence("daily 2:30")
    anchor = find_first_occurrence(recurrence, BERLIN, parse_local("2027-10-31 00:00"))
    assert anchor == datetime(2027, 10, 31, 0, 30, tzinfo=UTC)
    assert find_next_occurrence(recurrence, BERLIN, anchor, anchor) == datetime(2027, 11, 1, 1, 30, tzinfo=UTC)
    within = anchor + timedelta(hours=1)
    assert find_next_occurrence(recurrence, BERLIN, within, anchor) == datetime(2027, 11, 1, 1, 30, tzinfo=UTC)


def test_hourly_rule_is_computed_in_utc() -> None:
    for starts_at in ("2027-03-28 00:10", "2027-10-31 00:10"):
        recurrence = parse_recurrence("every 2 hours")
        occurrence = anchor = find_first_occurrence(recurrence, BERLIN, parse_local(starts_at))
        assert anchor is not None
        assert anchor - parse_local(starts_at) == timedelta(minutes=50)
        for _ in range(6):
            assert occurrence is not None
            later = find_next_occurrence(recurrence, BERLIN, occurrence, anchor)
            assert later is not None
            assert later - occurrence == timedelta(hours=2)
            occurrence = later


def test_first_occurrence_can_be_the_start_time() -> None:
    assert find_first_occurrence(
        parse_recurrence("daily 9:00"), BERLIN, parse_local("2027-01-27 09:00")
    ) == parse_local("2027-01-27 09:00")
    assert find_first_occurrence(parse_recurrence("hourly"), BERLIN, parse_local("2027-01-27 08:20")) == parse_local(
        "2027-01-27 09:00"
    )


def test_hourly_rule_started_on_the_hour_waits_one_interval() -> None:
    assert find_first_occurrence(
        parse_recurrence("every 2 hours"), BERLIN, parse_local("2027-01-27 09:00")
    ) == parse_local("2027-01-27 11:00")


def test_no_occurrence_before_anchor_or_beyond_date_range() -> None:
    anchor = parse_local("2027-02-02 14:00")
    for phrase in ("every tuesday 14:00", "FREQ=HOURLY"):
        assert find_next_occurrence(parse_recurrence(phrase), BERLIN, anchor - timedelta(days=40), anchor) == anchor
    last = datetime(9999, 12, 31, 12, tzinfo=UTC)
    assert find_next_occurrence(parse_recurrence("daily"), BERLIN, last, anchor) is None
    assert find_first_occurrence(parse_recurrence("first monday of march"), BERLIN, last) is None


def test_next_occurrence_of_old_series_is_fast() -> None:
    recurrence, anchor = parse_recurrence("weekdays 9:00"), parse_local("2020-01-01 09:00")
    started = process_time()
    for days in range(500):
        assert find_next_occurrence(recurrence, BERLIN, anchor + timedelta(days=3000 + days), anchor) is not None
    assert process_time() - started < 1.5


# Properties

_TIMES = st.sampled_from([((), None), *(((hour,), minute) for hour in (0, 1, 2, 3, 9, 23) for minute in (0, 30, 59))])
_ALL_DAYS = st.sets(st.integers(0, 6), min_size=1).map(lambda days: tuple((0, day) for day in sorted(days)))


@st.composite
def rules(draw: st.DrawFn) -> RRule:
    hours, minute = draw(_TIMES)
    freq = draw(st.sampled_from(list(Frequency)))
    interval = draw(st.integers(1, 5))
    if freq is Frequency.HOURLY:
        return validate_rule(RRule(freq=freq, interval=interval, minute=minute))
    rule = RRule(freq=freq, interval=interval, hours=hours, minute=minute)
    match freq:
        case Frequency.WEEKLY:
            days = draw(st.one_of(st.just(()), _ALL_DAYS))
            return validate_rule(RRule(freq=freq, interval=interval, hours=hours, minute=minute, weekdays=days))
        case Frequency.MONTHLY | Frequency.YEARLY if draw(st.booleans()):
            months = (draw(st.integers(1, 12)),) if freq is Frequency.YEARLY else ()
            nth = draw(st.sampled_from([1, 2, 3, 4, 5, LAST_IN_MONTH]))
            numbers, position = clamp_month_day(draw(st.integers(1, 29)), *months)
            weekdays: tuple[tuple[int, int], ...] = ()
            if draw(st.booleans()):
                assume((nth, months) != (5, (2,)))  # Once in 28 years.
                numbers, position, weekdays = (), 0, ((nth, draw(st.integers(0, 6))),)
            return validate_rule(
                RRule(
                    freq=freq,
                    interval=interval,
                    months=months,
                    month_days=numbers,
                    set_position=position,
                    weekdays=weekdays,
                    hours=hours,
                    minute=minute,
                )
            )
    return validate_rule(rule)


INSTANTS = st.integers(0, 31 * 366 * 86_400).map(
    lambda seconds: datetime(2009, 1, 1, tzinfo=UTC) + timedelta(seconds=seconds)
)


@given(rules())
def test_serialized_rule_round_trips(rule: RRule) -> None:
    assert parse_recurrence(rule.serialize()).parsed_rule == rule


@given(rules())
def test_description_round_trips(rule: RRule) -> None:
    """Users can copy a description as input. The part in brackets is only an explanation."""
    assume(rule.freq is not Frequency.HOURLY or not rule.minute)
    reparsed = parse_recurrence(format_english(Recurrence(rule.serialize()).describe()).partition(" (")[0]).parsed_rule
    assert (reparsed, reparsed.times_of_day) == (
        replace(rule, hours=reparsed.hours, minute=reparsed.minute),
        rule.times_of_day,
    )


@given(rules(), st.sampled_from(TIMEZONES), INSTANTS)
def test_occurrences_increase_strictly_by_interval(rule: RRule, timezone: str, starts_at: datetime) -> None:
    recurrence = Recurrence(rule.serialize())
    anchor = find_first_occurrence(recurrence, timezone, starts_at)
    assert anchor is not None
    assert anchor >= starts_at
    occurrence = anchor
    for _ in range(6):
        later = find_next_occurrence(recurrence, timezone, occurrence, anchor)
        assert later is not None
        assert later > occurrence
        if rule.freq is Frequency.HOURLY:
            assert later - occurrence == timedelta(hours=rule.interval)
        else:
            assert _matches_weekday(rule, timezone, later)
            assert (
                _count_periods(rule, _to_local_date(anchor, timezone), _get_scheduled_date(rule, timezone, later))
                % rule.interval
                == 0
            )
        occurrence = later


@given(rules(), st.sampled_from(TIMEZONES), INSTANTS, st.integers(0, 2000), st.integers(0, 86_399))
def test_series_is_independent_of_search_start(
    rule: RRule, timezone: str, starts_at: datetime, days: int, seconds: int
) -> None:
    recurrence = Recurrence(rule.serialize())
    anchor = find_first_occurrence(recurrence, timezone, starts_at)
    assert anchor is not None
    after = anchor + timedelta(days=days, seconds=seconds)
    occurrence = find_next_occurrence(recurrence, timezone, after, anchor)
    assert occurrence is not None
    assert occurrence > after
    # Searching from any time in between finds the same occurrence.
    before = occurrence - timedelta(seconds=1)
    assert find_next_occurrence(recurrence, timezone, max(after, before), anchor) == occurrence
    assert find_next_occurrence(recurrence, timezone, after + (occurrence - after) / 2, anchor) == occurrence


def _to_local_date(occurrence: datetime, timezone: str) -> date:
    return occurrence.astimezone(get_timezone(timezone)).date()


def _get_scheduled_date(rule: RRule, timezone: str, occurrence: datetime) -> date:
    """Return the date that an occurrence was scheduled for.

    This precedes its actual date if a clock change skips midnight or a whole day (Apia, 2011).
    """
    for days_back in (0, 1):
        day = _to_local_date(occurrence, timezone) - timedelta(days_back)
        for hour, minute in rule.times_of_day:
            if local_to_utc(datetime.combine(day, time(hour, minute)), timezone) == occurrence:
                return day
    raise AssertionError((rule, timezone, occurrence))


def _matches_weekday(rule: RRule, timezone: str, occurrence: datetime) -> bool:
    day = _get_scheduled_date(rule, timezone, occurrence)
    weekdays = {weekday for _, weekday in rule.weekdays}
    return not weekdays or day.weekday() in weekdays


def _count_periods(rule: RRule, anchor: date, day: date) -> int:
    match rule.freq:
        case Frequency.WEEKLY:
            return ((day - timedelta(day.weekday())) - (anchor - timedelta(anchor.weekday()))).days // 7
        case Frequency.MONTHLY:
            return (day.year - anchor.year) * 12 + day.month - anchor.month
        case Frequency.YEARLY:
            return day.year - anchor.year
        case _:
            return (day - anchor).days


def test_anchoring_fills_in_missing_day() -> None:
    anchor = parse_local("2027-01-31 15:00")
    for phrase, rule in (
        ("weekly", "FREQ=WEEKLY;BYDAY=SU"),
        ("monthly", parse_recurrence("monthly on the 31st").rule),
        ("yearly", "FREQ=YEARLY;BYMONTH=1;BYMONTHDAY=31"),
        ("daily", "FREQ=DAILY"),
    ):
        assert fill_in_recurrence_day(parse_recurrence(phrase), BERLIN, anchor).rule == rule
