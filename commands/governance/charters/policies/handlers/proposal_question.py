"""Handlers for the standing question about each proposal.

It is asked after the proposal is posted, so that no form gets longer. A poll keeps the question that it was
asked, even if the group later changes it.
"""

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
    """Attach the group's standing question to a new proposal and return it, or None if there is none."""
    question = policies.of_group(ctx.tx, ctx.group.id).proposal_question
    if not question:
        return None
    policies.ask_proposal(ctx.tx, ctx.group.id, event.poll_id, question)
    return verbatim(question)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Show the standing question in the form, and prefill the current answer."""
    stored = policies.of_poll(ctx.tx, known["poll"].id) if "poll" in known else None
    return replace(form.filled({"text": stored.text}), question=verbatim(stored.question)) if stored else form


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Save the answer to the standing question about a proposal."""
    stored = may_answer(ctx, command.poll)
    require_change(stored.text, command.text)
    seq = audit.log_event(
        ctx, "words.answered", command.poll, {"question": stored.question}, text=command.text
    )
    policies.answer_proposal(ctx.tx, command.poll.id, seq)
    return Reply.of(saved(command.text))


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Return the standing question and its answer, for a poll's details and web page."""
    stored = policies.of_poll(ctx.tx, poll.id)
    if stored is None:
        return RelatedDetails()
    question, text = (
        verbatim(stored.question),
        text_or_erased(stored.text) if stored.seq else Text("No answer."),
    )
    blocks: tuple[Block, ...] = (Paragraph(with_label(question, text)),)
    if ctx.is_page:
        blocks = Heading(question), Paragraph(text)
    if passes_guard(may_answer, ctx, poll):
        label = Text("Change answer") if stored.seq else Text("Answer")
        blocks += (ButtonRow((make_button(label, Answer.path, poll.group_id, poll=poll.key),)),)
    return RelatedDetails(first=blocks) if ctx.is_page and not poll.asks_everybody else RelatedDetails(blocks)
