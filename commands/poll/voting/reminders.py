"""Reminders to vote are private. The channel is reminded when somebody presses **Remind voters**."""

from __future__ import annotations

from datetime import timedelta

from bot.blocks import Paragraph
from bot.boundary import Reply, View
from bot.feature import Call, MessageContext
from bot.refusals import Refusal
from bot.text import Plural, Text, Words
from commands.poll.commands import Nudge, Tell
from commands.poll.managing import add_entry, must_be_open, must_be_whole, must_manage, must_take_votes
from commands.poll.values import CARD, REMINDER, State
from commands.poll.views import announcement, answers
from commands.poll.views.card import notification
from commands.poll.voting import awaited
from storage import news, outbox
from storage.groups import groups, people
from storage.news import Notice
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import Session

PAUSE = timedelta(hours=24)
"""Between two reminders of the same poll, at least."""


def may_nudge(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, soon after the last reminder, and once everybody has voted."""
    tx = call.tx
    must_take_votes(poll)
    must_be_open(poll, call.at)
    must_be_whole(poll)
    must_manage(call, poll)
    if poll.reminded_at is not None and call.at - poll.reminded_at < PAUSE:
        raise Refusal(answers.reminded_before(poll.reminded_at, poll.reminded_at + PAUSE))
    if awaited.is_complete(tx, poll, call.at):
        raise Refusal(Text("Everybody has voted."))


def nudge(call: Call[Session], command: Nudge) -> Reply:
    """Posts the reminder now, in the place of an earlier one. It names nobody. Only people without a chat, who
    see no channel, are told in private."""
    poll, tx = command.poll, call.tx
    may_nudge(call, poll)
    polls.change(tx, poll.id, reminded_at=call.at)
    homes = groups.homes(tx, poll.group_id)
    for home in homes:
        outbox.come_down(tx, REMINDER, poll.key, home, call.at)
    missing = awaited.persons(tx, poll, call.at)
    news.note_all(tx, Notice(missing, poll.closes_at, urgent=True, again=poll.key), call.at)
    add_entry(call, poll, "poll.nudged", call.seat.number)
    told: list[Words] = [Text("Reminded: the channel sees this poll again.")] if homes else []
    if len(missing) > news.AT_ONCE:  # Timers find out how each of them reads.
        told.append(Text("People without a chat are reminded in their next e-mail."))
        return Reply(tuple(map(Paragraph, told)))
    boxes = [box for each in missing if (box := news.mailbox(tx, each))]
    if (by_mail := sum(box.takes_mail(call.at) for box in boxes)) or not homes:
        told.append(
            Plural(
                "{n} person is reminded in their next e-mail.",
                "{n} people are reminded in their next e-mail.",
                n=by_mail,
            )
        )
    if not homes and any(box.account is None for box in boxes):
        told.append(
            Text("People who have not answered their invitation get one reminder, a day before the end.")
        )
    return Reply(tuple(map(Paragraph, told)))


def tell(call: Call[Session], command: Tell) -> Reply:
    """A timer notes the poll for the daily messages. People who have not voted read of it on the day before it
    closes."""
    poll, tx = command.poll, call.tx
    if poll.state == State.OPEN:
        missing = awaited.persons(tx, poll, call.at)
        news.note_all(tx, Notice(missing, poll.closes_at, day_before=True), call.at)
    return Reply(())


def channel_reminder(context: MessageContext[Session]) -> View | None:
    """One line that leads to the card. None, and so deleted, when the poll is over."""
    tx, poll = context.tx, polls.find_anywhere(context.tx, context.subject)
    if poll is None or poll.state != State.OPEN:
        return None
    card = outbox.posted_card(tx, CARD, poll.key, context.address)
    reader = people.group_of(tx, poll.group_id).reader
    return View(announcement.reminder(poll, card), reader, push=notification(poll), answers=card)
