"""Time zone names, and conversions between local time and UTC."""

import re
from collections.abc import Mapping
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from functools import cache, lru_cache
from importlib.resources import files
from typing import Final
from zoneinfo import ZoneInfo

from bot.dates.keywords import get_date_keyword_table, normalize_keyword
from bot.dates.times import END_OF_DAY
from bot.dates.tokenizer import normalize_phrase
from bot.i18n import ShortDateTime, ShortDay
from bot.i18n.catalog import SOURCE_LANGUAGE
from bot.i18n.input_words import cache_per_language, get_input_languages, load_vocabulary
from bot.i18n.languages import load_city_names

_OFFSET = re.compile(r"(?P<utc>utc|gmt)?(?P<sign>[+-])(?P<h>\d\d?)(?::?(?P<m>[0-5]\d)(?::(?P<s>[0-5]\d))?)?", re.ASCII)
_MIN_OFFSET = timedelta(hours=-12)
_MAX_OFFSET = timedelta(hours=14)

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

# Last components of IANA names that are not cities, or are ambiguous.
_EXCLUDED_CITY_NAMES = {
    "abbreviations": "act,knox in,lhi,nsw",
    "points of the compass": "north,south,west",
    "other words": "christmas,easter,resolute,reunion,virgin",
    "namesakes": "chatham,cordoba,merida,norfolk,samoa,victoria",
}

# Common meeting cities that IANA does not list, or lists twice.
CITY_ALIASES = {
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
"""The abbreviations that may follow a time, by time zone. Some belong to two zones."""
WINTER_AND_SUMMER_INSTANTS: Final = (datetime(2026, 1, 1, tzinfo=UTC), datetime(2026, 7, 1, tzinfo=UTC))
"""One instant in January and one in July, for comparing standard and daylight saving time."""

DEFAULT_WEEKEND: Final = frozenset((5, 6))
WEEKENDS_BY_TIMEZONE: Final = {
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
"""Weekends other than Saturday and Sunday, where Monday is 0. Countries where only Sunday is a day off use the
default, because offices also close on Saturday.
"""


def get_weekend_days(timezone: str) -> frozenset[int]:
    """Return the weekend days in the country of a time zone, where Monday is 0."""
    return WEEKENDS_BY_TIMEZONE.get(timezone, DEFAULT_WEEKEND)


def list_timezone_candidates(normalized: str) -> tuple[str, ...]:
    """List the time zones that a normalised name or abbreviation can mean next to a time."""
    timezone = _find_by_normalized_name(normalized)
    if timezone:
        return (timezone,)
    named = _load_translated_aliases().get(normalized, "")
    return (named,) if "/" in named else _index_abbreviations().get(named or normalized, ())


def find_main_timezone_of_country(normalized: str) -> str | None:
    """Return the time zone that a normalised country name usually means next to a time, or None."""
    named = _load_translated_aliases().get(normalized, "")
    return named if "/" in named else None


def is_city(normalized: str) -> bool:
    """Return whether a normalised name is a city, and so may also occur in ordinary text."""
    return "/" not in normalized and "/" in (_find_by_normalized_name(normalized) or "")


@cache
def _index_abbreviations() -> dict[str, tuple[str, ...]]:
    """Map each abbreviation to its time zones, and to the fixed offset that it has for half the year."""
    index: dict[str, tuple[str, ...]] = {}
    for name, abbreviations in _ABBREVIATIONS.items():
        samples = [day.astimezone(get_timezone(name)) for day in WINTER_AND_SUMMER_INSTANTS]
        offsets = {
            str(sample.tzname()).lower(): _format_offset(sample.utcoffset() or timedelta(0)) for sample in samples
        }
        for abbreviation in abbreviations.split(","):
            fixed_offset = (offsets[abbreviation],) if abbreviation in offsets else ()
            index[abbreviation] = (*index.get(abbreviation, ()), name, *fixed_offset)
    return index


@cache_per_language(1000)  # Platforms send the user's time zone with every request.
def find_timezone(name: str) -> str | None:
    """Return the normalised name of the time zone that `name` refers to, or None.

    These are accepted:

    - IANA names with a slash: "europe/paris";
    - "UTC", "GMT", "Z", and offsets from -12:00 to +14:00 ("+0200" and "UTC+2" give "+02:00");
    - unambiguous city names: "Paris".

    Abbreviations such as EST, CET and IST are not. They refer to several places, or are wrong for half the year.
    """
    if not name:  # Discord reports no time zone, and a search would load the cities of every language.
        return None
    exact = _load_names().get(_normalize_name(name))  # Fast path: platforms send exact IANA names.
    return (
        exact
        or _find_by_normalized_name(normalize_phrase(name))
        or _load_translated_names().get(normalize_keyword(name))
    )


def _find_by_normalized_name(normalized: str) -> str | None:
    normalized = normalized.replace("_", " ")
    if normalized.startswith(("utc", "gmt")):
        normalized = normalized.replace(" ", "")
    translated = _load_translated_names()
    # Normalisation inserts spaces into names in scripts that have none.
    return (
        _load_names().get(normalized)
        or _normalize_offset(normalized)
        or translated.get(normalized)
        or translated.get(normalized.replace(" ", ""))
    )


def local_to_utc(local: datetime, timezone: str, *, second_occurrence: bool = False) -> datetime:
    """Convert a naive local time to UTC.

    A time skipped by daylight saving resolves to the first minute after the gap. A repeated time resolves
    to its first occurrence, unless `second_occurrence` is set.

    Raises:
        KeyError: The time zone is unknown.
        OverflowError: The result is outside the supported date range.
    """
    tz = get_timezone(timezone)
    while True:
        instant = local.replace(tzinfo=tz, fold=int(second_occurrence)).astimezone(UTC)
        if instant.astimezone(tz).replace(tzinfo=None, fold=0) == local.replace(fold=0):
            return instant
        local = local.replace(second=0, microsecond=0) + timedelta(minutes=1)


def move_local_time(instant: datetime, old_timezone: str, timezone: str) -> datetime:
    """Return when the clocks of `timezone` show what those of `old_timezone` show at an instant, in UTC."""
    return local_to_utc(instant.astimezone(get_timezone(old_timezone)).replace(tzinfo=None), timezone)


def to_local_date(instant: datetime, timezone: str) -> date:
    """Return the calendar date of an instant in a time zone."""
    return instant.astimezone(get_timezone(timezone)).date()


def start_of_day(instant: datetime, timezone: str) -> datetime:
    """Return the beginning of the local day that contains an instant, in UTC."""
    return local_to_utc(datetime.combine(to_local_date(instant, timezone), time()), timezone)


def end_of_day(instant: datetime, timezone: str, days_later: int = 0) -> datetime:
    """Return 23:59 on the local day of an instant, or `days_later` days after it, in UTC.

    This is the time of a deadline that is given as a date.
    """
    day = to_local_date(instant, timezone) + timedelta(days=days_later)
    return local_to_utc(datetime.combine(day, time()) + END_OF_DAY, timezone)


def is_end_of_day(instant: datetime, timezone: str) -> bool:
    """Return whether an instant is 23:59 local time, so that as a deadline it stands for the whole day."""
    return instant.replace(second=0, microsecond=0) == end_of_day(instant, timezone)


def format_due_date(due_at: datetime, timezone: str | None) -> ShortDay | ShortDateTime:
    """Return the day that a due date ends in `timezone`, which is the same for every reader, or else its time."""
    return ShortDay(due_at, timezone) if timezone and is_end_of_day(due_at, timezone) else ShortDateTime(due_at)


def get_city_name(timezone: str) -> str:
    """Return the English city name of a time zone: "Nairobi" for Africa/Nairobi."""
    return timezone.rpartition("/")[2].replace("_", " ")


@lru_cache(maxsize=1024)
def get_timezone(name: str) -> tzinfo:
    """Return the `tzinfo` for a name returned by `find_timezone`, or raise `KeyError` if it is unknown."""
    match = _OFFSET.fullmatch(name)
    return timezone(_parse_offset(match)) if match else ZoneInfo(name)


def list_regional_timezones() -> list[str]:
    """List the IANA names of the time zones of places, such as "Africa/Nairobi", in alphabetical order."""
    return sorted({name for name in _load_names().values() if name.startswith(_REGIONS)})


def list_timezone_names() -> tuple[str, ...]:
    """List the normalised names that `find_timezone` accepts, apart from offsets."""
    return (*_load_names(), *_load_translated_names())


def list_timezone_keywords() -> tuple[str, ...]:
    """List every name, alias and abbreviation that can denote a time zone next to a time."""
    return (*list_timezone_names(), *_index_abbreviations(), *_load_translated_aliases())


@cache
def _load_names() -> dict[str, str]:
    excluded = {city for listed in _EXCLUDED_CITY_NAMES.values() for city in listed.split(",")}
    # `zoneinfo.available_timezones` opens about 600 files, and is a thousand times slower.
    iana_names = {name for name in files("tzdata").joinpath("zones").read_text("ascii").split() if "/" in name}
    regional = {
        _normalize_name(name.partition("/")[2]): name for name in sorted(iana_names) if name.startswith(_REGIONS)
    }
    cities = {city: name for city, name in regional.items() if city not in excluded}
    aliases = {city: name for name, listed in CITY_ALIASES.items() if name in iana_names for city in listed.split(",")}
    return (
        cities
        | aliases
        | {_normalize_name(name): name for name in iana_names}
        | {"utc": "UTC", "gmt": "UTC", "z": "UTC"}
    )


@cache_per_language(16)
def _load_translated_names() -> Mapping[str, str]:
    """Map city names in the current input languages, other than English, to their time zones."""
    english_names = _load_names()
    excluded = {city for known in _EXCLUDED_CITY_NAMES.values() for city in known.split(",")}
    translated: dict[str, str] = {}
    for language in get_input_languages():
        if language != SOURCE_LANGUAGE:
            spellings = get_date_keyword_table(language).lenient_terms_by_spelling
            cities = {normalize_keyword(city): timezone for timezone, city in load_city_names(language).items()}
            translated |= {
                city: timezone
                for city, timezone in cities.items()
                # "Reunião" also means "meeting".
                if excluded.isdisjoint((city, _normalize_name(get_city_name(timezone)))) and city not in spellings
            }
            translated |= _load_name_table(language, "places")
    return {
        name: english_names[_normalize_name(timezone)]
        for name, timezone in translated.items()
        if _normalize_name(timezone) in english_names and name not in english_names
    }


@cache_per_language(16)
def _load_translated_aliases() -> Mapping[str, str]:
    """Map the words that follow a time in other languages to a time zone or an English abbreviation."""
    return {
        name: timezone
        for language in get_input_languages()
        if language != SOURCE_LANGUAGE
        for name, timezone in _load_name_table(language, "clocks").items()
    }


def _load_name_table(language: str, key: str) -> dict[str, str]:
    table = load_vocabulary(language).parsed_toml.get(key, {})
    return {normalize_keyword(name): timezone for timezone, names in table.items() for name in names.split(", ")}


def _normalize_name(name: str) -> str:
    return name.lower().replace("_", " ")


def _normalize_offset(text: str) -> str | None:
    match = _OFFSET.fullmatch(text)
    # "friday +2" is more likely a typo than an offset.
    if not match or not (match["utc"] or len(match["h"]) == 2):
        return None
    offset = _parse_offset(match)
    return _format_offset(offset) if _MIN_OFFSET <= offset <= _MAX_OFFSET else None


def _parse_offset(match: re.Match[str]) -> timedelta:
    size = timedelta(hours=int(match["h"]), minutes=int(match["m"] or 0), seconds=int(match["s"] or 0))
    return -size if match["sign"] == "-" else size


def _format_offset(offset: timedelta) -> str:
    if not offset:
        return "UTC"
    minutes, seconds = divmod(abs(int(offset.total_seconds())), 60)
    sign = "-" if offset < timedelta(0) else "+"
    return f"{sign}{minutes // 60:02}:{minutes % 60:02}" + (f":{seconds:02}" if seconds else "")
