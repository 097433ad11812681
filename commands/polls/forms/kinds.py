"""The field in which a proposer chooses one of the charter's kinds of decision."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form
from bot.domain.charters import find_kind
from bot.domain.polls.methods import VotingMethod
from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.i18n import Text, verbatim_text
from bot.rendering.role_labels import capitalize_first
from commands.common.context import Context
from commands.polls.commands.opening import MethodChoice, MethodShorthand
from commands.polls.domain.consensus import CONSENSUS_METHODS
from storage.charters import charters

_PROPOSAL_METHODS: Final = frozenset((VotingMethod.VOTE, MethodShorthand.CONSENSUS, *CONSENSUS_METHODS))


def offer_kinds(ctx: Context, form: Form, arguments: Mapping[str, Any], method: MethodChoice | None) -> Form:
    """List the group's kinds: in plain view for a proposal, and otherwise under **More options**.

    A kind can have its own voting period. The deadline then starts out empty, or its suggestion would replace that.
    """
    charter = charters.get_current(ctx.tx, ctx.group.id).rules
    like = arguments.get("like")
    inherited = (
        charters.get_poll_charter(ctx.tx, like.id).poll_kind if like and "kind" not in ctx.request.arguments else ""
    )
    selected = find_kind(charter.policies_by_poll_kind, arguments.get("kind") or inherited or "") or ""
    kinds = dict.fromkeys(filter(None, (*charter.listed_kinds, selected)))
    if not kinds:
        return form if form.get_value("kind") else form.remove_fields("kind")
    is_proposal = method in _PROPOSAL_METHODS
    if not (form.is_full or form.find_field("kind")):
        if is_proposal and len(form.fields) >= MAX_FORM_FIELDS and "options" not in arguments:
            form = form.remove_fields("options")
        if not is_proposal or len(form.fields) >= MAX_FORM_FIELDS:
            return form
        form = replace(form, fields=(*form.fields, FormField("kind", Text("Kind of decision"))))
    form = form.update_field(
        "kind",
        field_type=FieldType.SELECT,
        choices=tuple(Suggestion(kind, verbatim_text(capitalize_first(kind))) for kind in kinds),
        value=selected,
        blank_label=Text("Usual rules"),
    )
    if not is_proposal:
        return form
    form = form.update_field("kind", is_advanced=False)
    policies = [charter.policies_by_poll_kind[kind] for kind in kinds]
    if "closes" in arguments or not any(policy.default_duration or policy.min_duration for policy in policies):
        return form
    hint = Text("Leave blank for the voting period of the kind of decision.")
    return form.update_field("closes", value="", initial_datetime=None, required=False, hint=hint)
