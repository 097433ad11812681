"""Is a phrase a date, or does it say how often?"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from difflib import get_close_matches
from itertools import pairwise
from typing import Final

from bot.dates.durations import in_units
from bot.dates.keywords import WEEKDAYS, get_keywords
from bot.dates.parser import parse_datetime
from bot.dates.recurrence import NoRhythm, parse_recurrence
from bot.dates.results import AmbiguousDateError, DateParseError, InvalidDateError
from bot.dates.tokenizer import WEEKDAY, fold
from bot.i18n.input_words import cache_per_language, compile_localized, get_input_languages, keyword_set

ANY_DAY: Final = datetime(2026, 1, 1, tzinfo=UTC)
"""Whether a phrase is a date is the same on all days."""
_FIRSTS: Final = tuple(datetime(2026, month, 1, tzinfo=UTC) for month in (1, 2, 4, 5, 6, 8, 9))
"""A first day of a month for each day of the week."""
_NUMBERED: Final = r"(?:{the} |on )?([^\W\d]{3,9}) \d{1,2}(?!\S)"
"""There is a "monday 7" in some months only."""
REPEATS: Final = keyword_set("every each hourly daily weekly monthly")
"""How a rhythm begins: others are not looked at."""
_EACH: Final = keyword_set("every each")
_THROUGH: Final = keyword_set("to through until")
SINCE: Final = keyword_set("from since starting")
UNTIL: Final = keyword_set("to until till til by before")
"""Words before a moment: where it begins, or ends."""
BOUNDS: Final = SINCE | UNTIL
OF: Final = keyword_set("of")
"""A date behind them belongs to the text: `the minutes of friday`, `la réunion de lundi`."""

CHINESE: Final = "[\u3400-\u9fff]"
"""A sign of a script without blanks between words."""
ABOUT: Final = frozenset(("of", "about"))
"""What begins so is no date by itself: `remind me about the friday call`."""
_NO_END: Final = BOUNDS | {"about"}
_LONGEST_NUMBERED: Final = 4
"""Words behind the number of a day, among which it has to be said that it comes again."""
_OR: Final = rf"\s+{{or}}\s+|(?<={CHINESE}){{or}}"
_FEW_HOURS: Final = r"(?:by |in )?[1-6] h(?: \d\d)?"
_WEEKS: Final = rf"(?:the )?#\d and (?:the )?(?:#\d|last) {WEEKDAY}"
_LONGEST_LIST: Final = 10
"""Words of such a rhythm."""
_MIN_SIMILARITY: Final = 0.8
_LONGEST: Final = 100
"""Letters of a phrase that may be a date."""


@cache_per_language(4096)
def is_date(phrase: str) -> bool:
    """Whether all of it is a moment, also one that has to be asked about, or `either` of two."""
    if len(phrase) < 2 or phrase.isdecimal() or phrase.rpartition(" ")[2].casefold() in _NO_END:
        return False
    if phrase.partition(" ")[0].casefold() in ABOUT:
        return False
    numbered = compile_localized(_NUMBERED).match(phrase)
    days = _FIRSTS if numbered and is_date(numbered[1]) else (ANY_DAY,)
    return any(_is_read(phrase, day) for day in days) or either(phrase) != ()


def either(phrase: str) -> tuple[str, ...]:
    """The two moments of `16 or 17 December`, each with the words that they share. Empty for all other phrases."""
    parts = compile_localized(_OR).split(phrase) if len(phrase) <= _LONGEST else ()
    if len(parts) != 2 or not all(map(str.strip, parts)) or _is_read(phrase, ANY_DAY):
        return ()
    (*before, first), (second, *after) = map(str.split, parts)
    ways = [tuple(parts)]
    if (first[0] + second[0]).isdecimal() or (is_date(first) and is_date(second)):
        if first[-1].isdecimal() and re.fullmatch(r"(?i)[\d:.]+[ap]m", second):
            first += second[-2:]  # `2 or 3pm`
        is_weekday = any(
            get_keywords(each).spellings.get(fold(word)) in WEEKDAYS
            for word in before[-1:]
            for each in get_input_languages()
        )
        leads = ([*before, "at"], before) if is_weekday else (before,)  # `friday 10 or 11` are hours.
        ways[:0] = [tuple(" ".join((*lead, one, *after)) for one in (first, second)) for lead in leads]
    return next((way for way in ways if all(map(is_date, way))), ())


def resembles_date_word(word: str) -> bool:
    """Return whether a word may be part of a date: a term such as "in", or a typo such as "tomorow"."""
    word, tables = fold(word), [get_keywords(each).spellings for each in get_input_languages()]
    words = (spelt for spellings in tables for spelt, term in spellings.items() if term.isalpha())
    return any(spellings.get(word, "").isalpha() for spellings in tables) or bool(
        get_close_matches(word, [spelt for spelt in words if len(spelt) > 3], 1, _MIN_SIMILARITY)
    )


def is_number(word: str) -> bool:
    """Return whether a word is a whole number, in digits or spelled out."""
    return word.isdecimal() or any(
        get_keywords(each).spellings.get(fold(word), "").isdecimal() for each in get_input_languages()
    )


def lacks_day(phrase: str) -> bool:
    """Whether it is a time of day that fits every day: `15:00`, `3pm UTC`, `the afternoon`, but not `2h`."""
    if any(re.fullmatch(_FEW_HOURS, each) for each in in_units(phrase)):
        return False
    for day in _FIRSTS[:2]:
        try:
            parse_datetime(f"{day:%Y-%m-%d} {phrase}", now=ANY_DAY, zone="UTC", is_expected=False)
        except AmbiguousDateError as ambiguous:  # Two hours, or a weekday that this date does not have.
            if len({reading.at.date() for _, reading in ambiguous.readings}) > 1:
                return False
        except DateParseError:
            return False
    return True


def is_unambiguous(phrase: str) -> bool:
    """Whether all of it is one moment."""
    try:
        parse_datetime(phrase, now=ANY_DAY, zone="UTC", is_expected=False)
    except ValueError:
        return False
    return True


def _is_read(phrase: str, now: datetime) -> bool:
    if len(phrase) > _LONGEST:
        return False
    try:
        parse_datetime(phrase, now=now, zone="UTC", is_expected=False)
    except ValueError as unread:
        # Of two days it is asked which, and of `30 february` it is said that there is none.
        return isinstance(unread, InvalidDateError) or not isinstance(unread, DateParseError)
    return True


def is_recurrence(phrase: str) -> bool:
    """Whether all of it says how often."""
    words = (phrase.casefold() if phrase.isascii() else fold(phrase)).split()
    if not words or (words[1:] and words[-1] in OF) or not (_repeats(words) or _lists_weeks(phrase)):
        return False
    try:
        parse_recurrence(phrase)
    except ValueError as unread:
        return are_two_rhythms(phrase) or not isinstance(unread, NoRhythm)  # It is asked about.
    return True


def are_two_rhythms(phrase: str) -> bool:
    """`every monday or tuesday`, `weekly or monthly`. As one value it stays whole, and is refused."""
    first, *others = compile_localized(_OR).split(phrase)
    return len(others) == 1 and is_recurrence(first) and is_time(others[0])


def _lists_weeks(phrase: str) -> bool:
    """`2nd and 4th tuesday` is every month."""
    is_short = 3 < phrase.count(" ") + 1 < _LONGEST_LIST
    return is_short and any(re.match(_WEEKS, each) for each in in_units(phrase))


def _repeats(words: Sequence[str]) -> bool:
    """Whether a word says that something comes again: `the 15th of every month`, `weekdays`, `monday to friday`."""
    spellings = [get_keywords(each).spellings for each in get_input_languages()]
    begins = words[1 : 1 + _LONGEST_NUMBERED] if words[0][0].isdecimal() else words[:1]
    begins = [*begins, *(" ".join(words[:end]) for end in (2, 3))]  # `a cada`, `de segunda a`
    if any(
        word in REPEATS or word in get_keywords(each).repeats
        for word in begins
        for each in get_input_languages()
    ):
        return True
    if any(word in _EACH and before in OF for before, word in pairwise(words)):
        return True
    if any(_says_how_often(words, each) for each in spellings):
        return True
    weekdays = [
        place for place, word in enumerate(words) if any(each.get(word) in WEEKDAYS for each in spellings)
    ]
    return len(weekdays) == 2 and weekdays[0] < 2 and _THROUGH.has_any(words[weekdays[0] + 1 : weekdays[1]])


def _says_how_often(words: Sequence[str], spellings: Mapping[str, str]) -> bool:
    """`weekly`, `a diario`, `entre semana`, but not `fridays`: a text may begin so."""
    terms = (spellings.get(" ".join(words[:end]), "").split() for end in (1, 2))
    if spellings.get(words[0]) == "unclear" and words[0].endswith("ly"):
        return True  # `biweekly`: it is asked how often that is.
    return any(term == ["workday"] or (term[:1] == ["every"] and term[-1] not in WEEKDAYS) for term in terms)


def is_time(phrase: str) -> bool:
    return is_date(phrase) or is_recurrence(phrase)
