"""The parser for natural-language recurrences in the input languages.

It accepts phrases such as:

- "daily", "every day at 9:00 and 17:00", "weekdays 9:00", "mon to fri 9:00", "every morning", "tous les jours à 9h"
- "every day except sunday", "MWF 9am"
- "every tuesday 14:00", "tuesdays and thursdays", "every other tuesday", "un mardi sur deux"
- "every 2 weeks on mon and thu at 10:00", "toutes les deux semaines le lundi"
- "first monday of the month 15:00", "last friday of every 3 months", "le premier lundi du mois"
- "monthly on the 31st" (the last day of shorter months), "the 1st and 15th of every month"
- "every 3 months", "yearly on 1 march", "first monday of march", "tous les ans le 1er mars"
- "every friday 17:00 UTC", which follows the named time zone
- "hourly", "every 6 hours", or an RFC 5545 rule ("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU")

The default time is 09:00. A weekly, monthly or yearly rule without a day repeats on the day of its first
occurrence. Ambiguity is an error: "every second tuesday" can mean every other week, or the second Tuesday
of each month.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import timedelta
from itertools import product
from typing import Final

from bot.dates.keywords import WEEKDAYS
from bot.dates.recurrence_text import in_words
from bot.dates.rrule import LAST, WORKING, Freq, RRule, checked, clamped_days, ordered, parsed
from bot.dates.times import END_OF_DAY, HOURS, PARTS, Hour, stated
from bot.dates.timezones import get_city_name, get_weekend_days, meant_zones
from bot.dates.tokenizer import MONTH, MONTHS, WEEKDAY, fold, split, terms
from bot.errors import ParseError
from bot.i18n import Code, Text, join_or
from bot.i18n.input_words import get_input_languages


class NoRhythm(ParseError):
    """Text that is not recognised as a recurrence at all."""


_RULE: Final = r"(?i)\s*(rrule:)?\s*[a-z]+\s*="
_DAY: Final = timedelta(days=1)
_UNITS: Final = {
    "hour": (Freq.HOURLY, 1),
    "h": (Freq.HOURLY, 1),
    "day": (Freq.DAILY, 1),
    "week": (Freq.WEEKLY, 1),
    "month": (Freq.MONTHLY, 1),
    "quarter": (Freq.MONTHLY, 3),
    "semester": (Freq.MONTHLY, 6),
    "year": (Freq.YEARLY, 1),
}
_UNIT: Final = "(?:hour|day|week|month|quarter|semester|year)"
_EXCEPTED: Final = rf"(?:(?:and|the|every|at|to) )*(?:{WEEKDAY}|weekend)"
_PATTERNS: Final = (
    r"every (?:(?P<count>\d+) )?(?P<unit>h)(?! \d)",
    r"every #(?P<count>\d) (?P<unit>day|week|month|year)",
    rf"(?P<count>\d+) (?P<unit>{_UNIT})",
    rf"except (?P<except>{_EXCEPTED}(?: {_EXCEPTED})*)",
    rf"(?:from )?(?P<first>{WEEKDAY}) (?:to|at|by) (?:the )?(?P<last>{WEEKDAY})",
    rf"of (?P<first>{WEEKDAY}) the (?P<last>{WEEKDAY})",  # "del lunes al viernes"
    rf"(?P<nths>(?:(?:#[1-5]|last) (?:and |the )*)+)(?:every )?(?P<of>{WEEKDAY}|workday)",
    rf"every (?P<count>\d+)(?= (?:every )?{WEEKDAY})",
    rf"(?P<month>{MONTH}) (?:the )?#?(?P<number>\d\d?)(?! (?:h|[ap]m)\b)",
    rf"#?(?P<number>\d\d?) (?:of )?(?P<month>{MONTH})",
    rf"(?P<month>{MONTH})",
    r"#(?P<number>\d\d?)(?: day)?",
    r"(?<!every )day (?P<number>\d\d?)(?= of|$)",
    r"(?P<number>last) day",
    rf"(?:the|(?P<every>every)) (?P<number>\d\d?)(?! (?:h|[ap]m|oclock|{_UNIT})\b)",
    r"(?P<edge>begin|mid|end)",
    rf"(?P<weekday>{WEEKDAY})",
    r"(?P<workdays>workday)",
    r"(?P<one_of>other|outof \d)",
    rf"(?P<unit>{_UNIT})",
    *HOURS,
    r"(?P<part>morning|afternoon|evening)",
    r"(?P<every>every)(?! at$|$)",  # In "todos los lunes a todos", the last word means "everyone".
    rf"(?<=(?:{'|'.join(WEEKDAYS)}|day|ing|oon) )(?P<whole>[1-9]|1[0-2])$",  # "mondays 9"
    r"(?<=\d and )(?P<whole>[1-9]|1[0-2])$",  # "at 9 and 5"
    r"(?P<number>\d\d?)(?= of every month)",
    r"(?:before|from)(?= (?:at )?\d| noon)",
    rf"the|of|and|by(?! \d+ {_UNIT})|at(?= )|in(?= [a-z])|1(?= {WEEKDAY})",
)
_LONGEST_ZONE: Final = 3
"""The most words in the name of a place, as in "Port of Spain"."""
_EDGES: Final = {"begin": 1, "mid": 15, "end": LAST}
"""The day that the beginning, middle and end of a month stand for."""
_LISTED: Final = rf"\b\d+ times (?:every )?(day|week|month)\b(?=.* and |.* {WEEKDAY} {WEEKDAY}\b)"
"""A count that is followed by its days or times: "twice a week, on mon and thu"."""
_COUNTED: Final = r"\b(?:\d+ )?times\b"


def read(typed: str, zone: str = "") -> RRule:
    """Parse a natural-language phrase or an RFC 5545 string into a validated rule.

    Working days are those of the country of `timezone`.

    Raises:
        ParseError: The text is not a recurrence, is ambiguous or is not supported.
    """
    if re.match(_RULE, typed):
        return parsed(typed)
    normalized = fold(typed)
    for is_expected, language in product((False, True), get_input_languages()):
        phrase = terms(normalized, language, is_expected=is_expected)
        phrase = re.sub(_LISTED, r"every \1", phrase.replace("eod", "cob"))
        _explain(typed, phrase)
        parts, matches = _Parts(get_weekend_days(zone)), split(phrase, _PATTERNS)
        if matches and all(_take(parts, groups) for groups in matches):
            rules = [*dict.fromkeys(checked(rule) for rule in _rules(parts))]
            if len(rules) > 1:
                raise _unclear(typed, *rules[:2])
            if rules:
                return rules[0]
    return _in_zone(typed, zone)


def _unclear(typed: str, one: RRule, other: RRule) -> ParseError:
    options = [(in_words(rule), rule.spelt()) for rule in (one, other)]
    (first, _), (second, _) = options
    message = Text(
        "“{typed}” can be {one}, or {other}. Which one do you mean?", typed=typed, one=first, other=second
    )
    return ParseError(
        message, *((Text("{rhythm}", rhythm=description), rule) for description, rule in options)
    )


def _has_end(typed: str, phrase: str) -> bool:
    """Return whether a recurrence says when it stops: `daily until friday`, `every monday for 3 weeks`.

    The term "by" also stands for "until" and "for". Only the word itself is a deadline within each period, as in
    `every friday by 17:00`, and only if the period is longer: `daily by friday` has an end.
    """
    if re.search(rf"\b(?:every day|workday)\b.* by (?:the )?{WEEKDAY}", phrase):
        return True
    recurrence = re.search(r"\b(?:every|workday) .*", phrase)
    return recurrence is not None and recurrence[0].split().count("by") > typed.casefold().split().count("by")


def _explain(typed: str, phrase: str) -> None:
    """Raise `ParseError` with specific advice if the phrase has a common mistake."""
    if "unclear" in phrase:
        raise ParseError(
            Text(
                "“{typed}” can be twice as often or half as often. Write {examples}.",
                typed=typed,
                examples=join_or(
                    Code(Text("every 2 weeks")), Code(Text("every mon and thu")), Code(Text("every 2 months"))
                ),
            )
        )
    if _has_end(typed, phrase):
        raise ParseError(
            Text("A recurrence cannot have an end. Leave it out, and cancel the series when it is over.")
        )
    if re.search(_COUNTED, phrase):
        raise ParseError(
            Text("On which days? Write them out: {example}.", example=Code(Text("every mon and thu")))
        )
    if "every 2/3 day" in phrase:  # The meaning of "cada tercer día" depends on the country.
        raise _unclear(typed, *(RRule(freq=Freq.DAILY, interval=days) for days in (2, 3)))
    if weeks := re.search(r"\bevery (?:7/(8)|14/(15)) day\b", phrase):
        in_weeks = Text("every week") if weeks[1] else Text("every 2 weeks")
        day_count = int(weeks[1] or weeks[2])
        days = Text("every {n} days", n=day_count)
        message = Text(
            "“{typed}” can mean whole weeks or so many days. Write {weeks} or {days}.",
            typed=typed,
            weeks=Code(in_weeks),
            days=Code(days),
        )
        # Retyping the number of days would be ambiguous again, so both options are offered as suggestions.
        options = ((in_weeks, day_count - 1), (days, day_count))
        raise ParseError(message, *((label, f"every {number} days") for label, number in options))
    if re.search(r"\bevery (?:\d+ )?(?:min|sec)\b", phrase):
        raise ParseError(
            Text("The shortest rhythm is once an hour. Write {hourly}.", hourly=Code(Text("hourly")))
        )
    if re.search(r"\bweekend\b", phrase) and "except" not in phrase:
        raise ParseError(
            Text(
                "Saturday, or both days? Write {one} or {both}.",
                one=Code(Text("every saturday")),
                both=Code(Text("every sat and sun")),
            )
        )


def _in_zone(typed: str, home: str) -> RRule:
    """Parse a rule that ends in a time zone, as in "every friday 17:00 UTC", or raise `ParseError`."""
    words = typed.split()
    for end in range(1, min(len(words), _LONGEST_ZONE + 1)):
        rule_text, timezone_name = " ".join(words[:-end]), " ".join(words[-end:])
        timezones = meant_zones(fold(timezone_name))
        rule = read(rule_text, home) if timezones else None
        if rule is None or not rule.hours:
            continue
        if len(timezones) > 1:  # An abbreviation such as "CET" is only correct for part of the year.
            example = Code(f"{rule_text} {get_city_name(timezones[0])}")
            raise ParseError(
                Text("Name a city in place of {zone}, as in {example}.", zone=timezone_name, example=example)
            )
        return replace(rule, zone=timezones[0])
    raise _unread(typed)


def _unread(typed: str) -> NoRhythm:
    return NoRhythm(
        Text(
            "I cannot read “{typed}” as a rhythm. Try {examples}.",
            typed=typed,
            examples=join_or(
                Code(Text("every tuesday 14:00")),
                Code(Text("every 2 weeks on mon and thu")),
                Code(Text("first monday of the month")),
            ),
        )
    )


@dataclass(slots=True)
class _Parts:
    """The components of a recurrence, collected from anywhere in the phrase."""

    weekend: frozenset[int]
    freq: Freq | None = None
    interval: int = 1
    count: int | None = None
    every: bool = False
    weekdays: set[int] = field(default_factory=set)
    single: int = 0
    """The number of weekdays that were named individually."""
    excepted: set[int] = field(default_factory=set)
    nths: set[tuple[int, int]] = field(default_factory=set)
    """Pairs of a position within the month and a weekday."""
    nth_workday: int = 0
    numbers: list[int] = field(default_factory=list)
    month: int = 0
    day_parts: list[str] = field(default_factory=list)
    """Any of "morning", "afternoon" and "evening"."""
    hours: list[Hour] = field(default_factory=list)


def _take(parts: _Parts, given: dict[str, str]) -> bool:
    """Add one pattern match to the parts. Return False if it is invalid or contradicts an earlier one."""
    parts.every = parts.every or "every" in given
    if "one_of" in given:
        if parts.count not in (None, 1):
            return False
        parts.count = int(given["one_of"].replace("other", "2").split()[-1])
    if "count" in given:
        if parts.count is not None or not int(given["count"]):
            return False
        parts.count = int(given["count"])
    if "unit" in given:
        if parts.freq:
            return False
        parts.freq, parts.interval = _UNITS[given["unit"]]
    if "weekday" in given:
        parts.weekdays.add(WEEKDAYS.index(given["weekday"]))
        parts.single += 1
    if "first" in given:
        first, last = WEEKDAYS.index(given["first"]), WEEKDAYS.index(given["last"])
        parts.weekdays.update((first + ahead) % 7 for ahead in range((last - first) % 7 + 1))
    if "workdays" in given:
        parts.weekdays.update({*range(7)} - parts.weekend)
    if "except" in given:
        days = given["except"].replace("weekend", "sat sun").split()
        parts.excepted.update(WEEKDAYS.index(day) for day in days if day in WEEKDAYS)
    if "nths" in given:
        nths = [LAST if nth == "last" else int(nth[1]) for nth in re.findall(r"#\d|last", given["nths"])]
        if given["of"] == "workday":
            parts.nth_workday = nths[0]
            return len(nths) == 1 and nths[0] in (1, LAST)
        parts.nths.update((nth, WEEKDAYS.index(given["of"])) for nth in nths)
    if "number" in given:
        parts.numbers.append(LAST if given["number"] == "last" else int(given["number"]))
    if "edge" in given:
        parts.numbers.append(_EDGES[given["edge"]])
    if "month" in given:
        if parts.month:
            return False
        parts.month = MONTHS.index(given["month"]) + 1
    if "part" in given:
        parts.day_parts.append(given["part"])
    if given.keys() & {"clock", "whole", "name"}:
        hour = stated(given)
        if hour is None:
            return False
        parts.hours.append(hour)
    return True


def _rules(parts: _Parts) -> Iterator[RRule]:
    """Yield every rule that the parts can mean, including its times of day."""
    times = [hour.times for hour in parts.hours]
    if parts.day_parts and times:
        day_parts = parts.day_parts if len(parts.day_parts) > 1 else parts.day_parts * len(times)
        if len(day_parts) != len(times):
            return
        times = [hour.within(part) for hour, part in zip(parts.hours, day_parts, strict=True)]
    elif parts.day_parts:
        times = [(timedelta(hours=PARTS[part][1]),) for part in parts.day_parts]
    if len(times) > 1 and parts.single + len(parts.numbers) + len(parts.nths) > 1:
        return  # "monday at 9 and thursday at 17:00"
    for rule, hours in product(_repeated(parts), product(*times)):
        if not hours:
            yield rule
        elif rule.freq is not Freq.HOURLY:
            # 24:00 becomes 23:59 so that it stays on its day. In a daily rule it is the same as 00:00.
            last = timedelta(0) if rule.freq is Freq.DAILY else END_OF_DAY
            minutes = {(last if time == _DAY else time) / timedelta(minutes=1) for time in hours}
            minute = min(minutes) % 60
            if minute.is_integer() and all(total % 60 == minute for total in minutes):
                yield replace(
                    rule, hours=tuple(sorted(int(total) // 60 for total in minutes)), minute=int(minute)
                )


def _repeated(parts: _Parts) -> Iterator[RRule]:
    """Yield every rule that the parts can mean, without times of day."""
    interval = parts.interval * (parts.count or 1)
    is_daily = parts.freq is Freq.DAILY and interval == 1
    if parts.excepted:
        if not (is_daily or parts.weekdays or parts.day_parts):
            return
        parts.weekdays = (parts.weekdays or {*range(7)}) - parts.excepted
        if not parts.weekdays:
            return
    has_month_day = bool(parts.nths or parts.numbers or parts.nth_workday)
    if sum(map(bool, (parts.weekdays, parts.nths, parts.numbers, parts.nth_workday))) > 1:
        return
    if parts.month:
        if has_month_day and parts.freq in (None, Freq.YEARLY):
            yield _dated(parts, RRule(freq=Freq.YEARLY, interval=interval, months=(parts.month,)))
    elif has_month_day:
        if parts.freq is None and parts.every and len(parts.nths) == 1:
            ((nth, weekday),) = parts.nths
            if nth > 1:  # "every second tuesday"
                yield RRule(freq=Freq.WEEKLY, interval=nth, weekdays=((0, weekday),))
        is_repeated = parts.every or len(parts.nths) > 1 or len(parts.numbers) > 1
        if parts.freq is Freq.MONTHLY or (parts.freq is None and is_repeated):
            yield _dated(parts, RRule(freq=Freq.MONTHLY, interval=interval))
    elif parts.weekdays:
        if parts.freq is Freq.DAILY and interval % 7 == 0:  # "every 14 days on monday"
            parts.freq, interval = Freq.WEEKLY, interval // 7
        if is_daily or parts.freq in (None, Freq.WEEKLY):
            weekdays = ordered({(0, day) for day in parts.weekdays})
            yield RRule(freq=Freq.WEEKLY, interval=interval, weekdays=weekdays)
    elif parts.freq or parts.day_parts or (parts.every and parts.hours):
        yield RRule(freq=parts.freq or Freq.DAILY, interval=interval)


def _dated(parts: _Parts, rule: RRule) -> RRule:
    if parts.nths:
        return replace(rule, weekdays=ordered(parts.nths))
    if parts.nth_workday:
        return replace(rule, weekdays=ordered({(0, day) for day in WORKING}), position=parts.nth_workday)
    if len(parts.numbers) == 1 and parts.numbers[0] > 0:
        days, position = clamped_days(parts.numbers[0], *rule.months)
        return replace(rule, days=days, position=position)
    numbers = {LAST if number == 31 else number for number in parts.numbers}
    return replace(rule, days=tuple(sorted(numbers, key=lambda day: (day < 0, day))))
