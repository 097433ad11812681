"""How long something lasts, as people say it in any language in which we read: "half an hour", "90分钟"."""

from __future__ import annotations

import re
from typing import Final

from bot.dates.offsets import AMOUNTS, Span, spans
from bot.dates.tokenizer import fold, terms
from bot.i18n.input_words import cache_per_language, compile_localized, get_input_languages

_FOR: Final = r"^(?:{for}|lasting)(?:\s+|(?=[^\sa-z]))"
_MORE: Final = r"\b(?:longer|more|extra|another)\b"
"""The grammar of dates skips these words. But "one hour longer" is not one hour."""
_HOUR_OF_DAY: Final = r"(?:[7-9]|1\d|2[0-3]) h(?: \d\d)?"
_DAY: Final = 24 * 60


def in_units(typed: str) -> tuple[str, ...]:
    """The same with English units, by each language that reads it: `90 min` for `hora y media`."""
    found = filter(None, (terms(fold(typed), language) for language in get_input_languages()))
    return tuple(re.sub(r"\b\d+/(?=\d+ day)", "", phrase) for phrase in found)  # Here, "15 días" are 15.


def span_in(typed: str) -> Span | None:
    """None where that is no length of time, or has two meanings."""
    lengths = {span for phrase in in_units(typed) if re.fullmatch(AMOUNTS, phrase) for span in spans(phrase)}
    return lengths.pop() if len(lengths) == 1 else None


@cache_per_language(1024)
def parse_minutes(typed: str) -> int | None:
    """`90`, `for 2 hours`, `1h30`, `1.5h` or `half an hour`. None for anything else."""
    typed = compile_localized(_FOR).sub("", typed.strip())
    if typed.isdecimal() and len(typed) < 10:
        return int(typed)
    span = None if compile_localized(_MORE).search(typed) else span_in(typed)
    if span is None or span.months or span.workdays:
        return None
    return span.days * _DAY + span.seconds // 60


def is_duration(phrase: str) -> bool:
    """Whether words say by themselves how long something lasts. `90` may be any number, `15h` an hour of the day, and
    `2 days` how much later."""
    minutes = parse_minutes(phrase)
    if minutes is None or phrase.isdecimal():
        return False
    if compile_localized(_FOR).match(phrase):
        return not phrase.rsplit(maxsplit=1)[-1].isdecimal()
    units = in_units(phrase)
    return not any(re.fullmatch(_HOUR_OF_DAY, each) or re.search("day|week", each) for each in units)
