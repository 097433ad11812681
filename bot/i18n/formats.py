"""Numbers, dates and lists as each language writes them."""

import re
from collections.abc import Sequence
from datetime import date, timedelta
from decimal import Decimal
from fractions import Fraction
from functools import lru_cache
from typing import Literal

lazy from babel import Locale
lazy from babel.dates import format_date, format_timedelta, get_timezone_location
lazy from babel.lists import format_list
lazy from babel.numbers import format_decimal, format_percent

from bot.i18n.catalog import SOURCE_LANGUAGE
from bot.i18n.languages import negotiate_language, parse_locale

_ENGLISH_LOCALE = "en_IE"
"""The locale for international English: "1 December", the 24-hour clock and no serial comma."""

_UNITS: tuple[tuple[Literal["year", "day", "hour", "minute", "second"], int], ...] = (
    ("year", 31_557_600),
    ("day", 86_400),
    ("hour", 3_600),
    ("minute", 60),
    ("second", 1),
)
"""The units of relative times, in seconds. Weeks and months are omitted: "in 30 days" is exact, and "in 1
month" is not.
"""

_MIN_PRECISE_COUNT = 3
"""The count from which a unit is always precise enough."""

_MAX_ROUNDING_ERROR = 0.05
"""The relative rounding error that is acceptable for a smaller count."""

_MIN_GROUPED_NUMBER = 1000
"""The lowest number whose digits any language groups."""


def format_number(n: int | Fraction, language: str) -> str:
    """Format an integer with grouped digits, or a share such as 2/3 or 3/4. Fifths and tenths read better as 60%."""
    if not isinstance(n, int):  # An `isinstance` check for `Fraction` is slower.
        if n.denominator % 5 == 0 and (per_million := n * 10**6).denominator == 1:
            share = Decimal(per_million.numerator).scaleb(-6)
            return format_percent(share, locale=_get_locale(language), decimal_quantization=False)
        if n.denominator != 1:
            return f"{n.numerator}/{n.denominator}"
        n = n.numerator
    if abs(n) < _MIN_GROUPED_NUMBER:
        return str(n)

    return format_decimal(n, locale=_get_locale(language))


def format_full_date(day: date, language: str) -> str:
    """Format a date with its weekday and year: "Tuesday 1 December 2026"."""
    return _format_date(day, "full", language)


def format_weekday_date(day: date, language: str) -> str:
    """Format a date with its weekday but without its year: "Tuesday 1 December"."""
    return _format_date(day, "MMMEd", language, expand_names=True)


def format_abbreviated_date(day: date, language: str, *, with_year: bool) -> str:
    """Format a date with an abbreviated weekday and month: "Tue 8 Dec"."""
    return _format_date(day, "yMMMEd" if with_year else "MMMEd", language)


def format_short_month(day: date, language: str) -> str:
    """Format the abbreviated name of a day's month, for the axis of a chart."""
    return _format_date(day, "MMM", language)


def format_medium_date(day: date, language: str) -> str:
    """Format a date with its year but without its weekday: "17 Dec 2026"."""
    return _format_date(day, "yMMMd", language)


def format_weekday(day: date, language: str) -> str:
    """Format the name of a day's weekday: "Tuesday"."""
    return _format_date(day, "E", language, expand_names=True)


def format_short_weekday(day: date, language: str) -> str:
    """Format the abbreviated name of a day's weekday: "Tue"."""
    return _format_date(day, "E", language)


def format_days_alike(days: Sequence[date], language: str) -> list[str]:
    """Format one or more days in the same way: "8 Dec", or "8 Dec 2026" if they span a year."""
    needs_year = (max(days) - min(days)).days >= 365
    return [_format_date(day, "yMMMd" if needs_year else "MMMd", language) for day in days]


def format_short_month_day(day: date, language: str) -> str:
    """Format a date with an abbreviated month, and without its weekday or year: "8 Dec"."""
    return _format_date(day, "MMMd", language)


def format_long_date(day: date, language: str) -> str:
    """Format a date with its year but without its weekday: "1 February 2027"."""
    return _format_date(day, "long", language)


def format_month_day(day: date, language: str) -> str:
    """Format a date without its weekday or year: "1 February"."""
    return _format_date(day, "MMMMd", language)


def _format_date(day: date, skeleton: str, language: str, *, expand_names: bool = False) -> str:
    """Format a date by a Unicode CLDR skeleton, or in the "full" or "long" style."""
    # Equal datetimes can fall on different days, so only the day may be a key of the cache.
    return _format_day(date(day.year, day.month, day.day), skeleton, language, expand_names=expand_names)


@lru_cache(maxsize=1024)  # Every voter is told the same deadline.
def _format_day(day: date, skeleton: str, language: str, *, expand_names: bool) -> str:
    locale = _get_locale(language)
    if skeleton in ("full", "long"):
        formatted = format_date(day, skeleton, locale)
    else:
        pattern = str(locale.datetime_skeletons[skeleton])
        if expand_names:
            pattern = re.sub("[Ec]+", "EEEE", re.sub("MMM+", "MMMM", pattern))
        formatted = format_date(day, pattern, locale)
    if negotiate_language(language) == SOURCE_LANGUAGE:
        # English dates are written without a comma after the weekday, and with three-letter months.
        return re.sub(r"Sept\b", "Sep", formatted.replace(",", ""))
    # French uses an ordinal for the first day of a month, which the locale data do not cover.
    return re.sub(r"\b1 ", "1er ", formatted, count=1) if day.day == 1 and language.startswith("fr") else formatted


def get_localized_city(timezone: str, language: str) -> str:
    """Return a language's name for the city of a time zone: "Ciudad de México"."""
    return get_timezone_location(timezone, locale=_get_locale(language), return_city=True)


def format_relative_time(delta: timedelta, language: str) -> str:
    """Format an offset from now: "in 3 days", "36 hours ago".

    The unit is the largest one with a count of at least 3, or with a rounding error of at most 5 %. Thus 36
    hours are not "1 day", but 2 days less a second are "2 days". Seconds are used only below a minute.
    """
    seconds = abs(delta.total_seconds())
    unit, length = next((unit for unit in _UNITS if _is_precise_enough(seconds, unit[1])), _UNITS[-1])
    count = max(round(seconds / length), 1)

    rounded = timedelta(seconds=count * length)
    # An infinite threshold stops Babel from choosing a different unit.
    return format_timedelta(
        rounded if delta >= timedelta(0) else -rounded,
        granularity=unit,
        threshold=float("inf"),
        add_direction=True,
        locale=_get_locale(language),
    )


def _is_precise_enough(seconds: float, unit_seconds: int) -> bool:
    count = seconds / unit_seconds
    if unit_seconds == 60 and count >= 1:
        return True
    return count >= _MIN_PRECISE_COUNT or (
        round(count) >= 1 and abs(round(count) - count) <= _MAX_ROUNDING_ERROR * count
    )


def join_localized(items: Sequence[str], language: str, *, alternatives: bool = False) -> str:
    """Join items as a language does: "a, b and c", or "a, b or c" for alternatives."""
    return format_list(items, "or" if alternatives else "standard", _get_locale(language))


def _get_locale(language: str) -> Locale:
    supported = negotiate_language(language)
    return parse_locale(_ENGLISH_LOCALE if supported == SOURCE_LANGUAGE else supported)
