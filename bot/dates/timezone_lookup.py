"""The time zone that somebody chooses for good: by its name, a city or a country. Also what they may have meant."""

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
"""Words in the notes of tzdata on zones where many people live."""
_MOST = 3
"""Zones that are suggested."""
_LONGEST = 60
_ALIKE = 0.7
_SHORTEST_PART = 3
_LETTERS: Final = re.compile("[a-z]{1,3}t")
"""Letters such as CET. Names that look like them have nothing to do with them."""


def chosen_zone(typed: str) -> str | None:
    """Like :func:`known_zone`, in all our languages. Also a country: where clocks differ, by its usual time."""
    if zone := known_zone(typed):
        return zone
    there = _times_in(country(typed))
    if len(there) == 1:
        return there[0]
    with reading_in(*known()):  # Who starts a group has told no language yet.
        return known_zone(typed) or main_zone(fold(typed))


def zones_near(typed: str) -> list[str]:
    """The zones of a country, or those whose names look most like *typed*, the likeliest first."""
    wanted = fold(typed).replace("_", " ").strip()[:_LONGEST]
    if _LETTERS.fullmatch(wanted):
        return []
    if there := _times_in(country(typed)):
        return there[:_MOST]
    names = (*named_zones(), *countries())
    near = get_close_matches(wanted, names, 3 * _MOST, _ALIKE)
    if len(wanted) >= _SHORTEST_PART:
        near += [name for name in names if wanted in name]
    # Several names may mean one zone: "asia/kolkata", "delhi".
    return list(dict.fromkeys(zone for name in near if (zone := chosen_zone(name))))[:_MOST]


def _times_in(code: str) -> list[str]:
    """A zone for each time that clocks in a country show."""
    zones: dict[object, str] = {}
    for zone in _by_country().get(code, ()):
        zones.setdefault(tuple(day.astimezone(ZoneInfo(zone)).utcoffset() for day in SEASONS), zone)
    return list(zones.values())


@cache
def _by_country() -> dict[str, list[str]]:
    """The zones of each country by its code, as tzdata has them, those where most people live first."""
    main: dict[str, list[str]] = {}
    other: dict[str, list[str]] = {}
    for line in files("tzdata.zoneinfo").joinpath("zone.tab").read_text("utf-8").splitlines():
        if line.startswith("#"):
            continue
        code, _, name, *notes = line.split("\t")
        if zone := known_zone(name):
            is_main = zone in CITIES or any(word in note for word in _MAIN for note in notes)
            (main if is_main else other).setdefault(code, []).append(zone)
    return {code: main.get(code, []) + other.get(code, []) for code in main.keys() | other.keys()}
