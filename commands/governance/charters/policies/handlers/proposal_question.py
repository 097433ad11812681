"""The question for each proposal. It comes after posting, so no window grows. A poll keeps the question that it was
asked, also when the group has another one later."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Block, ButtonRow, Heading, Paragraph, make_button
from bot.errors import require_change
from bot.framework.context import CommandContext
from bot.framework.events import ProposalPosted
from bot.framework.feature import RelatedDetails, passes_guard
from bot.i18n import LazyText, Text, verbatim
from bot.models.interactions import Form, Reply
from bot.rendering.phrases import saved, text_or_erased, with_label
from commands.governance.charters.policies.commands import Answer
from commands.governance.charters.policies.permissions import may_answer
from storage import audit
from storage.charters import policies
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def ask(ctx: CommandContext[UnitOfWork], event: ProposalPosted) -> LazyText | None:
    question = policies.of_group(ctx.tx, ctx.group.id).proposal_question
    if not question:
        return None
    policies.ask_proposal(ctx.tx, ctx.group.id, event.poll_id, question)
    return verbatim(question)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    asked = policies.of_poll(ctx.tx, known["poll"].id) if "poll" in known else None
    return replace(form.filled({"text": asked.text}), question=verbatim(asked.question)) if asked else form


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    asked = may_answer(ctx, command.poll)
    require_change(asked.text, command.text)
    seq = audit.log_event(
        ctx, "words.answered", command.poll, {"question": asked.question}, text=command.text
    )
    policies.answer_proposal(ctx.tx, command.poll.id, seq)
    return Reply.of(saved(command.text))


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """In the details of a poll, and on its page."""
    asked = policies.of_poll(ctx.tx, poll.id)
    if asked is None:
        return RelatedDetails()
    question, text = verbatim(asked.question), text_or_erased(asked.text) if asked.seq else Text("No answer.")
    blocks: tuple[Block, ...] = (Paragraph(with_label(question, text)),)
    if ctx.is_page:
        blocks = Heading(question), Paragraph(text)
    if passes_guard(may_answer, ctx, poll):
        label = Text("Change answer") if asked.seq else Text("Answer")
        blocks += (ButtonRow((make_button(label, Answer.path, poll.group_id, poll=poll.key),)),)
    return RelatedDetails(first=blocks) if ctx.is_page and not poll.asks_everybody else RelatedDetails(blocks)
