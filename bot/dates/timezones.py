"""Time zones by their many names, and what their clocks show."""

import re
from collections.abc import Mapping
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from functools import cache, lru_cache
from importlib.resources import files
from typing import Final
from zoneinfo import ZoneInfo

from bot.dates.keywords import get_keywords, plain
from bot.dates.times import END_OF_DAY
from bot.dates.tokenizer import fold
from bot.i18n.catalog import SOURCE_LANGUAGE, cities_in
from bot.i18n.input_words import cache_per_language, get_input_languages, vocabulary

_OFFSET = re.compile(
    r"(?P<utc>utc|gmt)?(?P<sign>[+-])(?P<h>\d\d?)(?::?(?P<m>[0-5]\d)(?::(?P<s>[0-5]\d))?)?", re.ASCII
)
_WESTMOST, _EASTMOST = timedelta(hours=-12), timedelta(hours=14)

_REGIONS = (
    "Africa/",
    "America/",
    "Arctic/",
    "Asia/",
    "Atlantic/",
    "Australia/",
    "Europe/",
    "Indian/",
    "Pacific/",
)

# Last parts of IANA names that are no places, or not the only ones of that name.
_NO_CITIES = {
    "abbreviations": "act,knox in,lhi,nsw",
    "points of the compass": "north,south,west",
    "other words": "christmas,easter,resolute,reunion,virgin",
    "namesakes": "chatham,cordoba,merida,norfolk,samoa,victoria",
}

# Cities where groups meet that IANA does not name, and those that IANA files twice.
CITIES = {
    "Africa/Johannesburg": "cape town,pretoria",
    "Africa/Lagos": "abuja",
    "America/Argentina/Buenos_Aires": "buenos aires",
    "America/Los_Angeles": "san francisco,seattle",
    "America/New_York": "boston,washington dc",
    "America/Sao_Paulo": "brasilia,rio de janeiro",
    "America/Toronto": "ottawa",
    "Asia/Ho_Chi_Minh": "hanoi",
    "Asia/Hong_Kong": "hongkong",
    "Asia/Karachi": "islamabad",
    "Asia/Kolkata": "bangalore,bengaluru,chennai,delhi,mumbai,new delhi",
    "Asia/Nicosia": "nicosia",
    "Asia/Shanghai": "beijing",
    "Europe/Berlin": "cologne,frankfurt,hamburg,munich",
    "Europe/Istanbul": "istanbul",
    "Europe/Madrid": "barcelona",
    "Europe/Amsterdam": "the hague",
    "Europe/Paris": "strasbourg",
    "Europe/Warsaw": "varsovie",
    "Europe/Zurich": "geneva",
    "Pacific/Auckland": "wellington",
}

_ABBREVIATIONS: Final = {
    "Africa/Nairobi": "eat",
    "Africa/Johannesburg": "sast",
    "Africa/Lagos": "wat",
    "Africa/Maputo": "cat",
    "America/Anchorage": "akst,akdt",
    "America/Chicago": "ct,central,us central,cst,cdt",
    "America/Denver": "mt,mountain,mst,mdt",
    "America/Los_Angeles": "pt,pacific,us pacific,pst,pdt",
    "America/New_York": "et,eastern,us eastern,est,edt,ny,nyc",
    "America/Sao_Paulo": "brt",
    "Asia/Jerusalem": "ist,idt",
    "Asia/Dubai": "gst",
    "Asia/Jakarta": "wib",
    "Asia/Karachi": "pkt",
    "Asia/Kolkata": "ist,india,indian",
    "Asia/Manila": "pht",
    "Asia/Seoul": "kst",
    "Asia/Shanghai": "cst",
    "Asia/Singapore": "sgt",
    "Asia/Tokyo": "jst",
    "Australia/Sydney": "aest,aedt",
    "Europe/Athens": "eet,eest",
    "Europe/Lisbon": "wet,west",
    "Europe/London": "bst,uk",
    "Europe/Moscow": "msk",
    "Europe/Paris": "cet,cest,central european",
    "Pacific/Auckland": "nzst,nzdt",
    "Pacific/Honolulu": "hst",
    "-12:00": "aoe,anywhere on earth",
}
"""Where people live who write these letters beside an hour. Some are the time of two places."""
SEASONS: Final = (datetime(2026, 1, 1, tzinfo=UTC), datetime(2026, 7, 1, tzinfo=UTC))

USUAL_WEEKEND: Final = frozenset((5, 6))
WEEKENDS: Final = {
    **dict.fromkeys(
        (
            "Africa/Algiers",
            "Africa/Cairo",
            "Africa/Khartoum",
            "Africa/Tripoli",
            "Asia/Aden",
            "Asia/Amman",
            "Asia/Baghdad",
            "Asia/Bahrain",
            "Asia/Damascus",
            "Asia/Jerusalem",
            "Asia/Kuwait",
            "Asia/Muscat",
            "Asia/Qatar",
            "Asia/Riyadh",
        ),
        frozenset((4, 5)),
    ),
    "Asia/Kabul": frozenset((3, 4)),
    "Asia/Tehran": frozenset((4,)),
}
"""Monday is 0. Where only Sunday is free, offices are closed on Saturday, too."""


def get_weekend_days(zone: str) -> frozenset[int]:
    """Which days are free in the country of a zone."""
    return WEEKENDS.get(zone, USUAL_WEEKEND)


def meant_zones(folded: str) -> tuple[str, ...]:
    """The zones that a folded name may mean beside an hour: its own, or those of its letters."""
    zone = _of_folded(folded)
    if zone:
        return (zone,)
    named = _called_beside_hours().get(folded, "")
    return (named,) if "/" in named else _by_letters().get(named or folded, ())


def main_zone(folded: str) -> str | None:
    """The zone that people mean by the name of a country beside an hour."""
    named = _called_beside_hours().get(folded, "")
    return named if "/" in named else None


def is_city(folded: str) -> bool:
    """Whether it is the name of a place, which any text may have."""
    return "/" not in folded and "/" in (_of_folded(folded) or "")


@cache
def _by_letters() -> dict[str, tuple[str, ...]]:
    """Letters mean a place. They also mean an offset, which the place has only for half of the year."""
    zones: dict[str, tuple[str, ...]] = {}
    for zone, known in _ABBREVIATIONS.items():
        clocks = [day.astimezone(get_timezone(zone)) for day in SEASONS]
        offsets = {str(clock.tzname()).lower(): _spelt(clock.utcoffset() or timedelta(0)) for clock in clocks}
        for letters in known.split(","):
            to_the_minute = (offsets[letters],) if letters in offsets else ()
            zones[letters] = (*zones.get(letters, ()), zone, *to_the_minute)
    return zones


@cache_per_language(1000)  # Platforms tell a person's zone with each request.
def known_zone(name: str) -> str | None:
    """The zone that `name` means, or None.

    - IANA names with a slash: "europe/paris";
    - "UTC", "GMT", "Z", and offsets from -12:00 to +14:00: "+0200" and "UTC+2" come back as "+02:00";
    - cities, where people mean only one of that name: "Paris".

    Letters such as EST, CET and IST are none. Each is the time of several places, and half of the year it is wrong.
    """
    exact = _names().get(_key(name))  # Platforms write it exactly.
    return exact or _of_folded(fold(name)) or _translated_names().get(plain(name))


def _of_folded(folded: str) -> str | None:
    folded = folded.replace("_", " ")
    if folded.startswith(("utc", "gmt")):
        folded = folded.replace(" ", "")
    translated = _translated_names()
    # Where a script has no blanks, folding put some into the name.
    return (
        _names().get(folded)
        or _offset_name(folded)
        or translated.get(folded)
        or translated.get(folded.replace(" ", ""))
    )


def local_to_utc(at_wall: datetime, zone: str, *, second: bool = False) -> datetime:
    """The instant, in UTC, when clocks in this zone show `at_wall` (naive).

    If they jump over it, it is the first minute after. If they show it twice, it is the first time, or the `second`.

    Raises KeyError when there is no such zone, OverflowError at the ends of the calendar.
    """
    rules = get_timezone(zone)
    while True:
        at = at_wall.replace(tzinfo=rules, fold=int(second)).astimezone(UTC)
        if at.astimezone(rules).replace(tzinfo=None, fold=0) == at_wall.replace(fold=0):
            return at
        at_wall = at_wall.replace(second=0, microsecond=0) + timedelta(minutes=1)


def to_local_date(at: datetime, zone: str) -> date:
    """The day of a moment there."""
    return at.astimezone(get_timezone(zone)).date()


def start_of_day(at: datetime, zone: str) -> datetime:
    """When the day of a moment begins there."""
    return local_to_utc(datetime.combine(to_local_date(at, zone), time()), zone)


def end_of_day(at: datetime, zone: str, days_later: int = 0) -> datetime:
    """The last minute of the day of a moment there, or of a later day. What closes on a day closes then."""
    day = to_local_date(at, zone) + timedelta(days=days_later)
    return local_to_utc(datetime.combine(day, time()) + END_OF_DAY, zone)


def is_whole_day(at: datetime, zone: str) -> bool:
    """Whether a deadline stands for its whole day there."""
    return at.replace(second=0, microsecond=0) == end_of_day(at, zone)


def get_city_name(zone: str) -> str:
    """What people call a zone: "Nairobi" for Africa/Nairobi."""
    return zone.rpartition("/")[2].replace("_", " ")


@lru_cache(maxsize=1024)
def get_timezone(zone: str) -> tzinfo:
    """The rules of a zone as :func:`known_zone` spells it. Raises KeyError when there is none."""
    match = _OFFSET.fullmatch(zone)
    return timezone(_offset(match)) if match else ZoneInfo(zone)


def named_zones() -> tuple[str, ...]:
    """All names that :func:`known_zone` understands, except offsets; in small letters, with blanks."""
    return (*_names(), *_translated_names())


def zone_names() -> tuple[str, ...]:
    """What may name a zone beside an hour, letters included."""
    return (*named_zones(), *_by_letters(), *_called_beside_hours())


@cache
def _names() -> dict[str, str]:
    no_cities = {city for known in _NO_CITIES.values() for city in known.split(",")}
    # `available_timezones` opens some six hundred files, and takes a thousand times as long.
    zones = {name for name in files("tzdata").joinpath("zones").read_text("ascii").split() if "/" in name}
    ours = {_key(name.partition("/")[2]): name for name in sorted(zones) if name.startswith(_REGIONS)}
    cities = {city: name for city, name in ours.items() if city not in no_cities}
    also = {city: name for name, known in CITIES.items() if name in zones for city in known.split(",")}
    return cities | also | {_key(name): name for name in zones} | {"utc": "UTC", "gmt": "UTC", "z": "UTC"}


@cache_per_language(16)
def _translated_names() -> Mapping[str, str]:
    """What cities are called in the other languages in which we read."""
    ours, no_cities = _names(), {city for known in _NO_CITIES.values() for city in known.split(",")}
    found: dict[str, str] = {}
    for language in get_input_languages():
        if language != SOURCE_LANGUAGE:
            spellings = get_keywords(language).answers
            cities = {plain(city): zone for zone, city in cities_in(language).items()}
            found |= {
                city: zone
                for city, zone in cities.items()
                # "Reunião" is a meeting, too.
                if no_cities.isdisjoint((city, _key(get_city_name(zone)))) and city not in spellings
            }
            found |= _listed(language, "places")
    return {name: ours[_key(zone)] for name, zone in found.items() if _key(zone) in ours and name not in ours}


@cache_per_language(16)
def _called_beside_hours() -> Mapping[str, str]:
    """A zone, or its English letters, by what people write beside an hour in the other languages."""
    return {
        name: zone
        for each in get_input_languages()
        if each != SOURCE_LANGUAGE
        for name, zone in _listed(each, "clocks").items()
    }


def _listed(language: str, key: str) -> dict[str, str]:
    named = vocabulary(language).table.get(key, {})
    return {plain(name): zone for zone, names in named.items() for name in names.split(", ")}


def _key(name: str) -> str:
    return name.lower().replace("_", " ")


def _offset_name(text: str) -> str | None:
    match = _OFFSET.fullmatch(text)
    if not match or not (match["utc"] or len(match["h"]) == 2):  # "friday +2" is more likely a slip
        return None
    offset = _offset(match)
    return _spelt(offset) if _WESTMOST <= offset <= _EASTMOST else None


def _offset(match: re.Match[str]) -> timedelta:
    size = timedelta(hours=int(match["h"]), minutes=int(match["m"] or 0), seconds=int(match["s"] or 0))
    return -size if match["sign"] == "-" else size


def _spelt(offset: timedelta) -> str:
    if not offset:
        return "UTC"
    minutes, seconds = divmod(abs(int(offset.total_seconds())), 60)
    sign = "-" if offset < timedelta(0) else "+"
    return f"{sign}{minutes // 60:02}:{minutes % 60:02}" + (f":{seconds:02}" if seconds else "")
