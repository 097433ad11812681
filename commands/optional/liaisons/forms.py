"""Customisers of the forms that send a request and ask for mediation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any, Final

from bot.contracts.interactions import FieldType, Form, FormField
from bot.framework.feature import accept_all_entities
from bot.i18n import Text
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.optional.liaisons import domain, selectors
from storage.optional.liaisons import LiaisonSide

_MAX_QUOTED_LENGTH: Final = 200


def customize_send_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the known groups in a menu and any public group by name, and prefill the due date."""
    fields = []
    for field in form.fields:
        if field.name == "who":
            choices = tuple(selectors.suggest_recipients(ctx, "", accept_all_entities))
            chosen = next((choice.value for choice in choices if choice.value == field.value), "")
            fields.append(FormField("who known", field.label, FieldType.SELECT, value=chosen, choices=choices))
            field = FormField(
                "who",
                Text("Or a public group"),
                hint=field.hint,
                value="" if chosen else field.value,
                error=field.error,
            )
        elif field.name == "due" and not field.value:
            field = replace(field, value="in 4 weeks", initial_datetime=ctx.now + domain.DEFAULT_RESPONSE_PERIOD)
        fields.append(field)
    return replace(form, fields=tuple(fields))


def customize_mediation_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Describe the dispute in the group's language, and suggest a due date in two weeks."""

    def customize_field(field: FormField) -> FormField:
        match field.name:
            case "text" if not field.value and arguments.get("request"):
                text = _describe_dispute(ctx, arguments["request"])
                return replace(field, value=format_plain_text(text, ctx.group.locale))
            case "who" if not field.value:
                return replace(field, field_type=FieldType.PEOPLE, choices=())
            case "due" if not field.value:
                return replace(field, value="in 2 weeks", initial_datetime=ctx.now + timedelta(weeks=2))
            case _:
                return field

    return form.map_fields(customize_field)


def _describe_dispute(ctx: Context, side: LiaisonSide) -> Text:
    # The action item would publish the text of a private request.
    if ctx.group.public_from is not None and not side.request.is_public:
        return Text("Mediate the dispute over {id}", id=side.short_id)
    return Text("Mediate the dispute over {id}: {text}", id=side.short_id, text=side.request.text[:_MAX_QUOTED_LENGTH])
