"""The form for replacing a deleted platform role."""

from collections.abc import Mapping
from typing import Any

from bot.contracts.form_fields import FieldType, FormField
from bot.contracts.interactions import Form
from bot.i18n import Text
from commands.common.context import Context


def customize_role_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Offer a role picker in the form, if the platform has one."""
    if not ctx.request.platform_info.display.has_role_picker:
        return form
    role_field = FormField("role roles", Text("Role or user group"), FieldType.ROLES, required=True)
    return form.map_fields(lambda field: role_field if field.name == "role" else field)
