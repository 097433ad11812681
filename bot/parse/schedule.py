"""When something is: "friday 15:00", "every tuesday", "14:00-15:30", "one hour later". Asks where that is unclear."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.dates import Ambiguous, NoSuchDay, Purpose, Reading, Unreadable, read_moment
from bot.dates.durations import in_units, is_duration
from bot.dates.predicates import either, is_date, is_rhythm, lacks_day
from bot.dates.recurrence import NoRhythm, Rhythm, first, read_rhythm, settled
from bot.dates.rescheduling import Move
from bot.dates.rrule import Freq
from bot.dates.time_ranges import Period, read_period
from bot.dates.timezones import rules_of
from bot.errors import Misread, Refusal, in_the_past, malformed, no_such_day
from bot.framework.commands import Moment
from bot.framework.feature import Call
from bot.frozen import frozen
from bot.i18n import At, Code, Day, Text, Words, alternatives, verbatim
from bot.i18n.catalog import day_and_month
from bot.i18n.input_words import pattern
from bot.models.interactions import Reader
from bot.parse.matchers import split_times
from bot.parse.values import BadValue, checked_length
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
    rhythm: Rhythm | None = None
    minutes: int | None = None
    """How long it lasts, if that was said."""


def moment_in(typed: str, reader: Reader, now: datetime, purpose: Purpose) -> datetime:
    """Raises BadValue, whose cause is what the grammar raised."""
    try:
        if both := either(typed):
            raise Ambiguous(
                typed, tuple(one for each in both for one in _readings(each, reader, now, purpose))
            )
        return _moment(typed, reader, now, purpose)
    except Ambiguous as ambiguous:
        raise BadValue(*which_moment(ambiguous, reader)) from ambiguous
    except NoSuchDay as missing:
        raise BadValue(no_such_day(typed)) from missing
    except Unreadable as unread:
        example = Code(Text("friday 15:00"))
        text = Text("I do not understand the date “{typed}”. Try {example}.", typed=typed, example=example)
        raise BadValue(text) from unread


def _readings(typed: str, reader: Reader, now: datetime, purpose: Purpose) -> Sequence[tuple[str, Reading]]:
    """All that a phrase may mean, each with its spelling. Raises BadValue."""
    try:
        return [(typed, Reading(moment_in(typed, reader, now, purpose), reader.zone))]
    except BadValue as bad:
        if not isinstance(bad.__cause__, Ambiguous):
            raise
        return bad.__cause__.readings


def which_moment(ambiguous: Ambiguous, reader: Reader) -> tuple[Text, tuple[tuple[Words, str], ...]]:
    """The question which moment is meant, and its answers for buttons."""
    spellings = [spelling for spelling, _ in ambiguous.readings]
    ats = [reading.at for _, reading in ambiguous.readings]
    labels: list[Words]
    if any(" " in spelling for spelling in spellings):
        labels = [Text("{at}", at=At(at)) for at in ats]
    elif re.search(_FIGURES, ambiguous.text):
        labels = [
            verbatim(day_and_month(at.astimezone(rules_of(reader.zone)), reader.language)) for at in ats
        ]
    else:
        labels = [Text("{day}", day=Day(at)) for at in ats]
    answers = tuple(zip(labels, spellings, strict=True))
    if len(answers) > 2 and either(ambiguous.text):
        return Text("Which one do you mean?"), answers
    if len(answers) > 2:
        period = pattern(BEFORE_PERIOD).sub("", ambiguous.text)
        return Text("Which day do you mean by “{period}”?", period=period), answers
    return Text("Do you mean {first} or {second}?", first=labels[0], second=labels[1]), answers


def has_passed(passed: datetime, at: datetime) -> tuple[Text, tuple[tuple[Words, str], ...]]:
    """The question whether a day that has just passed is meant for next year, and its answer."""
    day = Text("{day}", day=Day(at))
    question = Text("{passed} has passed. Do you mean {day}?", passed=Day(passed), day=day)
    return question, ((day, f"{at:%Y-%m-%dT%H:%MZ}"),)


def with_present(call: Call[T], kind: Moment, typed: str, thing: object) -> str:
    """What was typed, with what it leaves out taken from the `thing` that moves. Raises BadValue for two meanings."""
    if not kind.moves or not (present := getattr(thing, kind.moves, None)):
        return typed
    minutes = getattr(thing, "lasts", None)
    move = Move(present=present, now=call.at, zone=call.reader.zone, purpose=kind.purpose, minutes=minutes)
    first, *others = meanings = move.meanings(typed)
    if not others:
        return first
    answers: list[tuple[Words, str]] = []
    for period in filter(None, map(read_period, meanings)):
        for start, reading in _readings(period.start, call.reader, call.at, kind.purpose):
            starts, n = At(reading.at), period.minutes
            label = Text("{starts}, {n} minutes", starts=starts, n=n) if n else Text("{at}", at=starts)
            answers.append((label, str(Period(start, n))))
    raise BadValue(Text("Which one do you mean?"), tuple(answers))


def read_schedules(call: Call[T], kind: Moment, typed: str, thing: object) -> Schedule | tuple[Schedule, ...]:
    """The value of a moment that `lasts`. An hour alone is on the day before it: `thursday 14:00 or 16:00`. Raises
    BadValue and Refusal."""
    times, found = (kind.several and split_times(typed)) or (typed,), list[Schedule]()
    for place, each in enumerate(times):
        period = read_period(each) or Period(each)
        start, minutes = period.start, period.minutes
        if found and lacks_day(start):
            start = f"{found[-1].due.astimezone(rules_of(call.reader.zone)):%Y-%m-%d} {start}"
        if minutes == 0 and not is_duration(" ".join(each.split()[-2:])):
            raise BadValue(Text("It would end before it begins. Try {example}.", example=Code("14:00-15:30")))
        if minutes is not None and kind.lasts:
            checked_length(minutes, kind.lasts)
        stays = _unchanged(call, start, getattr(thing, kind.moves, None))
        if stays or in_units(start)[:1] == ("now",):
            found.append(Schedule(stays or call.at, exact=True, typed=start, minutes=minutes))
            continue
        try:
            found.append(
                replace(read_schedule(start, call.reader, call.group.zone, call.at), minutes=minutes)
            )
        except Refusal as refusal:  # Who chooses what was meant keeps the length, and the other times.
            before, after = times[:place], times[place + 1 :]
            meant = [(words, str(Period(one, minutes))) for words, one in refusal.faults[0].answers]
            answers = tuple((words, "\n".join((*before, one, *after))) for words, one in meant)
            raise BadValue(refusal.text, answers) from refusal
    return tuple(found) if kind.several else found[0]


def _unchanged(call: Call[T], typed: str, present: datetime | None) -> datetime | None:
    """`present`, if that was typed, to the minute. It may have passed: what has begun can get another length."""
    with suppress(ValueError):
        if present and abs(_moment(typed, call.reader, call.at, Purpose.START) - present) < timedelta(
            minutes=1
        ):
            return present
    return None


def read_schedule(typed: str, reader: Reader, zone: str, at: datetime) -> Schedule:
    """What was typed, from `at` on. What repeats keeps the clock of `zone`. Raises Refusal."""
    try:
        due = moment_in(typed, reader, at, Purpose.START)
    except BadValue as bad:
        if bad.answers or isinstance(bad.__cause__, NoSuchDay):
            raise malformed("when", bad.text, *bad.answers) from bad
        if is_date(typed) and not is_rhythm(typed):  # "viernes 5", where the 5th is no Friday
            raise _not_understood() from bad
        return _repeated(typed, zone, at)
    if due <= at:
        raise _once_or_always(typed, zone, at) or _later(typed, reader, at) or in_the_past("when", due)
    if pattern(_OF_MONTH).search(typed) and (asked := _once_or_always(typed, zone, at)):
        raise asked
    if due - at > FARTHEST:
        raise malformed("when", Text("{due} is more than 5 years away. Choose an earlier time.", due=due))
    if due - at > MOST_OF_A_YEAR and (passed := _moment(typed, reader, at - LATELY, Purpose.START)) < at:
        question, answers = has_passed(passed, due)
        raise malformed("when", question, *answers)
    return Schedule(due, _has_hour(typed, reader, at, due), typed)


def _once_or_always(typed: str, zone: str, at: datetime) -> Refusal | None:
    """The question after "first monday of the month"."""
    try:
        rhythm = read_rhythm(typed, zone)
    except (NoRhythm, Misread):
        return None
    coming = first(rhythm, zone, at) if rhythm.parts.freq is Freq.MONTHLY else None
    if coming is None:
        return None
    once, always = (
        (Text("Once, {day}", day=Day(coming)), coming.isoformat()),
        (Text("Every month"), f"every {typed}"),
    )
    return malformed("when", Text("Once, or every month?"), once, always)


def _later(typed: str, reader: Reader, at: datetime) -> Refusal | None:
    """The question after "today", when nine o'clock has passed. None where an hour was typed."""
    answers: list[tuple[Words, str]] = []
    for hour in _LATER:
        with suppress(ValueError):
            due = _moment(f"{typed} {hour}", reader, at, Purpose.START)
            answers += [(Text("{at}", at=At(due)), f"{typed} {hour}")] if due > at else []
    return malformed("when", Text("At what time?"), *answers) if answers else None


def _moment(typed: str, reader: Reader, at: datetime, purpose: Purpose) -> datetime:
    return read_moment(typed, now=at, zone=reader.zone, language=reader.language, purpose=purpose).at


def _has_hour(typed: str, reader: Reader, at: datetime, due: datetime) -> bool:
    """A day alone begins and ends at different times."""
    try:
        return _moment(typed, reader, at, Purpose.END) == due
    except ValueError:
        return False


def _not_understood() -> Refusal:
    """It does not say what was typed: of two texts, either may be meant as the date."""
    examples = alternatives(Code(Text("friday 15:00")), Code(Text("in 2 hours")), Code(Text("every tuesday")))
    return malformed("when", Text("I do not understand when. Try {examples}.", examples=examples))


def _repeated(typed: str, zone: str, at: datetime) -> Schedule:
    try:
        rhythm = read_rhythm(typed, zone)
    except NoRhythm as unread:
        raise _not_understood() from unread
    except Misread as misread:
        raise malformed("when", misread.text, *misread.answers) from misread
    if rhythm.parts.lacks_day:
        weekly, monthly = Text("{rhythm} on friday", rhythm=typed), Text("{rhythm} on the 1st", rhythm=typed)
        example = weekly if rhythm.parts.freq is Freq.WEEKLY else monthly
        raise malformed("when", Text("On which day? Write {example}.", example=Code(example)))
    due = first(rhythm, zone, at)
    if due is None:
        raise malformed("when", Text("That never comes. Choose a day that the calendar has."))
    return Schedule(due, bool(rhythm.parts.hours), typed, settled(rhythm, zone, due))
