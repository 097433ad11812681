"""The channel is reminded of a poll by a reply to its card, which is deleted when the poll closes."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.addresses import AccountRef, ChannelRef
from bot.boundary import Reply, View
from bot.feature import Call, MessageContext
from bot.people import ReminderPolicy
from bot.refusals import Refusal
from bot.text import Text
from bot.text.writer import on_clock
from commands.poll.asking.opening import reminder_of
from commands.poll.commands import Nudge, Remind, Tell
from commands.poll.details import needed, open_polls, roll_of, rules_of, voted
from commands.poll.managing import add_entry, must_be_open, must_be_whole, must_manage, must_take_votes
from commands.poll.rules.terms import roll_total
from commands.poll.values import CARD, REMINDER, State, Visibility
from commands.poll.views import answers
from commands.poll.views import reminder as views
from commands.poll.voting import awaited
from storage import news, outbox
from storage.groups import groups, links, people
from storage.news import Notice
from storage.polls import objections, polls
from storage.polls.polls import Poll
from storage.session import Session

PAUSE = timedelta(hours=24)
"""Between two reminders of the same poll, at least."""
NAMED = 10
"""People in one reminder."""


def may_nudge(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, soon after the last reminder, and once everybody has voted."""
    tx = call.tx
    must_take_votes(poll)
    must_be_open(poll, call.at)
    must_be_whole(poll)
    must_manage(call, poll)
    if poll.reminded_at is not None and _was_just_reminded(poll, call.at):
        raise Refusal(answers.reminded_before(poll.reminded_at, poll.reminded_at + PAUSE))
    if awaited.is_complete(tx, poll, call.at):
        raise Refusal(Text("Everybody has voted."))


def nudge(call: Call[Session], command: Nudge) -> Reply:
    """Posts the reminder now. It names nobody, and sends no private messages."""
    may_nudge(call, command.poll)
    _post(call, [command.poll])
    add_entry(call, command.poll, "poll.nudged", call.seat.number)
    return Reply.of(Text("Reminded: the channel sees this poll again."))


def _was_just_reminded(poll: Poll, at: datetime) -> bool:
    return poll.reminded_at is not None and at - poll.reminded_at < PAUSE


def remind(call: Call[Session], command: Remind) -> Reply:
    """A timer reminds the channel one day before the close, if votes are missing. All polls of the group that close on
    that day share one reminder."""
    poll, tx, at = command.poll, call.tx, call.at

    def needs_reminder(each: Poll) -> bool:
        return each.closes_at > at and not _was_just_reminded(each, at) and _lacks_votes(tx, each)

    policy = groups.profile(tx, poll.group_id).reminders
    if poll.state == State.OPEN and policy is not ReminderPolicy.NEVER and needs_reminder(poll):
        reader = people.group_of(tx, poll.group_id).reader
        day = on_clock(poll.closes_at, reader)[0].date()
        that_day = [
            each
            for each in open_polls(tx, poll.group_id)
            if on_clock(each.closes_at, reader)[0].date() == day
        ]
        _post(call, list(filter(needs_reminder, that_day)))
    return Reply(())


def tell(call: Call[Session], command: Tell) -> Reply:
    """A timer notes the poll for the daily messages. People who have not voted read of it on the day before it
    closes."""
    poll, tx = command.poll, call.tx
    if poll.state == State.OPEN:
        missing = awaited.persons(tx, poll, call.at)
        news.note_all(tx, Notice(missing, poll.closes_at, day_before=True), call.at)
    return Reply(())


def _lacks_votes(tx: Session, poll: Poll) -> bool:
    """Whether the quorum is missing, or fewer than half have voted. Where no reply counts as agreement, people are
    always told."""
    if rules_of(poll).assents:
        return True
    cast, raised = voted(tx, poll), objections.against(tx, poll.id)
    return cast < needed(tx, poll, raised) or 2 * cast < roll_total(roll_of(poll)).seats


def _post(call: Call[Session], reminded: Sequence[Poll]) -> None:
    tx = call.tx
    for poll in reminded:
        if poll.reminded_at is not None:  # The one before goes.
            outbox.refresh_cards(tx, REMINDER, reminder_of(poll))
        polls.change(tx, poll.id, reminded_at=call.at)
    subject = reminder_of(reminded[0].model_copy(update={"reminded_at": call.at}))
    for home in groups.homes(tx, reminded[0].group_id):
        outbox.post_card(tx, REMINDER, subject, home, call.at)


def channel_reminder(context: MessageContext[Session]) -> View | None:
    """None, and so deleted, when its polls are over or have a newer reminder."""
    tx, group_id = context.tx, int(context.subject.partition("/")[0])
    closing = [
        poll
        for poll in open_polls(tx, group_id)
        if poll.reminded_at is not None and reminder_of(poll) == context.subject
    ]
    if not closing:
        return None
    reader = people.group_of(tx, group_id).reader
    closing.sort(key=lambda poll: poll.closes_at)
    first = closing[0]
    if len(closing) > 1:
        return View(views.several(closing), reader, push=views.notification_of_several(closing))
    seats = roll_total(roll_of(first)).seats
    assents = rules_of(first).assents
    return View(
        views.reminder(first, voted(tx, first), seats, _not_yet(context, first), assents=assents),
        reader,
        push=views.notification(first),
        answers=outbox.posted_card(tx, CARD, first.key, context.address),
    )


def _not_yet(context: MessageContext[Session], poll: Poll) -> list[AccountRef]:
    """People who have not voted, to be named in this channel: only where the group chose that, only a few, and never
    for a secret ballot."""
    tx, home = context.tx, ChannelRef.parse(context.address)
    if (
        poll.visibility == Visibility.SECRET
        or groups.profile(tx, poll.group_id).reminders is not ReminderPolicy.NAMES
        or any(
            each.nameless for each in objections.of_poll(tx, poll.id)
        )  # Who is missing could be that person.
    ):
        return []
    missing = awaited.persons(tx, poll, context.at)
    if len(missing) > NAMED:
        return []
    accounts = [account for person_id in missing for account in links.accounts(tx, person_id)]
    return [account for account in accounts if account.platform == home.platform]
