"""The search form."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from commands.common.context import Context


def customize_search_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Require the words. The command does not, because its page opens without them."""
    return form.map_fields(lambda field: replace(field, required=True))
