"""Lengths of time: "72 h", "2d 3h", "une semaine", "3 working days"."""

from __future__ import annotations

import re
from calendar import monthrange
from datetime import date, datetime, timedelta
from itertools import pairwise
from typing import Final

from bot.dates.timezones import USUAL_WEEKEND
from bot.frozen import frozen

_MOST_WORKDAYS: Final = 1000

UNITS: Final = {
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
"""Months, days and seconds, the larger unit always the larger tuple."""
_NUMBER: Final = r"\d{1,9}(?:[./]\d{1,2})?"
_UNIT: Final = "(?:" + "|".join(UNITS) + r")\b"
AMOUNTS: Final = (
    rf"(?:(?:and )?{_NUMBER} (?:half )?{_UNIT}(?: half\b)? ?)+(?:\d\d\b(?! [a-z]))?|\d+:\d\d hour|\d+ workday"
)
"""A length of time, in terms of the grammar."""
_AMOUNT: Final = re.compile(rf"(?:and )?({_NUMBER}) (half )?({_UNIT})( half)? ?")


@frozen
class Span:
    """A length of time; months and days are as long as the calendar makes them."""

    months: int = 0
    days: int = 0
    seconds: int = 0
    workdays: int = 0

    def moves_dates(self) -> bool:
        """Whether it counts days of the calendar."""
        return bool(self.months or self.days or self.workdays)

    def on_calendar(self, wall: datetime) -> datetime:
        """So many months and then days after `wall`. The 31st becomes the last day of a shorter month.

        Raises OverflowError or ValueError beyond the calendar.
        """
        year, month = divmod(wall.year * 12 + wall.month - 1 + self.months, 12)
        day = min(wall.day, monthrange(year, month + 1)[1])
        return wall.replace(year=year, month=month + 1, day=day) + timedelta(days=self.days)

    def after(self, day: date, weekend: frozenset[int] = USUAL_WEEKEND) -> date:
        """The day that it leads to. Working days are those without a weekend, holidays among them."""
        for _ in range(self.workdays):
            day += timedelta(1)
            while day.weekday() in weekend:
                day += timedelta(1)
        return self.on_calendar(datetime(day.year, day.month, day.day)).date()  # noqa: DTZ001 - a day on the wall

    def before(self, day: date, weekend: frozenset[int] = USUAL_WEEKEND) -> date:
        """The day from which it leads to `day`."""
        for _ in range(self.workdays):
            day -= timedelta(1)
            while day.weekday() in weekend:
                day -= timedelta(1)
        return Span(-self.months, -self.days).after(day)


def spans(text: str) -> tuple[Span, ...]:
    """The length that `AMOUNTS` matched. Two where people count weeks in days ("huit jours"). None where the units do
    not get smaller."""
    if text.endswith("workday"):
        count = int(text.split(maxsplit=1)[0])
        return (Span(workdays=count),) if 0 < count <= _MOST_WORKDAYS else ()
    if ":" in text:
        hours, minutes = text.removesuffix(" hour").split(":")
        return (Span(seconds=int(hours) * 3600 + int(minutes) * 60),) if int(minutes) < 60 else ()
    counted = [(match[1], bool(match[2] or match[4]), match[3]) for match in _AMOUNT.finditer(text)]
    units = [UNITS[unit] for *_, unit in counted]
    if any(later >= unit for unit, later in pairwise(units)):
        return ()
    trailing = re.search(r" (\d\d)$", text)  # the 30 of "2h30"
    if trailing and (counted[-1][2] not in ("h", "hour") or int(trailing[1]) > 59):
        return ()
    extra = int(trailing[1]) * 60 if trailing else 0
    readings = []
    for which in (0, 1) if "/" in text else (0,):
        total = [0.0, 0.0, float(extra)]
        for figures, half, unit in counted:
            number = float(figures.split("/")[which if "/" in figures else 0]) + (0.5 if half else 0)
            total = [sum_ + number * size for sum_, size in zip(total, UNITS[unit], strict=True)]
        if any(not amount.is_integer() for amount in total):
            return ()
        readings.append(Span(*(int(amount) for amount in total)))
    return tuple(readings)
