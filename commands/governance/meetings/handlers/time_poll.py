"""When a meeting is to be: one time, or several from which members choose by a poll."""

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
"""Times to choose from."""
ASKED = Text("When do we meet?")


def must_have_hour(ctx: CommandContext[UnitOfWork], schedule: Schedule) -> None:
    """A meeting begins at an hour, and once a day at most. Raises CommandError."""
    if schedule.rhythm is not None and schedule.rhythm.parts.freq is Freq.HOURLY:
        raise invalid_argument("when", Text("A meeting comes once a day at most."))
    if re.search(rf" {NIGHT}$", schedule.typed):  # `tomorrow 2:30`
        hours = (schedule.due + timedelta(hours=12), schedule.due)
        answers = (
            (Text("{at}", at=ShortDateTime(at)), str(TimeRange(at.isoformat(), schedule.minutes)))
            for at in hours
        )
        raise invalid_argument(
            "when", Text("Which one do you mean?"), *([] if schedule.rhythm else answers), edits=True
        )
    if not schedule.exact:
        _must_be_one_moment(ctx, schedule.due)
        if not is_date(f"{schedule.typed} 14:00"):  # `in the morning`, `next week`
            at = ShortDateTime(schedule.due)
            raise invalid_argument(
                "when",
                Text("Do you mean {day}?", day=at),
                (Text("{at}", at=at), schedule.due.isoformat()),
                edits=True,
            )
        example = Code(Text("{day} 14:00", day=schedule.typed))
        raise invalid_argument(
            "when", Text("At what time does it begin? Such as {example}.", example=example)
        )


def _must_be_one_moment(ctx: CommandContext[UnitOfWork], due: datetime) -> None:
    """Raises CommandError for an hour that comes twice, in the night when clocks are set back."""
    wall = due.astimezone(get_timezone(ctx.locale.zone)).replace(tzinfo=None)
    both = [local_to_utc(wall, ctx.locale.zone, second=second) for second in (False, True)]
    if both[0] != both[1]:
        first, second = (f"{at:%Y-%m-%dT%H:%MZ}" for at in both)
        text = Text("Clocks show {hour} twice that night. Which one do you mean?", hour=f"{wall:%H:%M}")
        raise invalid_argument("when", text, (Text("The first"), first), (Text("The second"), second))


def times_to_choose(ctx: CommandContext[UnitOfWork], typed: Sequence[Schedule]) -> Sequence[date]:
    """Each once, in their order. A day without an hour has that of the next one: `thursday or friday 14:00`.
    Where none has an hour, they are whole days. Raises
    CommandError."""
    if any(each.rhythm for each in typed):
        raise invalid_argument("when", Text("To choose from several times, leave out those that come again."))
    zone, times, hour = ctx.locale.zone, set[date](), None
    are_days = not any(each.exact for each in typed)
    for schedule in reversed(typed):
        wall = schedule.due.astimezone(get_timezone(zone))
        if are_days:
            times.add(wall.date())
            continue
        if hour is None:
            must_have_hour(ctx, schedule)
        hour = wall.time() if schedule.exact else hour
        times.add(local_to_utc(datetime.combine(wall.date(), hour or wall.time()), zone))
    if len(times) > MOST:
        raise invalid_argument("when", Text("People can choose from {most} times at most.", most=MOST))
    return sorted(times)


def ask_members(ctx: CommandContext[UnitOfWork], command: ScheduleMeeting, times: Sequence[date]) -> Reply:
    """Posts the poll that finds the time. What the meeting is about waits for its end."""
    question = command.about_ or translate(ASKED.source, ctx.group.language)
    poll_key, reply = opening.find_time(ctx, question, times)
    search = TimeSearch(
        poll=poll_key,
        group_id=ctx.group.id,
        about=command.about_,
        link=command.link,
        lasts=command.lasts,
    )
    ctx.tx.add(search)
    return reply


def title_of(question: str) -> str:
    """What a meeting is about whose time was found by `/poll`: "Budget call", but not "When do we meet?"."""
    return "" if question.rstrip().endswith(("?", "？", "؟")) else question


def check_link(link: str) -> None:
    """Raises CommandError for a link that leads nowhere. Other words are a room."""
    if ("://" in link or link.casefold().startswith(("http", "www."))) and not is_public_url(link):
        raise invalid_argument("link", invalid_url_text())
