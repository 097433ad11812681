"""Validating a meeting's time and link, and letting members choose among times in a poll."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Final

from bot.dates.parser import NIGHT
from bot.dates.predicates import is_date
from bot.dates.rrule import Freq
from bot.dates.time_ranges import TimeRange
from bot.dates.timezones import get_timezone, local_to_utc
from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Code, ShortDateTime, Text
from bot.i18n.catalog import translate
from bot.models.interactions import Reply
from bot.parse.schedule import Schedule
from bot.parse.urls import invalid_url_text, is_public_url
from commands.governance.meetings.commands import ScheduleMeeting
from commands.polls.api import opening
from storage.meetings.meetings import TimeSearch
from storage.session import UnitOfWork

MOST: Final = 25
"""The number of times that a scheduling poll can offer."""
ASKED = Text("When do we meet?")


def must_have_hour(ctx: CommandContext[UnitOfWork], schedule: Schedule) -> None:
    """Check that a schedule has an unambiguous time of day, and recurs at most daily."""
    if schedule.rhythm is not None and schedule.rhythm.parts.freq is Freq.HOURLY:
        raise invalid_argument("when", Text("A meeting comes once a day at most."))
    if re.search(rf" {NIGHT}$", schedule.typed):  # `tomorrow 2:30`
        candidates = (schedule.due + timedelta(hours=12), schedule.due)
        choices = (
            (Text("{at}", at=ShortDateTime(start)), str(TimeRange(start.isoformat(), schedule.minutes)))
            for start in candidates
        )
        raise invalid_argument(
            "when", Text("Which one do you mean?"), *([] if schedule.rhythm else choices), edits=True
        )
    if not schedule.exact:
        _must_be_one_moment(ctx, schedule.due)
        if not is_date(f"{schedule.typed} 14:00"):  # `in the morning`, `next week`
            start = ShortDateTime(schedule.due)
            raise invalid_argument(
                "when",
                Text("Do you mean {day}?", day=start),
                (Text("{at}", at=start), schedule.due.isoformat()),
                edits=True,
            )
        example = Code(Text("{day} 14:00", day=schedule.typed))
        raise invalid_argument(
            "when", Text("At what time does it begin? Such as {example}.", example=example)
        )


def _must_be_one_moment(ctx: CommandContext[UnitOfWork], due: datetime) -> None:
    """Reject a local time that occurs twice, in the night when clocks are set back."""
    local = due.astimezone(get_timezone(ctx.locale.zone)).replace(tzinfo=None)
    instants = [local_to_utc(local, ctx.locale.zone, second=second) for second in (False, True)]
    if instants[0] != instants[1]:
        first, second = (f"{instant:%Y-%m-%dT%H:%MZ}" for instant in instants)
        text = Text("Clocks show {hour} twice that night. Which one do you mean?", hour=f"{local:%H:%M}")
        raise invalid_argument("when", text, (Text("The first"), first), (Text("The second"), second))


def times_to_choose(ctx: CommandContext[UnitOfWork], typed: Sequence[Schedule]) -> Sequence[date]:
    """List the distinct options of a scheduling poll in chronological order.

    A day without a time takes that of the next option, as in `thursday or friday 14:00`. If none has a
    time, the options are whole days.

    Raises:
        CommandError: An option recurs, the last one lacks a time that others have, or there are too many.
    """
    if any(schedule.rhythm for schedule in typed):
        raise invalid_argument("when", Text("To choose from several times, leave out those that come again."))
    timezone, times, hour = ctx.locale.zone, set[date](), None
    are_days = not any(schedule.exact for schedule in typed)
    for schedule in reversed(typed):
        local = schedule.due.astimezone(get_timezone(timezone))
        if are_days:
            times.add(local.date())
            continue
        if hour is None:
            must_have_hour(ctx, schedule)
        hour = local.time() if schedule.exact else hour
        times.add(local_to_utc(datetime.combine(local.date(), hour or local.time()), timezone))
    if len(times) > MOST:
        raise invalid_argument("when", Text("People can choose from {most} times at most.", most=MOST))
    return sorted(times)


def ask_members(ctx: CommandContext[UnitOfWork], command: ScheduleMeeting, times: Sequence[date]) -> Reply:
    """Open a poll to choose the time, and store the meeting's other details until it ends."""
    question = command.about_ or translate(ASKED.source, ctx.group.language)
    poll_key, reply = opening.find_time(ctx, question, times)
    scheduling_poll = TimeSearch(
        poll=poll_key,
        group_id=ctx.group.id,
        about=command.about_,
        link=command.link,
        lasts=command.lasts,
    )
    ctx.tx.add(scheduling_poll)
    return reply


def title_of(question: str) -> str:
    """Return a poll's text as a meeting title ("Budget call"), or "" for a question ("When do we meet?")."""
    return "" if question.rstrip().endswith(("?", "？", "؟")) else question


def check_link(link: str) -> None:
    """Check that a link is a public URL. Text that does not look like a URL is accepted as a room."""
    if ("://" in link or link.casefold().startswith(("http", "www."))) and not is_public_url(link):
        raise invalid_argument("link", invalid_url_text())
