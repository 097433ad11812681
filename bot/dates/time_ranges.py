"""A beginning and a length in one phrase: "thursday 14:00-15:30", "2-3pm", "friday 10:00 for 2 hours"."""

from __future__ import annotations

import re
from typing import Final

from bot.dates.durations import is_duration, parse_minutes
from bot.dates.predicates import is_time
from bot.dates.tokenizer import fold
from bot.frozen import frozen
from bot.i18n.input_words import cache_per_language, compile_localized

_CLOCK: Final = (
    r"(?:{at} )?(\d\d?)(?:(?:[:.]| ?[h点] ?)(\d\d)(?: 分)?| 点 (半))?"
    r"(?: ?(?:{oclock}|h|hrs)(?!\w))?(?: ?([ap])m?\b)?"
)
"""Its groups: the hour, the minutes, "half", and the "a" or "p" of am and pm."""
_HOURS: Final = (
    rf"(?:(?<!\S)(?:{{from}}|{{of}}|{{since}}|{{between}}) )?(?<![\d:./+-]){_CLOCK}"
    rf"(?: ?- ?| (?:{{to}}|{{through}}|{{until}}|till?|{{and}}) )(?:(?:上午|下午|晚上|中午) )?{_CLOCK}(?![\w:./-])"
)
_PASTED: Final = (
    (r"[⋅·•|]", " "),
    (r"(?<=\d) ?[~～] ?(?=\d)", "-"),
    (r"(?i)(?<=\w) \(\d\d?(?::\d\d| ?[ap]m)[^()]*\)?$", ""),  # The same hour elsewhere: "(9am EST)"
)
"""What calendars write around a date."""
_LENGTH_LAST: Final = r" for \d+ ?[a-z]+$"
"""The grammar of dates would add it to the date."""
_UNTIL_NOON: Final = r"(?:(?:\d|[ap]m) ?- ?|(?::\d\d|[ap]m) to )(?:noon|midday|midnight)\b"
"""It would read only the end of "10am-noon"."""
_IN_FIGURES: Final = (
    # "12 noon" is one hour. Behind a month, the 12 may be its day.
    (
        r"(^|\b\d\w* [a-z]+,? |\b(?!jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|the)\w+,? )12 (?=noon|midday)",
        r"\1",
    ),
    (r"\b(?:noon|midday)\b", "12pm"),
    (r"\bmidnight\b", "12am"),
    (
        r"(?:(?<=\w )|(?=\d{3,4}-\d{3,4}$))([01]?\d|2[0-3])([0-5][05])(?=$|-| for | to | (?:utc|gmt|ces?t)\b)",
        r"\1:\2",
    ),
    (r"(?<=:\d\d-)([01]?\d|2[0-3])([0-5][05])\b", r"\1:\2"),
)
"""Hours as `_CLOCK` reads them: "noon to 1", "thursday 1530"."""
_NOON: Final = 12 * 60
_LAST_SMALL_HOUR: Final = 6
"""Up to this one, an hour without am or pm is in the afternoon."""


@frozen
class TimeRange:
    start: str
    """As one would type it."""
    minutes: int | None = None
    """None: nobody said how long. 0 where it ends before it begins."""

    def __str__(self) -> str:
        """As `read_period` reads it."""
        return self.start if self.minutes is None else f"{self.start} for {self.minutes} min"


@cache_per_language(1024)
def parse_time_range(typed: str) -> TimeRange | None:
    """None where the phrase begins at no date and no rhythm."""
    for sign, instead in _PASTED:
        typed = re.sub(sign, instead, typed)
    folded = fold(typed)
    if is_time(typed) and not re.search(f"{_LENGTH_LAST}|{_UNTIL_NOON}", folded):
        return TimeRange(typed)
    for spelling, instead in _IN_FIGURES:
        folded = re.sub(spelling, instead, folded)
    for hours in compile_localized(_HOURS).finditer(folded):
        begins, minutes = _from_to(hours.groups()[:4], hours.groups()[4:])
        start = " ".join(f"{folded[: hours.start()]} {begins} {folded[hours.end() :]}".split())
        if is_time(start):
            return TimeRange(start, minutes)
    words = folded.split()
    for place in range(1, len(words)):
        start, length = " ".join(words[:place]), " ".join(words[place:])
        if is_duration(length) and is_time(start):
            return TimeRange(start, parse_minutes(length))
    return next((TimeRange(each) for each in (typed, folded) if is_time(each)), None)


def _from_to(first: tuple[str | None, ...], last: tuple[str | None, ...]) -> tuple[str, int]:
    """The first hour on the 24-hour clock, and the minutes until the last one."""
    (begins, is_clear), (ends, is_end_clear) = _since_midnight(*first), _since_midnight(*last)
    if not is_clear and last[-1]:  # `2-3pm`, `11-1pm`
        begins = (ends - (ends - begins) % _NOON) % (2 * _NOON)
    elif not is_clear and begins // 60 <= _LAST_SMALL_HOUR:
        begins += _NOON
    minutes = (ends - begins) % (2 * _NOON if is_end_clear else _NOON)
    is_backwards = minutes > _NOON and ends < begins if is_end_clear else 0 < (begins - ends) % _NOON <= 60
    hour = f"{begins // 60:02}" if is_clear or last[-1] else begins // 60  # "8-9 in the evening"
    return f"{hour}:{begins % 60:02}", 0 if is_backwards else minutes


def _since_midnight(*clock: str | None) -> tuple[int, bool]:
    """In minutes, and whether it is clear in which half of the day."""
    hour, minute, half, letter = (each or "" for each in clock)
    minutes = int(hour) * 60 + (30 if half else int(minute or 0))
    if letter and minutes < _NOON + 60:
        return minutes % _NOON + (_NOON if letter == "p" else 0), True
    return minutes, hour.startswith("0") or minutes >= _NOON + 60
