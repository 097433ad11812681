"""The parameters and form fields with which people and groups choose a language and a time zone."""

from __future__ import annotations

from dataclasses import replace

from bot.dates import known_zone
from bot.dates.timezone_lookup import chosen_zone, zones_near
from bot.dates.timezones import get_city_name
from bot.errors import ParseError
from bot.framework.params import CustomParam
from bot.i18n import Code, Text, join_and, join_or, verbatim
from bot.i18n.catalog import find_language, fold_text, get_native_name, list_languages, negotiate_language
from bot.i18n.input_words import to_english_keywords
from bot.models.interactions import FieldType, FormField, Suggestion

AUTO = "auto"
"""The input that clears a personal choice, so that the platform's or the group's setting applies again."""


def read_language(typed: str) -> str:
    """Return the code of a language that is given by name or code, or "" for "auto".

    Raises:
        ParseError: The language is not supported.
    """
    # Language names are also input keywords: «عربي» translates to "arabic".
    codes = (find_language(name) for name in (typed, *to_english_keywords(fold_text(typed))))
    language_code = "" if typed.casefold() == AUTO else next((code for code in codes if code), None)
    if language_code is None:
        names = join_and(*(verbatim(get_native_name(code)) for code in list_languages()))
        raise ParseError(Text("I do not speak “{typed}” yet. I speak {names}.", typed=typed, names=names))
    return language_code


def read_zone(typed: str) -> str:
    """Return the IANA time zone for a city, country or zone name, or "" for "auto".

    Raises:
        ParseError: The time zone is unknown. The message suggests similar names.
    """
    timezone = "" if typed.casefold() == AUTO else chosen_zone(typed)
    if timezone is None:
        similar = join_or(*(Code(name) for name in zones_near(typed) or ["Nairobi", "Europe/Paris"]))
        raise ParseError(
            Text("I do not know the time zone “{typed}”. Try {near}.", typed=typed, near=similar)
        )
    return timezone


def language(about: Text) -> CustomParam:
    """Build a command parameter that accepts a language."""
    return CustomParam(
        description=about, label=Text("Language"), parse=read_language, hint=about, max_length=60
    )


def zone(about: Text, label: Text | None = None) -> CustomParam:
    """Build a command parameter that accepts a time zone."""
    return CustomParam(
        description=about, label=label or Text("Time zone"), parse=read_zone, hint=about, max_length=60
    )


def filled(field: FormField, language: str, zone: str) -> FormField:
    """Make a language or time zone field required, and fill it with the current setting if it is empty."""
    field = replace(field, hint=None, required=True)
    if field.name == "language":
        choices = tuple(Suggestion(code, verbatim(get_native_name(code))) for code in list_languages())
        return replace(
            field, input=FieldType.MENU, choices=choices, value=field.value or negotiate_language(language)
        )
    city = get_city_name(zone)
    return replace(field, value=field.value or (city if known_zone(city) == zone else zone))
