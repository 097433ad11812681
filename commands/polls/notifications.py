"""Channel messages and inbox items about polls. Messages are rendered when sent, so they are never stale."""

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
"""How long a result that could not be carried out stays in the inbox."""


def poll_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a poll's card in its current state, or return None if the card should be deleted."""
    poll = polls.find_in_any_group(context.tx, context.subject)
    if poll is None:
        return None
    group = people.get_group(context.tx, poll.group_id)
    # Options that are named like a button are recognised in the group's language.
    with reading_in(group.reader.language):
        return _card(context, poll, group)


def _card(context: MessageContext[UnitOfWork], poll: Poll, group: Group) -> MessageContent | None:
    details = build_details(context.tx, poll, group)
    if details.is_undone or (
        poll.is_check_in and details.is_over and poll_series.successor(context.tx, poll.id)
    ):
        return None  # None deletes the card.
    if ChannelRef.parse(context.address).is_mailing_list:
        items = polls.list_items(context.tx, poll.id) if poll.parts else ()
        return MessageContent(card.on_list(details, items), group.reader, push=card.subject_on_list(poll))
    thread = _thread(context, poll)
    if poll.asks_everybody:
        url = find_public_url(context.registry.web, poll, group)
        blocks = consultation.card(details, url)
        push = consultation.notification(poll)
        return MessageContent(blocks, group.reader, push=push, thread=thread, standing=_standing(details))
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
    """Return the tone that labels a poll's post, or None for a check-in.

    Public calls are open and then over, because they do not pass. A poll counts as open until its outcome
    is determined.
    """
    poll, outcome = details.poll, details.outcome
    if poll.is_check_in:
        return None
    if outcome is None:
        return Tone.OPEN
    if poll.asks_everybody:
        return Tone.OVER
    return Tone.OPEN if outcome.tone is Tone.CARE else outcome.tone


def _thread(context: MessageContext[UnitOfWork], poll: Poll) -> str:
    """Return the thread for a poll's card: the one in which the question was asked, if any.

    A check-in never starts a forum post, because the next round would delete the post and its discussion.
    """
    origin = ChannelRef.parse(poll.asked_in) if poll.asked_in else None
    if origin is not None and str(origin.home) == context.address:
        return origin.thread
    return context.tx.post_of_page(context.address) if poll.is_check_in else ""


def result_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the outcomes of one or more polls as a reply to the card of the first.

    Polls whose outcome has yet to be determined by a person are left out.
    """
    ended_polls = polls.told_in(context.tx, context.subject)
    return _announce(
        context, [poll for poll in ended_polls if pending_outcomes.of(context.tx, poll.id) is None]
    )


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
        is_silent=True,  # A result needs no action, so it does not notify.
    )


def draw(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the announcement of a draw. Once the draw is made, the same message shows its result."""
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
    """Render a reminder that links to a poll's card. Return None, which deletes it, unless the poll is open."""
    tx, poll = context.tx, polls.find_in_any_group(context.tx, context.subject)
    if poll is None or poll.state != PollStatus.OPEN:
        return None
    card = outbox.find_posted_card(tx, CARD, poll.key, context.address)
    locale = people.get_group(tx, poll.group_id).reader
    return MessageContent(announcement.reminder(poll, card), locale, push=notification(poll), answers=card)


def list_vote_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield inbox items for the polls that await the caller's vote, earliest deadline first.

    They are followed by the caller's own polls whose card was posted late, or which can be closed because
    everyone has voted.
    """
    awaiting, proposed = list_polls_awaiting_vote(ctx, also_edited=True)
    for poll, other_group in awaiting:
        assert poll.place is not None, "the person is on the roll"
        entered_by_name = _name(ctx, poll, poll.place.entered_by) if poll.voted else ""
        alternate_for, edit_notices = (
            _name(ctx, poll, poll.place.stands_for),
            text_version.news_of_vote(ctx, poll),
        )
        if edit_notices or entered_by_name or not poll.voted:
            yield lists.need(
                poll, other_group, entered_by=entered_by_name, stands_for=alternate_for, changed=edit_notices
            )
    incomplete = {poll.id for poll, _ in awaiting if not poll.voted}
    for poll in proposed:
        can_extend = not poll.extended and not office_votes.is_about_office(poll)
        if poll.late and can_extend and ctx.now < poll.closes_at:
            yield lists.came_late(poll, groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id))
        if (
            ctx.now < poll.closes_at
            and poll.id not in incomplete
            # In a large group this is faster than the guard.
            and pending_voters.is_complete(ctx.tx, poll, ctx.now)
            and passes_guard(must_be_complete, ctx, poll)
        ):
            yield lists.complete(poll, groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id))


def _name(ctx: CommandContext[UnitOfWork], poll: Poll, number: int) -> str:
    membership = memberships.find_by_number(ctx.tx, poll.group_id, number) if number else None
    return membership.name if membership else ""


def list_reassigned_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each open poll that was reassigned to the caller."""
    if ctx.person.id is None:
        return
    for key in interests.handed_to(ctx.tx, ctx.person.id):
        poll = polls.find_in_any_group(ctx.tx, key, ctx.person.id)
        if poll is None or poll.state != PollStatus.OPEN:
            continue
        text = Text("You look after this now: {question}", question=Bold(poll.question))
        other_group = groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id)
        yield InboxItem(
            with_group_name(other_group, text),
            (make_poll_button(poll, Text("Details"), "poll show"),),
            due=poll.closes_at,
            names=True,
            key=f"{poll.key} handover",
            page=poll.short,
        )


def list_tie_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each tie that the caller, as a facilitator, can break."""
    for tie in ties.waiting_for(ctx.tx, ctx.person.id, MOST_NEEDS) if ctx.person.id else ():
        poll = polls.find_in_any_group(ctx.tx, tie.poll_key)
        membership = memberships.find_latest(ctx.tx, tie.group_id, ctx.person.id or 0)
        if poll and membership and is_party(ctx.tx, poll, membership.number):
            continue
        other_group = groups.get_other_group_name(ctx.tx, ctx.group_or_none, tie.group_id)
        yield draws.to_break(tie, other_group)


def list_failure_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each recent result that could not be carried out, with the reason and remedy."""
    tx, person_id = ctx.tx, ctx.person.id
    for poll in consequences.failed_since(tx, person_id, ctx.now - TOLD_FOR) if person_id else ():
        if person_id in list_failure_recipients(tx, poll):
            reason, buttons = failure_of(poll)
            text = Text("Not done: {question} {why}", question=Bold(poll.question), why=reason)
            yield InboxItem(
                with_group_name(groups.get_other_group_name(tx, ctx.group_or_none, poll.group_id), text),
                (*buttons, make_poll_button(poll, Text("Details"), "poll show")),
                trouble=True,
                names=True,
                key=f"{poll.key} failed",
                page=poll.short,
            )
