"""The commands `/call` and `/poll open`, and their link to an earlier public comment period.

A call asks members for consensus, or the public for comments or signatures. A text that the public
commented on can go to its next call only when every comment has a response.
"""

from __future__ import annotations

import re
from dataclasses import fields, replace

from bot.blocks import ButtonRow, Paragraph
from bot.errors import CommandError, FieldError
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, Plural, ShortDateTime, Text
from bot.models.interactions import Reply
from bot.models.polls.methods import VotingMethod
from commands.context import Context
from commands.polls import commands
from commands.polls.commands import CallTypeChoice, NewPollCommand, OpenPoll
from commands.polls.forms.new_poll import customize_call_form, customize_poll_form
from commands.polls.permissions import can_repeat_poll
from commands.polls.public_comment.lookup import list_periods_with_unanswered_comments, make_respond_buttons
from commands.polls.services.opening.create import (
    get_consensus_rules,
    normalize_for_comparison,
    open_poll,
)
from storage.objections.comments import PollWithUnansweredComments
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

router = CommandRouter()


_MIN_SHARED_TRIGRAMS = 8
"""Without this minimum, short questions would too easily count as similar."""


@router.command(suggestion_filters={"like": can_repeat_poll}, customize_form=customize_call_form)
def open_consensus_or_public_call(
    ctx: Context,
    command: commands.OpenConsensusOrPublicCall,
    *,
    meeting_short_id: str = "",
) -> Reply:
    """Open a call for consensus, comments or signatures, linked to the comment period that it follows, if any.

    Consensus is found by the charter's method, if it has one. `meeting_short_id` names the meeting whose
    agreement is put to the absent members. The reply may also point out a closed comment period with
    unanswered comments.

    Raises:
        CommandError: The call is invalid or a duplicate, the quota is used up, or the preceding comment
            period is still open or has unanswered comments.
    """
    comment_period = _validate_preceding_comment_period(ctx, command)
    method = VotingMethod(command.asks_) if command.asks_ is not CallTypeChoice.CONSENSUS else None
    method = method or get_consensus_rules(ctx, command.kind).method
    values = {field.name: getattr(command, field.name) for field in fields(OpenPoll) if hasattr(command, field.name)}
    if comment_period is not None:
        values["text"] = command.text or comment_period.text
    publishes_together = command.responses is commands.CommentResponsePublication.PUBLISH_TOGETHER
    previous_poll_id = comment_period.id if comment_period else 0
    reply = open_poll(
        ctx,
        OpenPoll(**values, method=method),
        previous_poll_id=previous_poll_id,
        publishes_together=publishes_together,
        meeting_short_id=meeting_short_id,
    )
    # A text's next stage may have a different title, so mention any comments without a response.
    for period in list_periods_with_unanswered_comments(ctx.tx, ctx.group.id):
        if period.closes_at <= ctx.now and not (command.allow_duplicate or meeting_short_id):
            buttons = ButtonRow(make_respond_buttons(ctx.tx, period.group_id, period.poll_id))
            return replace(reply, blocks=(*reply.blocks, Paragraph(_format_unanswered(period)), buttons))
    return reply


@router.command(suggestion_filters={"like": can_repeat_poll}, customize_form=customize_poll_form)
def open_poll_after_comment_period_check(ctx: Context, command: OpenPoll) -> Reply:
    """Open a poll for `/poll open`, linking it to the public comment period that it follows, if any.

    Raises:
        CommandError: The poll is invalid, that period is still open, or comments on the text have no response.
    """
    comment_period = _validate_preceding_comment_period(ctx, command)
    if comment_period is None:
        return open_poll(ctx, command)
    return open_poll(
        ctx, replace(command, text=command.text or comment_period.text), previous_poll_id=comment_period.id
    )


def _validate_preceding_comment_period(ctx: Context, command: NewPollCommand) -> Poll | None:
    """Check that no public comments hold up a new poll, and return the comment period that it follows, if any.

    Raises:
        CommandError: That period is still open, or a comment on the same text has no response. If the
            question is only similar, the error offers to post it anyway.
    """
    like = command.like
    question = normalize_for_comparison(command.question)
    comment_period = like if like is not None and like.is_open_call else None
    if comment_period is not None and comment_period.state == PollStatus.OPEN:
        raise CommandError(
            Text(
                "The public comment period is open until {closes}. Wait until it closes before taking the next step.",
                closes=ShortDateTime(comment_period.closes_at),
            )
        )
    periods = list_periods_with_unanswered_comments(ctx.tx, ctx.group.id)
    for period in periods:
        if (
            period.poll_id == (comment_period and comment_period.id)
            or normalize_for_comparison(period.question) == question
        ):
            message = Plural(
                "{n} comment is still awaiting a response.",
                "{n} comments are still awaiting a response.",
                n=period.unanswered_count,
            )
            raise CommandError(message, buttons=make_respond_buttons(ctx.tx, period.group_id, period.poll_id))
    if not command.allow_duplicate:
        for period in periods:
            if _is_similar(command, polls.find_in_any_group(ctx.tx, period.poll_key)):
                override = FieldError("allow_duplicate", _format_unanswered(period), ((Text("Post anyway"), "yes"),))
                buttons = make_respond_buttons(ctx.tx, period.group_id, period.poll_id)
                raise CommandError(override.text, field_errors=(override,), buttons=buttons)
    return comment_period


def _is_similar(command: NewPollCommand, earlier: Poll | None) -> bool:
    """Return whether a new poll may concern the same text, by its link, background, short id or question.

    Questions are similar if they share half of their trigrams. Trigrams are used because not all languages
    separate words.
    """
    assert earlier is not None, "a poll is never deleted"
    if command.link == earlier.link != "" or command.text == earlier.text != "":
        return True
    if re.search(rf"(?i)\b{earlier.short_id}\b", f"{command.question} {command.text}"):
        return True
    new, old = (
        {letters[index : index + 3] for index in range(len(letters) - 2)}
        for letters in map(normalize_for_comparison, (command.question, earlier.question))
    )
    return 2 * len(new & old) >= max(min(len(new), len(old)), _MIN_SHARED_TRIGRAMS)


def _format_unanswered(period: PollWithUnansweredComments) -> LazyText:
    return Plural(
        "{n} comment on “{question}” is still awaiting a response.",
        "{n} comments on “{question}” are still awaiting a response.",
        n=period.unanswered_count,
        question=period.question,
    )
