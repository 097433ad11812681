"""Reminders to vote are private. The channel is reminded when somebody presses **Remind voters**."""

from __future__ import annotations

from collections import Counter
from datetime import timedelta

from bot.blocks import Block, Paragraph, Small
from bot.errors import Refusal
from bot.framework.feature import Call, MessageContext
from bot.i18n import Plural, Text, Words, listing
from bot.models.delivery_log import DeliveryState, Reason
from bot.models.interactions import Reply, View
from commands.polls.commands import Nudge, Tell
from commands.polls.handlers.voting import pending_voters
from commands.polls.models import CARD, REMINDER
from commands.polls.permissions import add_entry, must_be_open, must_be_whole, must_manage, must_take_votes
from commands.polls.views import announcement, confirmations
from commands.polls.views.card import notification
from storage.account import delivery_log, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.polls import participation, polls
from storage.polls.polls import Poll
from storage.polls.states import State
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
        raise Refusal(confirmations.reminded_before(poll.reminded_at, poll.reminded_at + PAUSE))
    if pending_voters.is_complete(tx, poll, call.at):
        raise Refusal(Text("Everybody has voted."))


def nudge(call: Call[Session], command: Nudge) -> Reply:
    """Posts the reminder now, in the place of an earlier one. It names nobody. Only people without a chat, who
    see no channel, are told in private."""
    poll, tx = command.poll, call.tx
    may_nudge(call, poll)
    polls.get_row(tx, poll.id).reminded_at = call.at
    homes = groups.homes(tx, poll.group_id)
    for home in homes:
        outbox.come_down(tx, REMINDER, poll.key, home, call.at)
    by_email = set(people.by_mail(tx, poll.group_id)).intersection(pending_voters.persons(tx, poll, call.at))
    delivery_log.wake_all(tx, sorted(by_email), call.at, urgent=True, repeat=poll.key)
    add_entry(call, poll, "poll.nudged", call.seat.number)
    told: list[Words] = [Text("Reminded: the channel sees this poll again.")] if homes else []
    if len(by_email) > delivery_log.WAKE_BATCH_SIZE:  # Counting whom an email reaches would take too long.
        told.append(Text("People without a chat are reminded in their next e-mail."))
        return Reply(tuple(map(Paragraph, told)))
    boxes = [box for each in by_email if (box := notifications.mailbox(tx, each))]
    if (reached := sum(box.takes(call.at) for box in boxes)) or not homes:
        told.append(
            Plural(
                "{n} person is reminded in their next e-mail.",
                "{n} people are reminded in their next e-mail.",
                n=reached,
            )
        )
    if not homes and any(box.account is None for box in boxes):
        told.append(
            Text("People who have not answered their invitation get one reminder, a day before the end.")
        )
    # These are only counted, because their names would tell who has not voted.
    if unreached := sum(box.account is not None and not box.takes(call.at) for box in boxes):
        told.append(Plural("{n} person cannot be reached.", "{n} people cannot be reached.", n=unreached))
    return Reply(tuple(map(Paragraph, told)))


def plan_reminders(call: Call[Session], command: Tell) -> Reply:
    """Wake the planners of everybody who has not voted, including those who are away, so that the log has them."""
    if command.poll.state == State.OPEN:
        delivery_log.wake_all(call.tx, participation.list_missing(call.tx, command.poll.id), call.at)
    return Reply(())


def render_counts(call: Call[Session], poll: Poll) -> tuple[Block, ...]:
    """Show a coordinator what became of a poll's reminders. It names nobody, as that would tell who has not voted."""
    if not call.coordinates:
        return ()
    counts = Counter[str]()
    for state, reason, count in delivery_log.count_latest_outcomes(call.tx, poll.key):
        if state in (DeliveryState.SENT, DeliveryState.QUEUED):
            counts[state] += count
        elif reason in (Reason.DOWNTIME, Reason.OUTAGE):
            counts[Reason.OUTAGE] += count
        else:
            counts[Reason.AWAY if reason is Reason.AWAY else DeliveryState.FAILED] += count
    parts = (
        Plural("{n} reminded", "{n} reminded", n=counts[DeliveryState.SENT]),
        Plural("{n} queued", "{n} queued", n=counts[DeliveryState.QUEUED]),
        Plural("{n} away", "{n} away", n=counts[Reason.AWAY]),
        Plural("{n} cannot be reached", "{n} cannot be reached", n=counts[DeliveryState.FAILED]),
        Plural("{n} missed in an outage", "{n} missed in an outage", n=counts[Reason.OUTAGE]),
    )
    shown = [part for part in parts if part.n]
    return (Small(Text("Private reminders: {counts}.", counts=listing(*shown))),) if shown else ()


def channel_reminder(context: MessageContext[Session]) -> View | None:
    """One line that leads to the card. None, and so deleted, when the poll is over."""
    tx, poll = context.tx, polls.find_anywhere(context.tx, context.subject)
    if poll is None or poll.state != State.OPEN:
        return None
    card = outbox.posted_card(tx, CARD, poll.key, context.address)
    reader = people.group_of(tx, poll.group_id).reader
    return View(announcement.reminder(poll, card), reader, push=notification(poll), answers=card)
