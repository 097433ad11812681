"""The forms that set the quorum and a kind of decision."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.domain.charter_values import format_as_typed
from bot.i18n import verbatim_text
from bot.parse import quorum
from commands.common.context import Context
from commands.governance.charters.domain.kinds import resolve_kind_name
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


def customize_kind_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in what a kind sets itself. An empty field stands for the usual rule."""
    stored = charters.get_current(ctx.tx, ctx.group.id)
    kind = resolve_kind_name(stored.rules, arguments.get("name", ""))
    if not stored.rules.is_kind_modified(kind):
        form = form.remove_fields("remove")
    if kind:
        form = replace(form, subtitle=verbatim_text(kind))
    if (own := stored.rules.policies_by_poll_kind.get(kind)) is None:
        return form
    policy = stored.rules.get_policy(kind)
    duration = own.default_duration or own.min_duration
    values = {
        "threshold": (own.houses and policy.houses) or (own.threshold and policy.threshold),
        "quorum": own.quorum,
        "duration": format_as_typed(duration) if duration else "",
    }
    typed = {old.name: old.raw_value for old in stored.overrides if resolve_kind_name(stored.rules, old.kind) == kind}
    return form.with_initial_values({name: typed.get(name, value) for name, value in values.items()})
