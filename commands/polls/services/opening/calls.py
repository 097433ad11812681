"""Opening a call, which asks members for consensus, or the public for comments or signatures."""

from __future__ import annotations

from dataclasses import fields, replace

from bot.blocks import ButtonRow, Paragraph
from bot.models.interactions import Reply
from bot.models.polls.methods import VotingMethod
from bot.models.polls.poll_rules import PollRules
from commands.context import Context
from commands.polls import commands
from commands.polls.commands import CallTypeChoice, OpenPoll
from commands.polls.public_comment.lookup import list_periods_with_unanswered_comments, make_respond_buttons
from commands.polls.selectors import charter_limits
from commands.polls.services.opening.comment_periods import format_unanswered, validate_preceding_comment_period
from commands.polls.services.opening.create import open_poll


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
    comment_period = validate_preceding_comment_period(ctx, command)
    method = VotingMethod(command.asks_) if command.asks_ is not CallTypeChoice.CONSENSUS else None
    method = method or get_consensus_rules(ctx, command.kind).method
    values = {field.name: getattr(command, field.name) for field in fields(OpenPoll) if hasattr(command, field.name)}
    if comment_period is not None:
        values["text"] = command.text or comment_period.text
    publishes_together = command.responses is commands.CommentResponsePublication.PUBLISH_TOGETHER
    previous_poll_id = comment_period.id if comment_period else None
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
            return replace(reply, blocks=(*reply.blocks, Paragraph(format_unanswered(period)), buttons))
    return reply


def get_consensus_rules(ctx: Context, kind: str = "") -> PollRules:
    """Return the charter's rules for finding consensus, or default rules for a non-binding call if it has none."""
    limits = charter_limits.get_charter_limits(ctx.tx, ctx.group.id, kind, [])
    consensus_methods = (
        VotingMethod.CONSENSUS_CALL,
        VotingMethod.LAZY_CONSENSUS,
        VotingMethod.ROUGH_CONSENSUS,
    )
    fallback = VotingMethod.CONSENT if VotingMethod.CONSENT in limits.supported_methods else VotingMethod.CONSENSUS_CALL
    method = next((candidate for candidate in limits.supported_methods if candidate in consensus_methods), fallback)
    return limits.find_rules(method) or PollRules(method)
