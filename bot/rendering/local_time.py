"""Instants and time zones as a recipient sees them."""

import logging
from dataclasses import replace
from datetime import UTC, datetime

from bot.contracts.interactions import UserLocale
from bot.dates.timezones import get_city_name, get_timezone
from bot.i18n import ShortDay, catalog, formats, languages

log = logging.getLogger(__name__)


def is_repeated_time(local: datetime) -> bool:
    """Return whether a local time occurs twice, because daylight saving ends."""
    return local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()


def format_timezone(timezone: str, locale: UserLocale) -> str:
    """Return the city of a time zone in the recipient's language, or its offset if it has no city."""
    if "/" not in timezone or languages.negotiate_language(locale.language) == catalog.SOURCE_LANGUAGE:
        return get_city_name(timezone)
    return formats.get_localized_city(timezone, locale.language)


def localize_date_argument(date: ShortDay, locale: UserLocale) -> datetime:
    """Convert a date argument to its own time zone, or to the recipient's if it has none."""
    if date.timezone:
        locale = replace(locale, timezone=date.timezone)
    return localize_datetime(date.instant, locale)[0]


def localize_datetime(instant: datetime, locale: UserLocale) -> tuple[datetime, str]:
    """Return an instant in the recipient's time zone, with that zone's name. An unknown zone gives UTC.

    Raises:
        ValueError: The datetime is naive.
    """
    if instant.tzinfo is None:
        raise ValueError(f"a datetime without a zone: {instant}")
    try:
        local = instant.astimezone(get_timezone(locale.timezone))
    except KeyError, ValueError:
        # Time zones are occasionally renamed or removed. The instant is still correct in UTC.
        log.warning("unknown time zone %r", locale.timezone, extra={"action": "unknown_zone"})
        return instant.astimezone(UTC), "UTC"
    return local, f"UTC{locale.timezone}" if locale.timezone[:1] in ("+", "-") else locale.timezone
