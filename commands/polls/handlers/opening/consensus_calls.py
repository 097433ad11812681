"""The commands `/call` and `/poll open`, and their link to an earlier public comment period.

A call asks members for consensus, or the public for comments or signatures. A text that the public
commented on can go to its next call only when every comment has a response.
"""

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
"""Without this minimum, short questions would too easily count as similar."""


def ask(ctx: CommandContext[UnitOfWork], command: commands.ConsensusCall, *, agreed_in: str = "") -> Reply:
    """Open a call for consensus, comments or signatures.

    Consensus is found by the charter's method, if it has one. `meeting_short_id` names the meeting whose
    agreement is put to the absent members.
    """
    comment_period = _earlier(ctx, command)
    method = VotingMethod(command.asks_) if command.asks_ is not Asks.CONSENSUS else None
    method = method or rules_of_calls(ctx, command.kind).method
    values = {
        field.name: getattr(command, field.name) for field in fields(Open) if hasattr(command, field.name)
    }
    if comment_period is not None:
        values["text"] = command.text or comment_period.text
    publishes_together = command.answers is commands.Answers.TOGETHER
    previous_poll_id = comment_period.id if comment_period else 0
    reply = open_poll(
        ctx,
        Open(**values, method=method),
        follows=previous_poll_id,
        together=publishes_together,
        agreed_in=agreed_in,
    )
    # A text's next stage may have a different title, so mention any comments without a response.
    for period in unanswered(ctx.tx, ctx.group.id):
        if period.closes_at <= ctx.now and not (command.again or agreed_in):
            buttons = ButtonRow(answer_buttons(ctx.tx, period.group_id, period.poll_id))
            return replace(reply, blocks=(*reply.blocks, Paragraph(_waits(period)), buttons))
    return reply


def ask_group(ctx: CommandContext[UnitOfWork], command: Open) -> Reply:
    """Open a poll for `/poll open`, linking it to the public comment period that it follows, if any."""
    comment_period = _earlier(ctx, command)
    if comment_period is None:
        return open_poll(ctx, command)
    return open_poll(
        ctx, replace(command, text=command.text or comment_period.text), follows=comment_period.id
    )


def _earlier(ctx: CommandContext[UnitOfWork], command: Asking) -> Poll | None:
    """Return the public comment period that the command names as its predecessor, if any.

    Raises:
        CommandError: That period is still open, or a comment on the same text has no response. If the
            question is only similar, the error offers to post it anyway.
    """
    like, question = command.like, comparable(command.question)
    comment_period = like if like is not None and like.asks_everybody else None
    if comment_period is not None and comment_period.state == PollStatus.OPEN:
        raise CommandError(
            Text(
                "Everybody can comment until {closes}. Go on then.",
                closes=ShortDateTime(comment_period.closes_at),
            )
        )
    periods = unanswered(ctx.tx, ctx.group.id)
    for period in periods:
        if (
            period.poll_id == (comment_period and comment_period.id)
            or comparable(period.question) == question
        ):
            message = Plural(
                "{n} comment has no answer yet.", "{n} comments have no answer yet.", n=period.waiting
            )
            raise CommandError(message, buttons=answer_buttons(ctx.tx, period.group_id, period.poll_id))
    for period in () if command.again else periods:
        if _is_alike(command, polls.find_in_any_group(ctx.tx, period.poll_key)):
            override = FieldError("again", _waits(period), ((Text("Post anyway"), "yes"),))
            buttons = answer_buttons(ctx.tx, period.group_id, period.poll_id)
            raise CommandError(override.text, faults=(override,), buttons=buttons)
    return comment_period


def _is_alike(command: Asking, earlier: Poll | None) -> bool:
    """Return whether a new poll may concern the same text, by its link, background, short id or question.

    Questions are similar if they share half of their trigrams. Trigrams are used because not all languages
    separate words.
    """
    assert earlier is not None, "a poll is never deleted"
    if command.link == earlier.link != "" or command.text == earlier.text != "":
        return True
    if re.search(rf"(?i)\b{earlier.short}\b", f"{command.question} {command.text}"):
        return True
    new, old = (
        {letters[index : index + 3] for index in range(len(letters) - 2)}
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
