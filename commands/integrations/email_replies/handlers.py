"""Handlers of inbound email, and of the page on which its author confirms a reply."""

from dataclasses import replace
from functools import partial
from typing import Final

from bot.blocks import Footnote
from bot.contracts.auth import NEW_LINK_DELAY_AFTER_REVOCATION
from bot.contracts.interactions import Reply
from bot.dates.units import DAY
from bot.errors import CommandError, invalid_argument_error, not_found_error
from bot.framework.calls import unparsed
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.ports.store import TrackedEmail
from commands.common.context import Context
from commands.governance.objections.commands import RaiseObjection
from commands.integrations.email_replies import forms, notifications, services, views
from commands.integrations.email_replies.commands import (
    InboundEmailCommand,
    ReceiveReply,
    ReplySubmissionChoice,
    ReportUnmatchedReply,
    RevokeEmailLeakedToList,
    ShowPollTextForEmail,
    SubmitEmailReplyFromWeb,
)
from commands.polls.commands.voting import CastVote
from commands.polls.permissions import require_votable_method
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.services.voting import replies
from commands.polls.views.disclosure import summarize_ballot_privacy
from storage.account import revocations
from storage.services import sent_emails

router = CommandRouter()


MAX_DAILY_RESPONSES_PER_PERSON: Final = 10
"""The limit for one person, whose auto-responder may reply to each. A counted vote is always confirmed."""
MAX_DAILY_UNMATCHED_RESPONSES: Final = 3
"""Anyone can cause these by forging a member's address, so they are few, and do not use up the other limit."""


@router.command()
def receive_reply(ctx: Context, command: ReceiveReply) -> Reply:
    """Process a reply to a personal email once, and queue the response in the same transaction.

    The reply may cast a vote or unsubscribe its sender. Beyond `MAX_DAILY_RESPONSES_PER_PERSON`, only
    counted votes get a response.
    """
    email = _get_sent_email(ctx, command)
    key = ctx.request.id
    if sent_emails.find_response(ctx.tx, key) is not None:
        return Reply(())
    reply, is_counted = services.process_reply(ctx, email, command)
    if command.files:
        reply = reply.followed_by(Text("Attachments are ignored."))
    if (
        is_counted
        or sent_emails.count_responses_since(ctx.tx, email.account, ctx.now - DAY) < MAX_DAILY_RESPONSES_PER_PERSON
    ):
        notifications.queue_response(ctx, key, email.account, reply, email.unsubscribe_command, command.message)
    return Reply(())


@router.command()
def report_unmatched_reply(ctx: Context, command: ReportUnmatchedReply) -> Reply:
    """Tell the owner of the request's conversation that a reply was not counted. Its text is never repeated.

    Nothing is sent beyond `MAX_DAILY_UNMATCHED_RESPONSES`, or to somebody who no longer gets emails.
    """
    account = ctx.request.channel.recipient_account
    key = sent_emails.UNMATCHED_KEY_PREFIX + ctx.request.id
    count = sent_emails.count_responses_since(ctx.tx, account, ctx.now - DAY, is_unmatched=True)
    is_new = sent_emails.find_response(ctx.tx, key) is None
    if is_new and count < MAX_DAILY_UNMATCHED_RESPONSES and services.is_subscribed(ctx, account):
        notifications.queue_response(ctx, key, account, views.render_unmatched_reply_response(), "", command.message)
    return Reply(())


@router.command()
def revoke_email_leaked_to_list(ctx: Context, command: RevokeEmailLeakedToList) -> Reply:
    """Invalidate a personal email that reached a mailing list, where anyone can read its reply token.

    Replies to it no longer count. Its recipient's links are revoked, and they are sent a new one.
    """
    email = _get_sent_email(ctx, command)
    sent_emails.delete_sent_email(ctx.tx, email.message_id)
    revocations.revoke_account_links_and_sessions(ctx.tx, email.account, ctx.now, includes_sessions=False)
    notifications.queue_response(
        replace(ctx, now=ctx.now + NEW_LINK_DELAY_AFTER_REVOCATION),
        ctx.request.id,
        email.account,
        views.render_leaked_email_warning(),
        email.unsubscribe_command,
    )
    return Reply(())


def _get_sent_email(ctx: Context, command: InboundEmailCommand) -> TrackedEmail:
    if (email := ctx.tx.find_sent_email(command.email_id)) is None:
        raise not_found_error(Text("The original email could not be found."))
    return email


@router.command()
def show_poll_text_for_email(ctx: Context, command: ShowPollTextForEmail) -> Reply:
    """Show the text that an email gives below a poll's question.

    If it is complete and a reply can be a vote, a footnote explains how to vote. Links are disabled for a
    member whom someone else added. The last footnote is the privacy notice.

    Raises:
        CommandError: The poll is not a vote, or its text no longer has the digest `command.hash`.
    """
    poll = command.poll
    require_votable_method(poll)
    if command.hash not in ("", poll.current_text_digest):
        raise CommandError(Text("The poll has changed"))
    is_invited = ctx.membership_or_none is not None and ctx.membership.added_by_participant_number is not None
    text = views.render_poll_text(poll, command.max_words, allow_links=not is_invited)
    return Reply.from_parts(text, Footnote(summarize_ballot_privacy(poll, ctx.group)))


@router.command(customize_form=forms.customize_reply_form)
def submit_email_reply_from_web(ctx: Context, command: SubmitEmailReplyFromWeb) -> Reply:
    """Submit the text of an email as a vote, a comment or an objection, as its author chose on the page.

    Raises:
        CommandError: The choice or text is missing, or the vote, comment or objection is refused.
    """
    poll = command.poll
    text = command.text
    if command.kind is ReplySubmissionChoice.VOTE:
        if not command.choice:
            raise invalid_argument_error("choice", Text("Choose an option."))
        return ctx.run_command(partial(CastVote, poll=poll, choice=command.choice, reason=text, hash=command.hash))
    if not text:
        raise invalid_argument_error("text", Text("Enter your comment or the reason for your objection."))
    reply = ctx.run_command(partial(RaiseObjection, poll=poll, kind=unparsed(command.kind), text=text))
    if reply.is_successful:
        replies.note_answer(ctx, poll, find_own_voter(ctx, poll))
    return reply
