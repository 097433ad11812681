"""Members declare their interests. Others read them on the page of the member, and in the poll that they are about."""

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
"""Characters of a statement that stand in the list of those who gave up their vote."""
_NO_GRADE = Text("With an interest in a proposal, you do not grade it.")
_ONLY_POLL = rf"(?i)P-[0-9]{{1,9}}(?:{PART})?"
_LAST_WORD = rf"(?is)(.*\S)\s+\(?(P-[0-9]{{1,9}}(?:{PART})?)\)?[.!]?"


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """The one window for an interest in a poll. It has the tick only for somebody with a vote to give up."""
    poll: Poll | None = known.get("poll")
    others = tuple(field for field in form.fields if field.input is not FieldType.TICKS)
    if poll is None:
        question = policies.of_group(ctx.tx, ctx.group.id).member_question
        now = {"text": interests.last(ctx.tx, ctx.group.id, ctx.membership.number, None) or ""}
        return replace(form, question=verbatim(question) if question else None, fields=others).filled(now)
    if not _has_vote(ctx, poll):
        return replace(form, fields=others)
    (tick,) = (field for field in form.fields if field.input is FieldType.TICKS)
    if poll.is_graded:
        tick = replace(tick, value="recuse", hint=_NO_GRADE)
    return replace(form, question=verbatim(poll.question), fields=(*others, tick))


def _has_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Also somebody who is away: they can take their place back from a substitute."""
    is_open = poll.state == "open" and ctx.now < poll.closes_at
    return is_open and (poll.place is not None or alternates.has_substitute(ctx.tx, poll, ctx.person.id))


def declare(ctx: CommandContext[UnitOfWork], command: Declare) -> Reply:
    """A general statement touches no vote. Somebody who can vote in the poll says in the window whether they do."""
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
    is_known = interests.last(ctx.tx, ctx.group.id, ctx.membership.number, poll.id) == text
    saved = () if is_known else _save(ctx, text, poll).blocks
    reason = textwrap.shorten(text, _REASON, placeholder="…")
    step_aside = make_button(
        Text("Step aside"), "poll recuse", poll.group_id, poll=poll.key, reason=reason, sure="yes"
    )
    return Reply((*saved, *ctx.invoke_button(step_aside).blocks))


def _save(ctx: CommandContext[UnitOfWork], text: str, poll: Poll | None) -> Reply:
    """A newer statement takes the place of the one before. An interest in a poll stays declared: who has one does not
    judge that poll."""
    tx, group, seat = ctx.tx, ctx.group, ctx.membership
    if poll is not None and poll.state == "withdrawn":
        raise CommandError(Text("{poll} was cancelled.", poll=Code(poll.short)))
    about = poll.short if poll else ""
    before = interests.last(tx, group.id, seat.number, poll.id if poll else None)
    if before == text and (poll is not None or not policies.is_asked(tx, group.id, seat.number)):
        raise CommandError(Text("Your statement says so already."))
    if interests.since(tx, group.id, seat.number, ctx.now - DAY) >= MOST:
        raise CommandError(Text("You made {most} statements within a day. Wait until tomorrow.", most=MOST))
    facts: dict[str, AuditValue] = {
        "participant": seat.number,
        "about": about,
        "state": "new" if before is None else "updated",
    }
    seq = append_entry(
        tx,
        group.id,
        "member.declared",
        ctx.now,
        by=seat.number,
        subject=about or f"#{seat.number}",
        facts=facts,
        personal={"statement": (ctx.generate_key(), text)},
    )
    interests.declare(tx, group.id, seq, seat.number, poll.id if poll else None)
    saved = Paragraph(Text("{saved} “{text}”", saved=Bold(Text("Saved:")), text=text))
    if poll is None:
        policies.member_answered(tx, group.id, seat.number, ctx.now)
        return Reply((saved, Paragraph(Text("Members can read it on your page."))))
    outbox.refresh_cards(tx, ctx.registry.entities["poll"].card, poll.key)
    if seat.acts_as.rank < Role.FACILITATOR.rank and poll.opener != seat.number:
        return Reply((saved, Paragraph(Text("Members can read it in {poll}.", poll=Code(about)))))
    if before is None:
        assert ctx.person.id is not None
        delivery_log.wake(tx, ctx.person.id, ctx.now)
    return Reply((saved, Paragraph(Text("Somebody else has to decide about {poll}.", poll=Code(about)))))


def _meant(ctx: CommandContext[UnitOfWork], command: Declare) -> tuple[str, Poll | None]:
    """The text, and the poll that it is about: also one that is named at the end, "I advise Leaf Ltd. P-1"."""
    text, poll = command.text, command.poll
    if re.fullmatch(_ONLY_POLL, text):
        raise invalid_argument(
            "text", Text("What do you stand to gain or lose in {poll}?", poll=Code(text.upper()))
        )
    named = None if poll is not None else re.fullmatch(_LAST_WORD, text)
    if named is None:
        return text, poll
    before, short = named.groups()
    try:
        poll = ctx.registry.entities["poll"].find(ctx, short, False)
    except CommandError:
        return text, None
    return (before if before.endswith((".", "!", "?", "”", '"')) else text), poll
