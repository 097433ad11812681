"""The messages that polls post. Each is written when it is sent, and says what is true then."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.blocks import Tone
from bot.framework.context import MessageContext
from bot.i18n.input_words import reading_in
from bot.models.interactions import MessageContent
from bot.models.members import Group
from commands.polls.commands import LATE_CARD_JOB
from commands.polls.handlers.closing.announcing import thread_of_card
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.details import build_details
from commands.polls.handlers.opening import late_cards, mentions
from commands.polls.models import CARD, PollDetails
from commands.polls.public_comment import consultations
from commands.polls.views import announcement, card, draws
from commands.polls.views import consultation as everybody_views
from commands.polls.views.announcement import Announced
from storage.engine import outbox
from storage.members import people
from storage.polls import pending_outcomes, poll_series, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def poll_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """The poll as it stands now."""
    poll = polls.find_in_any_group(context.tx, context.subject)
    if poll is None:
        return None
    group = people.get_group(context.tx, poll.group_id)
    with reading_in(group.reader.language):  # An answer that is called like a button stands beside it.
        return _card(context, poll, group)


def _card(context: MessageContext[UnitOfWork], poll: Poll, group: Group) -> MessageContent | None:
    details = build_details(context.tx, poll, group)
    if details.is_undone or (
        poll.is_check_in and details.is_over and poll_series.successor(context.tx, poll.id)
    ):
        return None  # The card goes.
    if ChannelRef.parse(context.address).is_mailing_list:
        parts = polls.list_items(context.tx, poll.id) if poll.parts else ()
        return MessageContent(card.on_list(details, parts), group.reader, push=card.subject_on_list(poll))
    thread = _thread(context, poll)
    if poll.asks_everybody:
        page = consultations.page(context.registry.web, poll, group)
        shown = everybody_views.card(details, page)
        push = everybody_views.notification(poll)
        return MessageContent(shown, group.reader, push=push, thread=thread, standing=_standing(details))
    is_late = late_cards.is_late(poll, context.now)
    return MessageContent(
        card.card(details),
        group.reader,
        push=card.notification(poll),
        thread=thread,
        standing=_standing(details),
        rings=mentions.roles(context.tx, poll, context.address),
        once_posted=LATE_CARD_JOB if is_late else "",
    )


def _standing(details: PollDetails) -> Tone | None:
    """Calls and letters are open, and then over: they do not pass. A poll is open until its outcome is declared."""
    poll, outcome = details.poll, details.outcome
    if poll.is_check_in:
        return None
    if outcome is None:
        return Tone.OPEN
    if poll.asks_everybody:
        return Tone.OVER
    return Tone.OPEN if outcome.tone is Tone.CARE else outcome.tone


def _thread(context: MessageContext[UnitOfWork], poll: Poll) -> str:
    """A question stands where it was asked. A check-in begins no post in a forum: the next round would delete it, with
    all that was said there."""
    asked_in = ChannelRef.parse(poll.asked_in) if poll.asked_in else None
    if asked_in is not None and str(asked_in.home) == context.address:
        return asked_in.thread
    return context.tx.post_of_page(context.address) if poll.is_check_in else ""


def result_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """What became of one or more polls, as a reply to the card of the first. Where somebody declares the outcome,
    nothing is said before."""
    told = polls.told_in(context.tx, context.subject)
    return _announce(context, [poll for poll in told if pending_outcomes.of(context.tx, poll.id) is None])


def _announce(context: MessageContext[UnitOfWork], told: list[Poll]) -> MessageContent | None:
    if not told:
        return None
    tx, address = context.tx, context.address
    is_list = ChannelRef.parse(address).is_mailing_list
    announced = [
        Announced(poll, get_outcome(tx, poll), outbox.find_posted_card(tx, CARD, poll.key, address))
        for poll in told
    ]
    return MessageContent(
        tuple(announcement.on_list(announced)) if is_list else announcement.in_chat(announced),
        people.get_group(tx, told[0].group_id).reader,
        push=announcement.notification(announced),
        answers=announced[0].card,
        is_silent=True,  # Nobody has to act on it.
    )


def draw(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """A draw is announced, and the same message says later what was drawn."""
    poll = polls.find_in_any_group(context.tx, context.subject)
    if poll is None:
        return None
    group = people.get_group(context.tx, poll.group_id)
    details = build_details(context.tx, poll, group)
    if details.tie is None:
        return None
    thread = thread_of_card(context.tx, poll.key, context.address)
    if details.tie.taken and (drawn := _announce(context, [poll])):
        return replace(drawn, answers=None, thread=thread)
    return MessageContent(draws.draw_announced(details), group.reader, thread=thread, is_silent=True)
