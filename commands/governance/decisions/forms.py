"""The forms that determine, dispute and supersede decisions."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form
from bot.errors import CommandError
from bot.i18n import Text
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.governance.decisions.domain.outcomes import APPEAL_RULING_LABELS
from commands.governance.decisions.selectors import disputes
from commands.governance.decisions.selectors.designations import (
    get_allowed_outcomes,
)
from commands.governance.decisions.views import cards
from commands.polls.selectors import determination
from storage.decisions.appeals import AppealCase
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll


@pass_entity("poll")
def customize_determination_form(ctx: Context, poll: Poll, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for determining an outcome to the poll's votes and designations."""
    if not determination.collect_evidence(ctx.tx, poll).voted_count:
        hint = Text(
            "No votes were cast in this poll. Explain how members expressed their support, for example in a meeting."
        )
        form = form.update_field("rationale", hint=hint)
    return _adapt_meaning_field(ctx, poll, form)


def _adapt_meaning_field(ctx: Context, poll: Poll, form: Form) -> Form:
    """Drop the meaning field if no designation needs it, and require it if all of them do."""
    possible = get_allowed_outcomes(ctx.tx, poll).values()
    if not any(possible):
        return form.remove_fields("effect")
    return form.update_field("effect", required=all(possible))


def customize_challenge_response_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for responding to a challenge.

    "Keep outcome" supplies the designation, so its form asks only for reasons. "Change outcome" also
    requires a new designation.
    """
    if (decision := arguments.get("decision")) is not None:
        form = _quote_reasons(form, disputes.list_open_challenges(ctx.tx, decision))
    if arguments.get("designation"):
        return form.remove_fields("effect")
    if decision is not None:
        form = _adapt_meaning_field(ctx, decision.poll, form)
    title = Text("Change outcome")
    form = form.update_field("designation", required=True, field_type=FieldType.SELECT)
    return replace(form, title=title, submit_label=title)


def customize_appeal_ruling_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Give the form for deciding an appeal the label of the button that opened it, and the appeals that it answers."""
    if (decision := arguments.get("decision")) is not None:
        form = _quote_reasons(form, disputes.list_open_appeals(ctx.tx, decision))
    label = dict(APPEAL_RULING_LABELS).get(arguments.get("disposition", ""))
    return replace(form, title=label, submit_label=label) if label else form


def _quote_reasons(form: Form, cases: Sequence[AppealCase]) -> Form:
    return replace(form, note=cards.format_reasons(cases), is_note_required=True) if cases else form


def customize_supersede_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer only later decisions in the form for superseding a decision.

    Raises:
        CommandError: The menu would be empty.
    """
    earlier: Decision | None = arguments.get("decision")

    def is_later(choice: Suggestion) -> bool:
        return earlier is None or parse_short_id_number(choice.value, "d") > earlier.number

    def only_later(field: FormField) -> FormField:
        later = tuple(filter(is_later, field.choices))
        if field.field_type is FieldType.SELECT and not later:
            raise CommandError(
                Text("A decision can only be superseded by a later one, and there are no later decisions yet.")
            )
        return replace(field, choices=later)

    return form.map_fields(lambda field: only_later(field) if field.name == "by" else field)
