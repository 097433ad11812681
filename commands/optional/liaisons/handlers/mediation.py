"""Mediation in a dispute over a response. It is an ordinary action item."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any, Final

from bot.contracts.interactions import FieldType, Form, FormField, Reply
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.rendering.formatter import format_plain_text
from commands.action_items.services.lifecycle import add_mediation
from commands.common.context import Context
from commands.optional.liaisons.commands import RequestLiaisonMediation
from storage.optional.liaisons import LiaisonSide

router = CommandRouter()


_MAX_QUOTED_LENGTH: Final = 200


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


@router.command(customize_form=customize_mediation_form)
def request_mediation(ctx: Context, command: RequestLiaisonMediation) -> Reply:
    """Ask a member to mediate, by adding an action item for them."""
    return add_mediation(ctx, command)


def _describe_dispute(ctx: Context, side: LiaisonSide) -> Text:
    # The action item would publish the text of a private request.
    if ctx.group.public_from is not None and not side.request.is_public:
        return Text("Mediate the dispute over {id}", id=side.short_id)
    return Text("Mediate the dispute over {id}: {text}", id=side.short_id, text=side.request.text[:_MAX_QUOTED_LENGTH])
