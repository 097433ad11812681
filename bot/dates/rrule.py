"""The subset of RFC 5545 recurrence rules that can be described clearly in words."""

import re
from calendar import monthrange
from dataclasses import replace
from enum import StrEnum
from functools import lru_cache
from typing import Final

from bot.dates.timezones import find_timezone
from bot.errors import ParseError
from bot.frozen import frozen
from bot.i18n import Code, Text, join_and

LAST_IN_MONTH: Final = -1
MONDAY_TO_FRIDAY: Final = (0, 1, 2, 3, 4)
DEFAULT_HOUR: Final = 9
_MAX_RULE_LENGTH: Final = 300
_LEAP_YEAR: Final = 2028
_WEEKDAYS: Final = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
_WEEKDAY: Final = rf"\+?([1-5]|-1)?({'|'.join(_WEEKDAYS)})"
_MAX_DATES: Final = 12


class Frequency(StrEnum):
    """The supported values of a rule's FREQ part."""

    HOURLY = "HOURLY"
    DAILY = "DAILY"
    WEEKLY = "WEEKLY"
    MONTHLY = "MONTHLY"
    YEARLY = "YEARLY"


MAX_INTERVALS: Final = {
    Frequency.HOURLY: 720,
    Frequency.DAILY: 366,
    Frequency.WEEKLY: 104,
    Frequency.MONTHLY: 60,
    Frequency.YEARLY: 10,
}
"""The largest interval for each frequency, in that frequency's unit."""


@frozen(kw_only=True)
class RRule:
    """A parsed recurrence rule.

    Without `month_days` and `weekdays`, a weekly, monthly or yearly rule repeats on the day of its first
    occurrence. `hours` are local time. An hourly rule has none, and is computed in UTC.
    """

    freq: Frequency
    interval: int = 1
    months: tuple[int, ...] = ()
    month_days: tuple[int, ...] = ()
    """Days of the month, with `LAST_IN_MONTH` for the last."""
    weekdays: tuple[tuple[int, int], ...] = ()
    """Pairs of a position in the month (1 to 5, `LAST_IN_MONTH`, or 0 for all) and a weekday (Monday is 0)."""
    set_position: int = 0
    """BYSETPOS: the first (1) or last (-1) of the matching days, or all of them (0)."""
    hours: tuple[int, ...] = ()
    minute: int | None = None
    timezone: str = ""
    """The time zone that the user named, as in "17:00 UTC". If empty, the caller's applies."""

    @property
    def month_day_clamped_to_month_end(self) -> int:
        """The day of the month that falls back to the last day in shorter months, or 0 if there is none."""
        return self.month_days[-1] if self.set_position == LAST_IN_MONTH and self.month_days else 0

    @property
    def skips_months_or_years(self) -> bool:
        """Whether some months or years have no matching day."""
        shortest = [28 if month == 2 else monthrange(_LEAP_YEAR, month)[1] for month in self.months] or [28]
        is_missing = not self.month_day_clamped_to_month_end and any(day > min(shortest) for day in self.month_days)
        return is_missing or any(nth == 5 for nth, _ in self.weekdays)

    @property
    def takes_day_from_first_occurrence(self) -> bool:
        """Whether no day was given, so that the rule takes it from its first occurrence."""
        return self.freq not in (Frequency.HOURLY, Frequency.DAILY) and not (self.month_days or self.weekdays)

    @property
    def times_of_day(self) -> tuple[tuple[int, int], ...]:
        """The local times of day as sorted (hour, minute) pairs. The default is 09:00."""
        return tuple((hour, self.minute or 0) for hour in self.hours or (DEFAULT_HOUR,))

    def serialize(self) -> str:
        """Return the rule in RFC 5545 syntax, with an additional TZID part if it names a time zone."""
        parts = {
            "FREQ": self.freq.value,
            "INTERVAL": self.interval if self.interval > 1 else "",
            "BYMONTH": _join_numbers(self.months),
            "BYMONTHDAY": _join_numbers(self.month_days),
            "BYDAY": ",".join(f"{nth or ''}{_WEEKDAYS[day]}" for nth, day in self.weekdays),
            "BYSETPOS": self.set_position or "",
            "BYHOUR": _join_numbers(self.hours),
            "BYMINUTE": "" if self.minute is None else self.minute,
            "TZID": self.timezone,
        }
        return ";".join(f"{name}={value}" for name, value in parts.items() if value != "")


def _join_numbers(numbers: tuple[int, ...]) -> str:
    return ",".join(map(str, numbers))


def clamp_month_day(day: int, month: int = 0) -> tuple[tuple[int, ...], int]:
    """Return the BYMONTHDAY and BYSETPOS values for a day that falls back to a shorter month's last.

    If a month is given, only 29 February needs the fallback.
    """
    is_clamped = (month, day) == (2, 29) if month else day > 28
    return (tuple(range(28, day + 1)), LAST_IN_MONTH) if is_clamped else ((day,), 0)


def validate_rule(rule: RRule) -> RRule:
    """Validate a rule and return it in canonical form.

    Raises:
        ParseError: The interval is out of range, or the rule would never occur or cannot be described.
    """
    if not 1 <= rule.interval <= MAX_INTERVALS[rule.freq]:
        raise ParseError(
            Text(
                "The repeat interval of this schedule must be a number from 1 to {maximum}.",
                maximum=MAX_INTERVALS[rule.freq],
            )
        )
    longest = max((monthrange(_LEAP_YEAR, month)[1] for month in rule.months), default=31)
    if 0 in rule.month_days or max(rule.month_days, default=0) > 31 or min(rule.month_days, default=0) > longest:
        raise ParseError(Text("That date does not exist. Please choose another."))
    if not _is_describable(rule) or (rule.set_position and len(rule.hours) > 1):
        raise _make_unsupported_error()
    if rule.freq is Frequency.HOURLY:
        return replace(rule, minute=rule.minute or 0)
    if rule.minute is not None and not rule.hours:
        raise _make_unsupported_error()
    if rule.freq is Frequency.DAILY and rule.weekdays:
        rule = replace(rule, freq=Frequency.WEEKLY)
    if rule.freq is Frequency.WEEKLY and rule.interval == 1 and len(rule.weekdays) == len(_WEEKDAYS):
        return replace(rule, freq=Frequency.DAILY, weekdays=())
    return rule


def _is_describable(rule: RRule) -> bool:
    """Return whether `recurrence_text` can describe the days of a rule."""
    has_month_day = bool(rule.month_days or rule.set_position or any(nth for nth, _ in rule.weekdays))
    match rule.freq:
        case Frequency.HOURLY:
            return not (has_month_day or rule.months or rule.weekdays or rule.hours)
        case Frequency.DAILY | Frequency.WEEKLY:
            every_few_days = rule.freq is Frequency.DAILY and rule.interval > 1
            return not (has_month_day or rule.months or (every_few_days and rule.weekdays))
        case Frequency.MONTHLY:
            return not rule.months and _has_describable_month_days(rule)
        case Frequency.YEARLY:
            return bool(rule.months) == bool(rule.month_days or rule.weekdays) and _has_describable_month_days(rule)


def _has_describable_month_days(rule: RRule) -> bool:
    days_per_month = 1 if rule.month_day_clamped_to_month_end else len(rule.month_days or rule.weekdays)
    if len(rule.months) * days_per_month > _MAX_DATES:
        return False
    if rule.set_position:
        is_working = not rule.month_days and rule.weekdays == tuple((0, day) for day in MONDAY_TO_FRIDAY)
        return is_working or (
            not rule.weekdays
            and (rule.month_days, rule.set_position) == clamp_month_day(rule.month_day_clamped_to_month_end)
        )
    return not (rule.month_days and rule.weekdays) and all(nth for nth, _ in rule.weekdays)


def _make_unsupported_error() -> ParseError:
    parts = ("FREQ", "INTERVAL", "BYMONTH", "BYMONTHDAY", "BYDAY", "BYHOUR", "BYMINUTE")
    return ParseError(
        Text(
            "This recurrence rule is not supported. A rule can contain {parts}, for example {example}.",
            parts=join_and(*map(Code, parts)),
            example=Code("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU;BYHOUR=14"),
        )
    )


@lru_cache(maxsize=1024)
def parse_rrule(text: str) -> RRule:
    """Parse and validate a rule in RFC 5545 syntax.

    Raises:
        ParseError: The rule is malformed or not supported.
    """
    if len(text) > _MAX_RULE_LENGTH:
        raise _make_unsupported_error()
    parts: dict[str, str] = {}
    for part in text.upper().removeprefix("RRULE:").strip().strip(";").split(";"):
        name, _, value = (piece.strip() for piece in part.partition("="))
        if not value or name in parts:
            raise _make_unsupported_error()
        parts[name] = value

    def pop_numbers(name: str, min_value: int, max_value: int) -> tuple[int, ...]:
        values = {int(piece) for piece in parts.pop(name, "").split(",") if piece}
        if not all(min_value <= number <= max_value and (number or not min_value) for number in values):
            raise ValueError(name)
        return tuple(sorted(values, key=lambda number: (number < 0, number)))

    try:
        (interval,) = pop_numbers("INTERVAL", 1, 100_000) or (1,)
        (position,) = pop_numbers("BYSETPOS", LAST_IN_MONTH, 1) or (0,)
        (minute,) = pop_numbers("BYMINUTE", 0, 59) or (None,)
        days = [re.fullmatch(_WEEKDAY, piece.strip()) for piece in parts.pop("BYDAY", "").split(",") if piece]
        rule = RRule(
            freq=Frequency(parts.pop("FREQ", "")),
            interval=interval,
            months=pop_numbers("BYMONTH", 1, 12),
            month_days=pop_numbers("BYMONTHDAY", LAST_IN_MONTH, 31),
            weekdays=sort_weekdays({(int(day[1] or 0), _WEEKDAYS.index(day[2])) for day in days if day}),
            set_position=position,
            hours=pop_numbers("BYHOUR", 0, 23),
            minute=minute,
            timezone=_parse_timezone(parts.pop("TZID", "")),
        )
    except ValueError:
        raise _make_unsupported_error() from None
    # Weeks begin on Monday, and times have no seconds.
    if not all(days) or parts.pop("WKST", "MO") != "MO" or parts.pop("BYSECOND", "0") != "0" or parts:
        raise _make_unsupported_error()
    return validate_rule(rule)


def _parse_timezone(name: str) -> str:
    """Return the time zone of a TZID part, or "" without one. Raise `ValueError` if it is unknown."""
    timezone = find_timezone(name) if name else ""
    if timezone is None:
        raise ValueError(name)
    return timezone


def sort_weekdays(weekdays: set[tuple[int, int]]) -> tuple[tuple[int, int], ...]:
    """Sort (position, weekday) pairs in calendar order, with the last of the month at the end."""
    return tuple(sorted(weekdays, key=lambda pair: (pair[0] < 0, pair)))
