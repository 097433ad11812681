"""The forms that determine, dispute and supersede decisions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from bot.contracts.interactions import FieldType, Form, FormField, Suggestion
from bot.errors import CommandError
from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.i18n import Text
from bot.i18n.catalog import translate_text
from bot.parse.tokenizer import parse_short_id_with_item
from bot.rendering.phrases import join_with_overflow_count
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.governance.decisions.domain.outcomes import APPEAL_RULING_LABELS, find_designation_by_name
from commands.governance.decisions.selectors.designations import (
    get_allowed_outcomes,
    list_consensus_designations,
    list_pending_items,
)
from commands.polls.domain import item_lists
from commands.polls.selectors import determination
from commands.polls.views.determinations import format_consensus_level
from storage.decisions.decisions import Decision
from storage.objections import objections
from storage.polls.polls import Poll

MAX_ITEM_RANGES_IN_FORM_HINT: Final = 15
"""Maximum number of item numbers or ranges in a form field's hint, which is limited to 100 characters."""
REMAINING_ITEMS_KEYWORD: Final = Text("others")
"""The keyword for all items that are not named explicitly."""


@pass_entity("poll")
def customize_determination_form(ctx: Context, poll: Poll, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for determining an outcome to the poll's items, votes and designations."""
    if poll.item_count:
        return _make_multipart_determination_form(ctx, poll, form)
    if not determination.collect_evidence(ctx.tx, poll).voted_count:
        hint = Text(
            "No votes were cast in this poll. Explain how members expressed their support, for example in a meeting."
        )
        form = form.update_field("rationale", hint=hint)
    return _adapt_meaning_field(ctx, poll, form)


def _make_multipart_determination_form(ctx: Context, parent: Poll, form: Form) -> Form:
    """Give the determination form a field per designation: up to four in a chat, and all on the web."""
    pending = list_pending_items(ctx.tx, parent)
    designations = _list_designations_for_items(ctx, parent, pending)
    on_page = ctx.tx.capabilities.get(ctx.account).renders_web_pages
    entered = _split_by_designation(
        next((field.value for field in form.fields if field.name == "designation"), ""), designations
    )
    error = next((field.error for field in form.fields if field.name == "designation"), None)
    blocked = objections.summarize_objections(ctx.tx, parent.id).blocked_item_numbers
    numbers = [item.item_number for item in pending]
    named = item_lists.format_item_ranges([number for number in numbers if number in blocked], numbers)
    hints: list[Text | None] = [
        Text("By default, this outcome applies to every item that you do not list in another field."),
        Text("Enter item numbers, such as 2, 5, 12 to 15."),
    ]
    if named:
        hints.append(
            Text(
                "Items with objections: {items}.",
                items=join_with_overflow_count(named, MAX_ITEM_RANGES_IN_FORM_HINT),
            )
        )
    hints += [None] * len(designations)
    fields = [
        FormField(
            f"designation {outcome}=",
            format_consensus_level(outcome),
            FieldType.TEXT,
            value=entered.get(
                outcome,
                "" if entered or index else translate_text(REMAINING_ITEMS_KEYWORD.source, ctx.locale.language),
            ),
            hint=hints[index],
            error=error if not index else None,
            max_length=500,
        )
        for index, outcome in enumerate(designations if on_page else designations[: MAX_FORM_FIELDS - 1])
    ]
    rationale_fields = tuple(field for field in form.fields if field.name == "rationale")
    title = Text("Determine {n} outcomes", n=len(pending))
    return replace(
        form,
        title=title,
        fields=(*fields, *rationale_fields),
        submit_label=Text("Determine outcomes"),
        field_errors=(),
    )


def _list_designations_for_items(ctx: Context, parent: Poll, items: Sequence[Poll]) -> Sequence[str]:
    """List the designations that some item allows. If there are none, list all, so that the refusal can say why."""
    designations = list_consensus_designations(ctx.tx, parent)
    allowed: set[str] = set()
    for item in items:
        allowed.update(get_allowed_outcomes(ctx.tx, item))
        if allowed.issuperset(designations):  # A poll can have hundreds of items.
            break
    return [designation for designation in designations if designation in allowed] or designations


def _split_by_designation(raw: str, designations: Sequence[str]) -> Mapping[str, str]:
    clauses = (clause.partition("=") for clause in raw.split("|") if "=" in clause)
    return {
        outcome: numbers.strip()
        for name, _, numbers in clauses
        if (outcome := find_designation_by_name(name, designations))
    }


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
    if arguments.get("designation"):
        return form.remove_fields("effect")
    if (decision := arguments.get("decision")) is not None:
        form = _adapt_meaning_field(ctx, decision.poll, form)
    title = Text("Change outcome")
    form = form.update_field("designation", required=True, field_type=FieldType.SELECT)
    return replace(form, title=title, submit_label=title)


def customize_appeal_ruling_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Give the form for deciding an appeal the label of the button that opened it."""
    label = dict(APPEAL_RULING_LABELS).get(arguments.get("disposition", ""))
    return replace(form, title=label, submit_label=label) if label else form


def customize_supersede_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer only later decisions in the form for superseding a decision.

    Raises:
        CommandError: The menu would be empty.
    """
    earlier: Decision | None = arguments.get("decision")

    def is_later(choice: Suggestion) -> bool:
        return earlier is None or parse_short_id_with_item(choice.value, "d")[0] > earlier.number

    def only_later(field: FormField) -> FormField:
        later = tuple(filter(is_later, field.choices))
        if field.field_type is FieldType.SELECT and not later:
            raise CommandError(
                Text("A decision can only be superseded by a later one, and there are no later decisions yet.")
            )
        return replace(field, choices=later)

    return form.map_fields(lambda field: only_later(field) if field.name == "by" else field)
