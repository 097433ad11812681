"""Working time, which excludes weekends and holidays. The weekend days are those of the time zone's country."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from itertools import takewhile

from bot.dates.timezones import get_timezone, get_weekend_days
from bot.frozen import frozen


@frozen
class WorkingCalendar:
    """The days on which a group works. Durations follow the local clock, so that a deadline keeps its hour."""

    timezone: str
    holidays: tuple[date, ...] = ()

    def add(self, start: datetime, duration: timedelta) -> datetime:
        """Return when an amount of working time has passed, counted from a whole minute."""
        periods = self._iter_periods(start.replace(second=0, microsecond=0))
        while True:
            begin, end = next(periods)
            if duration <= end - begin:
                return (begin + duration).astimezone(start.tzinfo)
            duration -= end - begin

    def measure(self, start: datetime, until: datetime) -> timedelta:
        """Return the working time between two instants, which is zero unless `until` is the later."""
        until = until.astimezone(get_timezone(self.timezone))
        periods = takewhile(lambda period: period[0] < until, self._iter_periods(start))
        return sum((min(end, until) - begin for begin, end in periods), timedelta())

    def postpone_for_holidays(self, start: datetime, deadline: datetime) -> datetime:
        """Return the deadline that leaves as much working time as `deadline` would without holidays."""
        return max(deadline, self.add(start, WorkingCalendar(self.timezone).measure(start, deadline)))

    def _iter_periods(self, start: datetime) -> Iterator[tuple[datetime, datetime]]:
        current = start.astimezone(get_timezone(self.timezone))
        while True:
            midnight = datetime.combine(current.date() + timedelta(days=1), time(), current.tzinfo)
            if current.weekday() not in get_weekend_days(self.timezone) and current.date() not in self.holidays:
                yield current, midnight
            current = midnight
