"""The question for each proposal. It comes after posting, so no window grows. A poll keeps the question that it was
asked, also when the group has another one later."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Block, Buttons, Heading, Paragraph, button
from bot.boundary import Form, Reply
from bot.feature import Call, ProposalPosted, RelatedDetails, passes
from bot.people import Role
from bot.refusals import Refusal, must_differ, not_allowed
from bot.text import Text, Words, verbatim
from bot.text.phrases import labelled, said, saved
from commands.words.commands import Answer
from storage import record
from storage.groups import own_texts
from storage.groups.own_texts import ProposalAnswer
from storage.polls.polls import Poll
from storage.session import Session


def ask(call: Call[Session], event: ProposalPosted) -> Words | None:
    question = own_texts.of_group(call.tx, call.group.id).proposal_question
    if not question:
        return None
    own_texts.ask_proposal(call.tx, call.group.id, event.poll_id, question)
    return verbatim(question)


def may_answer(call: Call[Session], poll: Poll) -> ProposalAnswer:
    """Raises Refusal for others. Once the poll is over, an answer stays as people have read it."""
    asked, seat = own_texts.of_poll(call.tx, poll.id), call.seat_or_none
    if asked is None:
        raise Refusal(Text("The group has no question about this poll."))
    if seat is None or (seat.number != poll.opener and seat.acts_as.rank < Role.FACILITATOR.rank):
        raise not_allowed(Text("Only who asked or a facilitator can answer this."))
    if poll.ended_at is not None:
        raise Refusal(Text("This poll is over, so the answer stays as it is."))
    return asked


def window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    asked = own_texts.of_poll(call.tx, known["poll"].id) if "poll" in known else None
    return replace(form.filled({"text": asked.text}), question=verbatim(asked.question)) if asked else form


def answer(call: Call[Session], command: Answer) -> Reply:
    asked = may_answer(call, command.poll)
    must_differ(asked.text, command.text)
    seq = record.note(call, "words.answered", command.poll, {"question": asked.question}, text=command.text)
    own_texts.answer_proposal(call.tx, command.poll.id, seq)
    return Reply.of(saved(command.text))


def within(call: Call[Session], poll: Poll) -> RelatedDetails:
    """In the details of a poll, and on its page."""
    asked = own_texts.of_poll(call.tx, poll.id)
    if asked is None:
        return RelatedDetails()
    question, text = verbatim(asked.question), said(asked.text) if asked.seq else Text("No answer.")
    blocks: tuple[Block, ...] = (Paragraph(labelled(question, text)),)
    if call.is_page:
        blocks = Heading(question), Paragraph(text)
    if passes(may_answer, call, poll):
        label = Text("Change answer") if asked.seq else Text("Answer")
        blocks += (Buttons((button(label, Answer.path, poll.group_id, poll=poll.key),)),)
    return (
        RelatedDetails(first=blocks) if call.is_page and not poll.asks_everybody else RelatedDetails(blocks)
    )
