"""Choosing a supported language, and the names of languages, countries and cities in each."""

import re
import unicodedata
from collections.abc import Mapping
from functools import lru_cache
from pathlib import Path
from typing import Literal

lazy from babel import Locale

from bot.i18n import catalog
from bot.i18n.catalog import SOURCE_LANGUAGE, list_languages, scan_languages

_LANGUAGE_CODE = re.compile(r"[a-z]{2,3}(_[a-z0-9]{2,8})*")

_RIGHT_TO_LEFT = frozenset(("ar", "ckb", "dv", "fa", "he", "ks", "ps", "sd", "syr", "ug", "ur", "yi"))

_MAX_NAME_LENGTH = 64
"""The longest language or country name that is looked up, in characters."""


def get_text_direction(language: str) -> Literal["ltr", "rtl"]:
    """Return the writing direction of a language or locale code."""
    return "rtl" if language.replace("_", "-").partition("-")[0].lower() in _RIGHT_TO_LEFT else "ltr"


def negotiate_language(language: str) -> str:
    """Return the supported language that best matches a code: itself, "fr" for "fr-CA", or English."""
    if language == SOURCE_LANGUAGE or language in list_languages():
        return language
    return _find_by_code(catalog.LOCALES_DIR, language) or SOURCE_LANGUAGE


def find_supported_language(text: str) -> str | None:
    """Return the supported language that a code or a name refers to, or None.

    The name may be in any supported language: "French", "français" or "francés".
    """
    if not text:
        return None
    return _find_by_code(catalog.LOCALES_DIR, text) or (
        _index_supported_names(catalog.LOCALES_DIR).get(fold_case_and_accents(text))
        if len(text) <= _MAX_NAME_LENGTH
        else None
    )


@lru_cache(maxsize=512)
def _find_by_code(folder: Path, text: str) -> str | None:
    code = text.strip().replace("-", "_").partition(".")[0].casefold()
    supported = {language.casefold(): language for language in scan_languages(folder)}
    if len(code) > _MAX_NAME_LENGTH or not _LANGUAGE_CODE.fullmatch(code):
        return None
    while code and code not in supported:
        code = code.rpartition("_")[0]
    return supported.get(code)


@lru_cache
def _index_supported_names(folder: Path) -> dict[str, str]:
    supported = scan_languages(folder)
    names = [
        (parse_locale(language).get_display_name(display_language), language)
        for language in supported
        for display_language in supported
    ]
    spoken = {fold_case_and_accents(name): language for name, language in names if name}
    # Chinese has separate names for a spoken and a written language: 英语, 英文.
    written = {f"{name[:-1]}文": language for name, language in spoken.items() if name[-1] == "语"}
    return written | spoken


def get_country_code(text: str) -> str:
    """Return the code of a country named in a supported language ("SN" for "Sénégal"), or ""."""
    return (
        load_country_codes().get(fold_case_and_accents(text.replace("'", "’")), "")
        if len(text) <= _MAX_NAME_LENGTH
        else ""
    )


@lru_cache
def load_country_codes() -> Mapping[str, str]:
    """Return the country codes by normalised country name, in all supported languages."""
    named = [parse_locale(language).territories for language in list_languages()]
    return {fold_case_and_accents(name): code for names in named for code, name in names.items() if code.isalpha()}


def load_city_names(language: str) -> Mapping[str, str]:
    """Return a language's city name for each time zone: "Le Caire" for Africa/Cairo."""
    return {
        timezone: details["city"]
        for timezone, details in parse_locale(language).time_zones.items()
        if "city" in details
    }


def get_native_language_name(language: str) -> str:
    """Return the name of a language in that language: "français"."""
    if language == SOURCE_LANGUAGE:
        return "English"
    return parse_locale(language).get_display_name(language) or language


def fold_case_and_accents(text: str) -> str:
    """Normalise text for comparison: lower case, without accents or surrounding whitespace."""
    if text.isascii():  # Fast path.
        return text.strip().lower()
    letters = unicodedata.normalize("NFKD", text.strip().casefold())
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


@lru_cache
def parse_locale(language: str) -> Locale:
    """Return Babel's data for a language."""
    return Locale.parse(language)
