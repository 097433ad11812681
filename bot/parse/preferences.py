"""A language and a time zone, as groups and people choose them: how they are asked for and read."""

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
"""Typed by people who follow their platform and group again: its value is empty."""


def read_language(typed: str) -> str:
    """Its code. Raises ParseError."""
    named = (
        find_language(name) for name in (typed, *to_english_keywords(fold_text(typed)))
    )  # «عربي» is "arabic".
    known = "" if typed.casefold() == AUTO else next((code for code in named if code), None)
    if known is None:
        names = join_and(*(verbatim(get_native_name(code)) for code in list_languages()))
        raise ParseError(Text("I do not speak “{typed}” yet. I speak {names}.", typed=typed, names=names))
    return known


def read_zone(typed: str) -> str:
    """Its name: "Africa/Nairobi" for a city or a country. Raises ParseError."""
    zone = "" if typed.casefold() == AUTO else chosen_zone(typed)
    if zone is None:
        near = join_or(*(Code(each) for each in zones_near(typed) or ["Nairobi", "Europe/Paris"]))
        raise ParseError(Text("I do not know the time zone “{typed}”. Try {near}.", typed=typed, near=near))
    return zone


def language(about: Text) -> CustomParam:
    return CustomParam(
        description=about, label=Text("Language"), parse=read_language, hint=about, max_length=60
    )


def zone(about: Text, label: Text | None = None) -> CustomParam:
    return CustomParam(
        description=about, label=label or Text("Time zone"), parse=read_zone, hint=about, max_length=60
    )


def filled(field: FormField, language: str, zone: str) -> FormField:
    """The field of a window, with what is chosen now."""
    field = replace(field, hint=None, required=True)
    if field.name == "language":
        offered = tuple(Suggestion(code, verbatim(get_native_name(code))) for code in list_languages())
        return replace(
            field, input=FieldType.MENU, choices=offered, value=field.value or negotiate_language(language)
        )
    place = get_city_name(zone)
    return replace(field, value=field.value or (place if known_zone(place) == zone else zone))
