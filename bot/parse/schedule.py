"""Parsing of times and recurrences: "friday 15:00", "every tuesday", "14:00-15:30", "one hour later".

Ambiguous input raises an error that offers each interpretation as a button.
"""

from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.dates import (
    DayBoundary,
    InvalidDateError,
)
from bot.dates.durations import is_duration, to_grammar_terms_per_language
from bot.dates.predicates import is_date, is_recurrence, is_time_only, replace_past_day, split_series_phrase
from bot.dates.recurrence import (
    UnknownRecurrenceError,
    find_first_occurrence,
    parse_recurrence,
)
from bot.dates.recurrence_parser import UnreadEndError
from bot.dates.recurrence_text import describe_rule
from bot.dates.rescheduling import ReschedulePhraseInterpreter
from bot.dates.rrule import MONDAY_TO_FRIDAY, Frequency, RRule
from bot.dates.series import Series
from bot.dates.series_phrase import join_series_phrase, parse_series_phrase
from bot.dates.time_ranges import TimeRange, parse_time_range
from bot.dates.timezones import get_timezone, to_local_date
from bot.errors import (
    CommandError,
    ParseError,
    invalid_argument_error,
    past_date_error,
)
from bot.framework.context import CommandContext
from bot.framework.params import DateTimeParam
from bot.frozen import frozen
from bot.i18n import Code, LazyText, ShortDateTime, ShortDay, Text, join_or
from bot.i18n.input_words import compile_localized_pattern
from bot.parse.dates import (
    ASK_IF_NEXT_YEAR_THRESHOLD,
    JUST_PASSED_DATE_LOOKBACK,
    MAX_SCHEDULE_TIME_AHEAD,
    MAX_YEARS_AHEAD,
    has_time_of_day,
    list_date_candidates,
    make_next_year_prompt,
    parse_datetime_argument,
    parse_instant,
)
from bot.parse.due_dates import replace_next_meeting
from bot.parse.matchers import split_time_list
from bot.parse.series import apply_series_phrase, get_next_occurrence, make_series
from bot.parse.values import ArgumentConversionError, validate_duration
from bot.ports.store import Transaction

_OF_MONTH: Final = r"\b{of the month}\b"

_LATER_HOURS: Final = ("12:00", "17:00", "21:00")
"""The times that are offered for "today" once the default hour has passed."""


@frozen
class ParsedSchedule:
    """When a meeting or reminder first occurs, and how it repeats."""

    due_at: datetime
    """For a series, its next occurrence, whatever the group's holiday."""
    has_time: bool
    """Whether a time of day was given."""
    text: str
    series: Series | None = None
    duration_minutes: int | None = None
    """None if no duration was given."""


def complete_reschedule_phrase[T: Transaction](
    ctx: CommandContext[T], kind: DateTimeParam, text: str, entity: object
) -> str:
    """Complete a new time such as "one hour later" from the current time of the entity that is being moved.

    Raises:
        ArgumentConversionError: The text has several meanings.
    """
    if not kind.rescheduled_attribute or not (current := getattr(entity, kind.rescheduled_attribute, None)):
        return text
    minutes = getattr(entity, "duration_minutes", None)
    move = ReschedulePhraseInterpreter(
        scheduled_at=current,
        now=ctx.now,
        timezone=ctx.locale.timezone,
        boundary=kind.boundary,
        duration_minutes=minutes,
        has_chosen_hour=bool(kind.all_day_attribute) and getattr(entity, kind.all_day_attribute) is None,
    )
    meanings = move.list_interpretations(text)
    first, *others = meanings
    if not others:
        return first
    suggestions: list[tuple[LazyText, str]] = []
    for time_range in filter(None, map(parse_time_range, meanings)):
        for start, candidate in list_date_candidates(time_range.start_phrase, ctx.locale, ctx.now, kind.boundary):
            starts = ShortDateTime(candidate.instant)
            n = time_range.duration_minutes
            label = Text("{starts}, {n} minutes", starts=starts, n=n) if n else Text("{time}", time=starts)
            suggestions.append((label, str(TimeRange(start, n))))
    raise ArgumentConversionError(Text("Which one do you mean?"), tuple(suggestions))


def parse_schedules[T: Transaction](
    ctx: CommandContext[T], kind: DateTimeParam, text: str, entity: object
) -> ParsedSchedule | tuple[ParsedSchedule, ...]:
    """Parse one or several start times, each with an optional duration or recurrence.

    A time without a day is on the day of the previous item: `thursday 14:00 or 16:00`.
    An `entity` can be moved into the past only once it has ended, and then supplies that day.

    Raises:
        ArgumentConversionError: A time or a duration is invalid or ambiguous.
    """
    current = getattr(entity, kind.rescheduled_attribute, None)
    allow_past = kind.allow_past and (current is None or getattr(entity, "ended_at", None) is not None)
    if allow_past:
        text = replace_past_day(text, to_local_date(ctx.now, ctx.locale.timezone))
    times = (kind.multiple and split_time_list(text)) or (text,)
    schedules = list[ParsedSchedule]()
    for index, phrase in enumerate(times):
        time_range = parse_time_range(phrase) or TimeRange(phrase)
        start = time_range.start_phrase
        minutes = time_range.duration_minutes
        previous = schedules[-1].due_at if schedules else current if allow_past else None
        if previous and is_time_only(start):
            start = f"{previous.astimezone(get_timezone(ctx.locale.timezone)):%Y-%m-%d} {start}"
        if minutes == 0 and not is_duration(" ".join(phrase.split()[-2:])):
            raise ArgumentConversionError(
                Text(
                    "The end time must be after the start time, for example {example}.",
                    example=Code("14:00-15:30"),
                )
            )
        if minutes is not None and kind.duration:
            validate_duration(minutes, kind.duration)
        unchanged = _find_unchanged_start(ctx, start, current)
        if unchanged or to_grammar_terms_per_language(start)[:1] == ("now",):
            schedules.append(ParsedSchedule(unchanged or ctx.now, has_time=True, text=start, duration_minutes=minutes))
            continue
        try:
            schedule = parse_schedule(
                ctx,
                start,
                ctx.group.timezone,
                getattr(entity, "series", None),
                allow_past=allow_past and len(times) == 1,
            )
            schedules.append(replace(schedule, duration_minutes=minutes))
        except CommandError as error:  # Each button keeps the duration and the other times.
            before = times[:index]
            after = times[index + 1 :]
            candidates = [
                (label, str(TimeRange(argument, minutes))) for label, argument in error.field_errors[0].suggestions
            ]
            suggestions = tuple((label, "\n".join((*before, argument, *after))) for label, argument in candidates)
            raise ArgumentConversionError(error.text, suggestions) from error
    return tuple(schedules) if kind.multiple else schedules[0]


def _find_unchanged_start[T: Transaction](
    ctx: CommandContext[T], text: str, current: datetime | None
) -> datetime | None:
    """Return the current start if the text denotes it, to the minute.

    It may be in the past, so that the duration of a running meeting can be changed.
    """
    with suppress(ValueError):
        if current and abs(parse_instant(text, ctx.locale, ctx.now, DayBoundary.START) - current) < timedelta(
            minutes=1
        ):
            return current
    return None


def parse_schedule[T: Transaction](
    ctx: CommandContext[T], text: str, timezone: str, current: Series | None = None, *, allow_past: bool = False
) -> ParsedSchedule:
    """Parse a future time or a series. A series follows the clock of `timezone`.

    If the text edits the series `current`, whatever it does not mention is kept.
    With `allow_past`, the time may have passed, and a recent date without a year is not moved to the next one.

    Raises:
        CommandError: The text is not understood, is ambiguous, or denotes a time in the past or too far ahead.
    """
    locale = ctx.locale
    now = ctx.now
    text = replace_next_meeting(ctx, text, "when")
    try:
        due = parse_datetime_argument(text, locale, now, DayBoundary.START)
    except ArgumentConversionError as error:
        if error.suggestions or isinstance(error.__cause__, InvalidDateError):
            raise invalid_argument_error("when", error.text, *error.suggestions) from error
        if is_date(text) and not is_recurrence(text):  # "viernes 5", if the 5th is not a Friday
            raise _make_unparsed_error() from error
        return _parse_recurring(ctx, text, timezone, current)
    if due <= now:
        prompt = _ask_once_or_monthly(text, timezone, now) or _ask_time_today(text, locale, now)
        if prompt or not allow_past or now - due > MAX_SCHEDULE_TIME_AHEAD:
            raise prompt or past_date_error("when", due)
    if compile_localized_pattern(_OF_MONTH).search(text) and (prompt := _ask_once_or_monthly(text, timezone, now)):
        raise prompt
    if due - now > MAX_SCHEDULE_TIME_AHEAD:
        raise invalid_argument_error(
            "when",
            Text(
                "{due} is more than {years} years away. Choose an earlier time.",
                due=due,
                years=MAX_YEARS_AHEAD,
            ),
        )
    if (
        due - now > ASK_IF_NEXT_YEAR_THRESHOLD
        and (passed := parse_instant(text, locale, now - JUST_PASSED_DATE_LOOKBACK, DayBoundary.START)) < now
    ):
        if allow_past:
            return ParsedSchedule(passed, has_time_of_day(text, locale, now, due), text)
        question, suggestions = make_next_year_prompt(passed, due)
        raise invalid_argument_error("when", question, *suggestions)
    return ParsedSchedule(due, has_time_of_day(text, locale, now, due), text)


def _ask_once_or_monthly(text: str, timezone: str, now: datetime) -> CommandError | None:
    """Return the error that asks whether "first monday of the month" repeats, or None for other text."""
    try:
        recurrence = parse_recurrence(text, timezone)
    except UnknownRecurrenceError, ParseError:
        return None
    first = (
        find_first_occurrence(recurrence, timezone, now) if recurrence.parsed_rule.freq is Frequency.MONTHLY else None
    )
    if first is None:
        return None
    once = (Text("Once, on {day}", day=ShortDay(first)), first.isoformat())
    always = (Text("Every month"), f"every {text}")
    return invalid_argument_error("when", Text("Should this happen once or every month?"), once, always)


def _ask_time_today(text: str, locale: UserLocale, now: datetime) -> CommandError | None:
    """Return the error that asks for a time after "today", or None if no later hour can be added to the text."""
    suggestions: list[tuple[LazyText, str]] = []
    for hour in _LATER_HOURS:
        with suppress(ValueError):
            due = parse_instant(f"{text} {hour}", locale, now, DayBoundary.START)
            suggestions += [(Text("{time}", time=ShortDateTime(due)), f"{text} {hour}")] if due > now else []
    return invalid_argument_error("when", Text("At what time?"), *suggestions) if suggestions else None


def _make_unparsed_error() -> CommandError:
    """Build the error for an unrecognised time. It quotes no input, because either of two texts may be the date."""
    examples = join_or(Code(Text("friday 15:00")), Code(Text("in 2 hours")), Code(Text("every tuesday")))
    return invalid_argument_error(
        "when", Text("The date or time was not recognised. Try {examples}.", examples=examples)
    )


def _list_rules_with_day(rule: RRule) -> list[RRule]:
    """List the usual ways to complete a weekly or monthly rule that names no day."""
    if rule.freq is Frequency.WEEKLY:
        return [replace(rule, weekdays=((0, day),)) for day in sorted(MONDAY_TO_FRIDAY)]
    return [replace(rule, month_days=(1,))] if rule.freq is Frequency.MONTHLY else []


def _parse_recurring[T: Transaction](
    ctx: CommandContext[T], text: str, timezone: str, current: Series | None
) -> ParsedSchedule:
    try:
        phrase = parse_series_phrase(text, timezone)
    except UnreadEndError as error:
        raise invalid_argument_error("when", error.text) from error
    except UnknownRecurrenceError as error:
        raise _make_unparsed_error() from error
    except ParseError as error:
        raise invalid_argument_error("when", error.text, *error.suggestions) from error
    rule = phrase.recurrence.parsed_rule
    if current is not None:
        series = apply_series_phrase(ctx, current, phrase, timezone, field="when")
    elif phrase.starts or not rule.takes_day_from_first_occurrence:
        series = make_series(ctx, phrase, timezone, field="when")
    else:
        rule_text, _, _ = split_series_phrase(text)
        weekly = Text("{recurrence} on friday", recurrence=rule_text)
        monthly = Text("{recurrence} on the 1st", recurrence=rule_text)
        example = Code(weekly if rule.freq is Frequency.WEEKLY else monthly)
        question = Text("Please specify the day, for example {example}.", example=example)
        days = (
            (
                Text("{recurrence}", recurrence=describe_rule(each)),
                join_series_phrase(each.serialize(), "", phrase.until),
            )
            for each in _list_rules_with_day(rule)
        )
        raise invalid_argument_error("when", question, *days, offers_edit=True)
    due_at = get_next_occurrence(series, ctx.now, timezone, holidays=(), field="when")
    return ParsedSchedule(due_at, has_time=bool(series.recurrence.parsed_rule.hours), text=text, series=series)
