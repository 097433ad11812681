"""Parsing of times of day: "15:00", "3 pm", "15 h 30", "noon", "half past 5"."""

import re
from collections.abc import Mapping
from datetime import timedelta
from typing import Final

from bot.dates.tokenizer import MONTH_PATTERN, collect_regex_group_names
from bot.dates.units import DAY
from bot.frozen import frozen

END_OF_DAY: Final = timedelta(hours=23, minutes=59)
_HALF_DAY: Final = timedelta(hours=12)

HOURS_BY_DAY_PART: Final = {"morning": (0, 9, 12), "afternoon": (12, 14, 18), "evening": (17, 18, 24)}
"""The earliest, default and latest hour of each part of the day."""
_NAMED_HOURS: Final = {"noon": (12,), "midnight": (0, 24), "cob": (17,)}

_NO_DATE: Final = rf"(?! (?:of )?{MONTH_PATTERN}\b(?! (?:the )?#?\d\d?\b))"
"""A lookahead that rejects the day of a date, but still reads "5 march 15th" as an hour and a date."""
_MINUTES: Final = rf"(?: (?P<minutes>\d\d?)(?: min|(?<=\d\d){_NO_DATE}|$)| minus (?P<less>\d\d?))?"
TIME_PATTERNS: Final = (
    r"(?:at )?(?P<clock>\d\d?[:.]\d\d(?::\d\d(?:\.\d+)?)?)(?: (?P<half>[ap]m))?(?: (?:h|hour|oclock)\b)?",
    r"(?:at )?(?P<clock>\d{3,4}) (?P<half>[ap]m)",
    r"at (?P<clock>\d{4})",
    r"(?:at )?(?P<whole>\d\d?) (?P<half>[ap]m)",
    rf"(?:at )?(?P<whole>\d\d?) h(?P<h>){_MINUTES}(?: (?P<half>[ap]m))?",
    r"(?:at )?(?:(?P<minutes>\d\d?) past|(?P<less>\d\d?) less) (?P<whole>\d\d?)(?: (?P<half>[ap]m))?",
    r"(?:at )?(?P<whole>\d\d?) oclock(?: (?P<half>[ap]m))?",
    r"(?:at )?(?P<whole>\d\d?) (?P<minutes>[0-5]\d) (?P<half>[ap]m)",  # "three thirty pm"
    rf"(?:at |(?<=[a-z] ))(?P<whole>\d\d?) (?P<minutes>[1-5][05])(?= |$){_NO_DATE}",  # "tomorrow three thirty"
    rf"at (?P<whole>\d\d?){_NO_DATE}",
    rf"(?:at )?(?P<name>noon|midnight) (?:plus )?(?P<minutes>\d\d|half)(?= |$){_NO_DATE}",
    r"(?:at )?(?P<name>noon|midnight|cob)(?: minus (?P<less>\d\d?))?",
)
"""The patterns for a time of day, in grammar terms."""
TIME_REGEX_GROUP_NAMES: Final = collect_regex_group_names(TIME_PATTERNS)


@frozen
class TimeOfDay:
    """A time of day as offsets from midnight, of which there are several if it is ambiguous."""

    candidate_times: tuple[timedelta, ...]
    may_be_12_hour: bool = False
    """Whether it may have been given on the 12-hour clock."""

    def list_times_in_part_of_day(self, part: str) -> tuple[timedelta, ...]:
        """List the times that fall in a part of the day: nine in the evening is 21:00."""
        earliest, _, latest = (timedelta(hours=hour) for hour in HOURS_BY_DAY_PART[part])
        shifts = (timedelta(0), _HALF_DAY, -_HALF_DAY) if self.may_be_12_hour else (timedelta(0),)
        shifted = (time + shift for time in self.candidate_times for shift in shifts)
        return tuple(dict.fromkeys(time for time in shifted if earliest <= time <= latest))


def parse_time_of_day(groups: Mapping[str, str]) -> TimeOfDay | None:
    """Build a time of day from the groups of a `TIME_PATTERNS` match, or return None if it is invalid."""
    minutes = groups.get("minutes", "0").replace("half", "30")
    adjustment = timedelta(minutes=int(minutes) - int(groups.get("less", "0")))
    if abs(adjustment) >= timedelta(hours=1):
        return None
    if name := groups.get("name"):
        return TimeOfDay(tuple(timedelta(hours=hour) + adjustment for hour in _NAMED_HOURS[name]))
    digits = groups.get("clock") or groups["whole"]
    time = _parse_clock_time(digits) if "clock" in groups else timedelta(hours=int(digits))
    if time is None or time > DAY:
        return None
    if half := groups.get("half"):
        if not timedelta(hours=1) <= time < timedelta(hours=13):
            return None
        return TimeOfDay((time % _HALF_DAY + (_HALF_DAY if half == "pm" else timedelta(0)) + adjustment,))
    leading_zero = digits.startswith("0")
    if not timedelta(0) <= time + adjustment <= DAY or (time == DAY and groups.keys().isdisjoint({"clock", "h"})):
        return None
    if "clock" in groups or "h" in groups or leading_zero:
        # "5:30" and "2h" can be am or pm. "2:30" is taken literally, because people write it about daylight
        # saving changes.
        earliest = timedelta(hours=1 if "h" in groups else 3)
        may_be_later = not leading_zero and earliest <= time < timedelta(hours=7)
        times = (time + adjustment, time + adjustment + _HALF_DAY) if may_be_later else (time + adjustment,)
        return TimeOfDay(times, may_be_12_hour=not leading_zero and time < timedelta(hours=13))
    return TimeOfDay(
        tuple(candidate + adjustment for candidate in _resolve_bare_hour(int(digits))), may_be_12_hour=True
    )


def _resolve_bare_hour(hour: int) -> tuple[timedelta, ...]:
    """Return the times that a bare number can mean: 1 to 6 are pm, and 7 can be either."""
    time = timedelta(hours=hour)
    if 1 <= hour <= 6:
        return (time + _HALF_DAY,)
    return (time, time + _HALF_DAY) if hour == 7 else (time,)


def _parse_clock_time(digits: str) -> timedelta | None:
    """Parse digits such as "17:30", "9.30" or "530" into the time since midnight."""
    if digits.isdigit():
        digits = f"{digits[:-2]}:{digits[-2:]}"
    hour, minute, *rest = re.split(r"[:.]", digits)
    second = int(rest[0]) if rest else 0
    fraction = int(rest[1].ljust(6, "0")) if len(rest) > 1 else 0
    if int(minute) > 59 or second > 59:
        return None
    return timedelta(hours=int(hour), minutes=int(minute), seconds=second, microseconds=fraction)
