"""Moving a series together with one of its dates."""

from dataclasses import replace
from datetime import datetime

from bot.dates.recurrence import Recurrence, fill_in_recurrence_day
from bot.dates.rrule import LAST_IN_MONTH, Frequency
from bot.dates.series import Series
from bot.dates.timezones import get_timezone

_LAST_COUNTED_WEEK = 4
"""Not every month has a fifth Friday, so that one is "the last"."""


def move_series(series: Series, old: datetime, new: datetime, timezone: str) -> Series | None:
    """Return the series in which the occurrence `old` is at `new`, and the later ones follow at the same interval.

    Moving "every other Tuesday" to a Friday gives "every other Friday", and "the first Monday" may become "the
    second Wednesday". A rule with several days keeps them.

    Returns:
        None if no such series includes `new`, as when "Monday to Friday" is moved to a Saturday or into a break.
    """
    rule = series.recurrence.parsed_rule
    if series.is_hourly or len(rule.hours) > 1:
        return None
    local = new.astimezone(get_timezone(rule.timezone or timezone))
    rule = replace(rule, hours=(local.hour,), minute=local.minute)
    if local.date() != series.get_day(old, timezone):
        series = replace(series, first_day=local.date())
        if len(rule.weekdays) == 1 and rule.weekdays[0][0]:
            week = (local.day - 1) // 7 + 1
            position = week if week <= _LAST_COUNTED_WEEK else LAST_IN_MONTH
            months = (local.month,) if rule.freq is Frequency.YEARLY else rule.months
            rule = replace(rule, weekdays=((position, local.weekday()),), months=months)
        elif rule.set_position or (len(rule.weekdays) + len(rule.month_days) == 1 and len(rule.months) <= 1):
            rule = replace(rule, weekdays=(), months=(), month_days=(), set_position=0)
    moved = replace(series, recurrence=fill_in_recurrence_day(Recurrence(rule.serialize()), timezone, new))
    start = new.replace(second=0, microsecond=0)
    return moved if moved.find_next(start - datetime.resolution, timezone, holidays=()) == start else None
