"""Rendering of the participation policy."""

from __future__ import annotations

from typing import Final

from bot.blocks import Block, FieldList, Paragraph
from bot.contracts.arguments import join_list
from bot.framework.signature import get_signature
from bot.i18n import Text, join_and, verbatim_text
from commands.optional.policies.commands import NAMED_QUESTION_LABELS, SetParticipationPolicy
from storage.charters.policies import ParticipationPolicy

PARAMETERS: Final = SetParticipationPolicy.form.fields
"""The command's parameter names, in the order of the policy's fields."""


def render_policy(policy: ParticipationPolicy) -> Block:
    """Render the terms and questions that are set."""
    params = (get_signature(SetParticipationPolicy).params_by_name[name].type for name in PARAMETERS)
    named = [NAMED_QUESTION_LABELS[question] for question in policy.named_questions]
    values = (
        *(text and verbatim_text(text) for text in policy[:-1]),
        Text("{names}", names=join_and(*named)) if named else None,
    )
    rows = tuple(
        (param.label or param.description, value) for param, value in zip(params, values, strict=True) if value
    )
    if not rows:
        return Paragraph(Text("This group has not set a participation policy or any standard questions."))
    return FieldList(rows)


def format_arguments(policy: ParticipationPolicy) -> dict[str, str]:
    """Return the arguments of the command that would set a policy."""
    return dict(zip(PARAMETERS, (*policy[:-1], join_list(policy.named_questions)), strict=True))
