"""Calendar offsets, such as "72 h", "2d 3h", "une semaine" and "3 working days"."""

import re
from calendar import monthrange
from datetime import date, datetime, timedelta
from itertools import pairwise
from typing import Final

from bot.dates.timezones import DEFAULT_WEEKEND
from bot.frozen import frozen

_MAX_WORKDAYS: Final = 1000

TIME_UNIT_SIZES: Final = {
    "year": (12, 0, 0),
    "semester": (6, 0, 0),
    "quarter": (3, 0, 0),
    "month": (1, 0, 0),
    "week": (0, 7, 0),
    "day": (0, 1, 0),
    "hour": (0, 0, 3600),
    "h": (0, 0, 3600),
    "min": (0, 0, 60),
    "sec": (0, 0, 1),
}
"""The size of each unit as (months, days, seconds). A larger unit always compares as greater."""
_NUMBER: Final = r"\d{1,9}(?:[./]\d{1,2})?"
_UNIT: Final = "(?:" + "|".join(TIME_UNIT_SIZES) + r")\b"
OFFSET_PATTERN: Final = (
    rf"(?:(?:and )?{_NUMBER} (?:half )?{_UNIT}(?: half\b)? ?)+(?:\d\d\b(?! [a-z]))?|\d+:\d\d hour|\d+ workday"
)
"""A length of time in grammar terms."""
_AMOUNT: Final = re.compile(rf"(?:and )?({_NUMBER}) (half )?({_UNIT})( half)? ?")


@frozen
class CalendarOffset:
    """A length of time whose months and days follow the calendar, and whose seconds are elapsed time."""

    months: int = 0
    days: int = 0
    seconds: int = 0
    workdays: int = 0

    def has_calendar_units(self) -> bool:
        """Return whether the offset includes months, days or working days."""
        return bool(self.months or self.days or self.workdays)

    def add_to_local_datetime(self, local: datetime) -> datetime:
        """Add the months and then the days to a local time. The 31st is clamped in shorter months.

        Raises:
            OverflowError: The days lead outside the supported date range.
            ValueError: The months lead outside it.
        """
        year, month = divmod(local.year * 12 + local.month - 1 + self.months, 12)
        day = min(local.day, monthrange(year, month + 1)[1])
        return local.replace(year=year, month=month + 1, day=day) + timedelta(days=self.days)

    def add_to_date(self, day: date, weekend: frozenset[int] = DEFAULT_WEEKEND) -> date:
        """Return the date that is this offset after `day`, ignoring seconds.

        Working days skip the weekend, but not public holidays.
        """
        for _ in range(self.workdays):
            day += timedelta(1)
            while day.weekday() in weekend:
                day += timedelta(1)
        return self.add_to_local_datetime(datetime(day.year, day.month, day.day)).date()  # noqa: DTZ001 - a local date

    def subtract_from_date(self, day: date, weekend: frozenset[int] = DEFAULT_WEEKEND) -> date:
        """Return the date that is this offset before `day`, ignoring seconds."""
        for _ in range(self.workdays):
            day -= timedelta(1)
            while day.weekday() in weekend:
                day -= timedelta(1)
        return CalendarOffset(-self.months, -self.days).add_to_date(day)


def parse_offset_terms(text: str) -> tuple[CalendarOffset, ...]:
    """Parse text that matches `OFFSET_PATTERN` into its possible offsets.

    There are two where a language counts weeks in days ("huit jours"), and none if the text is invalid, for
    example because its units are not in descending order.
    """
    if text.endswith("workday"):
        count = int(text.split(maxsplit=1)[0])
        return (CalendarOffset(workdays=count),) if 0 < count <= _MAX_WORKDAYS else ()
    if ":" in text:
        hours, minutes = text.removesuffix(" hour").split(":")
        return (CalendarOffset(seconds=int(hours) * 3600 + int(minutes) * 60),) if int(minutes) < 60 else ()
    return _parse_amounts(text)


def _parse_amounts(text: str) -> tuple[CalendarOffset, ...]:
    """Parse numbers with their units, such as "1 week 2 day", into their possible sums."""
    amounts = [(match[1], bool(match[2] or match[4]), match[3]) for match in _AMOUNT.finditer(text)]
    units = [TIME_UNIT_SIZES[unit] for *_, unit in amounts]
    if any(later >= unit for unit, later in pairwise(units)):
        return ()
    trailing = re.search(r" (\d\d)$", text)  # The minutes of "2h30".
    if trailing and (amounts[-1][2] not in ("h", "hour") or int(trailing[1]) > 59):
        return ()
    extra_seconds = int(trailing[1]) * 60 if trailing else 0
    offsets = []
    variants = (0, 1) if "/" in text else (0,)
    for variant in variants:
        total = [0.0, 0.0, float(extra_seconds)]
        for digits, half, unit in amounts:
            number = float(digits.split("/")[variant if "/" in digits else 0]) + (0.5 if half else 0)
            total = [subtotal + number * size for subtotal, size in zip(total, TIME_UNIT_SIZES[unit], strict=True)]
        if any(not amount.is_integer() for amount in total):
            return ()
        offsets.append(CalendarOffset(*(int(amount) for amount in total)))
    return tuple(offsets)
