"""Tests for parsing dates, times and time zones."""

import time
from collections.abc import Callable
from contextvars import copy_context
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.dates import (
    AmbiguousDateError,
    DateCandidate,
    DateParseError,
    DayBoundary,
    find_timezone,
    local_to_utc,
    parse_datetime,
)
from bot.dates.durations import parse_duration_minutes
from bot.dates.keywords import get_date_keyword_table
from bot.dates.timezones import CITY_ALIASES, get_timezone
from bot.i18n.input_words import set_input_languages, use_input_languages
from bot.i18n.languages import load_city_names
from scripts.score_dates import read_corpus, score_corpus
from tests.support.samples.strategies import CHARACTERS

TABLES = sorted(Path(__file__).parent.glob("dates*.tsv"))
BERLIN = "Europe/Berlin"
NOW = datetime(2026, 11, 21, 9, tzinfo=ZoneInfo(BERLIN))  # a Saturday
FRIDAY = datetime(2026, 11, 27, 9, tzinfo=ZoneInfo(BERLIN))


def parse_in_berlin(
    text: str, now: datetime = NOW, language: str = "en", boundary: DayBoundary = DayBoundary.END
) -> DateCandidate:
    return parse_datetime(text, now=now, timezone=BERLIN, language=language, boundary=boundary)


def format_local(candidate: DateCandidate) -> str:
    """Format a candidate in the time zone that it was interpreted in."""
    assert candidate.instant.tzinfo is UTC
    return candidate.instant.astimezone(get_timezone(candidate.timezone)).strftime("%a %Y-%m-%d %H:%M")


def split_cases(texts: str) -> list[str]:
    return [text.strip() for line in texts.strip().splitlines() for text in line.split("|")]


def parse_utc(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=UTC)


# Accepted phrases

FROM_NOW = {
    "now": "Sat 2026-11-21 09:00",
    "in 3 days": "Tue 2026-11-24 09:00",
    "In  3  DAYS ": "Tue 2026-11-24 09:00",
    "in 72 hours": "Tue 2026-11-24 09:00",
    "in 2h": "Sat 2026-11-21 11:00",
    "3 days": "Tue 2026-11-24 09:00",
    "3 days from now": "Tue 2026-11-24 09:00",
    "within 2 weeks": "Sat 2026-12-05 09:00",
    "72h": "Tue 2026-11-24 09:00",
    "+2d 3h": "Mon 2026-11-23 12:00",
    "2 days and 3 hours": "Mon 2026-11-23 12:00",
    "in a week": "Sat 2026-11-28 09:00",
    "in two weeks": "Sat 2026-12-05 09:00",
    "in a fortnight": "Sat 2026-12-05 09:00",
    "in an hour": "Sat 2026-11-21 10:00",
    "in half an hour": "Sat 2026-11-21 09:30",
    "10 minutes": "Sat 2026-11-21 09:10",
    "in 1 month": "Mon 2026-12-21 09:00",
    "in 6 months": "Fri 2027-05-21 09:00",
    "in a year": "Sun 2027-11-21 09:00",
    "in 3 days at 15:00": "Tue 2026-11-24 15:00",
    "in a week at noon": "Sat 2026-11-28 12:00",
    "dans 3 jours": "Tue 2026-11-24 09:00",
    "dans 3 jours à 15h": "Tue 2026-11-24 15:00",
    "d'ici 2 semaines": "Sat 2026-12-05 09:00",
    "d’ici à 2 semaines": "Sat 2026-12-05 09:00",
    "sous une semaine": "Sat 2026-11-28 09:00",
    "dans une demi-heure": "Sat 2026-11-21 09:30",
    "dans 2h30": "Sat 2026-11-21 11:30",
    "dans trois mois": "Sun 2027-02-21 09:00",
    "dans un an": "Sun 2027-11-21 09:00",
}

NAMED_DAYS = {
    "tomorrow": "Sun 2026-11-22 23:59",
    "tomorrow noon": "Sun 2026-11-22 12:00",
    "noon tomorrow": "Sun 2026-11-22 12:00",
    "tomorrow at 9": "Sun 2026-11-22 09:00",
    "tomorrow at 03": "Sun 2026-11-22 03:00",
    "tomorrow at 9 o'clock": "Sun 2026-11-22 09:00",
    "tomorrow at 12": "Sun 2026-11-22 12:00",
    "at 9 tomorrow morning": "Sun 2026-11-22 09:00",
    "tomorrow at 3 in the afternoon": "Sun 2026-11-22 15:00",
    "tomorrow morning": "Sun 2026-11-22 12:00",
    "tomorrow 24:00": "Mon 2026-11-23 00:00",
    "day after tomorrow 10:00": "Mon 2026-11-23 10:00",
    "yesterday 15:00": "Fri 2026-11-20 15:00",
    "the day before yesterday 15:00": "Thu 2026-11-19 15:00",
    "avant-hier 15h": "Thu 2026-11-19 15:00",
    "today": "Sat 2026-11-21 23:59",
    "today 17:00": "Sat 2026-11-21 17:00",
    "today 08:00": "Sat 2026-11-21 08:00",
    "today at midnight": "Sun 2026-11-22 00:00",
    "today at 3": "Sat 2026-11-21 15:00",
    "tonight": "Sat 2026-11-21 23:59",
    "tonight at 9": "Sat 2026-11-21 21:00",
    "tonight at 12": "Sun 2026-11-22 00:00",
    "this afternoon": "Sat 2026-11-21 18:00",
    "demain": "Sun 2026-11-22 23:59",
    "demain 9h": "Sun 2026-11-22 09:00",
    "demain à midi": "Sun 2026-11-22 12:00",
    "DEMAIN A MIDI": "Sun 2026-11-22 12:00",
    "demain matin 9h": "Sun 2026-11-22 09:00",
    "après-demain": "Mon 2026-11-23 23:59",
    "aujourd’hui à 18 h 30": "Sat 2026-11-21 18:30",
    "ce soir": "Sat 2026-11-21 23:59",
    "ce soir 20h": "Sat 2026-11-21 20:00",
    "cet après-midi à 3h": "Sat 2026-11-21 15:00",
}

WEEKDAYS = {
    "friday": "Fri 2026-11-27 23:59",
    "by friday": "Fri 2026-11-27 23:59",
    "friday 15:00": "Fri 2026-11-27 15:00",
    "15:00 on friday": "Fri 2026-11-27 15:00",
    "on friday at 3pm": "Fri 2026-11-27 15:00",
    "friday 3 p.m.": "Fri 2026-11-27 15:00",
    "friday 9.30am": "Fri 2026-11-27 09:30",
    "friday 15:00:30": "Fri 2026-11-27 15:00",
    "friday 24:00": "Sat 2026-11-28 00:00",
    "next tue 15:00": "Tue 2026-11-24 15:00",
    "this tue 15:00": "Tue 2026-11-24 15:00",
    "tuesday next week": "Tue 2026-11-24 23:59",
    "tuesday this week": "Tue 2026-11-17 23:59",
    "friday evening": "Fri 2026-11-27 23:59",
    "vendredi 15h": "Fri 2026-11-27 15:00",
    "à 15h vendredi": "Fri 2026-11-27 15:00",
    "vendredi prochain à 15h30": "Fri 2026-11-27 15:30",
    "mardi prochain à 15h": "Tue 2026-11-24 15:00",
    "mardi de la semaine prochaine": "Tue 2026-11-24 23:59",
    "jusqu'à vendredi midi": "Fri 2026-11-27 12:00",
    "mar 9h": "Tue 2026-11-24 09:00",
    # Today is a Saturday.
    "saturday 09:00": "Sat 2026-11-28 09:00",
    "this saturday": "Sat 2026-11-21 23:59",
    "next saturday": "Sat 2026-11-28 23:59",
    "next saturday 15:00": "Sat 2026-11-28 15:00",
    "samedi prochain": "Sat 2026-11-28 23:59",
}

DATES = {
    "2026-12-01": "Tue 2026-12-01 23:59",
    "2026/12/1": "Tue 2026-12-01 23:59",
    "2026-12-01 15:00": "Tue 2026-12-01 15:00",
    "2026-12-01T15:00": "Tue 2026-12-01 15:00",
    "2020-01-01 15:00": "Wed 2020-01-01 15:00",
    "13/02/2027": "Sat 2027-02-13 23:59",
    "31.12.": "Thu 2026-12-31 23:59",
    "31.12. 18:00": "Thu 2026-12-31 18:00",
    "02/13/2027": "Sat 2027-02-13 23:59",
    "13.2.2027 15:00": "Sat 2027-02-13 15:00",
    "12/12/2026": "Sat 2026-12-12 23:59",
    "monday 01/02/2027": "Mon 2027-02-01 23:59",
    "1 dec": "Tue 2026-12-01 23:59",
    "Dec 1 2026 3:30 pm": "Tue 2026-12-01 15:30",
    "Tuesday, December 1st, 2026 at 3:30 p.m.": "Tue 2026-12-01 15:30",
    "the 1st of december at noon": "Tue 2026-12-01 12:00",
    "1er décembre 2026 à 15h": "Tue 2026-12-01 15:00",
    "le 1 décembre": "Tue 2026-12-01 23:59",
    "1ᵉʳ de\u0301c.": "Tue 2026-12-01 23:59",
    "premier décembre": "Tue 2026-12-01 23:59",
    "vendredi 27 novembre 15h": "Fri 2026-11-27 15:00",
    "mar 3": "Wed 2027-03-03 23:59",
    "3 sept": "Fri 2027-09-03 23:59",
    "20 nov": "Sat 2027-11-20 23:59",
    "21 nov": "Sat 2026-11-21 23:59",
    "21 nov 08:00": "Sat 2026-11-21 08:00",
    "29 feb 2028": "Tue 2028-02-29 23:59",
    "first monday of december": "Mon 2026-12-07 23:59",
    "1st monday in december at 10:00": "Mon 2026-12-07 10:00",
    "first monday of november": "Mon 2027-11-01 23:59",
    "first monday of december 2027": "Mon 2027-12-06 23:59",
    "premier lundi de décembre": "Mon 2026-12-07 23:59",
    "le 2e mardi de janvier": "Tue 2027-01-12 23:59",
    "last friday of the month": "Fri 2026-11-27 23:59",
    "first monday of the month": "Mon 2026-11-02 23:59",
    "second tuesday of next month": "Tue 2026-12-08 23:59",
    "dernier vendredi du mois": "Fri 2026-11-27 23:59",
    "first day of next month": "Tue 2026-12-01 23:59",
    "dernier jour du mois prochain": "Thu 2026-12-31 23:59",
}

ENDS = {
    "end of day": "Sat 2026-11-21 23:59",
    "by the end of the day": "Sat 2026-11-21 23:59",
    "end of week": "Sun 2026-11-22 23:59",
    "end of month": "Mon 2026-11-30 23:59",
    "end of month at noon": "Mon 2026-11-30 12:00",
    "end of february": "Sun 2027-02-28 23:59",
    "end of year": "Thu 2026-12-31 23:59",
    "eod friday": "Fri 2026-11-27 23:59",
    "friday eod": "Fri 2026-11-27 23:59",
    "end of tomorrow": "Sun 2026-11-22 23:59",
    "fin du mois": "Mon 2026-11-30 23:59",
    "fin du mois prochain": "Thu 2026-12-31 23:59",
    "fin de semaine": "Sun 2026-11-22 23:59",
    "fin de journée": "Sat 2026-11-21 23:59",
    "vendredi en fin de journée": "Fri 2026-11-27 23:59",
    "fin décembre 2026": "Thu 2026-12-31 23:59",
    "fin de l'année": "Thu 2026-12-31 23:59",
}

HOURS = {
    "noon": "Sat 2026-11-21 12:00",
    "midnight": "Sun 2026-11-22 00:00",
    "minuit": "Sun 2026-11-22 00:00",
    "15:00": "Sat 2026-11-21 15:00",
    "09:01": "Sat 2026-11-21 09:01",
    "09:00": "Sun 2026-11-22 09:00",
    "9am": "Sun 2026-11-22 09:00",
    "3:30 PM": "Sat 2026-11-21 15:30",
    "12am": "Sun 2026-11-22 00:00",
    "12pm": "Sat 2026-11-21 12:00",
    "24:00": "Sun 2026-11-22 00:00",
    "at 10": "Sat 2026-11-21 10:00",
    "à 15h": "Sat 2026-11-21 15:00",
    "9h30": "Sat 2026-11-21 09:30",
    "6 in the evening": "Sat 2026-11-21 18:00",
    "9h du matin": "Sun 2026-11-22 09:00",
    "3h de l’après-midi": "Sat 2026-11-21 15:00",
}


RELATIVE_TO_OTHER_DAYS = {
    "before the weekend": "Fri 2026-11-20 23:59",
    "after the weekend": "Mon 2026-11-23 23:59",
    "avant la fin du mois": "Mon 2026-11-30 23:59",
    "two days before christmas": "Wed 2026-12-23 23:59",
    "the day after tmrw": "Mon 2026-11-23 23:59",
    "le lendemain de noël": "Sat 2026-12-26 23:59",
    "the friday before christmas": "Fri 2026-12-18 23:59",
    "lundi en quinze": "Mon 2026-12-07 23:59",
    "same time tomorrow": "Sun 2026-11-22 09:00",
    "end of Q1": "Wed 2027-03-31 23:59",
    "fin du deuxième trimestre": "Wed 2027-06-30 23:59",
    "end of 2027": "Fri 2027-12-31 23:59",
    "easter monday": "Mon 2027-03-29 23:59",
}

SPELLED_OUT = {
    "in twenty-five minutes": "Sat 2026-11-21 09:25",
    "dans quatre-vingt-dix minutes": "Sat 2026-11-21 10:30",
    "dans une heure et quart": "Sat 2026-11-21 10:15",
    "le vingt et un décembre": "Mon 2026-12-21 23:59",
    "le sept décembre": "Mon 2026-12-07 23:59",
    "december twenty-first": "Mon 2026-12-21 23:59",
    "tomorrow ten to five": "Sun 2026-11-22 16:50",
    "tomorrow three thirty": "Sun 2026-11-22 15:30",
    "demain quinze heures trente": "Sun 2026-11-22 15:30",
    "demain 9h et demie": "Sun 2026-11-22 09:30",
    "demain 11h moins dix": "Sun 2026-11-22 10:50",
    "midi et quart": "Sat 2026-11-21 12:15",
}

INFORMAL = {
    "friday at the latest": "Fri 2026-11-27 23:59",
    "let's say friday, thanks": "Fri 2026-11-27 23:59",
    "due: friday?": "Fri 2026-11-27 23:59",
    "vendredi sans faute": "Fri 2026-11-27 23:59",
    "tomorrow@9": "Sun 2026-11-22 09:00",
    "tomorrow 10ish": "Sun 2026-11-22 10:00",
    "tomorrow 1630": "Sun 2026-11-22 16:30",
    "by 3": "Sat 2026-11-21 15:00",
    "15-Dec-2026": "Tue 2026-12-15 23:59",
    "12. december": "Sat 2026-12-12 23:59",
    "ce we": "Sun 2026-11-22 23:59",
    "friday 5pm local time": "Fri 2026-11-27 17:00",
    "vendredi 17h heure de l'Est": "Fri 2026-11-27 17:00",
}


@pytest.mark.parametrize(
    ("text", "expected"),
    [*(FROM_NOW | NAMED_DAYS | WEEKDAYS | DATES | ENDS | HOURS | RELATIVE_TO_OTHER_DAYS | SPELLED_OUT).items()],
)
@pytest.mark.parametrize("language", ["en", "fr"])
def test_english_and_french_phrases_are_parsed_in_either_language(text: str, expected: str, language: str) -> None:
    candidate = parse_in_berlin(text, language=language)
    assert format_local(candidate) == expected
    assert candidate.timezone == BERLIN


@pytest.mark.parametrize(
    ("language", "texts"),
    [
        ("ar", "أول أمس | قبل أمس"),
        ("es", "anteayer | antier | antes de ayer"),
        ("fr", "avant-hier"),
        ("pt", "anteontem | antes de ontem"),
        ("ru", "позавчера"),
        ("zh", "前天"),
    ],
)
def test_the_day_before_yesterday_is_two_days_ago(language: str, texts: str) -> None:
    with use_input_languages(language):
        for text in split_cases(texts):
            assert format_local(parse_in_berlin(f"{text} 15:00", language=language)) == "Thu 2026-11-19 15:00"


def test_two_days_ago_in_arabic_is_not_in_two_days() -> None:
    with use_input_languages("ar"), pytest.raises(DateParseError):
        parse_in_berlin("منذ يومين", language="ar")


@pytest.mark.parametrize(
    ("text", "expected", "zone"),
    [
        ("2026-12-01T15:00Z", "Tue 2026-12-01 15:00", "UTC"),
        ("2026-12-01T15:00:00.000Z", "Tue 2026-12-01 15:00", "UTC"),
        ("2026-12-01 15:00 UTC", "Tue 2026-12-01 15:00", "UTC"),
        ("2026-12-01 15:00 Europe/Paris", "Tue 2026-12-01 15:00", "Europe/Paris"),
        ("2026-12-01T15:00:00+02:00", "Tue 2026-12-01 15:00", "+02:00"),
        ("2026-12-01T15:00-05:00", "Tue 2026-12-01 15:00", "-05:00"),
        ("2026-12-01 15:00 -0500", "Tue 2026-12-01 15:00", "-05:00"),
        ("1 dec 15h utc + 2", "Tue 2026-12-01 15:00", "+02:00"),
        ("1 dec 15:00 New York", "Tue 2026-12-01 15:00", "America/New_York"),
        ("friday 15:00 (Paris)", "Fri 2026-11-27 15:00", "Europe/Paris"),
        ("friday 15:00 in new york", "Fri 2026-11-27 15:00", "America/New_York"),
        ("friday 15:00 Paris time", "Fri 2026-11-27 15:00", "Europe/Paris"),
        ("15:00 UTC tomorrow", "Sun 2026-11-22 15:00", "UTC"),
        ("vendredi 15h heure de Genève", "Fri 2026-11-27 15:00", "Europe/Zurich"),
        ("vendredi à 15h à Paris", "Fri 2026-11-27 15:00", "Europe/Paris"),
        ("tomorrow Asia/Tokyo", "Sun 2026-11-22 23:59", "Asia/Tokyo"),
        ("today Pacific/Auckland", "Sat 2026-11-21 23:59", "Pacific/Auckland"),
        ("9h UTC", "Sat 2026-11-21 09:00", "UTC"),
        ("in 3 days UTC", "Tue 2026-11-24 08:00", "UTC"),
        (
            "end of month America/Argentina/Buenos Aires",
            "Mon 2026-11-30 23:59",
            "America/Argentina/Buenos_Aires",
        ),
    ],
)
def test_phrase_can_name_a_timezone(text: str, expected: str, zone: str) -> None:
    candidate = parse_in_berlin(text)
    assert (format_local(candidate), candidate.timezone) == (expected, zone)


def test_today_is_the_local_date() -> None:
    late = parse_utc("2026-11-21T23:30")  # a Sunday morning already in Berlin
    assert format_local(parse_in_berlin("today", late)) == "Sun 2026-11-22 23:59"
    assert format_local(parse_in_berlin("today UTC", late)) == "Sat 2026-11-21 23:59"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("friday 08:00", "Fri 2026-12-04 08:00"),
        ("this friday", "Fri 2026-11-27 23:59"),
        ("this friday 08:00", "Fri 2026-11-27 08:00"),
        ("next friday", "Fri 2026-12-04 23:59"),
        ("friday next week", "Fri 2026-12-04 23:59"),
        ("next thursday", "Thu 2026-12-03 23:59"),
    ],
)
def test_weekday_is_resolved_on_that_same_weekday(text: str, expected: str) -> None:
    assert format_local(parse_in_berlin(text, FRIDAY)) == expected


def test_month_offset_is_clamped_to_shorter_month() -> None:
    assert (
        format_local(parse_in_berlin("in a month", datetime(2027, 1, 31, 9, tzinfo=ZoneInfo(BERLIN))))
        == "Sun 2027-02-28 09:00"
    )


# Day boundaries


@pytest.mark.parametrize(
    ("text", "ends", "starts"),
    [
        ("tomorrow", "Sun 2026-11-22 23:59", "Sun 2026-11-22 09:00"),
        ("tomorrow morning", "Sun 2026-11-22 12:00", "Sun 2026-11-22 09:00"),
        ("tomorrow afternoon", "Sun 2026-11-22 18:00", "Sun 2026-11-22 14:00"),
        ("tonight", "Sat 2026-11-21 23:59", "Sat 2026-11-21 18:00"),
        ("eod", "Sat 2026-11-21 23:59", "Sat 2026-11-21 17:00"),
        ("cob tomorrow", "Sun 2026-11-22 17:00", "Sun 2026-11-22 17:00"),
        ("in 3 working days", "Wed 2026-11-25 23:59", "Wed 2026-11-25 09:00"),
        ("end of month", "Mon 2026-11-30 23:59", "Mon 2026-11-30 09:00"),
        ("in 3 days", "Tue 2026-11-24 09:00", "Tue 2026-11-24 09:00"),
    ],
)
def test_boundary_selects_end_or_start_of_period(text: str, ends: str, starts: str) -> None:
    assert format_local(parse_in_berlin(text)) == ends
    assert format_local(parse_in_berlin(text, boundary=DayBoundary.START)) == starts


def test_first_day_begins_at_midnight_even_today() -> None:
    assert format_local(parse_in_berlin("monday", boundary=DayBoundary.FIRST_DAY)) == "Mon 2026-11-23 00:00"
    assert format_local(parse_in_berlin("today", boundary=DayBoundary.FIRST_DAY)) == "Sat 2026-11-21 00:00"
    assert format_local(parse_in_berlin("monday 10:00", boundary=DayBoundary.FIRST_DAY)) == "Mon 2026-11-23 10:00"


def test_deadline_in_repeated_hour_is_second_occurrence() -> None:
    assert parse_in_berlin("2027-10-31 02:30").instant == parse_utc("2027-10-31T01:30")
    assert parse_in_berlin("2027-10-31 02:30", boundary=DayBoundary.START).instant == parse_utc("2027-10-31T00:30")


@pytest.mark.parametrize(("text", "expected"), INFORMAL.items())
def test_informal_phrases_are_parsed(text: str, expected: str) -> None:
    assert format_local(parse_in_berlin(text)) == expected


@pytest.mark.parametrize(
    "text", split_cases("in 2 weks | nextweek firday | jeudi prochian | later | before the launch")
)
def test_typos_and_unknown_words_are_rejected(text: str) -> None:
    with pytest.raises(DateParseError):
        parse_in_berlin(text)


@pytest.mark.parametrize(
    "text",
    split_cases("tomorow | by 3 | latest friday | in the morning | la réunion vendredi | Paris friday | Q1 | 1630"),
)
def test_free_text_only_accepts_certain_dates(text: str) -> None:
    with pytest.raises(DateParseError):
        parse_datetime(text, now=NOW, timezone=BERLIN, is_expected=False)


@pytest.mark.parametrize("table", TABLES, ids=lambda table: table.stem)
def test_corpus_meets_accuracy_target_without_wrong_results(table: Path) -> None:
    """Run `python -m scripts.score_dates FILE` to list the failures."""
    counts, failures = score_corpus(read_corpus(table))
    assert counts
    assert not any(count["wrong"] for count in counts.values()), "\n".join(failures)
    for language, count in counts.items():
        if " " not in language:  # Skip the totals by kind, such as "en date".
            min_share = 0.98 if language in ("en", "fr") else 0.9
            assert count["right"] >= min_share * count["rows"], "\n".join(failures)


# Daylight saving changes


@pytest.mark.parametrize(
    ("local", "zone", "instant"),
    [
        ("2027-03-28T01:59", "Europe/Paris", "2027-03-28T00:59"),
        ("2027-03-28T02:00", "Europe/Paris", "2027-03-28T01:00"),
        ("2027-03-28T02:30", "Europe/Paris", "2027-03-28T01:00"),  # gap: 03:00 is the first valid minute
        ("2027-03-28T03:00", "Europe/Paris", "2027-03-28T01:00"),
        ("2027-10-31T02:30", "Europe/Paris", "2027-10-31T00:30"),  # fold: the first of both
        ("2027-10-31T03:00", "Europe/Paris", "2027-10-31T02:00"),
        ("2027-03-14T02:30", "America/New_York", "2027-03-14T07:00"),
        ("2027-11-07T01:30", "America/New_York", "2027-11-07T05:30"),
        ("2027-10-03T02:10", "Australia/Lord_Howe", "2027-10-02T15:30"),  # half an hour
        ("2011-12-30T12:00", "Pacific/Apia", "2011-12-30T10:00"),  # a skipped day
        ("2027-03-28T02:30", "+01:00", "2027-03-28T01:30"),
        ("2027-03-28T02:30", "-05:30", "2027-03-28T08:00"),
        ("2027-03-28T02:30", "UTC", "2027-03-28T02:30"),
    ],
)
def test_local_time_is_converted_to_utc(local: str, zone: str, instant: str) -> None:
    assert local_to_utc(datetime.fromisoformat(local), zone) == parse_utc(instant)
    assert local_to_utc(datetime.fromisoformat(local).replace(fold=1), zone) == parse_utc(instant)


@pytest.mark.parametrize(
    ("now", "zone", "text", "instant"),
    [
        # Days keep the local time, and hours are elapsed time.
        ("2027-03-27T08:00", "Europe/Paris", "in 1 day", "2027-03-28T07:00"),
        ("2027-03-27T08:00", "Europe/Paris", "in 24 hours", "2027-03-28T08:00"),
        ("2027-03-27T08:00", "Europe/Paris", "in 1 day 2 hours", "2027-03-28T09:00"),
        ("2027-10-30T07:00", "Europe/Paris", "in 1 week", "2027-11-06T08:00"),
        ("2027-10-30T07:00", "Europe/Paris", "in 168 h", "2027-11-06T07:00"),
        ("2027-03-13T14:00", "America/New_York", "in 1 day", "2027-03-14T13:00"),
        ("2027-11-06T13:00", "America/New_York", "in 1 day", "2027-11-07T14:00"),
        # 02:30 on both days of the change, and around it.
        ("2027-03-27T01:30", "Europe/Paris", "in 1 day", "2027-03-28T01:00"),
        ("2027-03-27T12:00", "Europe/Paris", "02:30", "2027-03-28T01:00"),
        ("2027-03-27T12:00", "Europe/Paris", "tomorrow 02:30", "2027-03-28T01:00"),
        ("2027-10-30T12:00", "Europe/Paris", "tomorrow 02:30", "2027-10-31T01:30"),
        ("2027-10-30T12:00", "Europe/Paris", "tomorrow", "2027-10-31T22:59"),
        ("2027-01-01T12:00", "UTC", "2027-03-28 02:30 Paris", "2027-03-28T01:00"),
        ("2027-01-01T12:00", "UTC", "2027-10-31 02:30 Paris", "2027-10-31T01:30"),
        ("2027-01-01T12:00", "UTC", "2027-10-31 02:30 +01:00", "2027-10-31T01:30"),
        # During the repeated 02:30, an offset counts from that occurrence.
        ("2027-10-31T01:30", "Europe/Paris", "in 0 days", "2027-10-31T01:30"),
        ("2027-10-31T01:30", "Europe/Paris", "in 10 min", "2027-10-31T01:40"),
    ],
)
def test_phrases_are_resolved_across_daylight_saving_changes(now: str, zone: str, text: str, instant: str) -> None:
    assert parse_datetime(text, now=parse_utc(now), timezone=zone).instant == parse_utc(instant)


# Rejected and ambiguous phrases


REJECTED = """
    hello | friday hello | soon | asap | the | + | in | at | à | of | next | end | 9 | 2027 | december
    29 feb | 31 feb | 2026-02-29 | 2026-02-30 | 2026-13-01 | 31/02/2027 | 00/01/2027 | 0 dec | 31 november
    25:00 | 24:01 | 15:60 | 15:00:60 | 13pm | 0am | friday 15
    fifth friday of december | fifth monday of december 2026 | sixth monday of december
    1969-12-31 | 1 dec 1969 | 10000-01-01 | 9999-12-31 | 1 jan 0001
    31.12 | 32.12.
    in 99999999999 days | in 999999999 days | in 999999999 weeks | in 999999999 months | in 8000 years
    tonight at 3 | 7 in the afternoon | 15:00 in the morning
    15:00 XYZ | 15:00 Atlantis | Paris | UTC | 15:00 Paris UTC | 15:00 +15:00
    09:00-10:00 | tomorrow 09:00-10:00 | tomorrow 09:00–10:00 | 2026-12-01 09:00-10:00 | 1-3 dec
    -3 days | 3h 2d | 2d 3d | 3 days 4 | friday friday | friday to monday | friday or monday
    15² | 💣 | ² | ½ | '; DROP TABLE
"""
BLANK = ["", " ", "\n", " " * 101]
CONTROLS = ["tomorrow\x00", "\x07", "friday\x1b[0m", "tomorrow\ud800", "\x00" * 100_000]
HUGE = ["x" * 101, "9" * 99 + " h", "9" * 100_000, "in 3 days" + " " * 100_000, "é" * 100_000]


@pytest.mark.parametrize(
    "text", split_cases(REJECTED) + BLANK + CONTROLS + HUGE, ids=lambda text: f"{text:.40}-{len(text)}"
)
def test_invalid_input_raises_parse_error(text: str) -> None:
    with pytest.raises(DateParseError) as raised:
        parse_in_berlin(text)
    assert raised.value.text == (text if len(text) <= 100 else text[:99] + "…")


@pytest.mark.parametrize(
    ("text", "spellings"),
    [
        ("01/02/2027", ["2027-02-01", "2027-01-02"]),
        ("1-2-2027", ["2027-02-01", "2027-01-02"]),
        ("01/02", ["2027-02-01", "2027-01-02"]),
        ("11/12", ["2026-12-11", "2027-11-12"]),
        ("01/02/2027 15:00", ["2027-02-01 15:00", "2027-01-02 15:00"]),
        ("01/02/2027 15:00 Paris", ["2027-02-01 15:00 Europe/Paris", "2027-01-02 15:00 Europe/Paris"]),
        ("01/02/2027 -05:00", ["2027-02-01 -05:00", "2027-01-02 -05:00"]),
        ("tomorrow at 7", ["2026-11-22 07:00", "2026-11-22 19:00"]),
        ("at 7", ["2026-11-22 07:00", "2026-11-21 19:00"]),
        ("2:30", ["2026-11-22 02:30", "2026-11-21 14:30"]),
        ("saturday", ["2026-11-21", "2026-11-28"]),
        ("saturday 15:00", ["2026-11-21 15:00", "2026-11-28 15:00"]),
        ("next sunday", ["2026-11-22", "2026-11-29"]),
        ("next week", ["2026-11-23", "2026-11-25", "2026-11-27"]),
        ("end of next week", ["2026-11-27", "2026-11-29"]),
        ("next month", ["2026-12-01", "2026-12-31"]),
        ("friday 1 dec 2026", ["2026-12-04", "2026-12-01"]),
        ("15:00 IST", ["2026-11-21 15:00 Asia/Jerusalem", "2026-11-21 15:00 Asia/Kolkata"]),
        ("dans huit jours", ["2026-11-28 09:00", "2026-11-29 09:00"]),
        ("friday midnight", ["2026-11-27 00:00", "2026-11-28 00:00"]),
        ("vendredi à minuit", ["2026-11-27 00:00", "2026-11-28 00:00"]),
        ("12:00 in the morning", ["2026-11-21 12:00", "2026-11-22 00:00"]),
        ("tomorrow 3:30", ["2026-11-22 03:30", "2026-11-22 15:30"]),
        ("demain à 3h", ["2026-11-22 03:00", "2026-11-22 15:00"]),
        ("in 3 days 17h", ["2026-11-24 17:00", "2026-11-25 02:00"]),
        ("tomorrow, monday", ["2026-11-23", "2026-11-22"]),
        ("d'ici 10h", ["in 10 h", "2026-11-21 10:00"]),
    ],
)
def test_ambiguous_phrase_lists_unambiguous_spellings(text: str, spellings: list[str]) -> None:
    with pytest.raises(AmbiguousDateError) as raised:
        parse_in_berlin(text)
    assert raised.value.text == text
    assert [spelling for spelling, _ in raised.value.candidates] == spellings
    for spelling, candidate in raised.value.candidates:
        assert parse_in_berlin(spelling) == candidate


def test_h_suffix_is_a_duration_or_a_time() -> None:
    assert format_local(parse_in_berlin("2h")) == "Sat 2026-11-21 11:00"
    assert format_local(parse_in_berlin("48h", language="fr")) == "Mon 2026-11-23 09:00"
    with pytest.raises(AmbiguousDateError) as raised:
        parse_in_berlin("10h", language="fr")
    assert [spelling for spelling, _ in raised.value.candidates] == ["in 10 h", "2026-11-21 10:00"]


def test_invalid_arguments_are_not_parse_errors() -> None:
    with pytest.raises(TypeError):
        parse_datetime("tomorrow", now=datetime(2026, 11, 21), timezone="UTC")  # noqa: DTZ001 - naive on purpose
    with pytest.raises(KeyError):
        parse_datetime("tomorrow", now=NOW, timezone="Europe/Atlantis")


def test_pathological_input_is_rejected_quickly() -> None:
    parse_in_berlin("friday 15:00 Paris")
    fragments = [
        "z",
        "paris",
        "1d",
        "1",
        "1:",
        "+",
        "fri",
        "noon",
        "end of",
        "of the",
        "1/2/2027",
        "a.m",
        "15:00z",
        "'",
    ]
    started = time.process_time()
    for fragment in fragments:
        for text in (
            fragment * (100 // len(fragment)),
            (fragment + " ") * (100 // (len(fragment) + 1)),
            fragment * 1_000_000,
        ):
            with pytest.raises(ValueError):
                parse_in_berlin(text)
    assert time.process_time() - started < 2


# Time zones


TIMEZONE_NAMES = {
    "Europe/Paris": "Europe/Paris | europe/paris | EUROPE/PARIS | Paris | PARIS",
    "America/New_York": "America/New York | New York | new_york",
    "America/Port-au-Prince": "america/port-au-prince | Port-au-Prince",
    "America/Sao_Paulo": "São Paulo | sao paulo | Brasília",
    "America/Argentina/Buenos_Aires": "Buenos Aires",
    "Asia/Shanghai": "Pékin | Beijing | Shanghai",
    "Europe/Istanbul": "Istanbul | Europe/Istanbul",
    "Europe/Zurich": "Genève | Geneva | Zurich",
    "Etc/UTC": "etc/utc",
    "UTC": "UTC | utc | Z | z | GMT | UTC+0 | -00:00 | +00:00",
    "+02:00": "+02:00 | +0200 | +02 | UTC+2 | utc +2 | GMT+02:00",
    "-03:30": "-03:30 | −03:30 | UTC-3:30",
    "+14:00": "+14:00",
}
INVALID_TIMEZONES = """
    EST | CET | IST | PST8PDT | EST5EDT | Europe | Europe/ | Europe/Atlantis | localtime | Victoria | Easter
    +15:00 | -12:01 | +2 | +02:60 | UTC+ | UTC+99 | 2 | ../etc/passwd | /etc/localtime | Paris Paris
"""


@pytest.mark.parametrize(
    ("name", "zone"),
    [(name, zone) for zone, names in TIMEZONE_NAMES.items() for name in split_cases(names)]
    + [(name, None) for name in [*split_cases(INVALID_TIMEZONES), "", "\x00", "x" * 999]],
)
def test_timezones_are_found_by_name(name: str, zone: str | None) -> None:
    assert find_timezone(name) == zone
    if zone:
        assert find_timezone(zone) == zone
        assert local_to_utc(datetime(2026, 12, 1), zone).tzinfo is UTC  # noqa: DTZ001 - a naive local time


def call_in_language[T](language: str, function: Callable[[str], T], phrase: str) -> T:
    def call() -> T:
        set_input_languages(language)
        return function(phrase)

    return copy_context().run(call)


def test_chinese_city_names_containing_keywords_are_found() -> None:
    cities = {city: zone for zone, city in load_city_names("zh").items() if zone.startswith(("Asia/", "Europe/"))}
    assert cities["上海"] == "Asia/Shanghai"
    assert {city: call_in_language("zh", find_timezone, city) for city in cities} == cities
    assert call_in_language("zh", find_timezone, "北京") == "Asia/Shanghai"


@pytest.mark.parametrize(
    ("language", "phrase"),
    [("en", "half an hour"), ("zh", "半小时"), ("zh", "30分钟"), ("es", "media hora"), ("ru", "полчаса")],
)
def test_duration_is_parsed_in_each_language(language: str, phrase: str) -> None:
    assert call_in_language(language, parse_duration_minutes, phrase) == 30


@pytest.mark.parametrize("phrase", ["friday", "morning", "3pm", "3 months", "1 hour longer", "soon", ""])
def test_other_phrases_are_not_durations(phrase: str) -> None:
    assert parse_duration_minutes(phrase) is None


def test_malformed_chinese_numeral_is_rejected() -> None:
    with use_input_languages("zh"):
        assert find_timezone("二十四三") is None
        with pytest.raises(DateParseError):
            parse_in_berlin("二十四三号")


def test_no_date_keyword_is_a_city_name() -> None:
    assert {word for word in VOCABULARY if find_timezone(word)} == {"utc", "paris", "-05:00"}


def test_cities_are_found_in_each_language() -> None:
    named = {
        "Europe/Lisbon": "Lisboa Lisbonne Лиссабон لشبونة 里斯本",
        "Asia/Shanghai": "Pékin Pekín Pequim Пекин بكين 北京",
        "Europe/Zurich": "Genève Ginebra Genebra Женева جنيف 日内瓦",
        "America/New_York": "Нью-Йорк نيويورك 纽约",
    }
    with use_input_languages("es", "fr", "pt", "ru", "ar", "zh"):
        found = {zone: [find_timezone(name) for name in names.split()] for zone, names in named.items()}
    assert found == {zone: [zone] * len(names.split()) for zone, names in named.items()}


def test_city_aliases_refer_to_existing_timezones() -> None:
    assert {zone for zone in CITY_ALIASES if find_timezone(zone) != zone} == set()


# Properties

no_deadline = settings(deadline=None)  # The first time zone lookup loads all names.
LOCAL_TIMES = st.datetimes(datetime(1970, 1, 3), datetime(9999, 12, 29))  # noqa: DTZ001 - naive local times
RECENT_LOCAL_TIMES = st.datetimes(datetime(1975, 1, 1), datetime(2100, 1, 1))  # noqa: DTZ001 - naive local times
TIMEZONES = st.timezone_keys(allow_prefix=False).map(find_timezone).filter(lambda zone: zone is not None).map(str)
NON_KEYWORD_TOKENS = split_cases(
    "15:00 | 3 | 9 | 30 | 15h30 | 2026 | 2026-12-01 | 1/2 | 1/2/2027 | + | , | utc | paris | -05:00"
)
VOCABULARY = sorted(
    {word for language in ("en", "fr") for word in get_date_keyword_table(language).terms_by_spelling}
    | {*NON_KEYWORD_TOKENS}
)


@no_deadline
@given(LOCAL_TIMES, st.timezones() | st.integers(-12 * 60, 14 * 60).map(lambda m: timezone(timedelta(minutes=m))))
def test_iso_timestamp_round_trips(local: datetime, zone: ZoneInfo | timezone) -> None:
    aware = local.replace(tzinfo=zone).astimezone(UTC).astimezone(zone)
    for text in (aware.isoformat(), aware.isoformat(" ")):
        # Compare in UTC: Python treats times in a repeated hour as unequal across time zones.
        assert parse_in_berlin(text).instant == aware.astimezone(UTC)


@no_deadline
@given(LOCAL_TIMES, TIMEZONES)
def test_local_time_with_timezone_round_trips(local: datetime, zone: str) -> None:
    assert parse_in_berlin(f"{local.isoformat()} {zone}") == DateCandidate(local_to_utc(local, zone), zone)


@no_deadline
@given(RECENT_LOCAL_TIMES, TIMEZONES)
@example(datetime(1972, 1, 7, 0, 20), "Africa/Monrovia")  # noqa: DTZ001 - a naive local time, in a gap of 44.5 minutes
def test_local_to_utc_returns_first_minute_at_or_after_local_time(local: datetime, zone: str) -> None:
    def to_local(instant: datetime) -> datetime:
        return instant.astimezone(ZoneInfo(zone)).replace(tzinfo=None)

    local = local.replace(microsecond=0)
    instant = local_to_utc(local, zone)
    assert to_local(instant) >= local
    assert to_local(instant - timedelta(minutes=1)) < local


@no_deadline
@given(RECENT_LOCAL_TIMES, TIMEZONES, st.integers(1, 3000))
def test_day_offset_keeps_local_time_except_in_a_gap(local: datetime, zone: str, count: int) -> None:
    now = local_to_utc(local, zone)
    start = now.astimezone(ZoneInfo(zone)).replace(tzinfo=None)
    candidate = parse_datetime(f"in {count} days", now=now, timezone=zone)
    actual = candidate.instant.astimezone(ZoneInfo(zone)).replace(tzinfo=None)
    expected = start + timedelta(count)
    assert actual == expected or (actual > expected and candidate.instant == local_to_utc(expected, zone))


@no_deadline
@given(RECENT_LOCAL_TIMES, TIMEZONES, st.integers(0, 100_000))
def test_hour_offset_is_elapsed_time(local: datetime, zone: str, count: int) -> None:
    now = local_to_utc(local, zone)
    assert parse_datetime(f"in {count} hours", now=now, timezone=zone).instant == now + timedelta(hours=count)


@no_deadline
@given(
    st.text(CHARACTERS, max_size=120)
    | st.text(alphabet="0123456789:/.-+ hdapmtz'", max_size=40)
    | st.lists(st.sampled_from(VOCABULARY), max_size=7).map(" ".join),
    RECENT_LOCAL_TIMES,
    st.sampled_from(["en", "fr", "ar", ""]),
)
def test_any_input_is_parsed_or_rejected(text: str, local: datetime, language: str) -> None:
    def parse_phrase(phrase: str) -> DateCandidate:
        return parse_datetime(phrase, now=local.replace(tzinfo=UTC), timezone="Europe/Paris", language=language)

    candidates: tuple[tuple[str, DateCandidate], ...] = ()
    try:
        assert parse_phrase(text).instant.tzinfo is UTC
    except AmbiguousDateError as error:
        candidates = error.candidates
    except DateParseError:
        pass
    assert len({candidate.instant for _, candidate in candidates}) == len(candidates) != 1
    assert [parse_phrase(spelling) for spelling, _ in candidates] == [candidate for _, candidate in candidates]


@no_deadline
@given(st.text(CHARACTERS, max_size=120))
def test_timezone_lookup_is_idempotent_for_any_input(name: str) -> None:
    zone = find_timezone(name)
    assert zone is None or find_timezone(zone) == zone
