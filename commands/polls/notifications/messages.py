"""A poll's card and its other channel messages. They are rendered when sent, so they are never stale."""

from dataclasses import replace

from bot.blocks import Paragraph, Quote, Tone
from bot.contracts.interactions import MessageContent
from bot.domain.members import GroupProfile
from bot.framework.context import MessageContext
from bot.framework.inbox import format_subject
from bot.i18n import Link, ShortDateTime, Text, to_text
from bot.i18n.input_words import use_input_languages
from commands.polls.domain.details import PollDetails
from commands.polls.domain.outbox_kinds import (
    EMAIL_DELAY_MESSAGE_KIND,
    HOLIDAY_DEADLINE_MESSAGE_KIND,
    NOTIFY_OF_LATE_CARD_JOB,
)
from commands.polls.domain.periods import is_past_half_of_voting_period
from commands.polls.selectors.details import build_poll_details
from commands.polls.selectors.outcome import get_outcome
from commands.polls.selectors.public_calls import format_public_url
from commands.polls.selectors.requests import get_call_to_vote
from commands.polls.services.closing.announcing import get_card_thread
from commands.polls.services.notices import WAIT_FOR_MENTIONS
from commands.polls.views import announcement, card
from commands.polls.views.announcement import OutcomeAnnouncement
from commands.polls.views.public_calls import format_consultation_notification, render_consultation_card
from commands.polls.views.requests import make_vote_item
from storage.account import delivery_log
from storage.engine import outbox
from storage.members import people
from storage.polls import pending_outcomes, poll_series, polls
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def render_poll_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a poll's card in its current state, or return None if the card should be deleted."""
    poll = polls.find_in_any_group(context.tx, context.subject)
    if poll is None:
        return None
    group = people.get_group(context.tx, poll.group_id)
    # Options that are named like a button are recognised in the group's language.
    with use_input_languages(group.locale.language):
        return _render_card(context, poll, group)


def _render_card(context: MessageContext[UnitOfWork], poll: Poll, group: GroupProfile) -> MessageContent | None:
    details = build_poll_details(context.tx, poll, group, context.now)
    if details.is_posting_undone or (
        poll.is_check_in_or_question
        and details.has_ended
        and not details.latest_answers
        and poll_series.find_next_poll_key(context.tx, poll.id)
    ):
        return None  # None deletes the card.
    if context.address.is_mailing_list:
        return MessageContent(
            card.render_mailing_list_card(details),
            group.locale,
            notification_text=card.format_mailing_list_subject(details),
        )
    thread = _get_card_thread(context, poll)
    if poll.is_open_call:
        url = format_public_url(context.registry.web, poll, group)
        blocks = render_consultation_card(details, url)
        push = format_consultation_notification(poll)
        return MessageContent(
            blocks,
            group.locale,
            notification_text=push,
            thread=thread,
            status_tone=_find_status_tone(details),
        )
    return MessageContent(
        card.render_card(details),
        group.locale,
        notification_text=card.format_card_notification(details),
        thread=thread,
        status_tone=_find_status_tone(details),
        on_posted_job=NOTIFY_OF_LATE_CARD_JOB.kind if is_past_half_of_voting_period(poll, context.now) else None,
    )


def _find_status_tone(details: PollDetails) -> Tone | None:
    """Return the tone that labels a poll's post, or None for a check-in.

    Public calls are open and then over, because they do not pass. A poll counts as open until its outcome
    is determined.
    """
    poll = details.poll
    outcome = details.outcome
    if poll.is_check_in_or_question:
        return None
    if outcome is None:
        return Tone.OPEN
    if poll.is_open_call:
        return Tone.NEUTRAL
    return Tone.OPEN if outcome.tone is Tone.WARNING else outcome.tone


def _get_card_thread(context: MessageContext[UnitOfWork], poll: Poll) -> str:
    """Return the thread for a poll's card: the one in which the question was asked, if any.

    A check-in never starts a forum post, because the next round would delete the post and its discussion.
    """
    origin = poll.posting.thread_address
    if origin is not None and origin.without_thread == context.address:
        return origin.thread
    return context.tx.get_pinned_card_thread_id(context.address) if poll.is_check_in_or_question else ""


def render_result_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the outcomes of one or more polls as a reply to the card of the first.

    Polls whose first outcome has yet to be determined by a person are left out.
    """
    ended_polls = polls.list_by_result_message_subject(context.tx, context.subject)
    pending = ((poll, pending_outcomes.find_for_poll(context.tx, poll.id)) for poll in ended_polls)
    return _render_announcement(context, [poll for poll, row in pending if row is None or row.was_set_aside])


def _render_announcement(context: MessageContext[UnitOfWork], ended_polls: list[Poll]) -> MessageContent | None:
    if not ended_polls:
        return None
    tx = context.tx
    address = context.address
    is_list = address.is_mailing_list
    cards = outbox.get_posted_cards(tx, [(POLL_CARD_KIND, poll.key) for poll in ended_polls], [address])
    announced = [
        OutcomeAnnouncement(
            poll,
            get_outcome(tx, poll),
            cards.get((POLL_CARD_KIND, poll.key)),
        )
        for poll in ended_polls
    ]
    return MessageContent(
        tuple(announcement.render_mailing_list_announcement(announced))
        if is_list
        else announcement.render_chat_announcement(announced),
        people.get_group(tx, ended_polls[0].group_id).locale,
        notification_text=announcement.format_outcome_notification(announced),
        reply_to=announced[0].card_ref,
        is_silent=True,  # A result needs no action, so it does not notify.
    )


def render_call_to_vote(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a poll's row after its vote has started, an edit or a last call.

    The result is None if the poll has ended since, or if a post with mentions has just shown the row.
    """
    tx = context.tx
    poll = polls.find_in_any_group(tx, context.subject)
    if poll is None or poll.state != PollStatus.OPEN:
        return None
    if delivery_log.was_mentioned_since(tx, poll.key, context.address, context.now - WAIT_FOR_MENTIONS):
        return None
    request = get_call_to_vote(tx, poll, None, context.now)
    item = make_vote_item(request)
    card_ref = outbox.find_posted_card(tx, POLL_CARD_KIND, poll.key, context.address)
    title = to_text(Link(poll.question, card_ref)) if card_ref else item.title
    difference = item.note if isinstance(item.note, Quote) else None  # The editor's note is for the voters.
    return MessageContent(
        replace(item, title=title, note=difference).render_row(context.now),
        request.group.locale,
        notification_text=format_subject([item], context.now),
        thread=card_ref.channel.thread if card_ref else "",
    )


def render_new_deadline_message(kind: str, context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the deadline that a poll has after lost days, with their cause, or return None if it has ended."""
    poll = polls.find_in_any_group(context.tx, context.subject)
    if poll is None or poll.state != PollStatus.OPEN:
        return None
    question, time = poll.question, ShortDateTime(poll.closes_at)
    if kind == HOLIDAY_DEADLINE_MESSAGE_KIND:
        text = Text(
            "The days of a holiday do not count, so “{question}” now closes {time}.", question=question, time=time
        )
    elif kind == EMAIL_DELAY_MESSAGE_KIND:
        text = Text(
            "Emails to its voters were held up, so “{question}” now closes {time}.", question=question, time=time
        )
    else:
        text = Text(
            "Convenor was unavailable for a while, so “{question}” now closes {time}.", question=question, time=time
        )
    return MessageContent(
        (Paragraph(text),),
        people.get_group(context.tx, poll.group_id).locale,
        notification_text=text,
        thread=get_card_thread(context.tx, poll.key, context.address),
    )
