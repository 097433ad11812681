"""When something is: "friday 15:00", "every tuesday", "14:00-15:30", "one hour later". Asks where that is unclear."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.dates import (
    AmbiguousDateError,
    DateCandidate,
    DateParseError,
    DayBoundary,
    InvalidDateError,
    parse_datetime,
)
from bot.dates.durations import in_units, is_duration
from bot.dates.predicates import either, is_date, is_recurrence, lacks_day
from bot.dates.recurrence import (
    NoRhythm,
    Recurrence,
    anchor_recurrence,
    find_first_occurrence,
    parse_recurrence,
)
from bot.dates.rescheduling import Move
from bot.dates.rrule import Freq
from bot.dates.time_ranges import TimeRange, parse_time_range
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, ParseError, invalid_argument, no_such_day, past_date_error
from bot.framework.context import CommandContext
from bot.framework.params import DateTimeParam
from bot.frozen import frozen
from bot.i18n import Code, LazyText, ShortDateTime, ShortDay, Text, join_or, verbatim
from bot.i18n.catalog import day_and_month
from bot.i18n.input_words import compile_localized
from bot.models.interactions import UserLocale
from bot.parse.matchers import split_times
from bot.parse.values import ConversionError, checked_length
from bot.ports import T

FARTHEST: Final = timedelta(days=366 * 5)
MOST_OF_A_YEAR, LATELY = timedelta(days=300), timedelta(days=65)
_FIGURES: Final = r"\d\s*[./-]\s*\d"
"""A date such as 01/02: nobody knows which number is the month."""
BEFORE_PERIOD: Final = r"^(?:{by}|{to}|on|{until}|till|{before}|{for})\s+"
_OF_MONTH: Final = r"\b{of the month}\b"

_LATER: Final = ("12:00", "17:00", "21:00")
"""Hours to choose from for what comes today."""


@frozen
class Schedule:
    """`exact`: an hour was given."""

    due: datetime
    exact: bool
    typed: str
    rhythm: Recurrence | None = None
    minutes: int | None = None
    """How long it lasts, if that was said."""


def parse_datetime_argument(typed: str, reader: UserLocale, now: datetime, purpose: DayBoundary) -> datetime:
    """Raises ConversionError, whose cause is what the grammar raised."""
    try:
        if both := either(typed):
            raise AmbiguousDateError(
                typed, tuple(one for each in both for one in _readings(each, reader, now, purpose))
            )
        return _moment(typed, reader, now, purpose)
    except AmbiguousDateError as ambiguous:
        raise ConversionError(*which_moment(ambiguous, reader)) from ambiguous
    except InvalidDateError as missing:
        raise ConversionError(no_such_day(typed)) from missing
    except DateParseError as unread:
        example = Code(Text("friday 15:00"))
        text = Text("I do not understand the date “{typed}”. Try {example}.", typed=typed, example=example)
        raise ConversionError(text) from unread


def _readings(
    typed: str, reader: UserLocale, now: datetime, purpose: DayBoundary
) -> Sequence[tuple[str, DateCandidate]]:
    """All that a phrase may mean, each with its spelling. Raises ConversionError."""
    try:
        return [(typed, DateCandidate(parse_datetime_argument(typed, reader, now, purpose), reader.zone))]
    except ConversionError as bad:
        if not isinstance(bad.__cause__, AmbiguousDateError):
            raise
        return bad.__cause__.readings


def which_moment(
    ambiguous: AmbiguousDateError, reader: UserLocale
) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """The question which moment is meant, and its answers for buttons."""
    spellings = [spelling for spelling, _ in ambiguous.readings]
    ats = [reading.at for _, reading in ambiguous.readings]
    labels: list[LazyText]
    if any(" " in spelling for spelling in spellings):
        labels = [Text("{at}", at=ShortDateTime(at)) for at in ats]
    elif re.search(_FIGURES, ambiguous.text):
        labels = [
            verbatim(day_and_month(at.astimezone(get_timezone(reader.zone)), reader.language)) for at in ats
        ]
    else:
        labels = [Text("{day}", day=ShortDay(at)) for at in ats]
    answers = tuple(zip(labels, spellings, strict=True))
    if len(answers) > 2 and either(ambiguous.text):
        return Text("Which one do you mean?"), answers
    if len(answers) > 2:
        period = compile_localized(BEFORE_PERIOD).sub("", ambiguous.text)
        return Text("Which day do you mean by “{period}”?", period=period), answers
    return Text("Do you mean {first} or {second}?", first=labels[0], second=labels[1]), answers


def has_passed(passed: datetime, at: datetime) -> tuple[Text, tuple[tuple[LazyText, str], ...]]:
    """The question whether a day that has just passed is meant for next year, and its answer."""
    day = Text("{day}", day=ShortDay(at))
    question = Text("{passed} has passed. Do you mean {day}?", passed=ShortDay(passed), day=day)
    return question, ((day, f"{at:%Y-%m-%dT%H:%MZ}"),)


def with_present(ctx: CommandContext[T], kind: DateTimeParam, typed: str, thing: object) -> str:
    """What was typed, with what it leaves out taken from the `thing` that moves. Raises ConversionError for two meanings."""
    if not kind.moves or not (present := getattr(thing, kind.moves, None)):
        return typed
    minutes = getattr(thing, "lasts", None)
    move = Move(present=present, now=ctx.now, zone=ctx.locale.zone, purpose=kind.purpose, minutes=minutes)
    first, *others = meanings = move.meanings(typed)
    if not others:
        return first
    answers: list[tuple[LazyText, str]] = []
    for period in filter(None, map(parse_time_range, meanings)):
        for start, reading in _readings(period.start, ctx.locale, ctx.now, kind.purpose):
            starts, n = ShortDateTime(reading.at), period.minutes
            label = Text("{starts}, {n} minutes", starts=starts, n=n) if n else Text("{at}", at=starts)
            answers.append((label, str(TimeRange(start, n))))
    raise ConversionError(Text("Which one do you mean?"), tuple(answers))


def read_schedules(
    ctx: CommandContext[T], kind: DateTimeParam, typed: str, thing: object
) -> Schedule | tuple[Schedule, ...]:
    """The value of a moment that `lasts`. An hour alone is on the day before it: `thursday 14:00 or 16:00`. Raises
    ConversionError and CommandError."""
    times, found = (kind.multiple and split_times(typed)) or (typed,), list[Schedule]()
    for place, each in enumerate(times):
        period = parse_time_range(each) or TimeRange(each)
        start, minutes = period.start, period.minutes
        if found and lacks_day(start):
            start = f"{found[-1].due.astimezone(get_timezone(ctx.locale.zone)):%Y-%m-%d} {start}"
        if minutes == 0 and not is_duration(" ".join(each.split()[-2:])):
            raise ConversionError(
                Text("It would end before it begins. Try {example}.", example=Code("14:00-15:30"))
            )
        if minutes is not None and kind.lasts:
            checked_length(minutes, kind.lasts)
        stays = _unchanged(ctx, start, getattr(thing, kind.moves, None))
        if stays or in_units(start)[:1] == ("now",):
            found.append(Schedule(stays or ctx.now, exact=True, typed=start, minutes=minutes))
            continue
        try:
            found.append(replace(read_schedule(start, ctx.locale, ctx.group.zone, ctx.now), minutes=minutes))
        except CommandError as refusal:  # Who chooses what was meant keeps the length, and the other times.
            before, after = times[:place], times[place + 1 :]
            meant = [(words, str(TimeRange(one, minutes))) for words, one in refusal.faults[0].answers]
            answers = tuple((words, "\n".join((*before, one, *after))) for words, one in meant)
            raise ConversionError(refusal.text, answers) from refusal
    return tuple(found) if kind.multiple else found[0]


def _unchanged(ctx: CommandContext[T], typed: str, present: datetime | None) -> datetime | None:
    """`present`, if that was typed, to the minute. It may have passed: what has begun can get another length."""
    with suppress(ValueError):
        if present and abs(_moment(typed, ctx.locale, ctx.now, DayBoundary.START) - present) < timedelta(
            minutes=1
        ):
            return present
    return None


def read_schedule(typed: str, reader: UserLocale, zone: str, at: datetime) -> Schedule:
    """What was typed, from `at` on. What repeats keeps the clock of `zone`. Raises CommandError."""
    try:
        due = parse_datetime_argument(typed, reader, at, DayBoundary.START)
    except ConversionError as bad:
        if bad.answers or isinstance(bad.__cause__, InvalidDateError):
            raise invalid_argument("when", bad.text, *bad.answers) from bad
        if is_date(typed) and not is_recurrence(typed):  # "viernes 5", where the 5th is no Friday
            raise _not_understood() from bad
        return _repeated(typed, zone, at)
    if due <= at:
        raise _once_or_always(typed, zone, at) or _later(typed, reader, at) or past_date_error("when", due)
    if compile_localized(_OF_MONTH).search(typed) and (asked := _once_or_always(typed, zone, at)):
        raise asked
    if due - at > FARTHEST:
        raise invalid_argument(
            "when", Text("{due} is more than 5 years away. Choose an earlier time.", due=due)
        )
    if due - at > MOST_OF_A_YEAR and (passed := _moment(typed, reader, at - LATELY, DayBoundary.START)) < at:
        question, answers = has_passed(passed, due)
        raise invalid_argument("when", question, *answers)
    return Schedule(due, _has_hour(typed, reader, at, due), typed)


def _once_or_always(typed: str, zone: str, at: datetime) -> CommandError | None:
    """The question after "first monday of the month"."""
    try:
        rhythm = parse_recurrence(typed, zone)
    except (NoRhythm, ParseError):
        return None
    coming = find_first_occurrence(rhythm, zone, at) if rhythm.parts.freq is Freq.MONTHLY else None
    if coming is None:
        return None
    once, always = (
        (Text("Once, {day}", day=ShortDay(coming)), coming.isoformat()),
        (Text("Every month"), f"every {typed}"),
    )
    return invalid_argument("when", Text("Once, or every month?"), once, always)


def _later(typed: str, reader: UserLocale, at: datetime) -> CommandError | None:
    """The question after "today", when nine o'clock has passed. None where an hour was typed."""
    answers: list[tuple[LazyText, str]] = []
    for hour in _LATER:
        with suppress(ValueError):
            due = _moment(f"{typed} {hour}", reader, at, DayBoundary.START)
            answers += [(Text("{at}", at=ShortDateTime(due)), f"{typed} {hour}")] if due > at else []
    return invalid_argument("when", Text("At what time?"), *answers) if answers else None


def _moment(typed: str, reader: UserLocale, at: datetime, purpose: DayBoundary) -> datetime:
    return parse_datetime(typed, now=at, zone=reader.zone, language=reader.language, purpose=purpose).at


def _has_hour(typed: str, reader: UserLocale, at: datetime, due: datetime) -> bool:
    """A day alone begins and ends at different times."""
    try:
        return _moment(typed, reader, at, DayBoundary.END) == due
    except ValueError:
        return False


def _not_understood() -> CommandError:
    """It does not say what was typed: of two texts, either may be meant as the date."""
    examples = join_or(Code(Text("friday 15:00")), Code(Text("in 2 hours")), Code(Text("every tuesday")))
    return invalid_argument("when", Text("I do not understand when. Try {examples}.", examples=examples))


def _repeated(typed: str, zone: str, at: datetime) -> Schedule:
    try:
        rhythm = parse_recurrence(typed, zone)
    except NoRhythm as unread:
        raise _not_understood() from unread
    except ParseError as misread:
        raise invalid_argument("when", misread.text, *misread.answers) from misread
    if rhythm.parts.lacks_day:
        weekly, monthly = Text("{rhythm} on friday", rhythm=typed), Text("{rhythm} on the 1st", rhythm=typed)
        example = weekly if rhythm.parts.freq is Freq.WEEKLY else monthly
        raise invalid_argument("when", Text("On which day? Write {example}.", example=Code(example)))
    due = find_first_occurrence(rhythm, zone, at)
    if due is None:
        raise invalid_argument("when", Text("That never comes. Choose a day that the calendar has."))
    return Schedule(due, bool(rhythm.parts.hours), typed, anchor_recurrence(rhythm, zone, due))
