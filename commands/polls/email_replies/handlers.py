"""Counting a reply to an email as a vote if it is unmistakable, and otherwise saying what is missing."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from bot.addresses import AccountRef, MessageRef
from bot.blocks import Button, Paragraph
from bot.errors import CommandError, invalid_argument, not_found
from bot.framework.buttons import VOTE
from bot.framework.context import CommandContext
from bot.framework.events import FirstCommandUsed
from bot.framework.joining import is_first_action
from bot.framework.payloads import decode_payload
from bot.i18n import Text, verbatim
from bot.i18n.input_words import keyword_set, known, reading_in
from bot.models.arguments import PART
from bot.models.auth import NEW_LINK_DELAY, AuthLevel
from bot.models.interactions import (
    FieldType,
    Form,
    FormField,
    PlatformInfo,
    Reply,
    Suggestion,
)
from bot.models.members import Person, Role, resolve_locale
from bot.models.notifications import DAY
from bot.ports import EmailQuota, SentEmail
from bot.rendering.phrases import join_lines
from commands.polls.api import results, voting
from commands.polls.email_replies import views
from commands.polls.email_replies.commands import (
    TEXT,
    Answer,
    Comment,
    Exposed,
    OfLetter,
    Post,
    ShowText,
    Way,
)
from commands.polls.email_replies.notifications import queue_response
from storage.account import revocations
from storage.engine import sent_emails
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

A_DAY: Final = 10
"""The limit for one person, whose auto-responder may reply to each. A counted vote is always confirmed."""
_ID: Final = re.compile(rf"\s*[Pp]\s?[-–]?\s?([0-9]{{1,9}})((?:{PART})?)\b[\s:.,)–-]*")
"""The short id with which a reply begins if the email contained several polls."""
_STOP: Final = keyword_set("stop unsubscribe")
"""Words that unsubscribe the sender if one is alone in the first line, in any language."""


def show_text(ctx: CommandContext[UnitOfWork], command: ShowText) -> Reply:
    """Show the text that an email gives below a poll's question.

    If it is complete and a reply can be a vote, a footnote explains how to vote.
    """
    poll = command.poll
    if command.read not in ("", poll.digest):
        raise CommandError(Text("The question has changed"))
    is_invited = ctx.membership_or_none is not None and ctx.membership.added_by != 0
    return Reply(views.text(poll, _parts(ctx, poll), command.words, links=not is_invited))


def _parts(ctx: CommandContext[UnitOfWork], poll: Poll) -> Sequence[Poll]:
    """List a poll's items with the caller's votes."""
    return polls.list_items(ctx.tx, poll.id, ctx.person.id) if poll.parts else ()


# Replies to a personal email


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Process a reply to a personal email once, and queue the response in the same transaction."""
    email, key = _letter(ctx, command), ctx.request.id
    if sent_emails.answer(ctx.tx, key) is not None:
        return Reply(())
    reply, is_counted = _read(_as(ctx, email.account), email, command)
    if command.files:
        reply = replace(reply, blocks=(*reply.blocks, Paragraph(Text("I do not read what is attached."))))
    if is_counted or sent_emails.answers_since(ctx.tx, str(email.account), ctx.now - DAY) < A_DAY:
        queue_response(ctx, key, email.account, reply, email.stop, command.message)
    return Reply(())


def _read(ctx: CommandContext[UnitOfWork], letter: SentEmail, command: Answer) -> tuple[Reply, bool]:
    """Act on a reply. Return the response, and whether a vote was counted."""
    revoked_at = ctx.tx.find_revoked_at(letter.account, is_link=False)
    if revoked_at is not None and letter.sent_at <= revoked_at:
        return views.render_revoked(), False
    with reading_in(*known()):
        if not command.sender and command.text.partition("\n")[0].strip(" .!").casefold() in _STOP:
            return _stop(ctx, letter), False
    candidates = (polls.find_in_any_group(ctx.tx, key, ctx.person.id) for key in letter.polls)
    poll, text = _meant([poll for poll in candidates if poll is not None], command.text)
    if poll is None:
        return views.only_in_inbox(), False
    ctx = _as(ctx, letter.account, poll.group_id)
    with reading_in(ctx.locale.language, ctx.group.language):
        parsed = voting.read_mail(poll, text)
        if (obstacle := _obstacle(ctx, letter, poll)) is not None:
            return obstacle, False
        if command.sender:
            return views.was_it_you(poll, text, parsed[0] if parsed else "", command.sender), False
        if parsed is None or command.indirect:
            return views.unclear(poll, text), False
    choice, reason = parsed
    if poll.place is not None and (poll.voted or any(item.voted for item in _parts(ctx, poll))):
        if choice == poll.place.choice and reason in ("", poll.place.reason):
            return views.counted(poll, choice, poll.place.reason, ""), False
        return views.second_vote(poll, choice, reason), False
    if not letter.digest:
        return views.only_on_page(poll, views.NOT_WHOLE), False
    reply = _vote(ctx, poll, choice, reason, letter.digest)
    return reply, reply.accepted


def _obstacle(ctx: CommandContext[UnitOfWork], letter: SentEmail, poll: Poll) -> Reply | None:
    """Return the response if no reply to this email can be a vote, whatever it says."""
    if poll.state != "open" or ctx.now >= poll.closes_at:
        return views.too_late(
            poll, results.get_outcome(ctx.tx, poll).full if poll.state == "closed" else None
        )
    if not voting.is_current(ctx, poll, letter.digest):
        return views.has_changed(poll)
    if not voting.answers_by_mail(poll):
        return views.only_on_page(poll, views.SECRET if poll.visibility == "secret" else views.NO_LINE)
    return None


def _meant(asked: Sequence[Poll], text: str) -> tuple[Poll | None, str]:
    """Return the poll that a reply is about, or None if that is unclear, and the text without its short id."""
    if match := _ID.match(text):
        asked = [poll for poll in asked if (poll.number, poll.part) == (int(match[1]), match[2][1:])]
        text = text[match.end() :]
    return (asked[0] if len(asked) == 1 else None), text


def _vote(ctx: CommandContext[UnitOfWork], poll: Poll, choice: str, reason: str, digest: str) -> Reply:
    """Vote as a button click in the poll's group would. For an invited member, this accepts the invitation."""
    if is_first_action(ctx, Answer):
        ctx.emit(FirstCommandUsed(VOTE))
        ctx = _as(ctx, ctx.account, poll.group_id)
    try:
        vote_reply = ctx.invoke_button(
            voting.poll_button(poll, Text("Vote"), VOTE, choice=choice, reason=reason, read=digest)
        )
    except CommandError as error:
        return views.refused(poll, error.faults[0].text if error.faults else error.text)
    if not vote_reply.accepted:
        return views.only_on_page(poll, views.NO_LINE)
    names = [name for name in ctx.tx.in_role(poll.group_id, Role.COORDINATOR) if name != ctx.person.name]
    return views.counted(poll, choice, reason, names[0] if names else "")


def _stop(ctx: CommandContext[UnitOfWork], letter: SentEmail) -> Reply:
    path, arguments = decode_payload(letter.stop)
    member_ctx = _as(ctx, letter.account, int(arguments["group"]) if "group" in arguments else None)
    try:
        return views.stopped(
            member_ctx.invoke_button(Button(Text("Stop"), path, tuple(arguments.items()))).blocks
        )
    except CommandError as error:
        return views.stopped((Paragraph(error.text),))


def exposed(ctx: CommandContext[UnitOfWork], command: Exposed) -> Reply:
    """Invalidate a personal email that reached a mailing list, where anyone can read its reply token.

    Replies to it no longer count. Its recipient's links are revoked, and they are sent a new one.
    """
    email = _letter(ctx, command)
    sent_emails.drop(ctx.tx, email.mark)
    revocations.revoke(ctx.tx, email.account, ctx.now, includes_sessions=False)
    queue_response(
        replace(ctx, now=ctx.now + NEW_LINK_DELAY),
        ctx.request.id,
        email.account,
        views.exposed(),
        email.stop,
    )
    return Reply(())


def _letter(ctx: CommandContext[UnitOfWork], command: OfLetter) -> SentEmail:
    if (email := ctx.tx.letter(command.letter)) is None:
        raise not_found(Text("I do not know this e-mail."))
    return email


def _as(
    ctx: CommandContext[UnitOfWork], account: AccountRef, group_id: int | None = None, name: str = ""
) -> CommandContext[UnitOfWork]:
    """Return the context of the person with an account. `name` is used if the account is unknown."""
    account_context = ctx.tx.context(account, ctx.request.channel, group_id)
    person = account_context.person or Person(None, name, "", "")
    ctx = replace(
        ctx,
        request=replace(ctx.request, actor=account, known=PlatformInfo(name=name, auth=AuthLevel.LINK)),
        person=person,
    )
    if account_context.group is None:
        return ctx
    return replace(ctx.within(account_context), locale=resolve_locale(person, account_context.group, ctx.now))


# Replies on a mailing list


def comment(ctx: CommandContext[UnitOfWork], command: Comment) -> Reply:
    """Record a reply on a mailing list as a comment, never as a vote.

    If it reads like a vote in a voter's name, that voter is asked once to cast it on the page.
    """
    tx, email, web = ctx.tx, _letter(ctx, command), ctx.web
    assert web is not None, "inbound email requires web links"
    accounts = web.known_by(tx, command.sender) if command.sender else ()
    account = accounts[0] if accounts else AccountRef.for_email(ctx.generate_key())
    list_context = tx.context(account, ctx.request.channel, None)
    person_id = list_context.person.id if list_context.person else None
    poll = polls.find_in_any_group(tx, email.polls[0], person_id) if email.polls else None
    if poll is None or list_context.group is None or poll.group_id != list_context.group.id:
        raise not_found(Text("I do not know this e-mail."))
    ctx = _as(ctx, account, name=command.name)
    # The name may be forged, so it is shown beside comments here and in no other group.
    if person_id is None:
        ctx = replace(ctx, person=replace(ctx.person, name=command.sender.partition("@")[0]))
    with reading_in(ctx.locale.language, ctx.group.language):
        parsed = voting.read_mail(poll, command.text)
    if parsed is not None and poll.place is not None:
        # This is not a comment even if they have voted. Otherwise a forged post would reveal who has voted.
        if not poll.voted and sent_emails.answer(tx, key := f"{poll.key} {person_id}") is None:
            queue_response(ctx, key, account, views.vote_too(poll, parsed[0]))
        return Reply(())
    ctx.emit(voting.CommentMailed(poll, command.text, str(MessageRef(ctx.request.channel, email.mark))))
    # The response to a comment goes to this address. The quota stops a forger from having the bot write to
    # arbitrary addresses.
    if command.sender and not accounts and tx.spend_new_addresses(EmailQuota.LIST_WRITERS, ctx.now, 1):
        web.keep(tx, account, command.sender)
    return Reply(())


# The confirmation page


def post(ctx: CommandContext[UnitOfWork], command: Post) -> Reply:
    """Submit the text of an email as a vote, a comment or an objection, as its author chose on the page."""
    poll, text = command.poll, command.text
    if command.way is Way.VOTE:
        if not command.choice:
            raise invalid_argument("choice", Text("Choose your answer."))
        arguments = {"choice": command.choice, "reason": text, "read": command.read}
        return ctx.invoke_button(voting.poll_button(poll, Text("Vote"), VOTE, **arguments))
    if not text:
        raise invalid_argument("text", Text("Please write why."))
    button = voting.poll_button(poll, Text("Post"), "objection raise", kind=command.way.value, text=text)
    return ctx.invoke_button(button)


def post_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Build the form that shows an email's text, even if a link supplied it, and the ways to submit it."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return window
    choices = tuple(
        Suggestion(choice, voting.answer_words(poll, choice)) for choice in voting.answers_by_mail(poll)
    )
    poll_texts = (
        views.paragraphs(poll, _parts(ctx, poll))
        if ctx.tx.capabilities.get(ctx.request.channel).has_pages
        else ()
    )
    fields = (
        FormField(
            "choice",
            Text("Your vote"),
            FieldType.RADIO,
            hint=join_lines(
                *map(verbatim, poll_texts), Text("You answered our e-mail. Nothing is counted yet.")
            ),
            value=known.get("choice", ""),
            choices=choices,
        ),
        FormField(
            "text",
            Text("What you wrote"),
            FieldType.LONG,
            hint=Text("Members see it with your name."),
            value=known.get("text", ""),
            most=TEXT,
        ),
    )
    alternatives = (Way.COMMENT, Text("Post as comment")), (Way.OBJECTION, Text("Object with this"))
    submit_options = tuple(
        Suggestion(submission_type.value, label) for submission_type, label in alternatives
    )
    carries = (("read", poll.digest),)
    return replace(
        window,
        question=verbatim(poll.question),
        fields=fields,
        submits=("way", submit_options),
        carries=carries,
    )
