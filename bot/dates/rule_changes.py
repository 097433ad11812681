"""What a series keeps when it gets another rule: its time of day, its rhythm, its exceptions and its last date."""

from calendar import monthrange
from dataclasses import replace
from datetime import date, datetime
from itertools import islice

from bot.dates.recurrence import get_period_start
from bot.dates.rrule import Frequency, RRule
from bot.dates.series import DayRange, Series
from bot.dates.units import DAY
from bot.frozen import frozen


def keep_time_of_day(old: RRule, new: RRule) -> RRule:
    """Give a new rule that names no time of day the time and the time zone of the old one."""
    if new.hours or Frequency.HOURLY in (old.freq, new.freq):
        return new
    return replace(new, hours=old.hours, minute=old.minute, timezone=new.timezone or old.timezone)


@frozen
class RuleChange:
    """A series before and after an edit. Days are those of each series' own calendar."""

    former: Series
    series: Series
    timezone: str
    """That of the series' owner."""

    def find_counterpart(self, day: date) -> date | None:
        """Return the date to which an exception follows: the only one of its week, or else of its month.

        None means that the day is still a date, or that either rule has no date or several in that period. A first
        day that was chosen in this edit is meant to take place, so no exception follows there.
        """
        counterpart = self._match(day)
        return None if counterpart == self.series.first_day != self.former.first_day else counterpart

    def find_new_time(self, occurrence: datetime) -> datetime | None:
        """Return the time on the counterpart of a former occurrence, or None if it has none."""
        day = self.find_counterpart(self.former.get_day(occurrence, self.timezone))
        return self.series.find_occurrence_on(day, self.timezone) if day else None

    def carry_over(self, now: datetime) -> Series:
        """Return the new series with the former's rhythm, and with its coming skips and its last date on the new days.

        Pauses keep their days, and so does the last day if the series now repeats more or less often.
        """
        if not self.series.has_other_rule_than(self.former):
            return self.series
        change = replace(self, series=self._keep_rhythm(now))
        today = self.former.get_day(now, self.timezone)
        moved = change._get_moved_skips(today)
        kept = tuple(days for days in self.series.breaks if not (days.is_single_day and days.first in moved))
        series = replace(change.series, breaks=kept, last_day=change._find_last_day())
        return series.with_breaks((DayRange(day, day) for day in moved.values()), today) if moved else series

    def list_carried_skips(self, now: datetime) -> list[date]:
        """List the coming dates that are skipped because the former rule's were. Call it once the edit is complete."""
        today = self.former.get_day(now, self.timezone)
        days = (self.find_counterpart(day) for day in sorted(self.former.skipped_days) if day >= today)
        return [day for day in days if day and day >= today and day in self.series.skipped_days]

    def _get_moved_skips(self, today: date) -> dict[date, date]:
        skips = self.former.skipped_days & self.series.skipped_days
        return {day: new for day in skips if day >= today and (new := self.find_counterpart(day))}

    def _match(self, day: date) -> date | None:
        if not self.series.has_other_rule_than(self.former):
            return None
        former, series = (replace(each, last_day=None) for each in (self.former, self.series))
        if series.has_occurrence_on(day, self.timezone):
            return None
        monday = day - day.weekday() * DAY
        month = DayRange(day.replace(day=1), day.replace(day=monthrange(day.year, day.month)[1]))
        for period in (DayRange(monday, monday + 6 * DAY), month):
            old, new = ([*islice(each.iterate_rule_days(period, self.timezone), 2)] for each in (former, series))
            if old == [day] and len(new) == 1:
                return new[0]
        return None

    @property
    def _is_as_frequent(self) -> bool:
        old, new = self.former.recurrence.parsed_rule, self.series.recurrence.parsed_rule
        return (old.freq, old.interval) == (new.freq, new.interval)

    def _keep_rhythm(self, now: datetime) -> Series:
        """Keep "every other week" in its weeks. They count from the first date, which another day may push back."""
        series = self.series
        rule = series.recurrence.parsed_rule
        is_counted = rule.interval > 1 and rule.freq in (Frequency.WEEKLY, Frequency.MONTHLY)
        if not (is_counted and self._is_as_frequent and series.first_day == self.former.first_day):
            return series
        old, new = self.former.find_first(self.timezone), series.find_first(self.timezone)
        if old is None or new is None:
            return series
        start = get_period_start(rule, self.former.get_day(old, self.timezone))
        new_start = get_period_start(rule, series.get_day(new, self.timezone))
        # A series that has not begun has no rhythm yet, and should not wait for a whole interval.
        return replace(series, first_day=start) if new_start < start or (new_start > start and old <= now) else series

    def _find_last_day(self) -> date | None:
        """Return a last day with which the series ends on the counterpart of its former last date."""
        last_day = self.series.last_day
        if last_day is None or last_day != self.former.last_day or not self._is_as_frequent:
            return last_day
        final_days = DayRange(last_day - 30 * DAY, last_day)
        last_date = max(self.former.iterate_rule_days(final_days, self.timezone), default=None)
        counterpart = self._match(last_date) if last_date else None
        if counterpart is None:
            return last_day
        return counterpart if last_date == last_day else max(last_day, counterpart)
