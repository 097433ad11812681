"""The form that sets the quorum."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.parse import quorum
from commands.common.context import Context
from commands.polls.selectors import group_rules
from storage.charters import charters


def customize_quorum_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show a menu of quorum choices, or a number field if the caller chose a custom number."""
    policy = charters.get_current(ctx.tx, ctx.group.id).rules.default_poll_policy
    if quorum.needs_custom_quorum_field(raw := ctx.request.arguments.get("quorum", "")):
        return replace(form, fields=(quorum.make_custom_quorum_field(raw, policy.decision_quorum),))
    default_policy = replace(policy, decision_quorum=quorum.DEFAULT_QUORUM)
    default_count = group_rules.count_reduced_quorum(ctx.tx, ctx.group.id, default_policy, ctx.now)
    return replace(form, fields=(quorum.make_quorum_menu_field(policy.decision_quorum, default_count),))
