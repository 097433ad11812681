"""Days that are given instead of an id, as in `apologies 9 february`."""

import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from itertools import takewhile
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.dates import DayBoundary
from bot.dates.durations import to_grammar_terms_per_language
from bot.dates.predicates import ARBITRARY_REFERENCE_TIME, is_date, replace_past_day
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.dates.timezones import to_local_date
from bot.dates.tokenizer import MONTH_PATTERN, WEEKDAY_PATTERN
from bot.parse.dates import ASK_IF_NEXT_YEAR_THRESHOLD, list_date_candidates, parse_datetime_argument
from bot.parse.matchers import MAX_WORDS_PER_VALUE
from bot.parse.tokenizer import Token, join_tokens_as_typed
from bot.parse.values import ArgumentConversionError

_CALENDAR_DATE: Final = rf"\b\d\d? (?:of )?{MONTH_PATTERN}\b|\b{MONTH_PATTERN} (?:the )?#?\d\d?\b|\d/\d|\d[.-]\d+[.-]"
_DAY_OF_MONTH: Final = r"\bthe #\d"
_WEEKDAY: Final = rf"\b{WEEKDAY_PATTERN}\b"
_RELATIVE_DAY: Final = r"\b(?:yesterday|today|tomorrow|overmorrow)\b"
_CLOCK_TIME: Final = r"\d:\d\d|\d (?:[ap]m|h|oclock)\b|\bnoon\b|\bat \d\d?(?:\.\d\d)?$| \d\d?\.(?:00|15|30|45)$"
"""A time of day. Other numbers with a dot may be dates, as in "thursday 3.12"."""
_BARE_HOUR: Final = rf"^\d\d? (?!(?:of|{MONTH_PATTERN}|[ap]m|h|oclock|noon|(?:day|week) from)\b)"
_HOUR_SUFFIX: Final = r"^[ap]m\b"
_HALF_A_YEAR: Final = timedelta(days=182)


def is_named_day(phrase: str) -> bool:
    """Return whether a whole phrase is one day, perhaps with a time. "March" and "End of year" may be topics."""
    if len(phrase) > MAX_PHRASE_LENGTH:
        return False
    phrase = replace_past_day(phrase, ARBITRARY_REFERENCE_TIME.date())
    return is_date(phrase) and _has_terms(phrase, _CALENDAR_DATE, _DAY_OF_MONTH, _WEEKDAY, _RELATIVE_DAY)


def split_leading_day(tokens: Sequence[Token]) -> tuple[Sequence[Token], Sequence[Token]]:
    """Split the unquoted words with which arguments begin into the longest named day, if any, and the rest."""
    words = [*takewhile(lambda token: not (token.is_quoted or token.name), tokens)]
    # `friday by a week` postpones Friday's meeting. As one date, it would be the Friday after.
    limit = next((index for index, word in enumerate(words) if word.raw == "by"), len(words))
    lengths = range(min(limit, MAX_WORDS_PER_VALUE), 0, -1)
    ends = [length for length in lengths if _is_leading_day(join_tokens_as_typed(words[:length]))]
    # In `3 dec 4 dec`, the 4 is not an hour.
    clean_ends = (end for end in ends if not words[end:] or is_named_day(join_tokens_as_typed(words[end:])))
    end = next(clean_ends, max(ends, default=0))
    return words[:end], words[end:]


def _is_leading_day(phrase: str) -> bool:
    """Return whether a phrase is a day that does not begin with half a time. The 2 of "2 on friday" may be an id."""
    return is_named_day(phrase) and not _has_terms(phrase, _BARE_HOUR, _HOUR_SUFFIX)


def has_clock_time(phrase: str) -> bool:
    """Return whether a named day includes a time, as "friday 15:00" does."""
    return _has_terms(phrase, _CLOCK_TIME)


def parse_named_day(phrase: str, locale: UserLocale, now: datetime, *, is_past: bool) -> list[datetime]:
    """List an instant on each day that a phrase may mean, the likeliest first.

    "Tuesday" is the coming one, or with `is_past` the last one. A date without its year is first of all the nearest.

    Raises:
        ArgumentConversionError: The day does not exist, or the phrase has two readings, as "02/03" does.
    """
    today = to_local_date(now, locale.timezone)
    phrase = replace_past_day(phrase, today)

    def parse(as_of: datetime) -> datetime:
        return parse_datetime_argument(phrase, locale, as_of, DayBoundary.FIRST_DAY)

    if _has_terms(phrase, _RELATIVE_DAY, r"\bnext\b"):
        return [parse(now)]
    if _has_terms(phrase, _CALENDAR_DATE):
        nearest = parse(now - _HALF_A_YEAR)
        with suppress(ArgumentConversionError):
            other = parse(now - 2 * _HALF_A_YEAR if is_past else now)
            if other != nearest and abs(other - now) < ASK_IF_NEXT_YEAR_THRESHOLD:
                return [nearest, other]
        return [nearest]

    def list_days(as_of: datetime) -> list[datetime]:
        return [day.instant for _, day in list_date_candidates(phrase, locale, as_of, DayBoundary.FIRST_DAY)]

    for weeks_ago in range(6) if is_past else ():  # A day of the month can be up to five weeks ago.
        first, *_ = list_days(now - timedelta(weeks=weeks_ago))
        if to_local_date(first, locale.timezone) <= today:
            return [first]
    return list_days(now)


def _has_terms(phrase: str, *patterns: str) -> bool:
    return any(re.search("|".join(patterns), terms) for terms in to_grammar_terms_per_language(phrase))
