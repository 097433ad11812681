"""Parsing of a start and a duration in one phrase: "thursday 14:00-15:30", "2-3pm", "friday 10:00 for 2 hours"."""

import re
from typing import Final, override

from bot.dates.durations import is_duration, parse_duration_minutes
from bot.dates.predicates import is_date_or_recurrence, is_recurrence, parse_series_length, split_series_phrase
from bot.dates.series_phrase import join_series_phrase
from bot.dates.tokenizer import normalize_phrase
from bot.frozen import frozen
from bot.i18n.input_words import cache_per_language, compile_localized_pattern

_CLOCK: Final = (
    r"(?:{at} )?(\d\d?)(?:(?:[:.]| ?[h点] ?)(\d\d)(?: 分)?| 点 (半))?"
    r"(?: ?(?:{oclock}|h|hrs)(?!\w))?(?: ?([ap])m?\b)?"
)
"""A time of day. The groups are the hour, the minutes, "half", and the "a" or "p" of am and pm."""
_CLOCK_RANGE: Final = (
    rf"(?:(?<!\S)(?:{{from}}|{{of}}|{{since}}|{{between}}) )?(?<![\d:./+-]){_CLOCK}"
    rf"(?: ?- ?| (?:{{to}}|{{through}}|{{until}}|till?|{{and}}) )(?:(?:上午|下午|晚上|中午) )?{_CLOCK}(?![\w:./-])"
)
_PASTE_CLEANUP_RULES: Final = (
    (r"[⋅·•|]", " "),
    (r"(?<=\d) ?[~～] ?(?=\d)", "-"),
    (r"(?i)(?<=\w) \(\d\d?(?::\d\d| ?[ap]m)[^()]*\)?$", ""),  # The same time in another zone: "(9am EST)"
)
"""Rewrites that remove what calendar applications put around a date."""
_TRAILING_DURATION: Final = r" for \d+ ?[a-z]+$"
"""A duration at the end, which the date parser would add to the date."""
_UNTIL_NOON: Final = r"(?:(?:\d|[ap]m) ?- ?|(?::\d\d|[ap]m) to )(?:noon|midday|midnight)\b"
"""A range such as "10am-noon", of which the date parser would read only the end."""
_CLOCK_REWRITE_RULES: Final = (
    # "12 noon" is a single time, but after a month the 12 may be the day.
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
"""Rewrites that let `_CLOCK` match the times in "noon to 1" and "thursday 1530"."""
_NOON: Final = 12 * 60
_LAST_AFTERNOON_HOUR: Final = 6
"""The last hour that is taken as pm if neither am nor pm is given."""


@frozen
class TimeRange:
    """A start phrase with an optional duration."""

    start_phrase: str
    """The start, as text that the date or recurrence parser accepts."""
    duration_minutes: int | None = None
    """The duration: None if it was not given, and 0 if the range ends before it begins."""

    @override
    def __str__(self) -> str:
        """Return a phrase that `parse_time_range` reads back as this range."""
        return (
            self.start_phrase
            if self.duration_minutes is None
            else f"{self.start_phrase} for {self.duration_minutes} min"
        )


@cache_per_language(1024)
def parse_time_range(text: str) -> TimeRange | None:
    """Split a phrase into a start and a duration, or return None if it has no date or recurrence."""
    for pattern, replacement in _PASTE_CLEANUP_RULES:
        text = re.sub(pattern, replacement, text)
    rule, starts, until = split_series_phrase(text)
    if until and parse_series_length(until) and (each := parse_time_range(rule)) and is_recurrence(each.start_phrase):
        # In "mondays 9:00 for 4 weeks", the length is that of the series.
        return TimeRange(join_series_phrase(each.start_phrase, starts, until), each.duration_minutes)
    normalized = normalize_phrase(text)
    if is_date_or_recurrence(text) and not re.search(f"{_TRAILING_DURATION}|{_UNTIL_NOON}", normalized):
        return TimeRange(text)
    for spelling, replacement in _CLOCK_REWRITE_RULES:
        normalized = re.sub(spelling, replacement, normalized)
    for match in compile_localized_pattern(_CLOCK_RANGE).finditer(normalized):
        start_time, minutes = _resolve_clock_range(match.groups()[:4], match.groups()[4:])
        start = " ".join(f"{normalized[: match.start()]} {start_time} {normalized[match.end() :]}".split())
        if is_date_or_recurrence(start):
            return TimeRange(start, minutes)
    words = normalized.split()
    for index in range(1, len(words)):
        start = " ".join(words[:index])
        duration = " ".join(words[index:])
        if is_duration(duration) and is_date_or_recurrence(start):
            return TimeRange(start, parse_duration_minutes(duration))
    return next((TimeRange(phrase) for phrase in (text, normalized) if is_date_or_recurrence(phrase)), None)


def _resolve_clock_range(first: tuple[str | None, ...], last: tuple[str | None, ...]) -> tuple[str, int]:
    """Return the start time, and the minutes until the end, from the groups of two `_CLOCK` matches."""
    start, is_clear = _to_minutes(*first)
    end, is_end_clear = _to_minutes(*last)
    if not is_clear and last[-1]:  # `2-3pm`, `11-1pm`
        start = (end - (end - start) % _NOON) % (2 * _NOON)
    elif not is_clear and start // 60 <= _LAST_AFTERNOON_HOUR:
        start += _NOON
    minutes = (end - start) % (2 * _NOON if is_end_clear else _NOON)
    is_backwards = minutes > _NOON and end < start if is_end_clear else 0 < (start - end) % _NOON <= 60
    hour = f"{start // 60:02}" if is_clear or last[-1] else start // 60  # "8-9 in the evening"
    return f"{hour}:{start % 60:02}", 0 if is_backwards else minutes


def _to_minutes(*clock: str | None) -> tuple[int, bool]:
    """Return the minutes since midnight, and whether the half of the day is unambiguous."""
    hour, minute, half, letter = (group or "" for group in clock)
    minutes = int(hour) * 60 + (30 if half else int(minute or 0))
    if letter and minutes < _NOON + 60:
        return minutes % _NOON + (_NOON if letter == "p" else 0), True
    return minutes, hour.startswith("0") or minutes >= _NOON + 60
