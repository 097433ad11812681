"""A language and a time zone, as groups and people choose them: how they are asked for and read."""

from __future__ import annotations

from dataclasses import replace

from bot.dates import known_zone
from bot.dates.timezone_lookup import chosen_zone, zones_near
from bot.dates.timezones import place_of
from bot.errors import Misread
from bot.framework.commands import Parsed
from bot.i18n import Code, Text, alternatives, listing, verbatim
from bot.i18n.catalog import folded, known_language, languages, own_name, spoken
from bot.i18n.input_words import in_english
from bot.models.interactions import Field, Input, Suggestion

AUTO = "auto"
"""Typed by people who follow their platform and group again: its value is empty."""


def read_language(typed: str) -> str:
    """Its code. Raises Misread."""
    named = (known_language(name) for name in (typed, *in_english(folded(typed))))  # «عربي» is "arabic".
    known = "" if typed.casefold() == AUTO else next((code for code in named if code), None)
    if known is None:
        names = listing(*(verbatim(own_name(code)) for code in languages()))
        raise Misread(Text("I do not speak “{typed}” yet. I speak {names}.", typed=typed, names=names))
    return known


def read_zone(typed: str) -> str:
    """Its name: "Africa/Nairobi" for a city or a country. Raises Misread."""
    zone = "" if typed.casefold() == AUTO else chosen_zone(typed)
    if zone is None:
        near = alternatives(*(Code(each) for each in zones_near(typed) or ["Nairobi", "Europe/Paris"]))
        raise Misread(Text("I do not know the time zone “{typed}”. Try {near}.", typed=typed, near=near))
    return zone


def language(about: Text) -> Parsed:
    return Parsed(about=about, label=Text("Language"), read=read_language, hint=about, most=60)


def zone(about: Text, label: Text | None = None) -> Parsed:
    return Parsed(about=about, label=label or Text("Time zone"), read=read_zone, hint=about, most=60)


def filled(field: Field, language: str, zone: str) -> Field:
    """The field of a window, with what is chosen now."""
    field = replace(field, hint=None, required=True)
    if field.name == "language":
        offered = tuple(Suggestion(code, verbatim(own_name(code))) for code in languages())
        return replace(field, input=Input.MENU, choices=offered, value=field.value or spoken(language))
    place = place_of(zone)
    return replace(field, value=field.value or (place if known_zone(place) == zone else zone))
