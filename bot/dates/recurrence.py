"""When a rule of repetition comes round, by the clocks of a zone.

If clocks jump over a time, the first moment after it counts. If they show it twice, the first one does. What repeats by
hours is computed in UTC. A long series costs no more than a short one: we begin shortly before the moment that is asked
about.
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
"""Years. Every rule that we take comes round within them."""
_LAST_YEAR: Final = 9999
_FREQS: Final[Mapping[Freq, Literal[0, 1, 2, 3]]] = {
    Freq.YEARLY: 0,
    Freq.MONTHLY: 1,
    Freq.WEEKLY: 2,
    Freq.DAILY: 3,
}
"""dateutil's numbers."""


@frozen
class Recurrence:
    """How often, as a rule of RFC 5545: "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU;BYHOUR=14;BYMINUTE=0"."""

    rule: str

    @property
    def parts(self) -> RRule:
        """Raises ValueError where the text is no such rule."""
        return parsed(self.rule)

    def words(self) -> LazyText:
        """A part of a sentence: "every 2 weeks on Tuesday at 14:00"."""
        return in_words(self.parts)


def parse_recurrence(typed: str, zone: str = "") -> Recurrence:
    """The rhythm that somebody typed, in plain words or as a rule. Working days are those of the country of `zone`.

    Raises ParseError when it has two meanings or never comes round. NoRhythm is a Misread, too: nothing was understood.
    """
    return Recurrence(read(typed, zone).spelt())


def find_first_occurrence(rhythm: Recurrence, zone: str, starts: datetime) -> datetime | None:
    """The first time at or after `starts` (aware), in UTC; None beyond the calendar. A rule of every other
    week does not skip the first one. "Every 2 hours" begins two hours later where `starts` is a full hour."""
    rule = rhythm.parts
    zone = rule.zone or zone
    if rule.freq is Freq.HOURLY:
        full = starts.astimezone(UTC).replace(minute=rule.minute or 0, second=0, microsecond=0)
        if full == starts:
            return full + timedelta(hours=rule.interval)
        return full if full > starts else full + timedelta(hours=1)
    begins = to_local_date(starts, zone)
    return _next(replace(_with_day(rule, begins), interval=1), zone, begins, starts - datetime.resolution)


def find_next_occurrence(rhythm: Recurrence, zone: str, after: datetime, anchor: datetime) -> datetime | None:
    """The next time strictly after `after`, in UTC; None beyond the calendar.

    `anchor` is the `first` time of the series. Every other week, month or hour is counted from it.
    """
    rule = rhythm.parts
    zone = rule.zone or zone
    if rule.freq is Freq.HOURLY:
        step = timedelta(hours=rule.interval)
        return anchor.astimezone(UTC) + max(0, (after - anchor) // step + 1) * step
    begins, after = to_local_date(anchor, zone), max(after, anchor - datetime.resolution)
    return _next(
        _with_day(rule, begins), zone, _shortly_before(rule, begins, to_local_date(after, zone)), after
    )


def anchor_recurrence(rhythm: Recurrence, zone: str, anchor: datetime) -> Recurrence:
    """The rhythm with the day that it takes from its first time: "every week on Friday", not "on the same day"."""
    rule = rhythm.parts
    return Recurrence(_with_day(rule, to_local_date(anchor, rule.zone or zone)).spelt())


def _next(rule: RRule, zone: str, begins: date, after: datetime) -> datetime | None:
    """The first time after `after`, from the week, month or year of `begins` on."""
    try:
        times = (
            local_to_utc(datetime.combine(day, time(hour, minute)), zone)
            for day in _days(rule, begins)
            for hour, minute in rule.times
        )
        return next((at for at in times if at > after), None)
    except (OverflowError, ValueError):  # the calendar ends
        return None


def _with_day(rule: RRule, anchor: date) -> RRule:
    """The rule with the day that it takes from its first time."""
    if not rule.lacks_day:
        return rule
    if rule.freq is Freq.WEEKLY:
        return replace(rule, weekdays=((0, anchor.weekday()),))
    months = (anchor.month,) if rule.freq is Freq.YEARLY else ()
    days, position = clamped_days(anchor.day, *months)
    return replace(rule, months=months, days=days, position=position)


def _begin(rule: RRule, day: date) -> date:
    """The first day of the week, month or year that this day lies in."""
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
    """A day of the series that is one or two intervals before `day`, and not before `anchor`."""
    begin = _begin(rule, anchor)
    if rule.freq in (Freq.DAILY, Freq.WEEKLY):
        days = rule.interval * (7 if rule.freq is Freq.WEEKLY else 1)
        return max(anchor, begin + timedelta(max(0, (day - begin).days // days - 1) * days))
    months = rule.interval * (12 if rule.freq is Freq.YEARLY else 1)
    passed = (day.year - begin.year) * 12 + day.month - begin.month
    years, month = divmod(begin.month - 1 + max(0, passed // months - 1) * months, 12)
    return max(anchor, date(begin.year + years, month + 1, 1))


def _days(rule: RRule, begins: date) -> Iterator[date]:
    """The days on which it comes round, from the week, month or year of `begins` on."""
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
