"""Opening a call, which asks members for consensus, or the public for comments or signatures."""

from __future__ import annotations

from dataclasses import fields

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules
from commands.common.context import Context
from commands.polls.commands.opening import (
    CallTypeChoice,
    CommentResponsePublication,
    OpenConsensusOrPublicCall,
    OpenPoll,
)
from commands.polls.domain.changes import CallPosted
from commands.polls.selectors import charter_limits
from commands.polls.services.opening.comment_periods import find_unanswered_comments
from commands.polls.services.opening.create import post_poll


def post_call(ctx: Context, command: OpenConsensusOrPublicCall, *, meeting_number: int | None = None) -> CallPosted:
    """Post a call as a poll, and raise as `post_poll` does. Consensus is found by the charter's method.

    `meeting_number` names the meeting whose agreement is put to the absent members.
    """
    if command.asks_ is CallTypeChoice.CONSENSUS:
        method = get_consensus_rules(ctx, command.kind).method
    else:
        method = VotingMethod(command.asks_)
    values = {field.name: getattr(command, field.name) for field in fields(OpenPoll) if hasattr(command, field.name)}
    posted = post_poll(
        ctx,
        OpenPoll(**values, method=method),
        publishes_together=command.responses is CommentResponsePublication.PUBLISH_TOGETHER,
        meeting_number=meeting_number,
    )
    if command.allow_duplicate or meeting_number:
        return CallPosted(posted, unanswered=None)
    # A text's next stage may have a different title, so the proposer hears of any comments without a response.
    return CallPosted(posted, find_unanswered_comments(ctx))


def get_consensus_rules(ctx: Context, kind: str | None = None) -> PollRules:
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
