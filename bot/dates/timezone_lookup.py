"""Lookup of a time zone setting by name, city or country, with suggestions for typos."""

import re
from difflib import get_close_matches
from functools import cache
from importlib.resources import files
from typing import Final
from zoneinfo import ZoneInfo

from bot.dates.timezones import CITIES, SEASONS, known_zone, main_zone, named_zones
from bot.dates.tokenizer import fold
from bot.i18n.catalog import countries, country
from bot.i18n.input_words import known, reading_in

_MAIN: Final = ("most", "mainland")
"""Words in tzdata's comments that mark a country's most populous time zones."""
_MOST = 3
_LONGEST = 60
_ALIKE = 0.7
_SHORTEST_PART = 3
_LETTERS: Final = re.compile("[a-z]{1,3}t")
"""An abbreviation such as CET. It gets no suggestions, because similar names are unrelated."""


def chosen_zone(typed: str) -> str | None:
    """Return the time zone for a name, city or country in any supported language, or None.

    A country with several time zones resolves to its main one, if `typed.toml` lists one.
    """
    if timezone := known_zone(typed):
        return timezone
    country_timezones = _times_in(country(typed))
    if len(country_timezones) == 1:
        return country_timezones[0]
    with reading_in(*known()):  # Someone who is creating a group has not chosen a language yet.
        return known_zone(typed) or main_zone(fold(typed))


def zones_near(typed: str) -> list[str]:
    """List up to three time zones of the named country, or those with the most similar names."""
    query = fold(typed).replace("_", " ").strip()[:_LONGEST]
    if _LETTERS.fullmatch(query):
        return []
    if country_timezones := _times_in(country(typed)):
        return country_timezones[:_MOST]
    names = (*named_zones(), *countries())
    similar = get_close_matches(query, names, 3 * _MOST, _ALIKE)
    if len(query) >= _SHORTEST_PART:
        similar += [name for name in names if query in name]
    # Several names can refer to one time zone: "asia/kolkata", "delhi".
    return list(dict.fromkeys(timezone for name in similar if (timezone := chosen_zone(name))))[:_MOST]


def _times_in(code: str) -> list[str]:
    """List one time zone for each distinct local time in a country."""
    by_offsets: dict[object, str] = {}
    for timezone in _by_country().get(code, ()):
        by_offsets.setdefault(
            tuple(day.astimezone(ZoneInfo(timezone)).utcoffset() for day in SEASONS), timezone
        )
    return list(by_offsets.values())


@cache
def _by_country() -> dict[str, list[str]]:
    """Read tzdata's time zones for each country code, with the most populous first."""
    main: dict[str, list[str]] = {}
    other: dict[str, list[str]] = {}
    for line in files("tzdata.zoneinfo").joinpath("zone.tab").read_text("utf-8").splitlines():
        if line.startswith("#"):
            continue
        code, _, name, *notes = line.split("\t")
        if timezone := known_zone(name):
            is_main = timezone in CITIES or any(word in note for word in _MAIN for note in notes)
            (main if is_main else other).setdefault(code, []).append(timezone)
    return {code: main.get(code, []) + other.get(code, []) for code in main.keys() | other.keys()}
