"""Polls that come again: "every monday". When one opens, the next one is planned. So it can be seen, edited and
cancelled like any other."""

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
    """How often a poll comes, and when for the first time."""

    rhythm: Recurrence
    zone: str
    anchor: datetime

    def of_first(self, poll_id: int) -> PollRepeat:
        return PollRepeat(
            poll_id=poll_id, series=poll_id, rhythm=self.rhythm.rule, zone=self.zone, anchor=self.anchor
        )


def begin(ctx: CommandContext[UnitOfWork], command: Open, rhythm: Recurrence) -> tuple[Open, Series]:
    """The command with the times of the first poll. Each closes before the next one opens. Only a proposal can
    stay open longer. Raises CommandError."""
    if rhythm.parts.freq is Freq.HOURLY:
        raise invalid_argument(
            "every", Text("A poll can come once a day at most. Try {line}.", line=Code(Text("every monday")))
        )
    if command.method is VotingMethod.AVAILABILITY:
        raise invalid_argument("every", Text("These answers are dates, so the poll cannot come again."))
    zone = ctx.group.zone
    opens = find_first_occurrence(rhythm, zone, command.opens or ctx.now)
    if opens is None:
        raise invalid_argument("every", Text("That never comes. Choose a day that the calendar has."))
    rhythm = anchor_recurrence(rhythm, zone, opens)
    again = find_next_occurrence(rhythm, zone, opens, opens)
    closes = command.closes
    if closes is not None and closes <= opens:  # `closes:"in 2 days"`
        closes = opens + (closes - ctx.now)
    if again is not None and (closes is None or is_check_in(command)) and again < (closes or opens + WEEK):
        closes = again
    return replace(command, opens=opens, closes=closes), Series(rhythm, zone, opens)


def resumed(tx: UnitOfWork, like: PollBase | None) -> Recurrence | None:
    """How often a check-in came that has stopped. Who asks it again starts it again."""
    if like is None or not like.is_check_in or poll_series.next_planned(tx, like.id):
        return None
    repeat = poll_series.of_poll(tx, like.id)
    return Recurrence(repeat.rhythm) if repeat else None


def next_times(repeat: PollRepeat, poll: PollBase, at: datetime) -> tuple[datetime, datetime] | None:
    """When the poll after this one opens and closes. None: it does not come again. It keeps its hours where clocks
    change."""
    again = find_next_occurrence(
        Recurrence(repeat.rhythm), repeat.zone, max(poll.opens_at, at), repeat.anchor
    )
    if again is None:
        return None
    clock = get_timezone(repeat.zone)
    wall = [
        moment.astimezone(clock).replace(tzinfo=None) for moment in (poll.opens_at, poll.closes_at, again)
    ]
    closes = max(local_to_utc(wall[2] + (wall[1] - wall[0]), repeat.zone), again + timedelta(minutes=1))
    then = (
        find_next_occurrence(Recurrence(repeat.rhythm), repeat.zone, again, repeat.anchor)
        if poll.is_check_in
        else None
    )
    return again, min(closes, then or closes)


def still_comes(tx: UnitOfWork, poll: PollBase, *, was_edited: bool) -> tuple[Block, ...]:
    """To somebody who edited or cancelled one round: the next one is a poll of its own, and comes as it was."""
    again = poll_series.next_planned(tx, poll.id) if poll.state == PollStatus.OPEN else None
    if again is None:
        return ()
    if was_edited:
        edit = make_button(
            Text("Edit next round"), "poll amend", again.group_id, poll=again.key, window="yes"
        )
        return Paragraph(Text("The next round stays as it was.")), ButtonRow((edit,))
    comes = Text("This question comes again {opens}.", opens=RelativeTime(again.opens_at))
    return Paragraph(comes), ButtonRow((stop_button(again.group_id, again.key),))


def stop_button(group_id: int, planned: str) -> Button:
    """Cancels the round that is planned, and so all after it."""
    return make_button(Text("Stop repeating"), "poll withdraw", group_id, poll=planned, sure="yes")
