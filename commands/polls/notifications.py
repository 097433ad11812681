"""The messages that polls post. Each is written when it is sent, and says what is true then."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import timedelta

from bot.addresses import ChannelRef
from bot.blocks import Tone
from bot.framework.context import CommandContext, MessageContext
from bot.framework.feature import passes_guard
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Text
from bot.i18n.input_words import reading_in
from bot.models.interactions import MessageContent
from bot.models.members import Group
from bot.rendering.phrases import with_group_name
from commands.polls.handlers.closing.announcing import thread_of_card
from commands.polls.handlers.closing.binding_polls import list_failure_recipients
from commands.polls.handlers.closing.outcome import failure_of, get_outcome
from commands.polls.handlers.details import build_details
from commands.polls.handlers.opening import mentions
from commands.polls.handlers.voting import pending_voters, text_version
from commands.polls.lookup import list_polls_awaiting_vote
from commands.polls.models import CARD, LATE_CARD_JOB, PollDetails, is_late
from commands.polls.permissions import is_party, must_be_complete
from commands.polls.public_comment.lookup import find_public_url
from commands.polls.views import announcement, card, consultation, draws, lists
from commands.polls.views.announcement import Announced
from commands.polls.views.card import notification
from commands.polls.views.labels import make_poll_button
from storage.engine import outbox
from storage.groups import groups
from storage.members import interests, memberships, people
from storage.polls import consequences, office_votes, pending_outcomes, poll_series, polls, ties
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

MOST_NEEDS = 10
TOLD_FOR = timedelta(days=14)
"""How long a failure stands in the inbox."""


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
        page = find_public_url(context.registry.web, poll, group)
        shown = consultation.card(details, page)
        push = consultation.notification(poll)
        return MessageContent(shown, group.reader, push=push, thread=thread, standing=_standing(details))
    return MessageContent(
        card.card(details),
        group.reader,
        push=card.notification(poll),
        thread=thread,
        standing=_standing(details),
        rings=mentions.roles(context.tx, poll, context.address),
        once_posted=LATE_CARD_JOB if is_late(poll, context.now) else "",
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


def channel_reminder(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """One line that leads to the card. None, and so deleted, when the poll is over."""
    tx, poll = context.tx, polls.find_in_any_group(context.tx, context.subject)
    if poll is None or poll.state != PollStatus.OPEN:
        return None
    card = outbox.find_posted_card(tx, CARD, poll.key, context.address)
    reader = people.get_group(tx, poll.group_id).reader
    return MessageContent(announcement.reminder(poll, card), reader, push=notification(poll), answers=card)


def list_vote_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Open polls that wait for this person's vote, in all their groups, the first to close first. Then those
    that they asked for and can close, because everybody has voted."""
    waiting, asked = list_polls_awaiting_vote(ctx, also_edited=True)
    for poll, elsewhere in waiting:
        assert poll.place is not None, "the person is on the roll"
        by = _name(ctx, poll, poll.place.entered_by) if poll.voted else ""
        stands_for, changed = _name(ctx, poll, poll.place.stands_for), text_version.news_of_vote(ctx, poll)
        if changed or by or not poll.voted:
            yield lists.need(poll, elsewhere, entered_by=by, stands_for=stands_for, changed=changed)
    incomplete = {poll.id for poll, _ in waiting if not poll.voted}
    for poll in asked:
        can_extend = not poll.extended and not office_votes.is_about_office(poll)
        if poll.late and can_extend and ctx.now < poll.closes_at:
            yield lists.came_late(poll, groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id))
        if (
            ctx.now < poll.closes_at
            and poll.id not in incomplete
            and pending_voters.is_complete(ctx.tx, poll, ctx.now)  # In a large group it tells sooner.
            and passes_guard(must_be_complete, ctx, poll)
        ):
            yield lists.complete(poll, groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id))


def _name(ctx: CommandContext[UnitOfWork], poll: Poll, number: int) -> str:
    seat = memberships.find_by_number(ctx.tx, poll.group_id, number) if number else None
    return seat.name if seat else ""


def list_reassigned_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Open polls that were handed over to the caller."""
    if ctx.person.id is None:
        return
    for key in interests.handed_to(ctx.tx, ctx.person.id):
        poll = polls.find_in_any_group(ctx.tx, key, ctx.person.id)
        if poll is None or poll.state != PollStatus.OPEN:
            continue
        text = Text("You look after this now: {question}", question=Bold(poll.question))
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id)
        yield InboxItem(
            with_group_name(elsewhere, text),
            (make_poll_button(poll, Text("Details"), "poll show"),),
            due=poll.closes_at,
            names=True,
            key=f"{poll.key} handover",
            page=poll.short,
        )


def list_tie_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Ties that wait for somebody who facilitates: for sources, or for their numbers."""
    for tie in ties.waiting_for(ctx.tx, ctx.person.id, MOST_NEEDS) if ctx.person.id else ():
        poll = polls.find_in_any_group(ctx.tx, tie.poll_key)
        seat = memberships.find_latest(ctx.tx, tie.group_id, ctx.person.id or 0)
        if poll and seat and is_party(ctx.tx, poll, seat.number):
            continue
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, tie.group_id)
        yield draws.to_break(tie, elsewhere)


def list_failure_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """What could not be done, why, and what to do."""
    tx, person_id = ctx.tx, ctx.person.id
    for poll in consequences.failed_since(tx, person_id, ctx.now - TOLD_FOR) if person_id else ():
        if person_id in list_failure_recipients(tx, poll):
            why, buttons = failure_of(poll)
            text = Text("Not done: {question} {why}", question=Bold(poll.question), why=why)
            yield InboxItem(
                with_group_name(groups.get_other_group_name(tx, ctx.group_or_none, poll.group_id), text),
                (*buttons, make_poll_button(poll, Text("Details"), "poll show")),
                trouble=True,
                names=True,
                key=f"{poll.key} failed",
                page=poll.short,
            )
