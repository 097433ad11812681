"""Translatable descriptions of recurrence rules."""

from __future__ import annotations

from typing import Final

from bot.dates.rrule import LAST, WORKING, Freq, RRule
from bot.i18n import LazyText, Plural, Text, TextList, TimezoneCity, join_and

WEEKDAYS: Final = (
    Text("Monday"),
    Text("Tuesday"),
    Text("Wednesday"),
    Text("Thursday"),
    Text("Friday"),
    Text("Saturday"),
    Text("Sunday"),
)
MONTHS: Final = (
    Text("January"),
    Text("February"),
    Text("March"),
    Text("April"),
    Text("May"),
    Text("June"),
    Text("July"),
    Text("August"),
    Text("September"),
    Text("October"),
    Text("November"),
    Text("December"),
)


_FROM_SUNDAY: Final = (0, 1, 2, 3, 6)
"""The working week of many countries, from Algeria to Oman."""


def in_words(rule: RRule) -> LazyText:
    """Describe a rule as part of a sentence: "every 2 weeks on Tuesday at 14:00"."""
    description = _rhythm(rule)
    if rule.zone:
        description = Text("{rhythm} {zone}", rhythm=description, zone=TimezoneCity(rule.zone))
    if rule.clamped:
        return Text("{rhythm} (where a month is shorter, on its last day)", rhythm=description)
    if rule.may_miss:
        return Text("{rhythm} (left out where there is no such day)", rhythm=description)
    return description


def _rhythm(rule: RRule) -> LazyText:
    n, times = rule.interval, join_and(*(f"{hour:02}:{minute:02}" for hour, minute in rule.times))
    if n == 1:
        return _each(rule, times)
    match rule.freq:
        case Freq.HOURLY if rule.minute:
            return Plural(
                "every hour, {minute} minutes past the hour",
                "every {n} hours, {minute} minutes past the hour",
                n=n,
                minute=rule.minute,
            )
        case Freq.HOURLY:
            return Plural("every hour, on the hour", "every {n} hours, on the hour", n=n)
        case Freq.DAILY:
            return Plural("every day at {times}", "every {n} days at {times}", n=n, times=times)
        case Freq.WEEKLY if rule.lacks_day:
            return Plural(
                "every week on the same day at {times}",
                "every {n} weeks on the same day at {times}",
                n=n,
                times=times,
            )
        case Freq.WEEKLY:
            days = _weekdays(rule)
            return Plural(
                "every week on {days} at {times}",
                "every {n} weeks on {days} at {times}",
                n=n,
                days=days,
                times=times,
            )
        case Freq.MONTHLY:
            return Plural(
                "every month on {days} at {times}",
                "every {n} months on {days} at {times}",
                n=n,
                days=join_and(*_dates(rule)),
                times=times,
            )
        case Freq.YEARLY:
            return Plural(
                "every year on {days} at {times}",
                "every {n} years on {days} at {times}",
                n=n,
                days=join_and(*_dates(rule)),
                times=times,
            )


def _each(rule: RRule, times: TextList) -> Text:
    """Describe a rule with an interval of 1. Some languages have no singular form to omit the number."""
    match rule.freq:
        case Freq.HOURLY if rule.minute:
            return Text("every hour, {minute} minutes past the hour", context="each", minute=rule.minute)
        case Freq.HOURLY:
            return Text("every hour, on the hour", context="each")
        case Freq.DAILY:
            return Text("every day at {times}", context="each", times=times)
        case Freq.WEEKLY if rule.lacks_day:
            return Text("every week on the same day at {times}", context="each", times=times)
        case Freq.WEEKLY if rule.weekdays == tuple((0, day) for day in WORKING):
            return Text("Monday to Friday at {times}", times=times)
        case Freq.WEEKLY if rule.weekdays == tuple((0, day) for day in _FROM_SUNDAY):
            return Text("Sunday to Thursday at {times}", times=times)
        case Freq.WEEKLY:
            return Text("every {days} at {times}", context="each", days=_weekdays(rule), times=times)
        case Freq.MONTHLY:
            dates = join_and(*_dates(rule))
            return Text("every month on {days} at {times}", context="each", days=dates, times=times)
        case Freq.YEARLY:
            dates = join_and(*_dates(rule))
            return Text("every year on {days} at {times}", context="each", days=dates, times=times)


def _weekdays(rule: RRule) -> TextList:
    return join_and(*(WEEKDAYS[day] for _, day in rule.weekdays))


def _dates(rule: RRule) -> list[Text]:
    """Describe the days of a monthly rule, or the dates of a yearly rule."""
    if rule.lacks_day:
        return [Text("the same day")]
    if rule.freq is Freq.YEARLY:
        return [_of_month(day, MONTHS[month - 1]) for month in rule.months for day in _days(rule)]
    return [day if isinstance(day, Text) else _ordinal(day) for day in _days(rule)]


def _days(rule: RRule) -> tuple[int | Text, ...]:
    """List a rule's days of the month as numbers, or as text where they have no fixed number."""
    if rule.days:
        numbers = (rule.clamped,) if rule.clamped else rule.days
        return tuple(Text("the last day") if day == LAST else day for day in numbers)
    if rule.position:
        if rule.position == LAST:
            return (Text("the last day from Monday to Friday"),)
        return (Text("the first day from Monday to Friday"),)
    return tuple(_nth(nth, WEEKDAYS[day]) for nth, day in rule.weekdays)


def _ordinal(day: int) -> Text:
    match day if day in (11, 12, 13) else day % 10:
        case 1:
            return Text("the 1st") if day == 1 else Text("the {day}st", day=day)
        case 2:
            return Text("the {day}nd", day=day)
        case 3:
            return Text("the {day}rd", day=day)
        case _:
            return Text("the {day}th", day=day)


def _nth(nth: int, weekday: Text) -> Text:
    return {
        1: Text("the first {weekday}", weekday=weekday),
        2: Text("the second {weekday}", weekday=weekday),
        3: Text("the third {weekday}", weekday=weekday),
        4: Text("the fourth {weekday}", weekday=weekday),
        5: Text("the fifth {weekday}", weekday=weekday),
        LAST: Text("the last {weekday}", weekday=weekday),
    }[nth]


def _of_month(day: int | Text, month: Text) -> Text:
    if isinstance(day, Text):
        return Text("{day} of {month}", day=day, month=month)
    return (
        Text("1 {month}", month=month)
        if day == 1
        else Text("{day} {month}", context="date", day=day, month=month)
    )
