"""`/call` asks members for consensus, or everybody for comments or signatures. What everybody has commented on is the
next call, once each comment has its answer."""

from __future__ import annotations

import re
from dataclasses import fields, replace

from bot.blocks import ButtonRow, Paragraph
from bot.errors import CommandError, FieldError
from bot.framework.context import CommandContext
from bot.i18n import LazyText, Plural, ShortDateTime, Text
from bot.models.interactions import Reply
from commands.polls import commands
from commands.polls.commands import Asking, Asks, Open
from commands.polls.handlers.opening.create import comparable, open_poll, rules_of_calls
from commands.polls.public_comment.lookup import answer_buttons, unanswered
from commands.polls.rules.methods import VotingMethod
from storage.objections.comments import WaitingText
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

_FEWEST_ALIKE = 8
"""Shorter questions are alike too easily."""


def ask(ctx: CommandContext[UnitOfWork], command: commands.ConsensusCall, *, agreed_in: str = "") -> Reply:
    """Consensus is found as the rules of the group have it, else as a call for consensus. `agreed_in`: the short id of
    the meeting that asks those who were absent."""
    earlier = _earlier(ctx, command)
    method = VotingMethod(command.asks_) if command.asks_ is not Asks.CONSENSUS else None
    method = method or rules_of_calls(ctx, command.kind).method
    given = {
        field.name: getattr(command, field.name) for field in fields(Open) if hasattr(command, field.name)
    }
    if earlier is not None:
        given["text"] = command.text or earlier.text
    together = command.answers is commands.Answers.TOGETHER
    follows = earlier.id if earlier else 0
    reply = open_poll(
        ctx, Open(**given, method=method), follows=follows, together=together, agreed_in=agreed_in
    )
    # The next step of a text may have quite another title.
    for text in unanswered(ctx.tx, ctx.group.id):
        if text.closes_at <= ctx.now and not (command.again or agreed_in):
            answer = ButtonRow(answer_buttons(ctx.tx, text.group_id, text.poll_id))
            return replace(reply, blocks=(*reply.blocks, Paragraph(_waits(text)), answer))
    return reply


def ask_group(ctx: CommandContext[UnitOfWork], command: Open) -> Reply:
    """`/poll … method:comments` is a call, too, and so is a vote on a text that everybody has commented on."""
    earlier = _earlier(ctx, command)
    if earlier is None:
        return open_poll(ctx, command)
    return open_poll(ctx, replace(command, text=command.text or earlier.text), follows=earlier.id)


def _earlier(ctx: CommandContext[UnitOfWork], command: Asking) -> Poll | None:
    """The call in which everybody commented on the text before, if it is named. Raises CommandError while a comment on this
    text waits. Where only the question is alike, people can post it anyway."""
    like, question = command.like, comparable(command.question)
    earlier = like if like is not None and like.asks_everybody else None
    if earlier is not None and earlier.state == PollStatus.OPEN:
        raise CommandError(
            Text("Everybody can comment until {closes}. Go on then.", closes=ShortDateTime(earlier.closes_at))
        )
    waiting = unanswered(ctx.tx, ctx.group.id)
    for text in waiting:
        if text.poll_id == (earlier and earlier.id) or comparable(text.question) == question:
            waits = Plural(
                "{n} comment has no answer yet.", "{n} comments have no answer yet.", n=text.waiting
            )
            raise CommandError(waits, buttons=answer_buttons(ctx.tx, text.group_id, text.poll_id))
    for text in () if command.again else waiting:
        if _is_alike(command, polls.find_in_any_group(ctx.tx, text.poll_key)):
            anyway = FieldError("again", _waits(text), ((Text("Post anyway"), "yes"),))
            answer = answer_buttons(ctx.tx, text.group_id, text.poll_id)
            raise CommandError(anyway.text, faults=(anyway,), buttons=answer)
    return earlier


def _is_alike(command: Asking, earlier: Poll | None) -> bool:
    """Whether it may be about the same text: by its link, its text, its id, or half of its question. Questions are
    compared three letters at a time, since not all languages have blanks."""
    assert earlier is not None, "a poll is never deleted"
    if command.link == earlier.link != "" or command.text == earlier.text != "":
        return True
    if re.search(rf"(?i)\b{earlier.short}\b", f"{command.question} {command.text}"):
        return True
    new, old = (
        {letters[place : place + 3] for place in range(len(letters) - 2)}
        for letters in map(comparable, (command.question, earlier.question))
    )
    return 2 * len(new & old) >= max(min(len(new), len(old)), _FEWEST_ALIKE)


def _waits(text: WaitingText) -> LazyText:
    return Plural(
        "{n} comment on “{question}” has no answer yet.",
        "{n} comments on “{question}” have no answer yet.",
        n=text.waiting,
        question=text.question,
    )
