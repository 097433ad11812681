"""Parsing of times and recurrences: "friday 15:00", "every tuesday", "14:00-15:30", "one hour later".

Ambiguous input raises an error that offers each interpretation as a button.
"""

from __future__ import annotations
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from datetime import timedelta
from typing import Final
from bot.dates import AmbiguousDateError
from bot.dates import DateCandidate
from bot.dates import DateParseError
from bot.dates import DayBoundary
from bot.dates import InvalidDateError
from bot.dates import parse_datetime
from bot.dates.durations import in_units
from bot.dates.durations import is_duration
from bot.dates.predicates import either
from bot.dates.predicates import is_date
from bot.dates.predicates import is_recurrence
from bot.dates.predicates import lacks_day
from bot.dates.recurrence import NoRhythm
from bot.dates.recurrence import Recurrence
from bot.dates.recurrence import anchor_recurrence
from bot.dates.recurrence import find_first_occurrence
from bot.dates.recurrence import parse_recurrence
from bot.dates.rescheduling import Move
from bot.dates.rrule import Freq
from bot.dates.time_ranges import TimeRange
from bot.dates.time_ranges import parse_time_range
from bot.dates.timezones import get_timezone
from bot.errors import CommandError
from bot.errors import ParseError
from bot.errors import invalid_argument
from bot.errors import no_such_day
from bot.errors import past_date_error
from bot.framework.context import CommandContext
from bot.framework.params import DateTimeParam
from bot.frozen import frozen
from bot.i18n import Code
from bot.i18n import LazyText
from bot.i18n import ShortDateTime
from bot.i18n import ShortDay
from bot.i18n import Text
from bot.i18n import join_or
from bot.i18n import verbatim
from bot.i18n.catalog import day_and_month
from bot.i18n.input_words import compile_localized
from bot.models.interactions import UserLocale
from bot.parse.matchers import split_times
from bot.parse.values import ConversionError
from bot.parse.values import checked_length
from bot.ports import T

FARTHEST: Final = timedelta(days=366 * 5)
MOST_OF_A_YEAR: Final = timedelta(days=300)
"""A date that is further away than this may be meant as one that has just passed."""
LATELY: Final = timedelta(days=65)
"""How far back to look for such a date."""
_FIGURES: Final = r"\d\s*[./-]\s*\d"
"""A date such as 01/02, in which either number may be the month."""
BEFORE_PERIOD: Final = r"^(?:{by}|{to}|on|{until}|till|{before}|{for})\s+"
_OF_MONTH: Final = r"\b{of the month}\b"

_LATER: Final = ("12:00", "17:00", "21:00")
"""The times that are offered for "today" once the default hour has passed."""


@frozen
class Schedule:
    """When a meeting or reminder first occurs, and how it repeats."""

    due: datetime
    exact: bool
    """Whether a time of day was given."""
    typed: str
    rhythm: Recurrence | None = None
    minutes: int | None = None
    """None if no duration was given."""


def parse_datetime_argument(typed: str, reader: UserLocale, now: datetime, purpose: DayBoundary) -> datetime:
    """Parse a date argument in the user's language and time zone.

    Raises:
        ConversionError: The date is ambiguous, impossible or not understood. Its cause is the date parser's error.
    """
    try:
        if alternatives := either(typed):
            raise AmbiguousDateError(
                typed,
                tuple(
                    candidate
                    for alternative in alternatives
                    for candidate in _readings(alternative, reader, now, purpose)
                ),
            )
        return _moment(typed, reader, now, purpose)
    except AmbiguousDateError as error:
        raise ConversionError(*which_moment(error, reader)) from error
    except InvalidDateError as error:
        raise ConversionError(no_such_day(typed)) from error
    except DateParseError as error:
        example = Code(Text("friday 15:00"))
        text = Text("I do not understand the date “{typed}”. Try {example}.", typed=typed, example=example)
        raise ConversionError(text) from error


def _readings(
    typed: str, reader: UserLocale, now: datetime, purpose: DayBoundary
) -> Sequence[tuple[str, DateCandidate]]:
    """List each time that a phrase may mean, with an unambiguous spelling.

    Raises:
        ConversionError: The phrase is not a date.
    """
    try:
        return [(typed, DateCandidate(parse_datetime_argument(typed, reader, now, purpose), reader.zone))]
    except ConversionError as error:
        if not isinstance(error.__cause__, AmbiguousDateError):
            raise
        return error.__cause__.readings


def which_moment(
    ambiguous: AmbiguousDateError, reader: UserLocale
) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """Build the question about an ambiguous date, and a (label, argument) pair for each button."""
    spellings = [spelling for spelling, _ in ambiguous.readings]
    times = [candidate.at for _, candidate in ambiguous.readings]
    labels: list[LazyText]
    if any(" " in spelling for spelling in spellings):
        labels = [Text("{at}", at=ShortDateTime(when)) for when in times]
    elif re.search(_FIGURES, ambiguous.text):
        labels = [
            verbatim(day_and_month(when.astimezone(get_timezone(reader.zone)), reader.language))
            for when in times
        ]
    else:
        labels = [Text("{day}", day=ShortDay(when)) for when in times]
    suggestions = tuple(zip(labels, spellings, strict=True))
    if len(suggestions) > 2 and either(ambiguous.text):
        return Text("Which one do you mean?"), suggestions
    if len(suggestions) > 2:
        period = compile_localized(BEFORE_PERIOD).sub("", ambiguous.text)
        return Text("Which day do you mean by “{period}”?", period=period), suggestions
    return Text("Do you mean {first} or {second}?", first=labels[0], second=labels[1]), suggestions


def has_passed(passed: datetime, at: datetime) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """Build the question whether a date that has just passed is meant for next year, and its button."""
    day = Text("{day}", day=ShortDay(at))
    question = Text("{passed} has passed. Do you mean {day}?", passed=ShortDay(passed), day=day)
    return question, ((day, f"{at:%Y-%m-%dT%H:%MZ}"),)


def with_present(ctx: CommandContext[T], kind: DateTimeParam, typed: str, thing: object) -> str:
    """Complete a new time such as "one hour later" from the current time of the entity that is being moved.

    Raises:
        ConversionError: The text has several meanings.
    """
    if not kind.moves or not (current := getattr(thing, kind.moves, None)):
        return typed
    minutes = getattr(thing, "duration_minutes", None)
    move = Move(present=current, now=ctx.now, zone=ctx.locale.zone, purpose=kind.purpose, minutes=minutes)
    first, *others = meanings = move.meanings(typed)
    if not others:
        return first
    suggestions: list[tuple[LazyText, str]] = []
    for time_range in filter(None, map(parse_time_range, meanings)):
        for start, candidate in _readings(time_range.start, ctx.locale, ctx.now, kind.purpose):
            starts, n = ShortDateTime(candidate.at), time_range.minutes
            label = Text("{starts}, {n} minutes", starts=starts, n=n) if n else Text("{at}", at=starts)
            suggestions.append((label, str(TimeRange(start, n))))
    raise ConversionError(Text("Which one do you mean?"), tuple(suggestions))


def read_schedules(
    ctx: CommandContext[T], kind: DateTimeParam, typed: str, thing: object
) -> Schedule | tuple[Schedule, ...]:
    """Parse one or several start times, each with an optional duration or recurrence.

    A time without a day is on the day of the previous item: `thursday 14:00 or 16:00`.

    Raises:
        ConversionError: A time or a duration is invalid or ambiguous.
    """
    times, schedules = (kind.multiple and split_times(typed)) or (typed,), list[Schedule]()
    for index, phrase in enumerate(times):
        time_range = parse_time_range(phrase) or TimeRange(phrase)
        start, minutes = time_range.start, time_range.minutes
        if schedules and lacks_day(start):
            start = f"{schedules[-1].due.astimezone(get_timezone(ctx.locale.zone)):%Y-%m-%d} {start}"
        if minutes == 0 and not is_duration(" ".join(phrase.split()[-2:])):
            raise ConversionError(
                Text("It would end before it begins. Try {example}.", example=Code("14:00-15:30"))
            )
        if minutes is not None and kind.lasts:
            checked_length(minutes, kind.lasts)
        unchanged = _unchanged(ctx, start, getattr(thing, kind.moves, None))
        if unchanged or in_units(start)[:1] == ("now",):
            schedules.append(Schedule(unchanged or ctx.now, exact=True, typed=start, minutes=minutes))
            continue
        try:
            schedules.append(
                replace(read_schedule(start, ctx.locale, ctx.group.zone, ctx.now), minutes=minutes)
            )
        except CommandError as error:  # Each button keeps the duration and the other times.
            before, after = times[:index], times[index + 1 :]
            candidates = [
                (label, str(TimeRange(argument, minutes))) for label, argument in error.faults[0].answers
            ]
            suggestions = tuple(
                (label, "\n".join((*before, argument, *after))) for label, argument in candidates
            )
            raise ConversionError(error.text, suggestions) from error
    return tuple(schedules) if kind.multiple else schedules[0]


def _unchanged(ctx: CommandContext[T], typed: str, present: datetime | None) -> datetime | None:
    """Return the current start if the text denotes it, to the minute.

    It may be in the past, so that the duration of a running meeting can be changed.
    """
    with suppress(ValueError):
        if present and abs(_moment(typed, ctx.locale, ctx.now, DayBoundary.START) - present) < timedelta(
            minutes=1
        ):
            return present
    return None


def read_schedule(typed: str, reader: UserLocale, zone: str, at: datetime) -> Schedule:
    """Parse a future time or a recurrence. A recurrence follows the clock of `timezone`.

    Raises:
        CommandError: The text is not understood, is ambiguous, or denotes a time in the past or too far ahead.
    """
    try:
        due = parse_datetime_argument(typed, reader, at, DayBoundary.START)
    except ConversionError as error:
        if error.answers or isinstance(error.__cause__, InvalidDateError):
            raise invalid_argument("when", error.text, *error.answers) from error
        if is_date(typed) and not is_recurrence(typed):  # "viernes 5", if the 5th is not a Friday
            raise _not_understood() from error
        return _repeated(typed, zone, at)
    if due <= at:
        raise _once_or_always(typed, zone, at) or _later(typed, reader, at) or past_date_error("when", due)
    if compile_localized(_OF_MONTH).search(typed) and (prompt := _once_or_always(typed, zone, at)):
        raise prompt
    if due - at > FARTHEST:
        raise invalid_argument(
            "when", Text("{due} is more than 5 years away. Choose an earlier time.", due=due)
        )
    if due - at > MOST_OF_A_YEAR and (passed := _moment(typed, reader, at - LATELY, DayBoundary.START)) < at:
        question, suggestions = has_passed(passed, due)
        raise invalid_argument("when", question, *suggestions)
    return Schedule(due, _has_hour(typed, reader, at, due), typed)


def _once_or_always(typed: str, zone: str, at: datetime) -> CommandError | None:
    """Return the error that asks whether "first monday of the month" repeats, or None for other text."""
    try:
        recurrence = parse_recurrence(typed, zone)
    except (NoRhythm, ParseError):
        return None
    first = find_first_occurrence(recurrence, zone, at) if recurrence.parts.freq is Freq.MONTHLY else None
    if first is None:
        return None
    once, always = (
        (Text("Once, {day}", day=ShortDay(first)), first.isoformat()),
        (Text("Every month"), f"every {typed}"),
    )
    return invalid_argument("when", Text("Once, or every month?"), once, always)


def _later(typed: str, reader: UserLocale, at: datetime) -> CommandError | None:
    """Return the error that asks for a time after "today", or None if no later hour can be added to the text."""
    suggestions: list[tuple[LazyText, str]] = []
    for hour in _LATER:
        with suppress(ValueError):
            due = _moment(f"{typed} {hour}", reader, at, DayBoundary.START)
            suggestions += [(Text("{at}", at=ShortDateTime(due)), f"{typed} {hour}")] if due > at else []
    return invalid_argument("when", Text("At what time?"), *suggestions) if suggestions else None


def _moment(typed: str, reader: UserLocale, at: datetime, purpose: DayBoundary) -> datetime:
    return parse_datetime(typed, now=at, zone=reader.zone, language=reader.language, purpose=purpose).at


def _has_hour(typed: str, reader: UserLocale, at: datetime, due: datetime) -> bool:
    """Return whether a time of day was given. Without one, the start and the end of the day differ."""
    try:
        return _moment(typed, reader, at, DayBoundary.END) == due
    except ValueError:
        return False


def _not_understood() -> CommandError:
    """Build the error for an unrecognised time. It quotes no input, because either of two texts may be the date."""
    examples = join_or(Code(Text("friday 15:00")), Code(Text("in 2 hours")), Code(Text("every tuesday")))
    return invalid_argument("when", Text("I do not understand when. Try {examples}.", examples=examples))


def _repeated(typed: str, zone: str, at: datetime) -> Schedule:
    try:
        recurrence = parse_recurrence(typed, zone)
    except NoRhythm as error:
        raise _not_understood() from error
    except ParseError as error:
        raise invalid_argument("when", error.text, *error.answers) from error
    if recurrence.parts.lacks_day:
        weekly, monthly = Text("{rhythm} on friday", rhythm=typed), Text("{rhythm} on the 1st", rhythm=typed)
        example = weekly if recurrence.parts.freq is Freq.WEEKLY else monthly
        raise invalid_argument("when", Text("On which day? Write {example}.", example=Code(example)))
    due = find_first_occurrence(recurrence, zone, at)
    if due is None:
        raise invalid_argument("when", Text("That never comes. Choose a day that the calendar has."))
    return Schedule(due, bool(recurrence.parts.hours), typed, anchor_recurrence(recurrence, zone, due))
