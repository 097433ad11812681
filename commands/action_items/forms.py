"""The forms that add or change an action item."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.arguments import join_list
from bot.contracts.interactions import FieldType, Form, FormField, Suggestion
from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.i18n import Text
from commands.action_items import selectors
from commands.action_items.commands import AddActionItem
from commands.action_items.domain import WEEK
from commands.action_items.services import due_dates
from commands.action_items.services.importing import PastedActionItems
from commands.action_items.views.cards import format_recurrence
from commands.common.context import Context
from commands.common.delivery import policies
from commands.common.delivery.forecast import warn_of_unreached_members
from storage.action_items import ActionItem
from storage.polls.polls import Poll

_MAX_NAMES_LENGTH = 200
"""The longest list of assignees that can be submitted."""
_EACH_CHOICES = (Suggestion("yes", Text("Each person")), Suggestion("no", Text("Any one of them")))
_ITEM_FIELD = FormField(
    "item", Text("Item"), hint=Text("Enter the item number, or leave blank for the whole poll."), max_length=20
)
_LABEL_FIELD = FormField(
    "workstream",
    Text("Label"),
    hint=Text("Reports group together action items that have the same label."),
    max_length=60,
)


def customize_action_item_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Add a member picker and default values to the forms that add or change an action item.

    The due date defaults to a week from now, because items without one get no reminders. A follow-up of a
    poll also gets fields for the poll item and a label.
    """

    def customize_field(field: FormField) -> FormField:
        match field.name:
            case "each":
                return replace(field, choices=_EACH_CHOICES)
            case "every":
                return replace(field, start_field="due")
            case "who" if form.is_full:
                value = ctx.request.arguments.get("who", "")
                return replace(field, field_type=FieldType.PEOPLE, choices=(), value=value)
            case "who" if not field.value:
                return replace(field, field_type=FieldType.PEOPLE, choices=())
            case "due" if not field.value and form.path == AddActionItem.path and "every" not in arguments:
                return replace(field, value="in 1 week", initial_datetime=ctx.now + WEEK)
            case _:
                return field

    assignees = arguments.get("who", arguments["action"].assignees if "action" in arguments else ())
    if form.is_full and len(assignees) < 2:  # A full form is drawn again when they change.
        form = form.remove_fields("each")
    if form.path == AddActionItem.path and (poll := arguments.get("poll")):
        form = _add_follow_up_fields(form, poll)
    return warn_of_unreached_members(ctx, form.map_fields(customize_field), "who", policies.ASSIGNMENT)


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show an action item's current values. Emptying an optional one removes it."""
    form = customize_action_item_form(ctx, arguments, form)
    item: ActionItem | None = arguments.get("action")
    if item is None:
        return form
    if item.series is None:
        form = form.remove_fields("skip", "pause", "starts", "unskip")
    values = {"text": item.text, "workstream": item.label, "each": "yes" if item.is_for_each else "no"}
    names = join_list(assignee.name for assignee in item.assignees)
    if form.is_full and len(names) <= _MAX_NAMES_LENGTH and all(assignee.membership for assignee in item.assignees):
        values["who"] = names
    else:
        form = form.update_field("who", hint=Text("Leave blank to keep the assignees."))
    if decision := selectors.find_decision(ctx, item):
        values["decision"] = decision.short_id
        form = form.update_field("decision", field_type=FieldType.TEXT)  # A menu may not reach back to it.
        form = form.remove_fields("poll")
    elif item.poll_short_id:
        values["poll"] = item.poll_short_id
        form = form.update_field("poll", field_type=FieldType.TEXT)
    if not form.get_value("due"):
        form = form.update_field("due", value=due_dates.format_due_field(ctx, item), initial_datetime=item.due_at)
    form = form.update_field("text", required=True).update_field("each", required=True).with_initial_values(values)
    return replace(form, subtitle=format_recurrence(item, ctx.now) or form.subtitle)


def _add_follow_up_fields(form: Form, poll: Poll) -> Form:
    fields = {field.name: field for field in form.fields}
    if poll.item_count:
        fields.setdefault(_ITEM_FIELD.name, _ITEM_FIELD)
    if len(fields) < MAX_FORM_FIELDS:
        fields.setdefault(_LABEL_FIELD.name, _LABEL_FIELD)
    return replace(form, fields=tuple(fields.values()))


def customize_note_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the note's text."""
    if not (arguments.get("action") and arguments.get("note")):
        return form
    return form.with_initial_values({"text": selectors.get_own_note(ctx, arguments["action"], arguments["note"]).text})


def customize_import_form(ctx: Context, values: Mapping[str, Any], form: Form) -> Form:
    """Add a menu for each unknown column."""
    pasted = PastedActionItems(values.get("items", ""), values.get("earlier_columns", ""), values.get("columns", ""))
    return pasted.add_questions(form)
