"""The parameters and form fields with which people and groups choose a language and a time zone."""

from dataclasses import replace

from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.dates import find_timezone
from bot.dates.timezone_lookup import find_timezone_by_place_name, suggest_timezones
from bot.dates.timezones import get_city_name, list_regional_timezones
from bot.errors import ParseError
from bot.framework.params import CustomParam
from bot.i18n import Code, Text, join_and, join_or, verbatim_text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import to_english_keywords
from bot.i18n.languages import (
    find_supported_language,
    fold_case_and_accents,
    get_native_language_name,
    negotiate_language,
)

AUTO_KEYWORD = "auto"
"""The input that clears a personal choice, so that the platform's or the group's setting applies again."""


def parse_language(text: str) -> str:
    """Return the code of a language that is given by name or code, or "" for "auto".

    Raises:
        ParseError: The language is not supported.
    """
    # Language names are also input keywords: «عربي» translates to "arabic".
    codes = (find_supported_language(name) for name in (text, *to_english_keywords(fold_case_and_accents(text))))
    language_code = "" if text.casefold() == AUTO_KEYWORD else next((code for code in codes if code), None)
    if language_code is None:
        names = join_and(*(verbatim_text(get_native_language_name(code)) for code in list_languages()))
        raise ParseError(
            Text(
                "“{input}” is not a supported language. Convenor is available in {names}.",
                input=text,
                names=names,
            )
        )
    return language_code


def parse_timezone(text: str) -> str:
    """Return the IANA time zone for a city, country or zone name, or "" for "auto".

    Raises:
        ParseError: The time zone is unknown. The message suggests similar names.
    """
    timezone = "" if text.casefold() == AUTO_KEYWORD else find_timezone_by_place_name(text)
    if timezone is None:
        similar = join_or(*(Code(name) for name in suggest_timezones(text) or ["Nairobi", "Europe/Paris"]))
        raise ParseError(
            Text("“{input}” is not a recognised time zone. Try {suggestions}.", input=text, suggestions=similar)
        )
    return timezone


def make_language_param(description: Text) -> CustomParam:
    """Build a command parameter that accepts a language."""
    return CustomParam(
        description=description,
        label=Text("Language"),
        parse=parse_language,
        api_pattern="|".join((AUTO_KEYWORD, *list_languages())),
        list_examples=lambda: map(get_native_language_name, list_languages()),
        hint=description,
        max_length=60,
    )


def make_timezone_param(description: Text, label: Text | None = None) -> CustomParam:
    """Build a command parameter that accepts a time zone."""
    return CustomParam(
        description=description,
        label=label or Text("Time zone"),
        parse=parse_timezone,
        api_pattern=f"{AUTO_KEYWORD}|UTC|[A-Z][a-z]+/[A-Za-z0-9_/+-]+",
        list_examples=list_regional_timezones,
        hint=description,
        max_length=60,
    )


def prefill_locale_field(field: FormField, language: str, timezone: str) -> FormField:
    """Make a language or time zone field required, and fill it with the current setting if it is empty.

    Its hint is removed, and a language field becomes a menu of the supported languages.
    """
    field = replace(field, hint=None, required=True)
    if field.name == "language":
        choices = tuple(Suggestion(code, verbatim_text(get_native_language_name(code))) for code in list_languages())
        return replace(
            field,
            field_type=FieldType.SELECT,
            choices=choices,
            value=field.value or negotiate_language(language),
        )
    city = get_city_name(timezone)
    return replace(field, value=field.value or (city if find_timezone(city) == timezone else timezone))
