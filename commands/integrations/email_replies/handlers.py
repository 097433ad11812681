"""Counting a reply to an email as a vote if it is unmistakable, and otherwise saying what is missing."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final

from bot.addresses import AccountRef, MessageRef
from bot.blocks import Heading, Paragraph
from bot.contracts.arguments import SHORT_ID_ITEM_SUFFIX_PATTERN
from bot.contracts.auth import NEW_LINK_DELAY_AFTER_REVOCATION, AuthLevel
from bot.contracts.interactions import FieldType, Form, FormField, PlatformInfo, Reply, Suggestion
from bot.domain.members import PersonProfile, Role, resolve_locale
from bot.domain.notifications import DAY
from bot.errors import CommandError, invalid_argument_error, not_found_error
from bot.framework.buttons import parse_button
from bot.framework.calls import unparsed
from bot.framework.events import FirstCommandUsed
from bot.framework.joining import is_first_change_in_group
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, Text, verbatim_text
from bot.i18n.input_words import list_all_input_languages, make_keyword_set, use_input_languages
from bot.ports.store import EmailQuota, TrackedEmail
from bot.rendering.disclosure_labels import format_ai_notices
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.governance.objections.commands import RaiseObjection
from commands.integrations.email_replies import views
from commands.integrations.email_replies.commands import (
    MAX_REPLY_LENGTH,
    InboundEmailCommand,
    ReceiveMailingListComment,
    ReceiveReply,
    ReplySubmissionChoice,
    RevokeEmailLeakedToList,
    ShowPollTextForEmail,
    SubmitEmailReplyFromWeb,
)
from commands.integrations.email_replies.notifications import queue_response
from commands.polls.commands.voting import CastVote
from commands.polls.domain.email_votes import parse_email_vote
from commands.polls.domain.events import MailingListCommentReceived
from commands.polls.selectors.outcome import get_outcome
from commands.polls.selectors.own_vote import find_own_voter, get_own_voters
from commands.polls.selectors.voting_facts import render_voting_facts
from commands.polls.views.email_votes import format_email_choice, list_email_vote_choices
from storage import disclosures
from storage.account import revocations
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.polls.voters import has_voted
from storage.services import sent_emails

router = CommandRouter()


MAX_DAILY_RESPONSES_PER_PERSON: Final = 10
"""The limit for one person, whose auto-responder may reply to each. A counted vote is always confirmed."""
_SHORT_ID_PREFIX: Final = re.compile(
    rf"\s*[Pp]\s?[-–]?\s?([0-9]{{1,9}})((?:{SHORT_ID_ITEM_SUFFIX_PATTERN})?)\b[\s:.,)–-]*"
)
"""The short id with which a reply begins if the email contained several polls."""
_UNSUBSCRIBE_KEYWORDS: Final = make_keyword_set("stop unsubscribe")
"""Words that unsubscribe the sender if one is alone in the first line, in any language."""


@router.command()
def show_poll_text_for_email(ctx: Context, command: ShowPollTextForEmail) -> Reply:
    """Show the text that an email gives below a poll's question.

    If it is complete and a reply can be a vote, a footnote explains how to vote. Links are disabled for a
    member whom someone else added. A heading is the line above the question.

    Raises:
        CommandError: The poll is not a vote, or its text no longer has the digest `command.hash`.
    """
    poll = command.poll
    if command.hash not in ("", poll.current_text_digest):
        raise CommandError(Text("The question has changed"))
    is_invited = ctx.membership_or_none is not None and ctx.membership.added_by_participant_number is not None
    notices = format_ai_notices(disclosures.summarize_poll(ctx.tx, poll.id).ai_use)
    text = views.render_poll_text(poll, _list_items(ctx, poll), command.max_words, allow_links=not is_invited)
    voter = find_own_voter(ctx, poll)
    is_asked = voter is not None and voter.participant_number != poll.proposer_number and not voter.has_voted
    request = None
    if is_asked and (proposer := poll.proposer.name):
        request = Heading(Text("{name} asks for your vote.", name=proposer))
    return Reply.from_parts(notices, request, text, render_voting_facts(ctx.tx, poll, voter))


def _list_items(ctx: Context, poll: Poll) -> Sequence[Poll]:
    """List a poll's items with the caller's votes."""
    if not poll.item_count:
        return ()
    return polls.list_poll_items(ctx.tx, poll.id)


# Replies to a personal email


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
    reply, is_counted = _process_reply(_make_account_context(ctx, email.account), email, command)
    if command.files:
        reply = reply.followed_by(Text("Attachments are ignored."))
    if (
        is_counted
        or sent_emails.count_responses_since(ctx.tx, email.account, ctx.now - DAY) < MAX_DAILY_RESPONSES_PER_PERSON
    ):
        queue_response(ctx, key, email.account, reply, email.unsubscribe_command, command.message)
    return Reply(())


def _process_reply(ctx: Context, email: TrackedEmail, command: ReceiveReply) -> tuple[Reply, bool]:
    """Act on a reply. Return the response, and whether a vote was counted."""
    revoked_at = ctx.tx.find_access_revoked_at(email.account, is_link=False)
    if revoked_at is not None and email.sent_at <= revoked_at:
        return views.render_email_revoked(), False
    with use_input_languages(*list_all_input_languages()):
        if not command.sender and command.text.partition("\n")[0].strip(" .!").casefold() in _UNSUBSCRIBE_KEYWORDS:
            return _unsubscribe_recipient(ctx, email), False
    candidates = (polls.find_in_any_group(ctx.tx, key) for key in email.poll_keys)
    poll, text = _select_poll([poll for poll in candidates if poll is not None], command.text)
    if poll is None:
        return views.render_no_single_poll_response(), False
    ctx = _make_account_context(ctx, email.account, poll.group_id)
    with use_input_languages(ctx.locale.language, ctx.group.language):
        parsed = parse_email_vote(poll.rules, poll.options, text)
        if (obstacle := _find_obstacle(ctx, email, poll)) is not None:
            return obstacle, False
        if command.sender:
            return views.render_confirm_other_sender_prompt(
                poll, text, parsed[0] if parsed else "", command.sender
            ), False
        if parsed is None or command.indirect:
            return views.render_unclear_vote_response(poll, text), False
    choice, reason = parsed
    return _process_vote(ctx, email, poll, choice, reason)


def _process_vote(ctx: Context, email: TrackedEmail, poll: Poll, choice: str, reason: str) -> tuple[Reply, bool]:
    """Count a clear vote, unless it would change an earlier one or the email lacked the poll's full text."""
    voter = find_own_voter(ctx, poll)
    if voter is not None and (
        voter.has_voted or any(map(has_voted, get_own_voters(ctx, _list_items(ctx, poll)).values()))
    ):
        if choice == voter.choice and reason in ("", voter.reason):
            return views.render_vote_counted(poll, ctx.group, choice, voter.reason, ""), False
        return views.render_vote_change_prompt(poll, choice, reason), False
    if not email.quoted_poll_hash:
        return views.render_web_vote_required(poll, views.INCOMPLETE_TEXT_NOTICE), False
    reply = _cast_email_vote(ctx, poll, choice, reason, email.quoted_poll_hash)
    return reply, reply.is_successful


def _find_obstacle(ctx: Context, email: TrackedEmail, poll: Poll) -> Reply | None:
    """Return the response if no reply to this email can be a vote, whatever it says."""
    if poll.state != PollStatus.OPEN or ctx.now >= poll.closes_at:
        return views.render_poll_ended_response(
            poll,
            get_outcome(ctx.tx, poll).label_with_explanation if poll.state == PollStatus.CLOSED else None,
        )
    if not poll.is_current_text(email.quoted_poll_hash):
        return views.render_question_changed(poll)
    if not list_email_vote_choices(poll):
        return views.render_web_vote_required(
            poll,
            views.SECRET_BALLOT_NOTICE if poll.visibility == "secret" else views.BALLOT_NEEDS_WEB_PAGE_NOTICE,
        )
    return None


def _select_poll(candidates: Sequence[Poll], text: str) -> tuple[Poll | None, str]:
    """Return the poll that a reply is about, or None if that is unclear, and the text without its short id."""
    if match := _SHORT_ID_PREFIX.match(text):
        candidates = [poll for poll in candidates if (poll.number, poll.item_number) == (int(match[1]), match[2][1:])]
        text = text[match.end() :]
    return (candidates[0] if len(candidates) == 1 else None), text


def _cast_email_vote(ctx: Context, poll: Poll, choice: str, reason: str, digest: str) -> Reply:
    """Vote as a button click in the poll's group would. For an invited member, this accepts the invitation."""
    if is_first_change_in_group(ctx, ReceiveReply):
        ctx.emit_event(FirstCommandUsed(CastVote.path))
        ctx = _make_account_context(ctx, ctx.account, poll.group_id)
    try:
        vote_reply = ctx.run_command(partial(CastVote, poll=poll, choice=choice, reason=reason, hash=digest))
    except CommandError as error:
        return views.render_vote_refused(poll, error.field_errors[0].text if error.field_errors else error.text)
    if not vote_reply.is_successful:
        return views.render_web_vote_required(poll, views.BALLOT_NEEDS_WEB_PAGE_NOTICE)
    names = [name for name in ctx.tx.list_officer_names(poll.group_id, Role.COORDINATOR) if name != ctx.person.name]
    return views.render_vote_counted(poll, ctx.group, choice, reason, names[0] if names else "")


def _unsubscribe_recipient(ctx: Context, email: TrackedEmail) -> Reply:
    button = parse_button(Text("Unsubscribe"), email.unsubscribe_command)
    arguments = dict(button.values)
    member_ctx = _make_account_context(ctx, email.account, int(arguments["group"]) if "group" in arguments else None)
    try:
        return views.render_unsubscribed(member_ctx.invoke_button(button).blocks)
    except CommandError as error:
        return views.render_unsubscribed((Paragraph(error.text),))


@router.command()
def revoke_email_leaked_to_list(ctx: Context, command: RevokeEmailLeakedToList) -> Reply:
    """Invalidate a personal email that reached a mailing list, where anyone can read its reply token.

    Replies to it no longer count. Its recipient's links are revoked, and they are sent a new one.
    """
    email = _get_sent_email(ctx, command)
    sent_emails.delete_sent_email(ctx.tx, email.message_id)
    revocations.revoke_account_links_and_sessions(ctx.tx, email.account, ctx.now, includes_sessions=False)
    queue_response(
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


def _make_account_context(ctx: Context, account: AccountRef, group_id: int | None = None, name: str = "") -> Context:
    """Return the context of the person with an account. `name` is used if the account is unknown."""
    account_context = ctx.tx.load_caller_info(account, ctx.request.channel, group_id)
    person = account_context.person or PersonProfile(None, name, "", "")
    ctx = replace(
        ctx,
        request=replace(ctx.request, actor=account, platform_info=PlatformInfo(name=name, auth_level=AuthLevel.LINK)),
        person=person,
    )
    if account_context.group is None:
        return ctx
    return replace(ctx.for_group(account_context), locale=resolve_locale(person, account_context.group, ctx.now))


# Replies on a mailing list


@router.command()
def receive_mailing_list_comment(ctx: Context, command: ReceiveMailingListComment) -> Reply:
    """Record a reply on a mailing list as a comment, never as a vote.

    If it reads like a vote in a voter's name, it is not recorded, and a voter who has not voted is asked
    once to vote on the page. An unknown sender's email address is stored, within a quota.
    """
    tx = ctx.tx
    email = _get_sent_email(ctx, command)
    web = ctx.web_links
    assert web is not None, "inbound email requires web links"
    accounts: Sequence[AccountRef] = ()
    if command.sender:
        accounts = web.list_accounts_by_email(tx, command.sender)
    account = accounts[0] if accounts else AccountRef.from_email_account_key(ctx.generate_key())
    list_context = tx.load_caller_info(account, ctx.request.channel, None)
    person_id = list_context.person.id if list_context.person else None
    poll = polls.find_in_any_group(tx, email.poll_keys[0]) if email.poll_keys else None
    if poll is None or list_context.group is None or poll.group_id != list_context.group.id:
        raise not_found_error(Text("The original email could not be found."))
    ctx = _make_account_context(ctx, account, name=command.name)
    # The name may be forged, so it is shown beside comments here and in no other group.
    if person_id is None:
        ctx = replace(ctx, person=replace(ctx.person, name=command.sender.partition("@")[0]))
    with use_input_languages(ctx.locale.language, ctx.group.language):
        parsed = parse_email_vote(poll.rules, poll.options, command.text)
    voter = find_own_voter(ctx, poll)
    if parsed is not None and voter is not None:
        # This is not a comment even if they have voted. Otherwise a forged post would reveal who has voted.
        if not voter.has_voted and sent_emails.find_response(tx, key := f"{poll.key} {person_id}") is None:
            queue_response(ctx, key, account, views.render_mailing_list_vote_prompt(poll, parsed[0]))
        return Reply(())
    ctx.emit_event(MailingListCommentReceived(poll, command.text, MessageRef(ctx.request.channel, email.message_id)))
    # The response to a comment goes to this address. The quota stops a forger from having the bot write to
    # arbitrary addresses.
    if command.sender and not accounts and tx.spend_email_quota(EmailQuota.MAILING_LIST_COMMENTERS, ctx.now, 1):
        web.save_email_address(tx, account, command.sender)
    return Reply(())


# The confirmation page


def customize_reply_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Build the form that shows an email's text, even if a link supplied it, and the ways to submit it."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    choices = tuple(Suggestion(choice, format_email_choice(poll, choice)) for choice in list_email_vote_choices(poll))
    hint: LazyText = Text("You replied by email, but your vote has not been counted yet.")
    if ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        paragraphs = views.list_poll_paragraphs(poll, _list_items(ctx, poll))
        hint = join_lines(*(paragraph.text for paragraph in paragraphs), hint)
    fields = (
        FormField(
            "choice",
            Text("Your vote"),
            FieldType.RADIO,
            hint=hint,
            value=arguments.get("choice", ""),
            choices=choices,
        ),
        FormField(
            "text",
            Text("Your text"),
            FieldType.LONG_TEXT,
            hint=Text("Members will see this text with your name."),
            value=arguments.get("text", ""),
            max_length=MAX_REPLY_LENGTH,
        ),
    )
    alternatives = (
        (ReplySubmissionChoice.COMMENT, Text("Post as comment")),
        (ReplySubmissionChoice.OBJECTION, Text("Post as objection")),
    )
    submit_options = tuple(Suggestion(submission_type.value, label) for submission_type, label in alternatives)
    carries = (("hash", poll.current_text_digest),)
    return replace(
        form,
        subtitle=verbatim_text(poll.question),
        fields=fields,
        extra_submit_buttons=("kind", submit_options),
        hidden_values=carries,
    )


@router.command(customize_form=customize_reply_form)
def submit_email_reply_from_web(ctx: Context, command: SubmitEmailReplyFromWeb) -> Reply:
    """Submit the text of an email as a vote, a comment or an objection, as its author chose on the page."""
    poll = command.poll
    text = command.text
    if command.kind is ReplySubmissionChoice.VOTE:
        if not command.choice:
            raise invalid_argument_error("choice", Text("Choose an option."))
        return ctx.run_command(partial(CastVote, poll=poll, choice=command.choice, reason=text, hash=command.hash))
    if not text:
        raise invalid_argument_error("text", Text("Enter your comment or the reason for your objection."))
    return ctx.run_command(partial(RaiseObjection, poll=poll, kind=unparsed(command.kind), text=text))
