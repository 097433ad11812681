"""Reads an answer to an e-mail as a vote, if that is certain. Else it says what is missing, and leads to the page."""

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
"""Answers that we send to somebody: their computer may answer each. That a vote is counted is always told."""
_ID: Final = re.compile(rf"\s*[Pp]\s?[-–]?\s?([0-9]{{1,9}})((?:{PART})?)\b[\s:.,)–-]*")
"""With which an answer begins, where several questions stood in the e-mail."""
_STOP: Final = keyword_set("stop unsubscribe")
"""Alone in the first line, in any language, it ends our e-mails."""


def show_text(ctx: CommandContext[UnitOfWork], command: ShowText) -> Reply:
    """What an e-mail says of a poll below its question. If that is all of it, and people can vote by an answer, the
    small print says how."""
    poll = command.poll
    if command.read not in ("", poll.digest):
        raise CommandError(Text("The question has changed"))
    is_invited = ctx.membership_or_none is not None and ctx.membership.added_by != 0
    return Reply(views.text(poll, _parts(ctx, poll), command.words, links=not is_invited))


def _parts(ctx: CommandContext[UnitOfWork], poll: Poll) -> Sequence[Poll]:
    """As the caller sees them."""
    return polls.list_items(ctx.tx, poll.id, ctx.person.id) if poll.parts else ()


# Answers to an e-mail for one person


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """What we say to it is promised in the same transaction."""
    letter, key = _letter(ctx, command), ctx.request.id
    if sent_emails.answer(ctx.tx, key) is not None:
        return Reply(())
    reply, is_counted = _read(_as(ctx, letter.account), letter, command)
    if command.files:
        reply = replace(reply, blocks=(*reply.blocks, Paragraph(Text("I do not read what is attached."))))
    if is_counted or sent_emails.answers_since(ctx.tx, str(letter.account), ctx.now - DAY) < A_DAY:
        queue_response(ctx, key, letter.account, reply, letter.stop, command.message)
    return Reply(())


def _read(ctx: CommandContext[UnitOfWork], letter: SentEmail, command: Answer) -> tuple[Reply, bool]:
    """What we say, and whether a vote was counted."""
    revoked_at = ctx.tx.find_revoked_at(letter.account, is_link=False)
    if revoked_at is not None and letter.sent_at <= revoked_at:
        return views.render_revoked(), False
    with reading_in(*known()):
        if not command.sender and command.text.partition("\n")[0].strip(" .!").casefold() in _STOP:
            return _stop(ctx, letter), False
    found = (polls.find_in_any_group(ctx.tx, key, ctx.person.id) for key in letter.polls)
    poll, text = _meant([poll for poll in found if poll is not None], command.text)
    if poll is None:
        return views.only_in_inbox(), False
    ctx = _as(ctx, letter.account, poll.group_id)
    with reading_in(ctx.locale.language, ctx.group.language):
        read = voting.read_mail(poll, text)
        if (obstacle := _obstacle(ctx, letter, poll)) is not None:
            return obstacle, False
        if command.sender:
            return views.was_it_you(poll, text, read[0] if read else "", command.sender), False
        if read is None or command.indirect:
            return views.unclear(poll, text), False
    choice, reason = read
    if poll.place is not None and (poll.voted or any(part.voted for part in _parts(ctx, poll))):
        if choice == poll.place.choice and reason in ("", poll.place.reason):
            return views.counted(poll, choice, poll.place.reason, ""), False
        return views.second_vote(poll, choice, reason), False
    if not letter.digest:
        return views.only_on_page(poll, views.NOT_WHOLE), False
    reply = _vote(ctx, poll, choice, reason, letter.digest)
    return reply, reply.accepted


def _obstacle(ctx: CommandContext[UnitOfWork], letter: SentEmail, poll: Poll) -> Reply | None:
    """Why no answer to this e-mail can be a vote, whatever it says."""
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
    """The poll that is answered, and the answer. None: it could be several."""
    if named := _ID.match(text):
        asked = [poll for poll in asked if (poll.number, poll.part) == (int(named[1]), named[2][1:])]
        text = text[named.end() :]
    return (asked[0] if len(asked) == 1 else None), text


def _vote(ctx: CommandContext[UnitOfWork], poll: Poll, choice: str, reason: str, digest: str) -> Reply:
    """The same as the press of a button in that group. Who was invited has come by it."""
    if is_first_action(ctx, Answer):
        ctx.emit(FirstCommandUsed(VOTE))
        ctx = _as(ctx, ctx.account, poll.group_id)
    try:
        voted = ctx.invoke_button(
            voting.poll_button(poll, Text("Vote"), VOTE, choice=choice, reason=reason, read=digest)
        )
    except CommandError as refusal:
        return views.refused(poll, refusal.faults[0].text if refusal.faults else refusal.text)
    if not voted.accepted:
        return views.only_on_page(poll, views.NO_LINE)
    names = [name for name in ctx.tx.in_role(poll.group_id, Role.COORDINATOR) if name != ctx.person.name]
    return views.counted(poll, choice, reason, names[0] if names else "")


def _stop(ctx: CommandContext[UnitOfWork], letter: SentEmail) -> Reply:
    path, given = decode_payload(letter.stop)
    inside = _as(ctx, letter.account, int(given["group"]) if "group" in given else None)
    try:
        return views.stopped(inside.invoke_button(Button(Text("Stop"), path, tuple(given.items()))).blocks)
    except CommandError as refusal:
        return views.stopped((Paragraph(refusal.text),))


def exposed(ctx: CommandContext[UnitOfWork], command: Exposed) -> Reply:
    """Everybody can read its mark now, so no answer to it counts any more. Its reader's links end too."""
    letter = _letter(ctx, command)
    sent_emails.drop(ctx.tx, letter.mark)
    revocations.revoke(ctx.tx, letter.account, ctx.now, includes_sessions=False)
    queue_response(
        replace(ctx, now=ctx.now + NEW_LINK_DELAY),
        ctx.request.id,
        letter.account,
        views.exposed(),
        letter.stop,
    )
    return Reply(())


def _letter(ctx: CommandContext[UnitOfWork], command: OfLetter) -> SentEmail:
    if (letter := ctx.tx.letter(command.letter)) is None:
        raise not_found(Text("I do not know this e-mail."))
    return letter


def _as(
    ctx: CommandContext[UnitOfWork], account: AccountRef, group_id: int | None = None, name: str = ""
) -> CommandContext[UnitOfWork]:
    """The call of the person with this account. `name`: what they are called, if we do not know them."""
    there = ctx.tx.context(account, ctx.request.channel, group_id)
    person = there.person or Person(None, name, "", "")
    ctx = replace(
        ctx,
        request=replace(ctx.request, actor=account, known=PlatformInfo(name=name, auth=AuthLevel.LINK)),
        person=person,
    )
    if there.group is None:
        return ctx
    return replace(ctx.within(there), locale=resolve_locale(person, there.group, ctx.now))


# What we say


# On a mailing list


def comment(ctx: CommandContext[UnitOfWork], command: Comment) -> Reply:
    """It is never a vote. A member in whose name it reads like one is asked, once."""
    tx, letter, web = ctx.tx, _letter(ctx, command), ctx.web
    assert web is not None, "inbound email requires web links"
    accounts = web.known_by(tx, command.sender) if command.sender else ()
    account = accounts[0] if accounts else AccountRef.for_email(ctx.generate_key())
    here = tx.context(account, ctx.request.channel, None)
    person_id = here.person.id if here.person else None
    poll = polls.find_in_any_group(tx, letter.polls[0], person_id) if letter.polls else None
    if poll is None or here.group is None or poll.group_id != here.group.id:
        raise not_found(Text("I do not know this e-mail."))
    ctx = _as(ctx, account, name=command.name)
    if person_id is None:  # The name may be forged. It stands beside comments here, and in no other group.
        ctx = replace(ctx, person=replace(ctx.person, name=command.sender.partition("@")[0]))
    with reading_in(ctx.locale.language, ctx.group.language):
        read = voting.read_mail(poll, command.text)
    if read is not None and poll.place is not None:
        # It is no comment, also after their vote. Else a forged one would show who has voted.
        if not poll.voted and sent_emails.answer(tx, key := f"{poll.key} {person_id}") is None:
            queue_response(ctx, key, account, views.vote_too(poll, read[0]))
        return Reply(())
    ctx.emit(voting.CommentMailed(poll, command.text, str(MessageRef(ctx.request.channel, letter.mark))))
    # We would write there when it is answered. So a forged sender could make us write to any address.
    if command.sender and not accounts and tx.spend_new_addresses(EmailQuota.LIST_WRITERS, ctx.now, 1):
        web.keep(tx, account, command.sender)
    return Reply(())


# The page


def post(ctx: CommandContext[UnitOfWork], command: Post) -> Reply:
    """What somebody makes of their text."""
    poll, text = command.poll, command.text
    if command.way is Way.VOTE:
        if not command.choice:
            raise invalid_argument("choice", Text("Choose your answer."))
        given = {"choice": command.choice, "reason": text, "read": command.read}
        return ctx.invoke_button(voting.poll_button(poll, Text("Vote"), VOTE, **given))
    if not text:
        raise invalid_argument("text", Text("Please write why."))
    button = voting.poll_button(poll, Text("Post"), "objection raise", kind=command.way.value, text=text)
    return ctx.invoke_button(button)


def post_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Shows their text, also where a link has brought it, and what can become of it."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return window
    answers = tuple(
        Suggestion(each, voting.answer_words(poll, each)) for each in voting.answers_by_mail(poll)
    )
    whole = (
        views.paragraphs(poll, _parts(ctx, poll))
        if ctx.tx.capabilities.get(ctx.request.channel).has_pages
        else ()
    )
    fields = (
        FormField(
            "choice",
            Text("Your vote"),
            FieldType.RADIO,
            hint=join_lines(*map(verbatim, whole), Text("You answered our e-mail. Nothing is counted yet.")),
            value=known.get("choice", ""),
            choices=answers,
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
    others = (Way.COMMENT, Text("Post as comment")), (Way.OBJECTION, Text("Object with this"))
    ways = tuple(Suggestion(way.value, label) for way, label in others)
    carries = (("read", poll.digest),)
    return replace(
        window, question=verbatim(poll.question), fields=fields, submits=("way", ways), carries=carries
    )
