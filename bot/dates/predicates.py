"""Predicates that recognise dates and recurrences in free text."""

import re
from collections.abc import Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from difflib import get_close_matches
from itertools import pairwise
from typing import Final

from bot.dates.durations import to_grammar_terms_per_language
from bot.dates.keywords import WEEKDAYS, get_date_keyword_table
from bot.dates.offsets import CalendarOffset
from bot.dates.parser import parse_datetime
from bot.dates.recurrence import UnknownRecurrenceError, parse_recurrence
from bot.dates.results import MAX_PHRASE_LENGTH, AmbiguousDateError, DateParseError, InvalidDateError
from bot.dates.tokenizer import WEEKDAY_PATTERN, normalize_phrase
from bot.i18n.input_words import (
    cache_per_language,
    compile_localized_pattern,
    get_input_languages,
    make_keyword_set,
)

ARBITRARY_REFERENCE_TIME: Final = datetime(2026, 1, 1, tzinfo=UTC)
"""An arbitrary current time. Whether a phrase is a date does not depend on the day."""
_MONTH_STARTS: Final = tuple(datetime(2026, month, 1, tzinfo=UTC) for month in (1, 2, 4, 5, 6, 8, 9))
"""Seven first days of a month, one for each day of the week."""
_WEEKDAY_AND_NUMBER: Final = r"(?:{the} |on )?([^\W\d]{3,9}) \d{1,2}(?!\S)"
"""A phrase such as "monday 7", which is a valid date in some months only."""
RECURRENCE_WORDS: Final = make_keyword_set("every each hourly daily weekly monthly")
"""Words that can begin a recurrence."""
_EACH: Final = make_keyword_set("every each")
_THROUGH: Final = make_keyword_set("to through until")
START_DATE_PREPOSITIONS: Final = make_keyword_set("from since starting")
"""Words that introduce a start date."""
END_DATE_PREPOSITIONS: Final = make_keyword_set("to until till til by before")
"""Words that introduce an end date."""
DATE_BOUNDARY_PREPOSITIONS: Final = START_DATE_PREPOSITIONS | END_DATE_PREPOSITIONS
WORDS_MEANING_OF: Final = make_keyword_set("of")
"""Words after which a date is part of the text: "the minutes of friday", "la réunion de lundi"."""

CHINESE_CHARACTER_PATTERN: Final = "[\u3400-\u9fff]"
"""A pattern for a character of a script that has no spaces between words."""
TOPIC_PREPOSITIONS: Final = frozenset(("of", "about"))
"""Words that introduce a subject and never a date: "remind me about the friday call"."""
_INVALID_LAST_WORDS: Final = DATE_BOUNDARY_PREPOSITIONS | {"about"}
_MAX_WORDS_AFTER_NUMBER: Final = 4
"""How many words after a leading day number are searched for a recurrence word."""
_OR: Final = rf"\s+{{or}}\s+|(?<={CHINESE_CHARACTER_PATTERN}){{or}}"
_SERIES_BOUND: Final = r",?\s+(?:(?P<until>{until}|till?|through|to)|starting(?: on| from)?|{since}|{from})\s+"
"""The keyword before the first or the last day of a series."""
_SERIES_LENGTH: Final = r"by (?:the next|(?:the next )?(?P<count>[1-9]\d{0,2})) (?P<unit>day|week|month|year)"
_DAYS_AND_MONTHS: Final = {"day": (1, 0), "week": (7, 0), "month": (0, 1), "year": (0, 12)}
_TIME_OR_DAY: Final = (
    rf"at \d+|(?:at )?(?:\d+:\d\d|\d+ (?:[ap]m|h|oclock)|noon|midnight)"
    rf"|(?:at |the )*(?:#\d+|(?:last )?{WEEKDAY_PATTERN})"
)
_SERIES_LENGTH_WORD_COUNTS: Final = (3, 4, 5)
_FEW_HOURS: Final = r"(?:by |in )?[1-6] h(?: \d\d)?"
_NTH_WEEKDAY_LIST: Final = rf"(?:the )?#\d and (?:the )?(?:#\d|last) {WEEKDAY_PATTERN}"
_NTH_WEEKDAY_WORD_LIMIT: Final = 10
"""The exclusive limit on the words of a phrase such as "2nd and 4th tuesday"."""
_MIN_SIMILARITY: Final = 0.8


@cache_per_language(4096)
def is_date(phrase: str) -> bool:
    """Return whether a whole phrase is a date, even an ambiguous or invalid one, or a choice of two.

    A bare number, a single character and a phrase that begins with a word such as "about" do not count.
    """
    if len(phrase) < 2 or phrase.isdecimal() or phrase.rpartition(" ")[2].casefold() in _INVALID_LAST_WORDS:
        return False
    if phrase.partition(" ")[0].casefold() in TOPIC_PREPOSITIONS:
        return False
    numbered = compile_localized_pattern(_WEEKDAY_AND_NUMBER).match(phrase)
    days = _MONTH_STARTS if numbered and is_date(numbered[1]) else (ARBITRARY_REFERENCE_TIME,)
    return any(_is_recognized(phrase, day) for day in days) or split_date_alternatives(phrase) != ()


def split_date_alternatives(phrase: str) -> tuple[str, ...]:
    """Split "16 or 17 December" into two complete dates. Any other phrase gives an empty tuple."""
    parts = compile_localized_pattern(_OR).split(phrase) if len(phrase) <= MAX_PHRASE_LENGTH else ()
    if len(parts) != 2 or not all(map(str.strip, parts)) or _is_recognized(phrase, ARBITRARY_REFERENCE_TIME):
        return ()
    (*before, first), (second, *after) = map(str.split, parts)
    splits = [tuple(parts)]
    if (first[0] + second[0]).isdecimal() or (is_date(first) and is_date(second)):
        if first[-1].isdecimal() and re.fullmatch(r"(?i)[\d:.]+[ap]m", second):
            first += second[-2:]  # `2 or 3pm`
        is_weekday = any(
            get_date_keyword_table(language).terms_by_spelling.get(normalize_phrase(word)) in WEEKDAYS
            for word in before[-1:]
            for language in get_input_languages()
        )
        # In "friday 10 or 11", the numbers are hours.
        prefixes = ([*before, "at"], before) if is_weekday else (before,)
        splits[:0] = [tuple(" ".join((*prefix, word, *after)) for word in (first, second)) for prefix in prefixes]
    return next((split for split in splits if all(map(is_date, split))), ())


def resembles_date_word(word: str) -> bool:
    """Return whether a word may be part of a date: a term such as "in", or a typo such as "tomorow"."""
    word = normalize_phrase(word)
    tables = [get_date_keyword_table(language).terms_by_spelling for language in get_input_languages()]
    words = (spelling for spellings in tables for spelling, term in spellings.items() if term.isalpha())
    return any(spellings.get(word, "").isalpha() for spellings in tables) or bool(
        get_close_matches(word, [spelling for spelling in words if len(spelling) > 3], 1, _MIN_SIMILARITY)
    )


def is_number(word: str) -> bool:
    """Return whether a word is a whole number, in digits or spelled out."""
    return word.isdecimal() or any(
        get_date_keyword_table(language).terms_by_spelling.get(normalize_phrase(word), "").isdecimal()
        for language in get_input_languages()
    )


def find_weekday(phrase: str) -> int | None:
    """Return the weekday that a phrase such as "on monday" or "last monday" names alone. Monday is 0."""
    for terms in to_grammar_terms_per_language(phrase):
        if match := re.fullmatch(rf"(?:(?:the|at|last) )*({WEEKDAY_PATTERN})(?: last)?", terms):
            return WEEKDAYS.index(match[1])
    return None


def find_days_ago(phrase: str) -> int | None:
    """Return the number of days in a phrase such as "3 days ago" or "two weeks ago"."""
    span, _, last_word = phrase.casefold().rpartition(" ")
    for terms in to_grammar_terms_per_language(span) if last_word == "ago" else ():
        if match := re.fullmatch(r"(\d{1,3}) (day|week)", terms):
            return int(match[1]) * (7 if match[2] == "week" else 1)
    return None


def replace_past_day(phrase: str, today: date) -> str:
    """Replace a leading "last monday" or "3 days ago" by its date. "Last monday of June" is left alone."""
    match = re.match(r"(?i)(?:last \w+|\w+ \w+ ago)\b(?! of | in | every | each )", phrase)
    if match is None:
        return phrase
    weekday = find_weekday(match[0])
    days = find_days_ago(match[0]) if weekday is None else (today.weekday() - weekday - 1) % 7 + 1
    return phrase if days is None else f"{today - timedelta(days=days)}{phrase[match.end() :]}"


def is_time_only(phrase: str) -> bool:
    """Return whether a phrase is a time without a day: "15:00" or "the afternoon", but not "2h"."""
    if any(re.fullmatch(_FEW_HOURS, terms) for terms in to_grammar_terms_per_language(phrase)):
        return False
    for day in _MONTH_STARTS[:2]:
        try:
            parse_datetime(f"{day:%Y-%m-%d} {phrase}", now=ARBITRARY_REFERENCE_TIME, timezone="UTC", is_expected=False)
        # Either two times, or a weekday that contradicts the sample date.
        except AmbiguousDateError as error:
            if len({candidate.instant.date() for _, candidate in error.candidates}) > 1:
                return False
        except DateParseError:
            return False
    return True


def depends_on_timezone(phrase: str, now: datetime) -> bool:
    """Return whether a date is read on its writer's clock: "friday", but not "in 2 hours" or "9:00 Bogota"."""
    try:
        west, east = (parse_datetime(phrase, now=now, timezone=zone).instant for zone in ("UTC", "Asia/Kathmandu"))
    except AmbiguousDateError:
        return True
    except DateParseError:
        return False
    return west != east


def is_unambiguous_date(phrase: str) -> bool:
    """Return whether a whole phrase is a date with exactly one meaning."""
    try:
        parse_datetime(phrase, now=ARBITRARY_REFERENCE_TIME, timezone="UTC", is_expected=False)
    except ValueError:
        return False
    return True


def _is_recognized(phrase: str, now: datetime) -> bool:
    if len(phrase) > MAX_PHRASE_LENGTH:
        return False
    try:
        parse_datetime(phrase, now=now, timezone="UTC", is_expected=False)
    except ValueError as error:
        # Ambiguous and invalid dates count, so that the user gets a question or a specific error.
        return isinstance(error, InvalidDateError) or not isinstance(error, DateParseError)
    return True


def is_recurrence(phrase: str) -> bool:
    """Return whether a whole phrase is a recurrence, even one that needs clarification."""
    words = (phrase.casefold() if phrase.isascii() else normalize_phrase(phrase)).split()
    if not words or (words[1:] and words[-1] in WORDS_MEANING_OF):
        return False
    if not (_has_recurrence_word(words) or _is_nth_weekday_list(phrase) or _has_later_recurrence_word(phrase)):
        return False
    try:
        parse_recurrence(phrase)
    except ValueError as error:
        rule, starts, until = split_series_phrase(phrase)
        if starts or until:
            return is_recurrence(rule)
        # An ambiguous recurrence counts, so that the user is asked.
        return is_choice_of_two_recurrences(phrase) or not isinstance(error, UnknownRecurrenceError)
    return True


def split_series_phrase(phrase: str) -> tuple[str, str, str]:
    """Split "daily starting monday until 1 march" into its rule, first day and last day. A missing day is "".

    A length such as "for 4 weeks" is returned in place of the last day.
    """
    phrase, length = _split_length(phrase)
    days = {"starts": "", "until": length}
    for keyword in reversed([*compile_localized_pattern(_SERIES_BOUND).finditer(phrase)]):
        bound = "until" if keyword["until"] else "starts"
        day = phrase[keyword.end() :]
        if keyword["until"] in ("to", "through") and " from " not in phrase[: keyword.start()]:
            continue  # "every monday to friday"
        if not days[bound] and is_date(day) and not is_time_only(day):
            days[bound] = day
            phrase = phrase[: keyword.start()]
    if days["starts"] and not days["until"]:
        phrase, days["until"] = _split_length(phrase)
    return phrase, days["starts"], days["until"]


def is_choice_of_two_recurrences(phrase: str) -> bool:
    """Return whether a phrase offers two recurrences: "every monday or tuesday", "weekly or monthly".

    Such a phrase is kept together as one value, so that it is rejected as a whole.
    """
    first, *others = compile_localized_pattern(_OR).split(phrase)
    return len(others) == 1 and is_recurrence(first) and is_date_or_recurrence(others[0])


def parse_series_length(phrase: str) -> CalendarOffset | None:
    """Parse a length such as "for 4 weeks", or return None for any other phrase."""
    for terms in to_grammar_terms_per_language(phrase):
        if match := re.fullmatch(_SERIES_LENGTH, terms):
            days, months = _DAYS_AND_MONTHS[match["unit"]]
            count = int(match["count"] or 1)
            return CalendarOffset(days=count * days, months=count * months)
    return None


def _split_length(phrase: str) -> tuple[str, str]:
    """Split "every monday for 4 weeks" before its length, which is "" if there is none."""
    words = phrase.split() if len(phrase) <= MAX_PHRASE_LENGTH else []
    for count in _SERIES_LENGTH_WORD_COUNTS:
        if words[:-count] and parse_series_length(ending := " ".join(words[-count:])):
            return " ".join(words[:-count]), ending
    return phrase, ""


def is_weekday_schedule(phrase: str) -> bool:
    """Return whether a phrase names weekdays that repeat, even if no word says so: "mon and thu 9:00"."""
    opening = " ".join(phrase.split()[:_MAX_WORDS_AFTER_NUMBER])
    if not any(re.search(rf"\b{WEEKDAY_PATTERN}\b", terms) for terms in to_grammar_terms_per_language(opening)):
        return False
    try:
        parse_recurrence(split_series_phrase(phrase)[0])
    except ValueError as error:
        return not isinstance(error, UnknownRecurrenceError)
    return True


def _has_later_recurrence_word(phrase: str) -> bool:
    """Return whether a phrase repeats, and begins with a time or a day: "at 3pm every monday", "on fridays".

    Other beginnings may belong to a text, as in "plan the week every monday" or "check in every day".
    """
    words = normalize_phrase(phrase).replace("-", " ").split()
    tables = [get_date_keyword_table(language).terms_by_spelling for language in get_input_languages()]
    for index, word in enumerate(words):
        if any(table.get(word, "").startswith(("every", "unclear", "workday")) for table in tables):
            openings = (" ".join(words[:end]) for end in range(1, _MAX_WORDS_AFTER_NUMBER))
            return words[:index] in ([], ["on"]) or any(
                re.fullmatch(_TIME_OR_DAY, terms) and not re.fullmatch(_FEW_HOURS, terms)
                for opening in openings
                for terms in to_grammar_terms_per_language(opening)
            )
    return False


def _is_nth_weekday_list(phrase: str) -> bool:
    """Return whether a phrase is like "2nd and 4th tuesday", which implies every month."""
    is_short = 3 < phrase.count(" ") + 1 < _NTH_WEEKDAY_WORD_LIMIT
    return is_short and any(re.match(_NTH_WEEKDAY_LIST, terms) for terms in to_grammar_terms_per_language(phrase))


def _has_recurrence_word(words: Sequence[str]) -> bool:
    """Return whether words imply repetition: "the 15th of every month", "weekdays", "mon to fri"."""
    spellings = [get_date_keyword_table(language).terms_by_spelling for language in get_input_languages()]
    openings = words[1 : 1 + _MAX_WORDS_AFTER_NUMBER] if words[0][0].isdecimal() else words[:1]
    openings = [*openings, *(" ".join(words[:end]) for end in (2, 3))]  # `a cada`, `de segunda a`
    if any(
        word in RECURRENCE_WORDS or word in get_date_keyword_table(language).recurrence_prefixes
        for word in openings
        for language in get_input_languages()
    ):
        return True
    if any(word in _EACH and before in WORDS_MEANING_OF for before, word in pairwise(words)):
        return True
    if any(_starts_with_frequency(words, table) for table in spellings):
        return True
    weekdays = [index for index, word in enumerate(words) if any(table.get(word) in WEEKDAYS for table in spellings)]
    return len(weekdays) == 2 and weekdays[0] < 2 and _THROUGH.has_any(words[weekdays[0] + 1 : weekdays[1]])


def _starts_with_frequency(words: Sequence[str], spellings: Mapping[str, str]) -> bool:
    """Return whether words begin like "weekly" or "a diario". "Fridays" may begin ordinary text."""
    terms = (spellings.get(" ".join(words[:end]), "").split() for end in (1, 2))
    if spellings.get(words[0]) == "unclear" and words[0].endswith("ly"):
        return True  # "Biweekly" counts, so that the user is asked what it means.
    return any(term == ["workday"] or (term[:1] == ["every"] and term[-1] not in WEEKDAYS) for term in terms)


def is_date_or_recurrence(phrase: str) -> bool:
    """Return whether a whole phrase is a date or a recurrence."""
    return is_date(phrase) or is_recurrence(phrase)
