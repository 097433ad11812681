"""Rules of repetition as RFC 5545 spells them, without what nobody would understand when it is said back."""

from __future__ import annotations

import re
from calendar import monthrange
from dataclasses import replace
from enum import StrEnum
from functools import lru_cache
from typing import Final

from bot.dates.timezones import known_zone
from bot.errors import ParseError
from bot.frozen import frozen
from bot.i18n import Code, Text, join_and

LAST: Final = -1
WORKING: Final = (0, 1, 2, 3, 4)
DEFAULT_HOUR: Final = 9
_LONGEST: Final = 300
"""Characters of a rule at most."""
_LEAP_YEAR: Final = 2028
_WEEKDAYS: Final = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
_WEEKDAY: Final = rf"\+?([1-5]|-1)?({'|'.join(_WEEKDAYS)})"
_MOST_DATES: Final = 12


class Freq(StrEnum):
    HOURLY = "HOURLY"
    DAILY = "DAILY"
    WEEKLY = "WEEKLY"
    MONTHLY = "MONTHLY"
    YEARLY = "YEARLY"


_MOST: Final = {Freq.HOURLY: 720, Freq.DAILY: 366, Freq.WEEKLY: 104, Freq.MONTHLY: 60, Freq.YEARLY: 10}
"""The longest pause between two times, in hours, days, weeks, months and years."""


@frozen(kw_only=True)
class RRule:
    """One rule in parts. Without `days` and `weekdays`, a week, month or year repeats on the day of the first time.

    Hours are those that clocks show. A rule of hours has none, and is computed in UTC.
    """

    freq: Freq
    interval: int = 1
    months: tuple[int, ...] = ()
    days: tuple[int, ...] = ()
    """Days of the month, `LAST` for the last one."""
    weekdays: tuple[tuple[int, int], ...] = ()
    """(which of the month: 1 to 5, `LAST`, or 0 for every one; weekday, Monday being 0)."""
    position: int = 0
    """Of the days that fit: the first (1), the last (-1), or each (0)."""
    hours: tuple[int, ...] = ()
    minute: int | None = None
    zone: str = ""
    """Where clocks show these hours, if somebody said so: "17:00 UTC". Else it is up to who asks."""

    @property
    def clamped(self) -> int:
        """The day of the month that gives way to the last one where a month is shorter; 0 if none does."""
        return self.days[-1] if self.position == LAST and self.days else 0

    @property
    def may_miss(self) -> bool:
        """Whether some months or years have no such day."""
        shortest = [28 if month == 2 else monthrange(_LEAP_YEAR, month)[1] for month in self.months] or [28]
        is_missing = not self.clamped and any(day > min(shortest) for day in self.days)
        return is_missing or any(nth == 5 for nth, _ in self.weekdays)

    @property
    def lacks_day(self) -> bool:
        """Whether it comes back on the day of its first time, since none was said."""
        return self.freq not in (Freq.HOURLY, Freq.DAILY) and not (self.days or self.weekdays)

    @property
    def times(self) -> tuple[tuple[int, int], ...]:
        """(hour, minute) on the wall, in their order."""
        return tuple((hour, self.minute or 0) for hour in self.hours or (DEFAULT_HOUR,))

    def spelt(self) -> str:
        """The rule as RFC 5545 writes it."""
        parts = {
            "FREQ": self.freq.value,
            "INTERVAL": self.interval if self.interval > 1 else "",
            "BYMONTH": _joined(self.months),
            "BYMONTHDAY": _joined(self.days),
            "BYDAY": ",".join(f"{nth or ''}{_WEEKDAYS[day]}" for nth, day in self.weekdays),
            "BYSETPOS": self.position or "",
            "BYHOUR": _joined(self.hours),
            "BYMINUTE": "" if self.minute is None else self.minute,
            "TZID": self.zone,
        }
        return ";".join(f"{name}={value}" for name, value in parts.items() if value != "")


def _joined(numbers: tuple[int, ...]) -> str:
    return ",".join(map(str, numbers))


def clamped_days(day: int, month: int = 0) -> tuple[tuple[int, ...], int]:
    """The days and the position that mean this day, or the last one where a month is shorter. In a given month of the
    year only the 29th of February can be missing."""
    is_clamped = (month, day) == (2, 29) if month else day > 28
    return (tuple(range(28, day + 1)), LAST) if is_clamped else ((day,), 0)


def checked(rule: RRule) -> RRule:
    """The rule in its plainest form. Raises ParseError when it would never come round, or not be understood."""
    if not 1 <= rule.interval <= _MOST[rule.freq]:
        raise ParseError(
            Text("The number in it can be from 1 to {most}. Choose one of these.", most=_MOST[rule.freq])
        )
    longest = max((monthrange(_LEAP_YEAR, month)[1] for month in rule.months), default=31)
    if 0 in rule.days or max(rule.days, default=0) > 31 or min(rule.days, default=0) > longest:
        raise ParseError(Text("There is never such a day. Choose one that the calendar has."))
    if not _is_known(rule) or (rule.position and len(rule.hours) > 1):
        raise _not_understood()
    if rule.freq is Freq.HOURLY:
        return replace(rule, minute=rule.minute or 0)
    if rule.minute is not None and not rule.hours:
        raise _not_understood()
    if rule.freq is Freq.DAILY and rule.weekdays:
        rule = replace(rule, freq=Freq.WEEKLY)
    if rule.freq is Freq.WEEKLY and rule.interval == 1 and len(rule.weekdays) == len(_WEEKDAYS):
        return replace(rule, freq=Freq.DAILY, weekdays=())
    return rule


def _is_known(rule: RRule) -> bool:
    """Whether `descriptions` has words for the days of the rule."""
    of_month = bool(rule.days or rule.position or any(nth for nth, _ in rule.weekdays))
    match rule.freq:
        case Freq.HOURLY:
            return not (of_month or rule.months or rule.weekdays or rule.hours)
        case Freq.DAILY | Freq.WEEKLY:
            every_few_days = rule.freq is Freq.DAILY and rule.interval > 1
            return not (of_month or rule.months or (every_few_days and rule.weekdays))
        case Freq.MONTHLY if rule.months:
            return False
        case Freq.YEARLY if bool(rule.months) != bool(rule.days or rule.weekdays):
            return False
    if len(rule.months) * (1 if rule.clamped else len(rule.days or rule.weekdays)) > _MOST_DATES:
        return False
    if rule.position:
        is_working = not rule.days and rule.weekdays == tuple((0, day) for day in WORKING)
        return is_working or (not rule.weekdays and (rule.days, rule.position) == clamped_days(rule.clamped))
    return not (rule.days and rule.weekdays) and all(nth for nth, _ in rule.weekdays)


def _not_understood() -> ParseError:
    parts = ("FREQ", "INTERVAL", "BYMONTH", "BYMONTHDAY", "BYDAY", "BYHOUR", "BYMINUTE")
    return ParseError(
        Text(
            "I cannot keep such a rule. I know {parts}, as in {example}.",
            parts=join_and(*map(Code, parts)),
            example=Code("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU;BYHOUR=14"),
        )
    )


@lru_cache(maxsize=1024)
def parsed(text: str) -> RRule:
    """A rule that somebody spelt. Raises ParseError, which is a ValueError."""
    if len(text) > _LONGEST:
        raise _not_understood()
    given: dict[str, str] = {}
    for part in text.upper().removeprefix("RRULE:").strip().strip(";").split(";"):
        name, _, value = (piece.strip() for piece in part.partition("="))
        if not value or name in given:
            raise _not_understood()
        given[name] = value

    def numbers(name: str, least: int, most: int) -> tuple[int, ...]:
        values = {int(piece) for piece in given.pop(name, "").split(",") if piece}
        if not all(least <= number <= most and (number or not least) for number in values):
            raise ValueError(name)
        return tuple(sorted(values, key=lambda number: (number < 0, number)))

    try:
        (interval,) = numbers("INTERVAL", 1, 100_000) or (1,)
        (position,) = numbers("BYSETPOS", LAST, 1) or (0,)
        (minute,) = numbers("BYMINUTE", 0, 59) or (None,)
        days = [re.fullmatch(_WEEKDAY, piece.strip()) for piece in given.pop("BYDAY", "").split(",") if piece]
        rule = RRule(
            freq=Freq(given.pop("FREQ", "")),
            interval=interval,
            months=numbers("BYMONTH", 1, 12),
            days=numbers("BYMONTHDAY", LAST, 31),
            weekdays=ordered({(int(day[1] or 0), _WEEKDAYS.index(day[2])) for day in days if day}),
            position=position,
            hours=numbers("BYHOUR", 0, 23),
            minute=minute,
            zone=known_zone(given.pop("TZID", "")) or "",
        )
    except ValueError:
        raise _not_understood() from None
    # Weeks begin on Monday, and times have no seconds.
    if not all(days) or given.pop("WKST", "MO") != "MO" or given.pop("BYSECOND", "0") != "0" or given:
        raise _not_understood()
    return checked(rule)


def ordered(weekdays: set[tuple[int, int]]) -> tuple[tuple[int, int], ...]:
    """Weekdays as they come: the first ones of a month before the last ones."""
    return tuple(sorted(weekdays, key=lambda each: (each[0] < 0, each)))
