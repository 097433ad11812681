"""Recurring polls, such as "every monday".

When one round opens, the next is scheduled, so it can be shown, edited and cancelled like any other poll.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from bot.blocks import Block, Button, ButtonRow, Paragraph, make_button
from bot.dates.recurrence import Recurrence, anchor_recurrence, find_first_occurrence, find_next_occurrence
from bot.dates.rrule import Freq
from bot.dates.timezones import get_timezone, local_to_utc
from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import Code, RelativeTime, Text
from commands.polls.commands import Open
from commands.polls.handlers.opening.validation import WEEK, is_check_in
from commands.polls.rules.methods import VotingMethod
from storage.polls import poll_series
from storage.polls.poll_series import PollRepeat
from storage.polls.polls import PollBase
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


@frozen
class Series:
    """The recurrence rule of a new series of polls, and its first occurrence."""

    rhythm: Recurrence
    zone: str
    anchor: datetime

    def of_first(self, poll_id: int) -> PollRepeat:
        """Build the recurrence row for the first poll of the series."""
        return PollRepeat(
            poll_id=poll_id, series=poll_id, rhythm=self.rhythm.rule, zone=self.zone, anchor=self.anchor
        )


def begin(ctx: CommandContext[UnitOfWork], command: Open, rhythm: Recurrence) -> tuple[Open, Series]:
    """Return the command with the times of the first round, and the series.

    Each round closes by the time that the next opens. Only a proposal with an explicit deadline can stay
    open longer.

    Raises:
        CommandError: The recurrence is hourly or never occurs, or the poll is an availability poll.
    """
    if rhythm.parts.freq is Freq.HOURLY:
        raise invalid_argument(
            "every", Text("A poll can come once a day at most. Try {line}.", line=Code(Text("every monday")))
        )
    if command.method is VotingMethod.AVAILABILITY:
        raise invalid_argument("every", Text("These answers are dates, so the poll cannot come again."))
    timezone = ctx.group.zone
    opens_at = find_first_occurrence(rhythm, timezone, command.opens or ctx.now)
    if opens_at is None:
        raise invalid_argument("every", Text("That never comes. Choose a day that the calendar has."))
    rhythm = anchor_recurrence(rhythm, timezone, opens_at)
    next_opens_at = find_next_occurrence(rhythm, timezone, opens_at, opens_at)
    closes_at = command.closes
    if closes_at is not None and closes_at <= opens_at:  # `closes:"in 2 days"`
        closes_at = opens_at + (closes_at - ctx.now)
    if (
        next_opens_at is not None
        and (closes_at is None or is_check_in(command))
        and next_opens_at < (closes_at or opens_at + WEEK)
    ):
        closes_at = next_opens_at
    return replace(command, opens=opens_at, closes=closes_at), Series(rhythm, timezone, opens_at)


def resumed(tx: UnitOfWork, like: PollBase | None) -> Recurrence | None:
    """Return the recurrence of a check-in that has stopped, so that repeating the poll restarts the series."""
    if like is None or not like.is_check_in or poll_series.next_planned(tx, like.id):
        return None
    recurrence = poll_series.of_poll(tx, like.id)
    return Recurrence(recurrence.rhythm) if recurrence else None


def next_times(repeat: PollRepeat, poll: PollBase, at: datetime) -> tuple[datetime, datetime] | None:
    """Return when the next round opens and closes, or None if the series has ended.

    The local times stay the same across daylight saving changes.
    """
    opens_at = find_next_occurrence(
        Recurrence(repeat.rhythm), repeat.zone, max(poll.opens_at, at), repeat.anchor
    )
    if opens_at is None:
        return None
    timezone = get_timezone(repeat.zone)
    local_times = [
        instant.astimezone(timezone).replace(tzinfo=None)
        for instant in (poll.opens_at, poll.closes_at, opens_at)
    ]
    closes_at = max(
        local_to_utc(local_times[2] + (local_times[1] - local_times[0]), repeat.zone),
        opens_at + timedelta(minutes=1),
    )
    following_opens_at = (
        find_next_occurrence(Recurrence(repeat.rhythm), repeat.zone, opens_at, repeat.anchor)
        if poll.is_check_in
        else None
    )
    return opens_at, min(closes_at, following_opens_at or closes_at)


def still_comes(tx: UnitOfWork, poll: PollBase, *, was_edited: bool) -> tuple[Block, ...]:
    """Render the notice that editing or cancelling one round leaves the next round unchanged."""
    next_poll = poll_series.next_planned(tx, poll.id) if poll.state == PollStatus.OPEN else None
    if next_poll is None:
        return ()
    if was_edited:
        edit = make_button(
            Text("Edit next round"), "poll amend", next_poll.group_id, poll=next_poll.key, window="yes"
        )
        return Paragraph(Text("The next round stays as it was.")), ButtonRow((edit,))
    text = Text("This question comes again {opens}.", opens=RelativeTime(next_poll.opens_at))
    return Paragraph(text), ButtonRow((stop_button(next_poll.group_id, next_poll.key),))


def stop_button(group_id: int, planned: str) -> Button:
    """Build the button that cancels the scheduled round, and so ends the series."""
    return make_button(Text("Stop repeating"), "poll withdraw", group_id, poll=planned, sure="yes")
