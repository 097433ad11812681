"""The customiser of the form that sets the policy."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import FieldType, Form, FormField, Suggestion
from commands.common.context import Context
from commands.optional.policies import views
from commands.optional.policies.commands import NAMED_QUESTION_LABELS
from storage.charters import policies


def customize_policy_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current policy, and offer the named questions as checkboxes."""
    choices = tuple(Suggestion(question.value, label) for question, label in NAMED_QUESTION_LABELS.items())
    form = form.with_initial_values(views.format_arguments(policies.get_policy(ctx.tx, ctx.group.id)))

    def customize(field: FormField) -> FormField:
        if field.name != "ask":
            return field
        value = arguments.get("ask", field.value)
        return replace(field, field_type=FieldType.CHECKBOXES, choices=choices, hint=None, value=value)

    return form.map_fields(customize)
