"""Lookup of a time zone setting by name, city or country, with suggestions for typos."""

import re
from difflib import get_close_matches
from functools import cache
from importlib.resources import files
from typing import Final
from zoneinfo import ZoneInfo

from bot.dates.timezones import (
    CITY_ALIASES,
    WINTER_AND_SUMMER_INSTANTS,
    find_main_timezone_of_country,
    find_timezone,
    list_timezone_names,
)
from bot.dates.tokenizer import normalize_phrase
from bot.i18n.input_words import list_all_input_languages, use_input_languages
from bot.i18n.languages import get_country_code, load_country_codes

_MAIN_ZONE_MARKERS: Final = ("most", "mainland")
"""Words in tzdata's comments that mark a country's most populous time zones."""
_MAX_SUGGESTIONS = 3
_MAX_NAME_LENGTH = 60
_MIN_SIMILARITY = 0.7
_MIN_SUBSTRING_LENGTH = 3
_ABBREVIATION: Final = re.compile("[a-z]{1,3}t")
"""An abbreviation such as CET. It gets no suggestions, because similar names are unrelated."""


def find_timezone_by_place_name(text: str) -> str | None:
    """Return the time zone for a name, city or country in any supported language, or None.

    A country with several time zones resolves to its main one, if `typed.toml` lists one.
    """
    if timezone := find_timezone(text):
        return timezone
    country_timezones = _list_country_timezones(get_country_code(text))
    if len(country_timezones) == 1:
        return country_timezones[0]
    with use_input_languages(*list_all_input_languages()):
        # Someone who is creating a group has not chosen a language yet.
        return find_timezone(text) or find_main_timezone_of_country(normalize_phrase(text))


def suggest_timezones(text: str) -> list[str]:
    """List up to three time zones of the named country, or those with the most similar names.

    An abbreviation such as "EST" gets no suggestions.
    """
    query = normalize_phrase(text).replace("_", " ").strip()[:_MAX_NAME_LENGTH]
    if _ABBREVIATION.fullmatch(query):
        return []
    if country_timezones := _list_country_timezones(get_country_code(text)):
        return country_timezones[:_MAX_SUGGESTIONS]
    names = (*list_timezone_names(), *load_country_codes())
    similar = get_close_matches(query, names, 3 * _MAX_SUGGESTIONS, _MIN_SIMILARITY)
    if len(query) >= _MIN_SUBSTRING_LENGTH:
        similar += [name for name in names if query in name]
    # Several names can refer to one time zone: "asia/kolkata", "delhi".
    return list(dict.fromkeys(timezone for name in similar if (timezone := find_timezone_by_place_name(name))))[
        :_MAX_SUGGESTIONS
    ]


def _list_country_timezones(code: str) -> list[str]:
    """List one time zone for each distinct local time in a country."""
    by_offsets: dict[object, str] = {}
    for timezone in _load_timezones_by_country().get(code, ()):
        by_offsets.setdefault(
            tuple(day.astimezone(ZoneInfo(timezone)).utcoffset() for day in WINTER_AND_SUMMER_INSTANTS),
            timezone,
        )
    return list(by_offsets.values())


@cache
def _load_timezones_by_country() -> dict[str, list[str]]:
    """Read tzdata's time zones for each country code, with the most populous first."""
    main: dict[str, list[str]] = {}
    other: dict[str, list[str]] = {}
    for line in files("tzdata.zoneinfo").joinpath("zone.tab").read_text("utf-8").splitlines():
        if line.startswith("#"):
            continue
        code, _, name, *notes = line.split("\t")
        if timezone := find_timezone(name):
            is_main = timezone in CITY_ALIASES or any(word in note for word in _MAIN_ZONE_MARKERS for note in notes)
            (main if is_main else other).setdefault(code, []).append(timezone)
    return {code: main.get(code, []) + other.get(code, []) for code in main.keys() | other.keys()}
