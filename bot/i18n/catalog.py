"""Languages: translations, and numbers, days, distances and lists as each language writes them.

The only module that knows Babel and gettext, and it loads them on first need.
A catalogue is read straight from its `.po` file, so there is no compile step.
A language is its code, as `languages()` has it; one that we do not speak is written in English.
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
"""The language of the texts in the code."""

CONTEXT_END = "\4"
"""Between the context of a text and the text, as gettext joins them."""
Translation = str | tuple[str, ...]
"""One text, or all plural forms."""
LABELLED = "{label}:"
"""How a language sets a colon."""

_INTERNATIONAL = ("en", "IE")
"""English for the world: 1 December, 24 hours, no comma before "and" or behind the weekday."""
_CODE = re.compile(r"[a-z]{2,3}(_[a-z0-9]{2,8})*")
_RIGHT_TO_LEFT = frozenset(("ar", "ckb", "dv", "fa", "he", "ks", "ps", "sd", "syr", "ug", "ur", "yi"))
_WIDELY_SPOKEN = "bn de fa hi id it ja ko nl pl sw tr uk ur vi"
_LONGEST = 64
"""Characters of the longest name of a language that is looked up."""

_UNITS: tuple[tuple[Literal["year", "day", "hour", "minute", "second"], int], ...] = (
    ("year", 31_557_600),
    ("day", 86_400),
    ("hour", 3_600),
    ("minute", 60),
    ("second", 1),
)
"""Seconds. No weeks and months: "in 30 days" is exact where "in 1 month" is not."""
_PLENTY = 3
"""So many of a unit are exact enough."""
_SLACK = 0.05
"""Fewer are, if rounding changes them by this part at most."""

_SMALL = 1000
"""Numbers below are written with their digits alone in every language."""


@frozen
class Catalogue:
    """The translations into one language. `form` gives the plural form for a number."""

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
    """The languages that we speak, English first."""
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
    """The translation of an English text, or the text itself where there is none."""
    catalogue = None if language == SOURCE_LANGUAGE else _catalogue(FOLDER, language)
    if catalogue is None:
        return source
    messages = catalogue.messages
    return _one(messages.get(key(source, context))) or _made(source, context, messages) or source


def key(source: str, context: str) -> str:
    """By which a catalogue knows a text."""
    return context + CONTEXT_END + source if context else source


def plainer(source: str, context: str, known: Container[str]) -> str | None:
    """The key of the text from which this one is made, so that nobody translates both: "done" for "Done:"."""
    if not source[:1].isupper():
        return None  # Also the names of parameters, which end in a colon.
    word = source.removesuffix(":")
    made_from = (key(each, context) for each in (word[:1].lower() + word[1:], word) if each != source)
    return next((each for each in made_from if each in known), None)


def _made(source: str, context: str, messages: Mapping[str, Translation]) -> str:
    found = _one(messages.get(plainer(source, context, messages) or ""))
    if found and source.endswith(":"):
        found = _one(messages.get(LABELLED)).replace("{label}", found) or f"{found}:"
    return found[:1].upper() + found[1:]


def _one(found: Translation | None) -> str:
    return found[0] if isinstance(found, tuple) else found or ""


def translate_plural(one: str, many: str, n: int, language: str) -> str:
    """The translation of a text in the plural form of the language for `n`; at worst the English one."""
    catalogue = None if language == SOURCE_LANGUAGE else _catalogue(FOLDER, language)
    found = catalogue.messages.get(one) if catalogue else None
    if catalogue and isinstance(found, tuple):
        form = catalogue.form(abs(n))
        found = found[form] if form < len(found) else None
    return _one(found) or (one if n == 1 else many)


def get_text_direction(language: str) -> Literal["ltr", "rtl"]:
    return "rtl" if language.replace("_", "-").partition("-")[0].lower() in _RIGHT_TO_LEFT else "ltr"


# Which language is meant


def negotiate_language(language: str) -> str:
    """The language in which we write to a reader of `language`: the same, the one that it belongs to ("fr"
    for "fr-CA"), or English."""
    return (
        language
        if language == SOURCE_LANGUAGE or language in list_languages()
        else _by_code(FOLDER, language) or SOURCE_LANGUAGE
    )


def find_language(typed: str) -> str | None:
    """The language that somebody typed: its code ("fr", "fr-CA") or its name in any language that
    we speak ("French", "français", "anglais"). None when it is not one of ours."""
    if not typed:
        return None
    return _by_code(FOLDER, typed) or (
        _names(FOLDER).get(fold_text(typed)) if len(typed) <= _LONGEST else None
    )


def any_language(typed: str) -> str | None:
    """The same for languages that we do not speak: "sw" for "Swahili", "souahéli" and "Kiswahili"."""
    if (known := find_language(typed)) or len(typed) > _LONGEST:
        return known
    name = fold_text(typed)
    return _every_name().get(name) or _own_names().get(name)


@lru_cache
def _every_name() -> Mapping[str, str]:
    from babel import localedata

    named = [(name, code) for ours in list_languages() for code, name in _parsed(ours).languages.items()]
    known = {code for _, code in named if code.isalpha() and localedata.exists(code)}
    return {fold_text(name): code for name, code in named if code in known} | {code: code for code in known}


@lru_cache
def _own_names() -> Mapping[str, str]:
    """What widely spoken languages call themselves. Reading those of all would take seconds."""
    return {fold_text(get_native_name(code)): code for code in _WIDELY_SPOKEN.split()}


@lru_cache(maxsize=512)
def _by_code(folder: Path, typed: str) -> str | None:
    code = typed.strip().replace("-", "_").partition(".")[0].casefold()
    ours = {language.casefold(): language for language in _languages(folder)}
    if len(code) > _LONGEST or not _CODE.fullmatch(code):
        return None
    while code and code not in ours:
        code = code.rpartition("_")[0]
    return ours.get(code)


@lru_cache
def _names(folder: Path) -> dict[str, str]:
    ours = _languages(folder)
    shown = [(_parsed(language).get_display_name(reader), language) for language in ours for reader in ours]
    spoken = {fold_text(name): language for name, language in shown if name}
    # Chinese has a word for a language as it is spoken, and one as it is written: 英语, 英文.
    written = {f"{name[:-1]}文": language for name, language in spoken.items() if name[-1] == "语"}
    return written | spoken


def country(typed: str) -> str:
    """The code of the country that somebody typed in a language of ours: "SN" for "Sénégal". Empty for none."""
    return countries().get(fold_text(typed.replace("'", "’")), "") if len(typed) <= _LONGEST else ""


@lru_cache
def countries() -> Mapping[str, str]:
    """The code of each country by its names in our languages, in small letters without accents."""
    named = [_parsed(language).territories for language in list_languages()]
    return {fold_text(name): code for names in named for code, name in names.items() if code.isalpha()}


def cities_in(language: str) -> Mapping[str, str]:
    """What people call the city of each time zone: "Le Caire" for Africa/Cairo."""
    return {zone: about["city"] for zone, about in _parsed(language).time_zones.items() if "city" in about}


def get_native_name(language: str) -> str:
    """What a language calls itself: "français"."""
    if language == SOURCE_LANGUAGE:
        return "English"
    return _parsed(language).get_display_name(language) or language


def fold_text(name: str) -> str:
    """For comparing what people type: without accents, capitals and blanks around."""
    if name.isascii():  # Nearly always.
        return name.strip().lower()
    letters = unicodedata.normalize("NFKD", name.strip().casefold())
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


# How a language writes


def number(n: int | Fraction, language: str) -> str:
    """A whole number with its digits grouped, or a fraction such as 2/3."""
    if not isinstance(n, int):  # What is a `Fraction` is slower to tell.
        if n.denominator != 1:
            return f"{n.numerator}/{n.denominator}"
        n = n.numerator
    if abs(n) < _SMALL:
        return str(n)
    from babel.numbers import format_decimal

    return format_decimal(n, locale=_locale(language))


def day(on: date, language: str) -> str:
    """A day with its weekday and year, in full: "Tuesday 1 December 2026"."""
    return _day(on, "full", language)


def long_day(on: date, language: str) -> str:
    """A day of the months to come: "Tuesday 1 December"."""
    return _day(on, "MMMEd", language, in_full=True)


def short_day(on: date, language: str, *, year: bool) -> str:
    """A day in few letters: "Tue 8 Dec"."""
    return _day(on, "yMMMEd" if year else "MMMEd", language)


def day_and_year(on: date, language: str) -> str:
    """A day as people cite it: "1 February 2027"."""
    return _day(on, "long", language)


def day_and_month(on: date, language: str) -> str:
    """A day without its weekday and year: "1 February"."""
    return _day(on, "MMMMd", language)


def _day(on: date, parts: str, language: str, *, in_full: bool = False) -> str:
    """`parts`: a skeleton, as Unicode calls it. The language knows their order, and what is between them."""
    from babel.dates import format_date

    locale = _locale(language)
    if parts in ("full", "long"):
        written = format_date(on, parts, locale)
    else:
        pattern = str(locale.datetime_skeletons[parts])
        if in_full:
            pattern = re.sub("[Ec]+", "EEEE", re.sub("MMM+", "MMMM", pattern))
        written = format_date(on, pattern, locale)
    if negotiate_language(language) == SOURCE_LANGUAGE:
        # Our English dates have no comma after the weekday, and three letters for every short month.
        return re.sub(r"Sept\b", "Sep", written.replace(",", ""))
    # French counts the first day of a month with an ordinal, which the locale data do not know.
    return re.sub(r"\b1 ", "1er ", written, count=1) if on.day == 1 and language.startswith("fr") else written


def city(zone: str, language: str) -> str:
    """What a language other than English calls the place of a time zone: "Ciudad de México" for America/Mexico_City."""
    from babel.dates import get_timezone_location

    return get_timezone_location(zone, locale=_locale(language), return_city=True)


def distance(delta: timedelta, language: str) -> str:
    """How far from now: "in 3 days", "36 hours ago".

    In the largest unit with a number of at least 3, or in a larger one if rounding changes it by at most 5 %: 36 hours
    are not "1 day", but 2 days less a second are "2 days".
    """
    seconds = abs(delta.total_seconds())
    unit, length = next((unit for unit in _UNITS if _fits(seconds, unit[1])), _UNITS[-1])
    count = max(round(seconds / length), 1)
    from babel.dates import format_timedelta

    rounded = timedelta(seconds=count * length)
    # We choose the unit ourselves: Babel's threshold is out of reach.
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
    """Items in one enumeration: "a, b and c", or "a, b or c"."""
    from babel.lists import format_list

    return format_list(items, "or" if alternatives else "standard", _locale(language))


@lru_cache
def _parsed(language: str) -> Locale:
    from babel import Locale

    return Locale.parse(language)


def _locale(language: str) -> Locale:
    ours = negotiate_language(language)
    return _parsed("_".join(_INTERNATIONAL) if ours == SOURCE_LANGUAGE else ours)
