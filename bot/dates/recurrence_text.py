"""Translatable descriptions of recurrence rules."""

from typing import Final

from bot.dates.rrule import LAST_IN_MONTH, MONDAY_TO_FRIDAY, Frequency, RRule
from bot.i18n import InTimezone, LazyText, Plural, Text, TextList, TimezoneCity, join_and

WEEKDAY_NAMES: Final = (
    Text("Monday"),
    Text("Tuesday"),
    Text("Wednesday"),
    Text("Thursday"),
    Text("Friday"),
    Text("Saturday"),
    Text("Sunday"),
)
MONTH_NAMES: Final = (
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


_SUNDAY_TO_THURSDAY: Final = (0, 1, 2, 3, 6)
"""The working week of many countries, from Algeria to Oman."""


def describe_rule(rule: RRule, owner_timezone: str | None = None) -> LazyText:
    """Describe a rule as part of a sentence: "every 2 weeks on Tuesday at 14:00".

    A rule's own time zone is always named. That of its owner is named to readers who have another.
    """
    description = _describe_frequency(rule)
    if rule.timezone:
        description = Text("{recurrence} {zone}", recurrence=description, zone=TimezoneCity(rule.timezone))
    elif owner_timezone and rule.freq is not Frequency.HOURLY:
        description = Text("{recurrence}", recurrence=InTimezone(description, owner_timezone))
    if rule.month_day_clamped_to_month_end:
        return Text("{recurrence} (or on the last day of shorter months)", recurrence=description)
    if rule.skips_months_or_years:
        return Text("{recurrence} (skipped when that date does not exist)", recurrence=description)
    return description


def _describe_frequency(rule: RRule) -> LazyText:
    n = rule.interval
    times = join_and(*(f"{hour:02}:{minute:02}" for hour, minute in rule.times_of_day))
    if n == 1:
        return _describe_single_interval(rule, times)
    match rule.freq:
        case Frequency.HOURLY if rule.minute:
            return Plural(
                "every hour, {minute} minutes past the hour",
                "every {n} hours, {minute} minutes past the hour",
                n=n,
                minute=rule.minute,
            )
        case Frequency.HOURLY:
            return Plural("every hour, on the hour", "every {n} hours, on the hour", n=n)
        case Frequency.DAILY:
            return Plural("every day at {times}", "every {n} days at {times}", n=n, times=times)
        case Frequency.WEEKLY if rule.takes_day_from_first_occurrence:
            return Plural(
                "every week on the same day at {times}",
                "every {n} weeks on the same day at {times}",
                n=n,
                times=times,
            )
        case Frequency.WEEKLY:
            days = _describe_weekdays(rule)
            return Plural(
                "every week on {days} at {times}",
                "every {n} weeks on {days} at {times}",
                n=n,
                days=days,
                times=times,
            )
        case Frequency.MONTHLY:
            return Plural(
                "every month on {days} at {times}",
                "every {n} months on {days} at {times}",
                n=n,
                days=join_and(*_describe_dates(rule)),
                times=times,
            )
        case Frequency.YEARLY:
            return Plural(
                "every year on {days} at {times}",
                "every {n} years on {days} at {times}",
                n=n,
                days=join_and(*_describe_dates(rule)),
                times=times,
            )


def _describe_single_interval(rule: RRule, times: TextList) -> Text:
    """Describe a rule with an interval of 1. Some languages have no singular form to omit the number."""
    match rule.freq:
        case Frequency.HOURLY if rule.minute:
            return Text("every hour, {minute} minutes past the hour", context="each", minute=rule.minute)
        case Frequency.HOURLY:
            return Text("every hour, on the hour", context="each")
        case Frequency.DAILY:
            return Text("every day at {times}", context="each", times=times)
        case Frequency.WEEKLY if rule.takes_day_from_first_occurrence:
            return Text("every week on the same day at {times}", context="each", times=times)
        case Frequency.WEEKLY if rule.weekdays == tuple((0, day) for day in MONDAY_TO_FRIDAY):
            return Text("Monday to Friday at {times}", times=times)
        case Frequency.WEEKLY if rule.weekdays == tuple((0, day) for day in _SUNDAY_TO_THURSDAY):
            return Text("Sunday to Thursday at {times}", times=times)
        case Frequency.WEEKLY:
            return Text("every {days} at {times}", context="each", days=_describe_weekdays(rule), times=times)
        case Frequency.MONTHLY:
            dates = join_and(*_describe_dates(rule))
            return Text("every month on {days} at {times}", context="each", days=dates, times=times)
        case Frequency.YEARLY:
            dates = join_and(*_describe_dates(rule))
            return Text("every year on {days} at {times}", context="each", days=dates, times=times)


def _describe_weekdays(rule: RRule) -> TextList:
    return join_and(*(WEEKDAY_NAMES[day] for _, day in rule.weekdays))


def _describe_dates(rule: RRule) -> list[Text]:
    """Describe the days of a monthly rule, or the dates of a yearly rule."""
    if rule.takes_day_from_first_occurrence:
        return [Text("the same day")]
    if rule.freq is Frequency.YEARLY:
        return [
            _describe_day_of_month(day, MONTH_NAMES[month - 1])
            for month in rule.months
            for day in _list_month_days(rule)
        ]
    return [day if isinstance(day, Text) else _describe_ordinal(day) for day in _list_month_days(rule)]


def _list_month_days(rule: RRule) -> tuple[int | Text, ...]:
    """List a rule's days of the month as numbers, or as text where they have no fixed number."""
    if rule.month_days:
        numbers = (rule.month_day_clamped_to_month_end,) if rule.month_day_clamped_to_month_end else rule.month_days
        return tuple(Text("the last day") if day == LAST_IN_MONTH else day for day in numbers)
    if rule.set_position:
        if rule.set_position == LAST_IN_MONTH:
            return (Text("the last weekday"),)
        return (Text("the first weekday"),)
    return tuple(describe_nth_weekday(nth, WEEKDAY_NAMES[day]) for nth, day in rule.weekdays)


def _describe_ordinal(day: int) -> Text:
    match day if day in (11, 12, 13) else day % 10:
        case 1:
            return Text("the 1st") if day == 1 else Text("the {day}st", day=day)
        case 2:
            return Text("the {day}nd", day=day)
        case 3:
            return Text("the {day}rd", day=day)
        case _:
            return Text("the {day}th", day=day)


def describe_nth_weekday(nth: int, weekday: Text) -> Text:
    """Describe a weekday by its position in the month: "the second Tuesday"."""
    return {
        1: Text("the first {weekday}", weekday=weekday),
        2: Text("the second {weekday}", weekday=weekday),
        3: Text("the third {weekday}", weekday=weekday),
        4: Text("the fourth {weekday}", weekday=weekday),
        5: Text("the fifth {weekday}", weekday=weekday),
        LAST_IN_MONTH: Text("the last {weekday}", weekday=weekday),
    }[nth]


def _describe_day_of_month(day: int | Text, month: Text) -> Text:
    if isinstance(day, Text):
        return Text("{day} of {month}", day=day, month=month)
    return Text("1 {month}", month=month) if day == 1 else Text("{day} {month}", context="date", day=day, month=month)
