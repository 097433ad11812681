"""Moving a series together with one of its dates."""

from dataclasses import replace
from datetime import date, datetime

from bot.dates.recurrence import Recurrence, fill_in_recurrence_day
from bot.dates.rrule import LAST_IN_MONTH, Frequency, RRule
from bot.dates.rule_changes import RuleChange
from bot.dates.series import Series
from bot.dates.timezones import get_timezone

_LAST_COUNTED_WEEK = 4
"""Not every month has a fifth Friday, so that one is "the last"."""


def move_series(series: Series, old: datetime, new: datetime, timezone: str, now: datetime) -> Series | None:
    """Return the series in which the occurrence `old` is at `new`, and the later ones follow at the same interval.

    Moving "every other Tuesday" to a Friday gives "every other Friday", and "the first Monday" may become "the
    second Wednesday". A rule with several days keeps them. Its exceptions and its last date follow.

    Returns:
        None if no such series includes `new`, as when "Monday to Friday" is moved to a Saturday or into a break.
    """
    rule = series.recurrence.parsed_rule
    if series.is_hourly or len(rule.hours) > 1:
        return None
    local = new.astimezone(get_timezone(rule.timezone or timezone))
    rule = replace(rule, hours=(local.hour,), minute=local.minute)
    moved = series
    if local.date() != series.get_day(old, timezone):
        moved = replace(series, first_day=local.date())
        rule = move_rule_to_day(rule, local.date())
    moved = replace(moved, recurrence=fill_in_recurrence_day(Recurrence(rule.serialize()), timezone, new))
    moved = RuleChange(series, moved, timezone).carry_over(now)
    start = new.replace(second=0, microsecond=0)
    return moved if moved.find_next(start - datetime.resolution, timezone, holidays=()) == start else None


def move_rule_to_day(rule: RRule, day: date) -> RRule:
    """Return the rule of the same kind that includes a day. One with several days is returned as it is.

    The day of a plain monthly or yearly rule is left open, so that it follows the series' first day.
    """
    if len(rule.weekdays) == 1 and rule.weekdays[0][0]:
        week = (day.day - 1) // 7 + 1
        position = week if week <= _LAST_COUNTED_WEEK else LAST_IN_MONTH
        months = (day.month,) if rule.freq is Frequency.YEARLY else rule.months
        return replace(rule, weekdays=((position, day.weekday()),), months=months)
    if len(rule.weekdays) == 1 and rule.freq is Frequency.WEEKLY:
        return replace(rule, weekdays=((0, day.weekday()),))
    if rule.set_position or (len(rule.weekdays) + len(rule.month_days) == 1 and len(rule.months) <= 1):
        return replace(rule, weekdays=(), months=(), month_days=(), set_position=0)
    return rule
