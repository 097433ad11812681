"""The form of `/disclose`."""

from collections.abc import Mapping
from typing import Any

from bot.contracts.interactions import Form
from commands.common.context import Context
from commands.optional.disclosures import services


def customize_statement_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the caller's statement."""
    return form.with_initial_values({"text": services.require_editable_statement(ctx)})
