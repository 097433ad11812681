"""Recurrences and the calculation of their occurrences in a time zone.

A time skipped by daylight saving resolves to the first instant after the gap, and a repeated time to its
first occurrence. Hourly rules are computed in UTC. The search starts shortly before the requested time, so
its cost does not grow with the age of a series.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from typing import Final, Literal

from bot.dates.recurrence_parser import NoRhythm, read
from bot.dates.recurrence_text import in_words
from bot.dates.rrule import Freq, RRule, clamped_days, parsed
from bot.dates.timezones import local_to_utc, to_local_date
from bot.frozen import frozen
from bot.i18n import LazyText

__all__ = [
    "NoRhythm",
    "Recurrence",
    "anchor_recurrence",
    "find_first_occurrence",
    "find_next_occurrence",
    "parse_recurrence",
]

_HORIZON: Final = 100
"""How far ahead to search. Every accepted rule has an occurrence within this time."""
_LAST_YEAR: Final = 9999
_FREQS: Final[Mapping[Freq, Literal[0, 1, 2, 3]]] = {
    Freq.YEARLY: 0,
    Freq.MONTHLY: 1,
    Freq.WEEKLY: 2,
    Freq.DAILY: 3,
}
"""The values of dateutil's frequency constants, repeated here so that it can be imported lazily."""


@frozen
class Recurrence:
    """A recurrence, stored as an RFC 5545 rule: "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU;BYHOUR=14;BYMINUTE=0"."""

    rule: str

    @property
    def parts(self) -> RRule:
        """The parsed rule. Raises `ParseError` if the stored text is not a supported rule."""
        return parsed(self.rule)

    def words(self) -> LazyText:
        """Describe the recurrence as part of a sentence: "every 2 weeks on Tuesday at 14:00"."""
        return in_words(self.parts)


def parse_recurrence(typed: str, zone: str = "") -> Recurrence:
    """Parse a recurrence given in natural language or as an RFC 5545 rule.

    Working days are those of the country of `timezone`.

    Raises:
        UnknownRecurrenceError: The text is not a recurrence.
        ParseError: It is ambiguous, is not supported or would never occur.
    """
    return Recurrence(read(typed, zone).spelt())


def find_first_occurrence(rhythm: Recurrence, zone: str, starts: datetime) -> datetime | None:
    """Return the first occurrence at or after `starts_at`, in UTC, or None if it is out of range.

    The interval does not delay it: "every other week" begins with the coming week. An hourly rule is the
    exception if `starts_at` falls exactly on its minute, and then begins one interval later.
    """
    rule = rhythm.parts
    zone = rule.zone or zone
    if rule.freq is Freq.HOURLY:
        aligned = starts.astimezone(UTC).replace(minute=rule.minute or 0, second=0, microsecond=0)
        if aligned == starts:
            return aligned + timedelta(hours=rule.interval)
        return aligned if aligned > starts else aligned + timedelta(hours=1)
    start_day = to_local_date(starts, zone)
    return _next(
        replace(_with_day(rule, start_day), interval=1), zone, start_day, starts - datetime.resolution
    )


def find_next_occurrence(rhythm: Recurrence, zone: str, after: datetime, anchor: datetime) -> datetime | None:
    """Return the first occurrence strictly after a given time (RFC 5545, section 3.3.10).

    Args:
        recurrence: The rule to evaluate.
        timezone: The time zone to use unless the rule names its own.
        after: Exclusive lower bound, timezone-aware.
        anchor: First occurrence of the series. Intervals are counted from it.

    Returns:
        The occurrence in UTC, or None if it is beyond the supported date range.
    """
    rule = rhythm.parts
    zone = rule.zone or zone
    if rule.freq is Freq.HOURLY:
        step = timedelta(hours=rule.interval)
        return anchor.astimezone(UTC) + max(0, (after - anchor) // step + 1) * step
    start_day, after = to_local_date(anchor, zone), max(after, anchor - datetime.resolution)
    return _next(
        _with_day(rule, start_day), zone, _shortly_before(rule, start_day, to_local_date(after, zone)), after
    )


def anchor_recurrence(rhythm: Recurrence, zone: str, anchor: datetime) -> Recurrence:
    """Fill in a missing day from the first occurrence: "weekly" becomes "every week on Friday"."""
    rule = rhythm.parts
    return Recurrence(_with_day(rule, to_local_date(anchor, rule.zone or zone)).spelt())


def _next(rule: RRule, zone: str, begins: date, after: datetime) -> datetime | None:
    """Return the first occurrence after `after`, searching from the period that contains `start_day`."""
    try:
        times = (
            local_to_utc(datetime.combine(day, time(hour, minute)), zone)
            for day in _days(rule, begins)
            for hour, minute in rule.times
        )
        return next((occurrence for occurrence in times if occurrence > after), None)
    except (OverflowError, ValueError):  # The end of the supported date range.
        return None


def _with_day(rule: RRule, anchor: date) -> RRule:
    """Give a rule that has no day that of its anchor."""
    if not rule.lacks_day:
        return rule
    if rule.freq is Freq.WEEKLY:
        return replace(rule, weekdays=((0, anchor.weekday()),))
    months = (anchor.month,) if rule.freq is Freq.YEARLY else ()
    days, position = clamped_days(anchor.day, *months)
    return replace(rule, months=months, days=days, position=position)


def _begin(rule: RRule, day: date) -> date:
    """Return the first day of the week, month or year that contains a day, by the rule's frequency."""
    match rule.freq:
        case Freq.WEEKLY:
            return day - timedelta(day.weekday())
        case Freq.MONTHLY:
            return day.replace(day=1)
        case Freq.YEARLY:
            return day.replace(month=1, day=1)
        case _:
            return day


def _shortly_before(rule: RRule, anchor: date, day: date) -> date:
    """Return a day one or two whole intervals before `day`, but not before `anchor`."""
    period_start = _begin(rule, anchor)
    if rule.freq in (Freq.DAILY, Freq.WEEKLY):
        days = rule.interval * (7 if rule.freq is Freq.WEEKLY else 1)
        return max(anchor, period_start + timedelta(max(0, (day - period_start).days // days - 1) * days))
    months = rule.interval * (12 if rule.freq is Freq.YEARLY else 1)
    elapsed_months = (day.year - period_start.year) * 12 + day.month - period_start.month
    years, month = divmod(period_start.month - 1 + max(0, elapsed_months // months - 1) * months, 12)
    return max(anchor, date(period_start.year + years, month + 1, 1))


def _days(rule: RRule, begins: date) -> Iterator[date]:
    """Yield the days that match a rule, from the period that contains `start_day` onwards."""
    from dateutil import rrule

    start = datetime.combine(_begin(rule, begins), time())
    days = rrule.rrule(
        _FREQS[rule.freq],
        dtstart=start,
        interval=rule.interval,
        until=start.replace(year=min(start.year + _HORIZON, _LAST_YEAR), day=1),
        wkst=0,
        bymonth=rule.months or None,
        bymonthday=rule.days or None,
        byweekday=[rrule.weekday(day, nth or None) for nth, day in rule.weekdays] or None,
        bysetpos=rule.position or None,
    )
    for day in days:
        yield day.date()
