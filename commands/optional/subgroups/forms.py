"""The customiser of the form that applies to a parent group."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.form_fields import FieldType
from bot.contracts.interactions import Form
from commands.common.context import Context


def customize_application_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Make the parent group a text field, because public groups are not offered in a menu."""
    return form.map_fields(lambda field: replace(field, field_type=FieldType.TEXT) if field.name == "parent" else field)
