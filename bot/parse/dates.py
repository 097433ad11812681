"""Parsing of one date argument, and the questions that settle an ambiguous one."""

import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.dates import (
    AmbiguousDateError,
    DateCandidate,
    DateParseError,
    DayBoundary,
    InvalidDateError,
    parse_datetime,
)
from bot.dates.predicates import find_days_ago, find_weekday, split_date_alternatives
from bot.dates.timezones import get_timezone, to_local_date
from bot.errors import (
    format_nonexistent_date_error,
)
from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, LongDate, ShortDateTime, ShortDay, Text, verbatim_text
from bot.i18n.formats import format_month_day
from bot.i18n.input_words import compile_localized_pattern
from bot.parse.values import ArgumentConversionError
from bot.ports.store import Transaction

MAX_YEARS_AHEAD: Final = 5
MAX_SCHEDULE_TIME_AHEAD: Final = timedelta(days=366 * MAX_YEARS_AHEAD)
MAX_DATE_ARGUMENT_TIME_AHEAD: Final = timedelta(days=3653)
"""A date that is further away than this is assumed to be a typo, such as 2062 for 2026."""
ASK_IF_NEXT_YEAR_THRESHOLD: Final = timedelta(days=300)
"""A date that is further away than this may be meant as one that has just passed."""
JUST_PASSED_DATE_LOOKBACK: Final = timedelta(days=65)
"""How far back to look for such a date."""
_NUMERIC_DATE: Final = r"\d\s*[./-]\s*\d"
"""A date such as 01/02, in which either number may be the month."""
PERIOD_PREPOSITION_PATTERN: Final = r"^(?:{by}|{to}|on|{until}|till|{before}|{for})\s+"


def parse_datetime_argument(phrase: str, locale: UserLocale, now: datetime, purpose: DayBoundary) -> datetime:
    """Parse a date argument in the user's language and time zone.

    Raises:
        ArgumentConversionError: The date is ambiguous, impossible or not understood.
            Its cause is the date parser's error.
    """
    try:
        if alternatives := split_date_alternatives(phrase):
            raise AmbiguousDateError(
                phrase,
                tuple(
                    candidate
                    for alternative in alternatives
                    for candidate in list_date_candidates(alternative, locale, now, purpose)
                ),
            )
        return parse_instant(phrase, locale, now, purpose)
    except AmbiguousDateError as error:
        raise ArgumentConversionError(*make_ambiguity_prompt(error, locale)) from error
    except InvalidDateError as error:
        raise ArgumentConversionError(format_nonexistent_date_error(phrase)) from error
    except DateParseError as error:
        example = Code(Text("friday 15:00"))
        text = Text("“{input}” is not a valid date. Try {example}.", input=phrase, example=example)
        raise ArgumentConversionError(text) from error


def list_date_candidates(
    text: str, locale: UserLocale, now: datetime, purpose: DayBoundary
) -> Sequence[tuple[str, DateCandidate]]:
    """List each time that a phrase may mean, with an unambiguous spelling.

    Raises:
        ArgumentConversionError: The phrase is not a date.
    """
    try:
        return [(text, DateCandidate(parse_datetime_argument(text, locale, now, purpose), locale.timezone))]
    except ArgumentConversionError as error:
        if not isinstance(error.__cause__, AmbiguousDateError):
            raise
        return error.__cause__.candidates


def make_ambiguity_prompt(
    error: AmbiguousDateError, locale: UserLocale
) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """Build the question about an ambiguous date, and a (label, argument) pair for each button."""
    spellings = [spelling for spelling, _ in error.candidates]
    times = [candidate.instant for _, candidate in error.candidates]
    labels: list[LazyText]
    if any(" " in spelling for spelling in spellings):
        labels = [Text("{time}", time=ShortDateTime(when)) for when in times]
    elif re.search(_NUMERIC_DATE, error.text):
        labels = [
            verbatim_text(format_month_day(when.astimezone(get_timezone(locale.timezone)), locale.language))
            for when in times
        ]
    else:
        labels = [Text("{day}", day=ShortDay(when)) for when in times]
    suggestions = tuple(zip(labels, spellings, strict=True))
    if len(suggestions) > 2 and split_date_alternatives(error.text):
        return Text("Which one do you mean?"), suggestions
    if len(suggestions) > 2:
        period = compile_localized_pattern(PERIOD_PREPOSITION_PATTERN).sub("", error.text)
        return Text("Which day do you mean by “{period}”?", period=period), suggestions
    return Text("Do you mean {first} or {second}?", first=labels[0], second=labels[1]), suggestions


def make_next_year_prompt(passed: datetime, next_year: datetime) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """Build the question whether a date that has just passed is meant for next year, and its button."""
    day = Text("{day}", day=LongDate(next_year))  # A short date would omit the current year.
    question = Text("{passed} is in the past. Did you mean {day}?", passed=ShortDay(passed), day=day)
    return question, ((day, f"{next_year:%Y-%m-%dT%H:%MZ}"),)


def parse_instant(text: str, locale: UserLocale, now: datetime, purpose: DayBoundary) -> datetime:
    """Parse a date in a locale, and let the errors of `parse_datetime` pass."""
    return parse_datetime(text, now=now, timezone=locale.timezone, language=locale.language, boundary=purpose).instant


def has_time_of_day(text: str, locale: UserLocale, now: datetime, due: datetime) -> bool:
    """Return whether a time of day was given. Without one, the start and the end of the day differ."""
    try:
        return parse_instant(text, locale, now, DayBoundary.END) == due
    except ValueError:
        return False


def parse_past_day(text: str, locale: UserLocale, now: datetime) -> datetime:
    """Parse today or an earlier day. A weekday, or a date of the last half year without its year, is the last one.

    Raises:
        ArgumentConversionError: The day is invalid, ambiguous or in the future.
    """

    def parse(days_ago: int) -> datetime:
        return parse_datetime_argument(text, locale, now - timedelta(days=days_ago), DayBoundary.FIRST_DAY)

    today = to_local_date(now, locale.timezone)
    if (days := find_days_ago(text)) is not None:
        text = str(today - timedelta(days=days))
    elif (weekday := find_weekday(text)) is not None:
        text = str(today - timedelta(days=(today.weekday() - weekday) % 7))
    # A calendar date is the same whether it is read six or seven months ago. "Yesterday" is not.
    with suppress(ArgumentConversionError):
        if (earlier := parse(183)) == parse(215) and earlier <= now and any(map(str.isdecimal, text)):
            return earlier
    when = parse(0)
    if to_local_date(when, locale.timezone) > today:
        raise ArgumentConversionError(
            Text(
                "“{input}” is in the future. Enter today or an earlier day. A date over six months ago needs its year.",
                input=text,
            )
        )
    return when


def parse_plausible_date[T: Transaction](
    ctx: CommandContext[T], text: str, now: datetime, purpose: DayBoundary
) -> datetime:
    """Parse a date as of `now`. A first day that has just passed is not moved to next year.

    Raises:
        ArgumentConversionError: The date is invalid, ambiguous or too far ahead, or may have just passed.
    """
    when = parse_datetime_argument(text, ctx.locale, now, purpose)
    if when - ctx.now > MAX_DATE_ARGUMENT_TIME_AHEAD:
        raise ArgumentConversionError(
            Text(
                "{when} is more than {years} years away. Choose an earlier date.",
                when=when,
                years=MAX_DATE_ARGUMENT_TIME_AHEAD.days // 365,
            )
        )
    if (
        when - ctx.now > ASK_IF_NEXT_YEAR_THRESHOLD
        and (passed := parse_datetime_argument(text, ctx.locale, now - JUST_PASSED_DATE_LOOKBACK, purpose)) < ctx.now
    ):
        if purpose is DayBoundary.FIRST_DAY:
            return passed  # An absence may have begun in the past.
        raise ArgumentConversionError(*make_next_year_prompt(passed, when))
    return when
