"""The customiser of the form that sends a request."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.contracts.form_fields import FieldType, FormField
from bot.contracts.interactions import Form, RequestSource
from bot.framework.feature import accept_all_entities
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.liaisons import domain, selectors

_NO_RECIPIENT: Final = Text("Choose a group from the list, or type the name of a public group.")


def customize_send_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the known groups in a menu and any public group by name, and prefill the due date."""
    fields = []
    is_submitted = ctx.request.source is RequestSource.FORM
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
                max_length=field.max_length,
                error=field.error or (_NO_RECIPIENT if is_submitted and not field.value else None),
            )
        elif field.name == "due" and not field.value:
            field = replace(field, value="in 4 weeks", initial_datetime=ctx.now + domain.DEFAULT_RESPONSE_PERIOD)
        fields.append(field)
    return replace(form, fields=tuple(fields))
