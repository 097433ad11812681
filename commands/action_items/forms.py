"""The forms that add or change an action item."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, FormField, RequestSource
from bot.models.invitations import InviteeTopic
from commands.action_items.rules import WEEK
from commands.context import Context
from commands.delivery.forecast import warn_of_unreached_members
from storage.polls.polls import Poll

_MAX_PREFILL_LENGTH = 200
"""The number of characters that are copied into a form from a message."""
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
            case "text" if "action" in arguments:
                return replace(field, value=field.value or arguments["action"].text)
            case "text" if ctx.request.source is RequestSource.SHORTCUT:
                return replace(field, value=field.value[:_MAX_PREFILL_LENGTH])
            case "who" if form.is_full:
                value = ctx.request.arguments.get("who", "")
                return replace(
                    field, field_type=FieldType.PEOPLE, choices=(), value=value, required="action" in arguments
                )
            case "who" if not field.value:
                return replace(field, field_type=FieldType.PEOPLE, choices=())
            case "due" if not field.value and "action" not in arguments:
                return replace(field, value="in 1 week", initial_datetime=ctx.now + WEEK)
            case _:
                return field

    if poll := arguments.get("poll"):
        form = _add_follow_up_fields(form, poll)
    return warn_of_unreached_members(ctx, form.map_fields(customize_field), "who", InviteeTopic.ACTION_ITEM)


def _add_follow_up_fields(form: Form, poll: Poll) -> Form:
    fields = {field.name: field for field in form.fields}
    if poll.item_count:
        fields.setdefault(_ITEM_FIELD.name, _ITEM_FIELD)
    if len(fields) < MAX_FORM_FIELDS:
        fields.setdefault(_LABEL_FIELD.name, _LABEL_FIELD)
    return replace(form, fields=tuple(fields.values()))
