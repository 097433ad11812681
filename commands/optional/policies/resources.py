"""The query that serves the participation policy to pages and to the API."""

from __future__ import annotations

from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Query
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.policies import commands, schemas
from storage.charters import policies


def get_policy(ctx: Context, command: commands.ShowParticipationPolicy) -> schemas.Policy:
    """Get the group's terms and standing questions."""
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    named = policy.named_questions
    return schemas.Policy(
        terms=policy.terms or None,
        proposal_question=policy.proposal_question or None,
        member_question=policy.member_question or None,
        disclosure_labels=[
            ctx.localize(label) for question, label in commands.NAMED_QUESTION_LABELS.items() if question in named
        ],
        actions=list_allowed_actions(ctx, [button_for(Text("Edit"), commands.SetParticipationPolicy, ctx.group.id)]),
    )


RESOURCES = (Query("policy", commands.ShowParticipationPolicy, get_policy),)
