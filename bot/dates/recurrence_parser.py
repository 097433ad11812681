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
- "Thursdays at 11:00 PT (biweekly)", "monthly, first Thursday", as in the calendars of working groups
- "hourly", "every 6 hours", or an RFC 5545 rule ("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU")

The default time is 09:00. A weekly, monthly or yearly rule without a day repeats on the day of its first
occurrence. Ambiguity is an error: "every second tuesday" can mean every other week, or the second Tuesday
of each month.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import timedelta
from enum import Enum, auto
from itertools import product
from typing import Final

from bot.dates.keywords import WEEKDAYS
from bot.dates.recurrence_text import describe_rule
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.dates.rrule import (
    LAST_IN_MONTH,
    MONDAY_TO_FRIDAY,
    Frequency,
    RRule,
    clamp_month_day,
    parse_rrule,
    sort_weekdays,
    validate_rule,
)
from bot.dates.times import END_OF_DAY, HOURS_BY_DAY_PART, TIME_PATTERNS, TimeOfDay, parse_time_of_day
from bot.dates.timezones import get_city_name, get_weekend_days, list_timezone_candidates
from bot.dates.tokenizer import (
    MONTH_PATTERN,
    MONTHS,
    WEEKDAY_PATTERN,
    normalize_phrase,
    split_phrase_by_patterns,
    to_grammar_terms,
)
from bot.dates.units import DAY
from bot.errors import ParseError
from bot.i18n import Code, Text, join_or, verbatim_text
from bot.i18n.input_words import get_input_languages


class UnknownRecurrenceError(ParseError):
    """Text that is not recognised as a recurrence at all."""


class UnreadEndError(UnknownRecurrenceError):
    """A recurrence with an end that `split_series_phrase` has not split off."""


_RRULE_PREFIX: Final = r"(?i)\s*(rrule:)?\s*[a-z]+\s*="
_UNITS: Final = {
    "hour": (Frequency.HOURLY, 1),
    "h": (Frequency.HOURLY, 1),
    "day": (Frequency.DAILY, 1),
    "week": (Frequency.WEEKLY, 1),
    "month": (Frequency.MONTHLY, 1),
    "quarter": (Frequency.MONTHLY, 3),
    "semester": (Frequency.MONTHLY, 6),
    "year": (Frequency.YEARLY, 1),
}
_UNIT: Final = "(?:hour|day|week|month|quarter|semester|year)"
_EXCLUDED_DAY: Final = rf"(?:(?:and|the|every|at|to) )*(?:{WEEKDAY_PATTERN}|weekend)"
_PATTERNS: Final = (
    r"every (?:(?P<count>\d+) )?(?P<unit>h)(?! \d)",
    r"every #(?P<count>\d) (?P<unit>day|week|month|year)",
    rf"(?P<count>\d+) (?P<unit>{_UNIT})",
    rf"except (?P<except>{_EXCLUDED_DAY}(?: {_EXCLUDED_DAY})*)",
    rf"(?:from )?(?P<first>{WEEKDAY_PATTERN}) (?:to|at|by) (?:the )?(?P<last>{WEEKDAY_PATTERN})",
    rf"of (?P<first>{WEEKDAY_PATTERN}) the (?P<last>{WEEKDAY_PATTERN})",  # "del lunes al viernes"
    rf"(?P<nths>(?:(?:#[1-5]|last) (?:and |the )*)+)(?:every )?(?P<of>{WEEKDAY_PATTERN}|workday)",
    rf"every (?P<count>\d+)(?= (?:every )?{WEEKDAY_PATTERN})",
    rf"(?P<month>{MONTH_PATTERN}) (?:the )?#?(?P<number>\d\d?)(?! (?:h|[ap]m)\b)",
    rf"#?(?P<number>\d\d?) (?:of )?(?P<month>{MONTH_PATTERN})",
    rf"(?P<month>{MONTH_PATTERN})",
    r"#(?P<number>\d\d?)(?: day)?",
    r"(?<!every )day (?P<number>\d\d?)(?= of|$)",
    r"(?P<number>last) day",
    rf"(?:the|(?P<every>every)) (?P<number>\d\d?)(?! (?:h|[ap]m|oclock|{_UNIT})\b)",
    r"(?P<edge>begin|mid|end)",
    rf"(?P<weekday>{WEEKDAY_PATTERN})",
    r"(?P<workdays>workday)",
    r"(?P<one_of>other|outof \d)",
    rf"(?P<unit>{_UNIT})",
    *TIME_PATTERNS,
    r"(?P<part>morning|afternoon|evening)",
    r"(?P<every>every)(?! at$|$)",  # In "todos los lunes a todos", the last word means "everyone".
    rf"(?<=(?:{'|'.join(WEEKDAYS)}|day|ing|oon) )(?P<whole>[1-9]|1[0-2])$",  # "mondays 9"
    r"(?<=\d and )(?P<whole>[1-9]|1[0-2])$",  # "at 9 and 5"
    r"(?P<number>\d\d?)(?= of every month)",
    r"(?:before|from)(?= (?:at )?\d| noon)",
    rf"the|of|and|by(?! \d+ {_UNIT})|at(?= )|in(?= [a-z])|1(?= {WEEKDAY_PATTERN})",
)
_BIWEEKLY: Final = r"\bbi[- ]?weekly\b"
_END_OF_TIME: Final = r"(?i)\d|^(?:[ap]\.?m\.?|noon)$"
_MAX_TIMEZONE_WORDS: Final = 3
"""The most words in the name of a place, as in "Port of Spain"."""
_MONTH_EDGES: Final = {"begin": 1, "mid": 15, "end": LAST_IN_MONTH}
"""The day that the beginning, middle and end of a month stand for."""
_COUNT_WITH_LIST: Final = (
    rf"\b\d+ times (?:every )?(day|week|month)\b(?=.* and |.* {WEEKDAY_PATTERN} {WEEKDAY_PATTERN}\b)"
)
"""A count that is followed by its days or times: "twice a week, on mon and thu"."""
_COUNT: Final = r"\b(?:\d+ )?times\b"


def parse_recurrence_rule(text: str, timezone: str = "") -> RRule:
    """Parse a natural-language phrase or an RFC 5545 string into a validated rule.

    Working days are those of the country of `timezone`.

    Raises:
        ParseError: The text is not a recurrence, is ambiguous or is not supported.
    """
    if re.match(_RRULE_PREFIX, text):
        return parse_rrule(text)
    return _parse_phrase(text, timezone) or _parse_with_timezone(text, timezone)


def _parse_phrase(text: str, timezone: str) -> RRule | None:
    """Parse a phrase without a time zone. Return None if it is unknown, and raise `ParseError` if it is unclear."""
    normalized = normalize_phrase(re.sub(r"(?<=ly) [-–] ", " ", text))  # "monthly - third Tuesday"
    if re.search(_BIWEEKLY, normalized):
        fortnightly = re.sub(_BIWEEKLY, "fortnightly", normalized)
        if len(re.findall(rf"\b{WEEKDAY_PATTERN}\b", to_grammar_terms(fortnightly, "en"))) == 1:
            normalized = fortnightly  # On one weekday, it cannot mean twice a week.
    for is_expected, language in product((False, True), get_input_languages()):
        phrase = to_grammar_terms(normalized, language, is_expected=is_expected)
        phrase = re.sub(_COUNT_WITH_LIST, r"every \1", phrase.replace("eod", "cob"))
        _reject_known_mistakes(text, phrase)
        parts = _RuleParts(get_weekend_days(timezone))
        matches = split_phrase_by_patterns(phrase, _PATTERNS)
        if matches and all(_add_match(parts, groups) for groups in matches):
            rules = [*dict.fromkeys(validate_rule(rule) for rule in _iter_rules(parts))]
            if len(rules) > 1:
                raise _make_ambiguity_error(text, *rules[:2])
            if rules:
                return rules[0]
    return None


def _make_ambiguity_error(text: str, first_rule: RRule, second_rule: RRule) -> ParseError:
    options = [(describe_rule(rule), rule.serialize()) for rule in (first_rule, second_rule)]
    (first, _), (second, _) = options
    message = Text("“{input}” could mean {one} or {other}. Which do you mean?", input=text, one=first, other=second)
    return ParseError(message, *((Text("{recurrence}", recurrence=description), rule) for description, rule in options))


def _has_end(text: str, phrase: str) -> bool:
    """Return whether a recurrence says when it stops: `daily until friday`, `every monday for 3 weeks`.

    The term "by" also stands for "until" and "for". Only the word itself is a deadline within each period, as in
    `every friday by 17:00`, and only if the period is longer: `daily by friday` has an end.
    """
    if re.search(rf"\b(?:every day|workday)\b.* by (?:the )?{WEEKDAY_PATTERN}", phrase):
        return True
    recurrence = re.search(r"\b(?:every|workday) .*", phrase)
    return recurrence is not None and recurrence[0].split().count("by") > text.casefold().split().count("by")


def _reject_known_mistakes(text: str, phrase: str) -> None:
    """Raise `ParseError` with specific advice if the phrase has a common mistake."""
    if "unclear" in phrase:
        raise ParseError(
            Text(
                "“{input}” is ambiguous. Use a more specific schedule, such as {examples}.",
                input=text,
                examples=join_or(
                    Code(Text("every 2 weeks")), Code(Text("every mon and thu")), Code(Text("every 2 months"))
                ),
            ),
            *_suggest_rewordings(text, _BIWEEKLY, "fortnightly"),
        )
    if _has_end(text, phrase):
        raise UnreadEndError(
            Text(
                "The end of this schedule was not understood. Reminders, rotations, polls and meetings"
                " accept a last day, as in {example}.",
                example=Code(Text("every day 17:00 until friday")),
            )
        )
    if re.search(_COUNT, phrase):
        raise ParseError(
            Text(
                "Please specify which days the schedule repeats on, for example {example}.",
                example=Code(Text("every mon and thu")),
            )
        )
    if "every 2/3 day" in phrase:  # The meaning of "cada tercer día" depends on the country.
        raise _make_ambiguity_error(text, *(RRule(freq=Frequency.DAILY, interval=days) for days in (2, 3)))
    if weeks := re.search(r"\bevery (?:7/(8)|14/(15)) day\b", phrase):
        in_weeks = Text("every week") if weeks[1] else Text("every 2 weeks")
        day_count = int(weeks[1] or weeks[2])
        days = Text("every {n} days", n=day_count)
        message = Text(
            "“{input}” is sometimes used to mean whole weeks rather than that exact number of days. Enter"
            " {weeks} or {days}.",
            input=text,
            weeks=Code(in_weeks),
            days=Code(days),
        )
        # Retyping the number of days would be ambiguous again, so both options are offered as suggestions.
        options = ((in_weeks, day_count - 1), (days, day_count))
        raise ParseError(message, *((label, f"every {number} days") for label, number in options))
    if re.search(r"\bevery (?:\d+ )?(?:min|sec)\b", phrase):
        raise ParseError(
            Text("A schedule cannot repeat more than once an hour. Try {hourly}.", hourly=Code(Text("hourly")))
        )
    if re.search(r"\bweekend\b", phrase) and "except" not in phrase:
        raise ParseError(
            Text(
                "Do you mean Saturday only, or Saturday and Sunday? Enter {one} or {both}.",
                one=Code(Text("every saturday")),
                both=Code(Text("every sat and sun")),
            ),
            *_suggest_rewordings(text, r"\bweekends?\b", "saturday", "saturday and sunday"),
        )


def _suggest_rewordings(text: str, pattern: str, *replacements: str) -> Iterator[tuple[Text, str]]:
    """Yield a label and a rule for each replacement of an unclear word that makes the text valid."""
    for replacement in replacements:
        reworded, count = re.subn(pattern, replacement, text, flags=re.IGNORECASE)
        with suppress(ParseError):
            if count and (rule := _parse_phrase(reworded, "")):
                yield Text("{recurrence}", recurrence=describe_rule(rule)), rule.serialize()


def _parse_with_timezone(text: str, default_timezone: str) -> RRule:
    """Parse a rule with a time zone, as in "fridays 17:00 UTC (weekly)", or raise `ParseError`."""
    for rule_text, name, timezones in _iter_timezone_splits(text):
        try:
            rule = _parse_phrase(rule_text, default_timezone)
        except ParseError as error:  # The answer to an ambiguity keeps the time zone.
            error.suggestions = tuple(
                (label, replace(parse_recurrence_rule(option), timezone=timezones[0]).serialize())
                for label, option in error.suggestions
            )
            raise
        if rule is None or not rule.hours:
            continue
        if len(timezones) > 1:  # An abbreviation such as "CET" is only correct for part of the year.
            cities = {get_city_name(timezone): timezone for timezone in timezones if "/" in timezone}
            raise ParseError(
                Text(
                    "Specify the time zone as a city instead of {zone}, for example {example}.",
                    zone=name,
                    example=Code(f"{rule_text} {get_city_name(timezones[0])}"),
                ),
                *((verbatim_text(city), replace(rule, timezone=zone).serialize()) for city, zone in cities.items()),
            )
        return replace(rule, timezone=timezones[0])
    raise _make_unknown_error(text)


def _iter_timezone_splits(text: str) -> Iterator[tuple[str, str, tuple[str, ...]]]:
    """Yield the other words, the name and the possible zones for each time zone at the end or after a time."""
    words = text.split() if len(text) <= MAX_PHRASE_LENGTH else []
    for start in range(len(words) - 1, 0, -1):
        for end in range(start + 1, min(start + _MAX_TIMEZONE_WORDS, len(words)) + 1):
            if end < len(words) and not re.search(_END_OF_TIME, words[start - 1]):
                continue
            name = " ".join(words[start:end])
            if timezones := _list_timezones(name):
                is_repeated = (
                    _list_timezones(" ".join(words[end : end + 2]))[:1] == timezones[:1]
                )  # "PT (Pacific Time)"
                yield " ".join((*words[:start], *words[end + 2 if is_repeated else end :])), name, timezones


def _list_timezones(name: str) -> tuple[str, ...]:
    return list_timezone_candidates(normalize_phrase(name).removesuffix(" time"))


def _make_unknown_error(text: str) -> UnknownRecurrenceError:
    return UnknownRecurrenceError(
        Text(
            "“{input}” is not a valid recurring schedule. Try {examples}.",
            input=text,
            examples=join_or(
                Code(Text("every tuesday 14:00")),
                Code(Text("every 2 weeks on mon and thu")),
                Code(Text("first monday of the month")),
            ),
        )
    )


class _DaySelector(Enum):
    """A way in which a phrase names its days."""

    WEEKDAY = auto()
    DAY_OF_MONTH = auto()


@dataclass(slots=True)
class _RuleParts:
    """The components of a recurrence, collected from anywhere in the phrase."""

    weekend: frozenset[int]
    freq: Frequency | None = None
    interval: int = 1
    count: int | None = None
    every: bool = False
    weekdays: set[int] = field(default_factory=set)
    named_weekday_count: int = 0
    """The number of weekdays that were named individually."""
    excluded_weekdays: set[int] = field(default_factory=set)
    nth_weekdays: set[tuple[int, int]] = field(default_factory=set)
    """Pairs of a position within the month and a weekday."""
    nth_workday: int = 0
    month_days: list[int] = field(default_factory=list)
    month: int = 0
    day_parts: list[str] = field(default_factory=list)
    """Any of "morning", "afternoon" and "evening"."""
    times: list[TimeOfDay] = field(default_factory=list)

    @property
    def is_daily(self) -> bool:
        """Whether the phrase says "every day"."""
        return self.freq is Frequency.DAILY and self.interval * (self.count or 1) == 1

    def list_day_selectors(self) -> list[_DaySelector]:
        """List the ways in which the phrase names its days. A valid rule has at most one."""
        selectors = [
            _DaySelector.DAY_OF_MONTH for days in (self.nth_weekdays, self.month_days, self.nth_workday) if days
        ]
        # In "mondays (first monday of the month)", the weekday adds nothing.
        is_restated = self.freq is Frequency.MONTHLY and self.weekdays == {day for _, day in self.nth_weekdays}
        if self.weekdays and not is_restated:
            selectors.append(_DaySelector.WEEKDAY)
        return selectors


def _add_match(parts: _RuleParts, groups: dict[str, str]) -> bool:
    """Add one pattern match to the parts. Return False if it is invalid or contradicts an earlier one."""
    return _add_frequency(parts, groups) and _add_days(parts, groups) and _add_time(parts, groups)


def _add_frequency(parts: _RuleParts, groups: dict[str, str]) -> bool:
    parts.every = parts.every or "every" in groups
    if "one_of" in groups:
        if parts.count not in (None, 1):
            return False
        parts.count = int(groups["one_of"].replace("other", "2").split()[-1])
    if "count" in groups:
        if parts.count is not None or not int(groups["count"]):
            return False
        parts.count = int(groups["count"])
    if "unit" in groups:
        if parts.freq and (parts.count or "count" in groups or (parts.freq, parts.interval) != _UNITS[groups["unit"]]):
            return False  # Only a plain repetition is harmless: "monthly, first monday of the month".
        parts.freq, parts.interval = _UNITS[groups["unit"]]
    return True


def _add_days(parts: _RuleParts, groups: dict[str, str]) -> bool:
    if "weekday" in groups:
        parts.weekdays.add(WEEKDAYS.index(groups["weekday"]))
        parts.named_weekday_count += 1
    if "first" in groups:
        first = WEEKDAYS.index(groups["first"])
        last = WEEKDAYS.index(groups["last"])
        parts.weekdays.update((first + ahead) % 7 for ahead in range((last - first) % 7 + 1))
    if "workdays" in groups:
        parts.weekdays.update({*range(7)} - parts.weekend)
    if "except" in groups:
        days = groups["except"].replace("weekend", "sat sun").split()
        parts.excluded_weekdays.update(WEEKDAYS.index(day) for day in days if day in WEEKDAYS)
    if "nths" in groups:
        nths = [LAST_IN_MONTH if nth == "last" else int(nth[1]) for nth in re.findall(r"#\d|last", groups["nths"])]
        if groups["of"] == "workday":
            parts.nth_workday = nths[0]
            return len(nths) == 1 and nths[0] in (1, LAST_IN_MONTH)
        parts.nth_weekdays.update((nth, WEEKDAYS.index(groups["of"])) for nth in nths)
    if "number" in groups:
        parts.month_days.append(LAST_IN_MONTH if groups["number"] == "last" else int(groups["number"]))
    if "edge" in groups:
        parts.month_days.append(_MONTH_EDGES[groups["edge"]])
    if "month" in groups:
        if parts.month:
            return False
        parts.month = MONTHS.index(groups["month"]) + 1
    return True


def _add_time(parts: _RuleParts, groups: dict[str, str]) -> bool:
    if "part" in groups:
        parts.day_parts.append(groups["part"])
    if groups.keys() & {"clock", "whole", "name"}:
        hour = parse_time_of_day(groups)
        if hour is None:
            return False
        parts.times.append(hour)
    return True


def _iter_rules(parts: _RuleParts) -> Iterator[RRule]:
    """Yield every rule that the parts can mean, including its times of day."""
    times = [hour.candidate_times for hour in parts.times]
    if not times:
        times = [(timedelta(hours=HOURS_BY_DAY_PART[part][1]),) for part in parts.day_parts]
    elif parts.day_parts:
        day_parts = parts.day_parts if len(parts.day_parts) > 1 else parts.day_parts * len(times)
        if len(day_parts) != len(times):
            return
        times = [hour.list_times_in_part_of_day(part) for hour, part in zip(parts.times, day_parts, strict=True)]
    if len(times) > 1 and parts.named_weekday_count + len(parts.month_days) + len(parts.nth_weekdays) > 1:
        return  # "monday at 9 and thursday at 17:00"
    for rule, hours in product(_iter_day_rules(parts), product(*times)):
        if not hours:
            yield rule
        elif rule.freq is not Frequency.HOURLY:
            # 24:00 becomes 23:59 so that it stays on its day. In a daily rule it is the same as 00:00.
            last = timedelta(0) if rule.freq is Frequency.DAILY else END_OF_DAY
            minutes = {(last if time == DAY else time) / timedelta(minutes=1) for time in hours}
            minute = min(minutes) % 60
            if minute.is_integer() and all(total % 60 == minute for total in minutes):
                yield replace(rule, hours=tuple(sorted(int(total) // 60 for total in minutes)), minute=int(minute))


def _iter_day_rules(parts: _RuleParts) -> Iterator[RRule]:
    """Yield every rule that the parts can mean, without times of day."""
    interval = parts.interval * (parts.count or 1)
    if parts.excluded_weekdays:
        implied = {*range(7)} if parts.is_daily or parts.day_parts else set()
        parts.weekdays = (parts.weekdays or implied) - parts.excluded_weekdays
        if not parts.weekdays:
            return
    match parts.list_day_selectors():
        case [_DaySelector.DAY_OF_MONTH]:
            yield from _iter_month_day_rules(parts, interval)
        case _ if parts.month:
            return  # A month needs a day.
        case [_DaySelector.WEEKDAY]:
            weekdays = sort_weekdays({(0, day) for day in parts.weekdays})
            if parts.freq is Frequency.DAILY and interval % 7 == 0:  # "every 14 days on monday"
                yield RRule(freq=Frequency.WEEKLY, interval=interval // 7, weekdays=weekdays)
            elif parts.is_daily or parts.freq in (None, Frequency.WEEKLY):
                yield RRule(freq=Frequency.WEEKLY, interval=interval, weekdays=weekdays)
        case [] if parts.freq or parts.day_parts or (parts.every and parts.times):
            yield RRule(freq=parts.freq or Frequency.DAILY, interval=interval)
        case _:
            return


def _iter_month_day_rules(parts: _RuleParts, interval: int) -> Iterator[RRule]:
    """Yield every rule that a day of the month can mean, such as "the 15th" or "second tuesday"."""
    match parts.freq:
        case None | Frequency.YEARLY if parts.month:
            yield _with_month_days(parts, RRule(freq=Frequency.YEARLY, interval=interval, months=(parts.month,)))
        case Frequency.MONTHLY if not parts.month:
            yield _with_month_days(parts, RRule(freq=Frequency.MONTHLY, interval=interval))
        case None if parts.every or len(parts.nth_weekdays) > 1 or len(parts.month_days) > 1:
            if len(parts.nth_weekdays) == 1:
                ((nth, weekday),) = parts.nth_weekdays
                if nth > 1:  # "every second tuesday"
                    yield RRule(freq=Frequency.WEEKLY, interval=nth, weekdays=((0, weekday),))
            yield _with_month_days(parts, RRule(freq=Frequency.MONTHLY, interval=interval))
        case _:
            return


def _with_month_days(parts: _RuleParts, rule: RRule) -> RRule:
    if parts.nth_weekdays:
        return replace(rule, weekdays=sort_weekdays(parts.nth_weekdays))
    if parts.nth_workday:
        return replace(
            rule,
            weekdays=sort_weekdays({(0, day) for day in MONDAY_TO_FRIDAY}),
            set_position=parts.nth_workday,
        )
    if len(parts.month_days) == 1 and parts.month_days[0] > 0:
        days, position = clamp_month_day(parts.month_days[0], *rule.months)
        return replace(rule, month_days=days, set_position=position)
    numbers = {LAST_IN_MONTH if number == 31 else number for number in parts.month_days}
    return replace(rule, month_days=tuple(sorted(numbers, key=lambda day: (day < 0, day))))
