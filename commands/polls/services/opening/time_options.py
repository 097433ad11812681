"""Parsing the times that an availability poll offers, and those that its voters type."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime, timedelta

from bot.contracts.arguments import join_list
from bot.dates import AmbiguousDateError, DateParseError, DayBoundary, parse_datetime
from bot.dates.time_ranges import TimeRange, parse_time_range
from bot.dates.timezones import get_timezone, local_to_utc, to_local_date
from bot.domain.polls.choices import format_rated_option
from bot.domain.polls.methods import YES, VotingMethod
from bot.errors import FieldError
from bot.i18n import Code, Text
from bot.parse.date_ranges import parse_date_range
from bot.parse.lists import parse_list
from commands.common.context import Context
from commands.polls.domain.scores import is_rating
from commands.polls.domain.time_slots import (
    find_time_slot_end,
    format_time_slot_option,
    is_all_day_slot,
    is_time_slot,
    parse_time_slot_option,
)

_ALL_DAY_THRESHOLD = timedelta(hours=22)
MAX_DAY_SPAN = timedelta(days=90)
"""A longer span is probably reversed: "7 july to 5 july" would end in the following year."""


class _InvalidSpanError(ValueError):
    """An option ends before it starts, or lasts too long."""


def parse_time_options(
    ctx: Context, options: Sequence[str], opens_at: datetime, errors: list[FieldError]
) -> tuple[str, ...]:
    """Parse the options of an availability poll, in the proposer's time zone, into sorted time slots.

    An option that is unclear or not after `opens_at` adds to `errors`, and the result is then empty.
    """
    slots: set[str] = set()
    for raw in parse_list(join_list(options)):  # Times are sorted, so they lose their letters.
        try:
            slot = _parse_time_option(ctx, raw, ctx.now)
        except AmbiguousDateError as error:
            one, other, *_ = (Code(spelling) for spelling, _ in error.candidates)
            text = Text("“{input}” could mean {one} or {other}. Which do you mean?", input=raw, one=one, other=other)
        except DateParseError:
            example = Code(Text('options:"3 march 14:00 | 4 march 09:00"'))
            text = Text(
                "“{input}” is not a valid time. Enter a date and time, for example {example}",
                input=raw,
                example=example,
            )
        except _InvalidSpanError:
            text = Text(
                "“{input}” must end after it starts. An option can last up to 24 hours, or up to {maximum}"
                " days if you leave out the times.",
                input=raw,
                maximum=MAX_DAY_SPAN.days,
            )
        else:
            slots.add(slot)
            if parse_time_slot_option(slot) > opens_at:
                continue
            text = Text(
                "{time} is before the poll opens. Choose a later time.",
                time=parse_time_slot_option(slot),
            )
            if is_all_day_slot(slot):
                text = Text("“{input}” leaves no time for voting. Choose a later date.", input=raw)
        errors.append(FieldError("options", text))
        return ()
    return tuple(sorted(slots))


def replace_times_with_option_numbers(ctx: Context, options: Sequence[str], raw: str) -> str:
    """Replace the dates in an availability vote, such as `thu 3 dec 14:00, friday maybe`, with option numbers.

    A day stands for all of its options. If any entry is not a date of the poll, the text is returned unchanged.
    """
    choices: list[str] = []
    for entry in parse_list(raw):
        date, _, rating = entry.rpartition(" ")
        has_rating = is_rating(VotingMethod.AVAILABILITY, rating)
        date_text = date if has_rating else entry
        numbers = [] if entry.isdecimal() else match_time_options(ctx, options, date_text)
        if not numbers:
            return raw
        choices += [format_rated_option(number - 1, rating if has_rating else YES) for number in numbers]
    return join_list(choices)


def _parse_bounds(ctx: Context, raw: str, now: datetime) -> tuple[datetime, datetime]:
    """Return the first and last instant that a text denotes.

    Raises:
        AmbiguousDateError: The text has several meanings.
        DateParseError: The text is not a date.
    """
    timezone = ctx.locale.timezone
    language = ctx.locale.language
    first, last = (
        parse_datetime(raw, now=now, timezone=timezone, language=language, boundary=purpose).instant
        for purpose in (DayBoundary.FIRST_DAY, DayBoundary.END)
    )
    return min(first, last), max(first, last)


def _parse_day_or_time(ctx: Context, raw: str, now: datetime) -> str:
    """Parse a text into a time slot without an end. A date is a whole day. Raises as `_parse_bounds`."""
    first, last = _parse_bounds(ctx, raw, now)
    return format_time_slot_option(
        to_local_date(last, ctx.locale.timezone) if last - first > _ALL_DAY_THRESHOLD else last
    )


def _parse_time_option(ctx: Context, raw: str, now: datetime) -> str:
    """Parse a day, a time or a span of either into a time slot. Raises as `_parse_bounds`, or `_InvalidSpanError`."""
    if is_time_slot(raw):
        return _join_span(*raw.split("/")) if "/" in raw else raw
    times = parse_time_range(raw)
    days = parse_date_range(raw)
    # `5-7 july` could also be read as hours, and `friday 10-12` as days.
    if days and all(days):
        with suppress(DateParseError):
            first = _parse_day_or_time(ctx, days[0], now)
            last = _parse_day_or_time(ctx, days[1], max(now, parse_time_slot_option(first) - timedelta(days=1)))
            if is_all_day_slot(first + last) or times is None or times.duration_minutes is None:
                return _join_span(first, last)
    if times is None or times.duration_minutes is None:
        return _parse_day_or_time(ctx, raw, now)
    first = _parse_day_or_time(ctx, times.start_phrase, now)
    end = parse_time_slot_option(first) + timedelta(minutes=times.duration_minutes)
    return _join_span(first, format_time_slot_option(end))


def _join_span(first: str, last: str) -> str:
    """Join two days or two times, in stored form, into one time slot, or raise `_InvalidSpanError`."""
    limit = MAX_DAY_SPAN if is_all_day_slot(first) else timedelta(days=1)
    length = parse_time_slot_option(last) - parse_time_slot_option(first)
    if is_all_day_slot(first) != is_all_day_slot(last) or not timedelta() < length <= limit:
        raise _InvalidSpanError
    return f"{first}/{last}"


def format_time_option_input(slot: str, timezone: str) -> str:
    """Format a stored time slot as someone in a time zone would type it."""
    if is_all_day_slot(slot):
        return slot.replace("/", " to ")
    start = parse_time_slot_option(slot)
    end = find_time_slot_end(slot)
    minutes = (end - start) // timedelta(minutes=1) if end else None
    return str(TimeRange(f"{start.astimezone(get_timezone(timezone)):%Y-%m-%d %H:%M}", minutes))


def match_time_options(ctx: Context, options: Sequence[str], raw: str) -> list[int]:
    """List the numbers of the options at a time or on a day. `monday` is the first Monday that the poll offers."""
    before = parse_time_slot_option(options[0]) - timedelta(days=1)
    if is_all_day_slot(options[0]):
        before = local_to_utc(before.replace(tzinfo=None), ctx.locale.timezone)
    try:
        wanted = _parse_time_option(ctx, raw, before)
        if find_time_slot_end(wanted):
            return [number for number, slot in enumerate(options, 1) if slot == wanted]
        since, until = _parse_bounds(ctx, raw, before)
    except AmbiguousDateError, DateParseError, _InvalidSpanError:
        return []
    return [
        number
        for number, slot in enumerate(options, 1)
        if slot.partition("/")[0] == wanted
        or (not is_all_day_slot(slot) and since <= parse_time_slot_option(slot) <= until)
    ]
