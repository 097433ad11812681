"""Statements of interest, which are shown on the member's page or in the poll that they concern."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any

from bot.blocks import Paragraph, make_button
from bot.errors import CommandError, FormRequired, invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Bold, Code, Text, verbatim
from bot.models.arguments import PART
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, Reply
from bot.models.members import Role
from bot.parse.values import uses_keys
from commands.general.members.commands import Declare
from storage.account import delivery_log
from storage.audit import append_entry
from storage.charters import policies
from storage.engine import outbox
from storage.members import interests
from storage.polls import alternates
from storage.polls.polls import Poll
from storage.session import UnitOfWork

DAY = timedelta(days=1)
MOST = 10
"""Statements of one person within a day."""
_REASON = 500
"""The length to which a statement is shortened for the list of recusals."""
_NO_GRADE = Text("With an interest in a proposal, you do not grade it.")
_ONLY_POLL = rf"(?i)P-[0-9]{{1,9}}(?:{PART})?"
_LAST_WORD = rf"(?is)(.*\S)\s+\(?(P-[0-9]{{1,9}}(?:{PART})?)\)?[.!]?"


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form to a general statement or to a poll. Only a voter in the poll gets the recusal checkbox."""
    poll: Poll | None = known.get("poll")
    other_fields = tuple(field for field in form.fields if field.input is not FieldType.TICKS)
    if poll is None:
        question = policies.of_group(ctx.tx, ctx.group.id).member_question
        current_values = {"text": interests.last(ctx.tx, ctx.group.id, ctx.membership.number, None) or ""}
        return replace(form, question=verbatim(question) if question else None, fields=other_fields).filled(
            current_values
        )
    if not _has_vote(ctx, poll):
        return replace(form, fields=other_fields)
    (checkbox,) = (field for field in form.fields if field.input is FieldType.TICKS)
    if poll.is_graded:
        checkbox = replace(checkbox, value="recuse", hint=_NO_GRADE)
    return replace(form, question=verbatim(poll.question), fields=(*other_fields, checkbox))


def _has_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Return whether the caller can vote in an open poll, even if an alternate is standing in for them."""
    is_open = poll.state == "open" and ctx.now < poll.closes_at
    return is_open and (poll.place is not None or alternates.has_substitute(ctx.tx, poll, ctx.person.id))


def declare(ctx: CommandContext[UnitOfWork], command: Declare) -> Reply:
    """Save a statement of interest, and recuse the caller from the poll if they ask for that.

    A general statement affects no vote. A voter in the poll must say in the form whether they will vote.
    """
    text, poll = _meant(ctx, command)
    if poll is None and command.recuse:
        raise invalid_argument("poll", Text("Which poll do you mean?"))
    if poll is None or not (command.recuse or _has_vote(ctx, poll)):
        return _save(ctx, text, poll)
    if command.recuse is None:
        raise FormRequired(
            Declare.path, {"text": text, "poll": poll.key if uses_keys(ctx.request) else poll.short}
        )
    if not command.recuse and poll.is_graded:
        raise invalid_argument("recuse", _NO_GRADE)
    if not command.recuse:
        return _save(ctx, text, poll)
    is_unchanged = interests.last(ctx.tx, ctx.group.id, ctx.membership.number, poll.id) == text
    saved = () if is_unchanged else _save(ctx, text, poll).blocks
    reason = textwrap.shorten(text, _REASON, placeholder="…")
    recuse_button = make_button(
        Text("Step aside"), "poll recuse", poll.group_id, poll=poll.key, reason=reason, sure="yes"
    )
    return Reply((*saved, *ctx.invoke_button(recuse_button).blocks))


def _save(ctx: CommandContext[UnitOfWork], text: str, poll: Poll | None) -> Reply:
    """Save a statement, which supersedes the previous one.

    An interest in a poll cannot be withdrawn, and bars the member from judging that poll.
    """
    tx, group, membership = ctx.tx, ctx.group, ctx.membership
    if poll is not None and poll.state == "withdrawn":
        raise CommandError(Text("{poll} was cancelled.", poll=Code(poll.short)))
    short_id = poll.short if poll else ""
    previous = interests.last(tx, group.id, membership.number, poll.id if poll else None)
    if previous == text and (poll is not None or not policies.is_asked(tx, group.id, membership.number)):
        raise CommandError(Text("Your statement says so already."))
    if interests.since(tx, group.id, membership.number, ctx.now - DAY) >= MOST:
        raise CommandError(Text("You made {most} statements within a day. Wait until tomorrow.", most=MOST))
    facts: dict[str, AuditValue] = {
        "participant": membership.number,
        "about": short_id,
        "state": "new" if previous is None else "updated",
    }
    seq = append_entry(
        tx,
        group.id,
        "member.declared",
        ctx.now,
        by=membership.number,
        subject=short_id or f"#{membership.number}",
        facts=facts,
        personal={"statement": (ctx.generate_key(), text)},
    )
    interests.declare(tx, group.id, seq, membership.number, poll.id if poll else None)
    saved = Paragraph(Text("{saved} “{text}”", saved=Bold(Text("Saved:")), text=text))
    if poll is None:
        policies.member_answered(tx, group.id, membership.number, ctx.now)
        return Reply((saved, Paragraph(Text("Members can read it on your page."))))
    outbox.refresh_cards(tx, ctx.registry.entities["poll"].card, poll.key)
    if membership.acts_as.rank < Role.FACILITATOR.rank and poll.opener != membership.number:
        return Reply((saved, Paragraph(Text("Members can read it in {poll}.", poll=Code(short_id)))))
    if previous is None:
        assert ctx.person.id is not None
        delivery_log.wake(tx, ctx.person.id, ctx.now)
    return Reply((saved, Paragraph(Text("Somebody else has to decide about {poll}.", poll=Code(short_id)))))


def _meant(ctx: CommandContext[UnitOfWork], command: Declare) -> tuple[str, Poll | None]:
    """Return the statement and its poll, which may be named at the end, as in "I advise Leaf Ltd. P-1"."""
    text, poll = command.text, command.poll
    if re.fullmatch(_ONLY_POLL, text):
        raise invalid_argument(
            "text", Text("What do you stand to gain or lose in {poll}?", poll=Code(text.upper()))
        )
    match = None if poll is not None else re.fullmatch(_LAST_WORD, text)
    if match is None:
        return text, poll
    statement, short_id = match.groups()
    try:
        poll = ctx.registry.entities["poll"].find(ctx, short_id, False)
    except CommandError:
        return text, None
    return (statement if statement.endswith((".", "!", "?", "”", '"')) else text), poll
