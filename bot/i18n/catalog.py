"""Translation lookup, language negotiation, and locale-aware formatting of numbers, dates and lists.

Babel and gettext are imported on first use. Catalogues are read directly from their `.po` files, so there
is no compile step. A language is identified by its code, as `list_languages` returns it, and unsupported
languages fall back to English.
"""

from __future__ import annotations

import io
import re
import unicodedata
from collections.abc import Callable, Container, Mapping, Sequence
from datetime import date, timedelta
from fractions import Fraction
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Literal

from bot.frozen import frozen

if TYPE_CHECKING:
    from babel import Locale

FOLDER = Path(__file__).parents[2] / "commands" / "locales"
FILE = Path("LC_MESSAGES", "convenor.po")
SOURCE_LANGUAGE = "en"
"""The language of the messages in the source code."""

CONTEXT_END = "\4"
"""The character that gettext puts between a message's context and its text."""
Translation = str | tuple[str, ...]
"""A translated text, or all its plural forms."""
LABELLED = "{label}:"
"""The message whose translation defines how a language writes a colon."""

_INTERNATIONAL = "en_IE"
"""The locale for international English: "1 December", the 24-hour clock and no serial comma."""
_CODE = re.compile(r"[a-z]{2,3}(_[a-z0-9]{2,8})*")
_RIGHT_TO_LEFT = frozenset(("ar", "ckb", "dv", "fa", "he", "ks", "ps", "sd", "syr", "ug", "ur", "yi"))
_WIDELY_SPOKEN = "bn de fa hi id it ja ko nl pl sw tr uk ur vi"
_LONGEST = 64
"""The longest language or country name that is looked up, in characters."""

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
_PLENTY = 3
"""The count from which a unit is always precise enough."""
_SLACK = 0.05
"""The relative rounding error that is acceptable for a smaller count."""

_SMALL = 1000
"""The lowest number whose digits any language groups."""


@frozen
class Catalogue:
    """The translations for one language. `plural_index` selects the plural form for a number."""

    messages: Mapping[str, Translation]
    form: Callable[[int], int]


def read_catalogue(written: str) -> Catalogue:
    """Parse the text of a `.po` file, leaving out entries that are fuzzy or incomplete."""
    from gettext import c2py

    from babel.messages.pofile import read_po

    catalog = read_po(io.StringIO(written))
    messages: dict[str, Translation] = {}
    for message in catalog:
        source = message.id if isinstance(message.id, str) else message.id[0]
        forms = (message.string,) if isinstance(message.string, str) else tuple(message.string or ("",))
        if source and all(forms) and not message.fuzzy:
            messages[key(source, message.context or "")] = forms if message.pluralizable else forms[0]
    return Catalogue(messages, c2py(catalog.plural_expr))


def list_languages() -> tuple[str, ...]:
    """List the codes of the languages that have a catalogue, with English first."""
    return _languages(FOLDER)


@lru_cache
def _languages(folder: Path) -> tuple[str, ...]:
    return (SOURCE_LANGUAGE, *sorted(file.parent.parent.name for file in folder.glob(f"*/{FILE}")))


@lru_cache
def _catalogue(folder: Path, language: str) -> Catalogue | None:
    if language not in _languages(folder)[1:]:
        return None
    return read_catalogue((folder / language / FILE).read_text("utf-8"))


def translate(source: str, language: str, context: str = "") -> str:
    """Return the translation of an English text, or the text itself if there is none."""
    translations = None if language == SOURCE_LANGUAGE else _catalogue(FOLDER, language)
    if translations is None:
        return source
    messages = translations.messages
    return _one(messages.get(key(source, context))) or _made(source, context, messages) or source


def key(source: str, context: str) -> str:
    """Return the catalogue key for a text and its context."""
    return context + CONTEXT_END + source if context else source


def plainer(source: str, context: str, known: Container[str]) -> str | None:
    """Return the key of the text that this one is derived from, such as "done" for "Done:", or None.

    This spares translators the variants that only add a capital letter or a colon.
    """
    if not source[:1].isupper():
        return None  # This also excludes parameter names, which end in a colon.
    word = source.removesuffix(":")
    base_keys = (key(base, context) for base in (word[:1].lower() + word[1:], word) if base != source)
    return next((base_key for base_key in base_keys if base_key in known), None)


def _made(source: str, context: str, messages: Mapping[str, Translation]) -> str:
    translation = _one(messages.get(plainer(source, context, messages) or ""))
    if translation and source.endswith(":"):
        translation = _one(messages.get(LABELLED)).replace("{label}", translation) or f"{translation}:"
    return translation[:1].upper() + translation[1:]


def _one(found: Translation | None) -> str:
    return found[0] if isinstance(found, tuple) else found or ""


def translate_plural(one: str, many: str, n: int, language: str) -> str:
    """Return the translated plural form for `n`, falling back to English."""
    translations = None if language == SOURCE_LANGUAGE else _catalogue(FOLDER, language)
    translation = translations.messages.get(one) if translations else None
    if translations and isinstance(translation, tuple):
        form = translations.form(abs(n))
        translation = translation[form] if form < len(translation) else None
    return _one(translation) or (one if n == 1 else many)


def get_text_direction(language: str) -> Literal["ltr", "rtl"]:
    """Return the writing direction of a language or locale code."""
    return "rtl" if language.replace("_", "-").partition("-")[0].lower() in _RIGHT_TO_LEFT else "ltr"


# Language negotiation


def negotiate_language(language: str) -> str:
    """Return the supported language that best matches a code: itself, "fr" for "fr-CA", or English."""
    if language == SOURCE_LANGUAGE or language in list_languages():
        return language
    return _by_code(FOLDER, language) or SOURCE_LANGUAGE


def find_language(typed: str) -> str | None:
    """Return the supported language that a code or a name refers to, or None.

    The name may be in any supported language: "French", "français" or "francés".
    """
    if not typed:
        return None
    return _by_code(FOLDER, typed) or (
        _names(FOLDER).get(fold_text(typed)) if len(typed) <= _LONGEST else None
    )


def any_language(typed: str) -> str | None:
    """Return the code of a language even if it is not supported, or None if the name is unknown.

    For example, "Swahili", "souahéli" and "Kiswahili" all give "sw".
    """
    if (supported := find_language(typed)) or len(typed) > _LONGEST:
        return supported
    name = fold_text(typed)
    return _every_name().get(name) or _own_names().get(name)


@lru_cache
def _every_name() -> Mapping[str, str]:
    from babel import localedata

    named = [
        (name, code) for language in list_languages() for code, name in _parsed(language).languages.items()
    ]
    codes = {code for _, code in named if code.isalpha() and localedata.exists(code)}
    return {fold_text(name): code for name, code in named if code in codes} | {code: code for code in codes}


@lru_cache
def _own_names() -> Mapping[str, str]:
    """Map the native names of widely spoken languages to their codes. Loading all would take seconds."""
    return {fold_text(get_native_name(code)): code for code in _WIDELY_SPOKEN.split()}


@lru_cache(maxsize=512)
def _by_code(folder: Path, typed: str) -> str | None:
    code = typed.strip().replace("-", "_").partition(".")[0].casefold()
    supported = {language.casefold(): language for language in _languages(folder)}
    if len(code) > _LONGEST or not _CODE.fullmatch(code):
        return None
    while code and code not in supported:
        code = code.rpartition("_")[0]
    return supported.get(code)


@lru_cache
def _names(folder: Path) -> dict[str, str]:
    supported = _languages(folder)
    names = [
        (_parsed(language).get_display_name(display_language), language)
        for language in supported
        for display_language in supported
    ]
    spoken = {fold_text(name): language for name, language in names if name}
    # Chinese has separate names for a spoken and a written language: 英语, 英文.
    written = {f"{name[:-1]}文": language for name, language in spoken.items() if name[-1] == "语"}
    return written | spoken


def country(typed: str) -> str:
    """Return the code of a country named in a supported language ("SN" for "Sénégal"), or ""."""
    return countries().get(fold_text(typed.replace("'", "’")), "") if len(typed) <= _LONGEST else ""


@lru_cache
def countries() -> Mapping[str, str]:
    """Return the country codes by normalised country name, in all supported languages."""
    named = [_parsed(language).territories for language in list_languages()]
    return {fold_text(name): code for names in named for code, name in names.items() if code.isalpha()}


def cities_in(language: str) -> Mapping[str, str]:
    """Return a language's city name for each time zone: "Le Caire" for Africa/Cairo."""
    return {
        timezone: details["city"]
        for timezone, details in _parsed(language).time_zones.items()
        if "city" in details
    }


def get_native_name(language: str) -> str:
    """Return the name of a language in that language: "français"."""
    if language == SOURCE_LANGUAGE:
        return "English"
    return _parsed(language).get_display_name(language) or language


def fold_text(name: str) -> str:
    """Normalise text for comparison: lower case, without accents or surrounding whitespace."""
    if name.isascii():  # Fast path.
        return name.strip().lower()
    letters = unicodedata.normalize("NFKD", name.strip().casefold())
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


# Formatting


def number(n: int | Fraction, language: str) -> str:
    """Format an integer with grouped digits, or a fraction such as 2/3."""
    if not isinstance(n, int):  # An `isinstance` check for `Fraction` is slower.
        if n.denominator != 1:
            return f"{n.numerator}/{n.denominator}"
        n = n.numerator
    if abs(n) < _SMALL:
        return str(n)
    from babel.numbers import format_decimal

    return format_decimal(n, locale=_locale(language))


def day(on: date, language: str) -> str:
    """Format a date with its weekday and year: "Tuesday 1 December 2026"."""
    return _day(on, "full", language)


def long_day(on: date, language: str) -> str:
    """Format a date with its weekday but without its year: "Tuesday 1 December"."""
    return _day(on, "MMMEd", language, in_full=True)


def short_day(on: date, language: str, *, year: bool) -> str:
    """Format a date with an abbreviated weekday and month: "Tue 8 Dec"."""
    return _day(on, "yMMMEd" if year else "MMMEd", language)


def day_and_year(on: date, language: str) -> str:
    """Format a date with its year but without its weekday: "1 February 2027"."""
    return _day(on, "long", language)


def day_and_month(on: date, language: str) -> str:
    """Format a date without its weekday or year: "1 February"."""
    return _day(on, "MMMMd", language)


def _day(on: date, parts: str, language: str, *, in_full: bool = False) -> str:
    """Format a date by a Unicode CLDR skeleton, or in the "full" or "long" style."""
    from babel.dates import format_date

    locale = _locale(language)
    if parts in ("full", "long"):
        formatted = format_date(on, parts, locale)
    else:
        pattern = str(locale.datetime_skeletons[parts])
        if in_full:
            pattern = re.sub("[Ec]+", "EEEE", re.sub("MMM+", "MMMM", pattern))
        formatted = format_date(on, pattern, locale)
    if negotiate_language(language) == SOURCE_LANGUAGE:
        # English dates are written without a comma after the weekday, and with three-letter months.
        return re.sub(r"Sept\b", "Sep", formatted.replace(",", ""))
    # French uses an ordinal for the first day of a month, which the locale data do not cover.
    return (
        re.sub(r"\b1 ", "1er ", formatted, count=1)
        if on.day == 1 and language.startswith("fr")
        else formatted
    )


def city(zone: str, language: str) -> str:
    """Return a language's name for the city of a time zone: "Ciudad de México"."""
    from babel.dates import get_timezone_location

    return get_timezone_location(zone, locale=_locale(language), return_city=True)


def distance(delta: timedelta, language: str) -> str:
    """Format an offset from now: "in 3 days", "36 hours ago".

    The unit is the largest one with a count of at least 3, or with a rounding error of at most 5 %. Thus 36
    hours are not "1 day", but 2 days less a second are "2 days".
    """
    seconds = abs(delta.total_seconds())
    unit, length = next((unit for unit in _UNITS if _fits(seconds, unit[1])), _UNITS[-1])
    count = max(round(seconds / length), 1)
    from babel.dates import format_timedelta

    rounded = timedelta(seconds=count * length)
    # An infinite threshold stops Babel from choosing a different unit.
    return format_timedelta(
        rounded if delta >= timedelta(0) else -rounded,
        granularity=unit,
        threshold=float("inf"),
        add_direction=True,
        locale=_locale(language),
    )


def _fits(seconds: float, length: int) -> bool:
    count = seconds / length
    return count >= _PLENTY or (round(count) >= 1 and abs(round(count) - count) <= _SLACK * count)


def joined(items: Sequence[str], language: str, *, alternatives: bool = False) -> str:
    """Join items as a language does: "a, b and c", or "a, b or c" for alternatives."""
    from babel.lists import format_list

    return format_list(items, "or" if alternatives else "standard", _locale(language))


@lru_cache
def _parsed(language: str) -> Locale:
    from babel import Locale

    return Locale.parse(language)


def _locale(language: str) -> Locale:
    supported = negotiate_language(language)
    return _parsed(_INTERNATIONAL if supported == SOURCE_LANGUAGE else supported)
