"""Validating a meeting's time and link, and letting members choose among times in a poll."""

import re
from collections.abc import Sequence
from datetime import date, datetime, timedelta

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply
from bot.dates.parser import EARLY_MORNING_TIME_PATTERN
from bot.dates.predicates import is_date
from bot.dates.time_ranges import TimeRange
from bot.dates.timezones import get_timezone, local_to_utc
from bot.errors import invalid_argument_error
from bot.i18n import Code, ShortDateTime, Text
from bot.i18n.catalog import translate_text
from bot.parse.schedule import ParsedSchedule
from bot.parse.urls import format_invalid_url, is_http_url
from commands.common.context import Context
from commands.optional.meetings.commands import MAX_TIME_OPTIONS, ScheduleMeeting
from commands.polls.services.opening.meeting_polls import open_availability_poll
from storage.optional.meetings.meetings import SchedulingPoll

DEFAULT_SCHEDULING_QUESTION = Text("When should we meet?")


def validate_start_time(ctx: Context, schedule: ParsedSchedule) -> None:
    """Check that a schedule says when a meeting starts.

    Raises:
        CommandError: Its time of day is missing or ambiguous, or it recurs more than daily.
    """
    if schedule.series is not None and schedule.series.is_hourly:
        raise invalid_argument_error("when", Text("A meeting cannot repeat more than once a day."))
    if re.search(rf" {EARLY_MORNING_TIME_PATTERN}$", schedule.text):  # `tomorrow 2:30`
        candidates = (schedule.due_at + timedelta(hours=12), schedule.due_at)
        choices = (
            (
                Text("{time}", time=ShortDateTime(start)),
                str(TimeRange(start.isoformat(), schedule.duration_minutes)),
            )
            for start in candidates
        )
        raise invalid_argument_error(
            "when",
            Text("Which one do you mean?"),
            *([] if schedule.series else choices),
            offers_edit=True,
        )
    if not schedule.has_time:
        _require_unambiguous_time(ctx, schedule.due_at)
        if not is_date(f"{schedule.text} 14:00"):  # `in the morning`, `next week`
            start = ShortDateTime(schedule.due_at)
            raise invalid_argument_error(
                "when",
                Text("Do you mean {day}?", day=start),
                (Text("{time}", time=start), schedule.due_at.isoformat()),
                offers_edit=True,
            )
        example = Code(Text("{day} 14:00", day=schedule.text))
        raise invalid_argument_error(
            "when",
            Text("What time does the meeting start? Include a time, for example {example}.", example=example),
        )


def _require_unambiguous_time(ctx: Context, due_at: datetime) -> None:
    """Reject a local time that occurs twice, in the night when clocks are set back."""
    local = due_at.astimezone(get_timezone(ctx.locale.timezone)).replace(tzinfo=None)
    instants = [local_to_utc(local, ctx.locale.timezone, second_occurrence=second) for second in (False, True)]
    if instants[0] != instants[1]:
        first, second = (f"{instant:%Y-%m-%dT%H:%MZ}" for instant in instants)
        text = Text(
            "{hour} occurs twice that night because the clocks go back. Which one do you mean?",
            hour=f"{local:%H:%M}",
        )
        raise invalid_argument_error(
            "when", text, (Text("Before clocks change"), first), (Text("After clocks change"), second)
        )


def list_scheduling_poll_options(
    ctx: Context, schedules: Sequence[ParsedSchedule]
) -> Sequence[tuple[date, date | None]]:
    """List the start and any end of each distinct option of a scheduling poll, in chronological order.

    A day without a time takes that of the next option, as in `thursday or friday 14:00`. If none has a
    time, the options are whole days.

    Raises:
        CommandError: An option recurs, the last one lacks a time that others have, or there are too many.
    """
    if any(schedule.series for schedule in schedules):
        raise invalid_argument_error(
            "when",
            Text("A scheduling poll cannot include recurring times. Enter single dates and times only."),
        )
    timezone = ctx.locale.timezone
    times = dict[date, date | None]()
    minutes = None
    hour = None
    are_days = not any(schedule.has_time for schedule in schedules)
    for schedule in reversed(schedules):
        local = schedule.due_at.astimezone(get_timezone(timezone))
        if are_days:
            times[local.date()] = None
            continue
        if hour is None:
            validate_start_time(ctx, schedule)
        hour = local.time() if schedule.has_time else hour
        minutes = schedule.duration_minutes or minutes
        start = local_to_utc(datetime.combine(local.date(), hour or local.time()), timezone)
        times[start] = start + timedelta(minutes=minutes) if minutes else None
    if len(times) > MAX_TIME_OPTIONS:
        raise invalid_argument_error(
            "when", Text("A scheduling poll can offer at most {maximum} time slots.", maximum=MAX_TIME_OPTIONS)
        )
    return sorted(times.items())


def open_scheduling_poll(
    ctx: Context, command: ScheduleMeeting, times: Sequence[tuple[date, date | None]], event_address: ChannelRef | None
) -> Reply:
    """Open a poll to choose the time, and store the meeting's other details until it ends."""
    question = command.about_ or translate_text(DEFAULT_SCHEDULING_QUESTION.source, ctx.group.language)
    poll, reply = open_availability_poll(ctx, question, times)
    scheduling_poll = SchedulingPoll(
        poll_id=poll.id,
        title=command.about_,
        link=command.link,
        duration_minutes=command.duration,
        event_address=event_address,
    )
    ctx.tx.add(scheduling_poll)
    return reply


def validate_meeting_link(link: str) -> None:
    """Check that a link is a public URL. Text that does not look like a URL is accepted as a room.

    Raises:
        CommandError: The text looks like a URL, but is not a valid one.
    """
    if ("://" in link or link.casefold().startswith(("http", "www."))) and not is_http_url(link):
        raise invalid_argument_error("link", format_invalid_url())
