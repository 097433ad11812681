"""Parsing of durations in the input languages: "half an hour", "90分钟"."""

import re
from typing import Final

from bot.dates.offsets import OFFSET_PATTERN, CalendarOffset, parse_offset_terms
from bot.dates.tokenizer import normalize_phrase, to_grammar_terms
from bot.i18n.input_words import cache_per_language, compile_localized_pattern, get_input_languages

_FOR: Final = r"^(?:{for}|lasting)(?:\s+|(?=[^\sa-z]))"
_MORE: Final = r"\b(?:longer|more|extra|another)\b"
"""Words that the date grammar ignores, but that matter here: "one hour longer" is not one hour."""
_HOUR_OF_DAY: Final = r"(?:[7-9]|1\d|2[0-3]) h(?: \d\d)?"
_MINUTES_PER_DAY: Final = 24 * 60


def to_grammar_terms_per_language(text: str) -> tuple[str, ...]:
    """List a text in grammar terms, once for each input language that can read it.

    For example, "hora y media" gives "90 min".
    """
    phrases = filter(None, (to_grammar_terms(normalize_phrase(text), language) for language in get_input_languages()))
    # As a duration, "15 días" is 15 days and not two weeks.
    return tuple(re.sub(r"\b\d+/(?=\d+ day)", "", phrase) for phrase in phrases)


def parse_calendar_offset(text: str) -> CalendarOffset | None:
    """Parse a length of time, or return None if the text is not one or is ambiguous."""
    offsets = {
        offset
        for phrase in to_grammar_terms_per_language(text)
        if re.fullmatch(OFFSET_PATTERN, phrase)
        for offset in parse_offset_terms(phrase)
    }
    return offsets.pop() if len(offsets) == 1 else None


@cache_per_language(1024)
def parse_duration_minutes(text: str) -> int | None:
    """Parse a duration such as "90", "for 2 hours", "1h30" or "half an hour" into minutes.

    Returns None for any other text, and for months and working days, which have no fixed length.
    """
    text = compile_localized_pattern(_FOR).sub("", text.strip())
    if text.isdecimal() and len(text) < 10:
        return int(text)
    offset = None if compile_localized_pattern(_MORE).search(text) else parse_calendar_offset(text)
    if offset is None or offset.months or offset.workdays:
        return None
    return offset.days * _MINUTES_PER_DAY + offset.seconds // 60


def is_duration(phrase: str) -> bool:
    """Return whether a phrase can only be a duration.

    "90" could be any number, "15h" a time of day, and "2 days" an offset from now, so these do not count.
    """
    minutes = parse_duration_minutes(phrase)
    if minutes is None or phrase.isdecimal():
        return False
    if compile_localized_pattern(_FOR).match(phrase):
        return not phrase.rsplit(maxsplit=1)[-1].isdecimal()
    term_phrases = to_grammar_terms_per_language(phrase)
    return not any(re.fullmatch(_HOUR_OF_DAY, terms) or re.search("day|week", terms) for terms in term_phrases)
