"""Customisers of the forms that add and edit an entry."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.forms import pass_entity
from storage.optional.glossary import GlossaryEntry


def customize_add_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Label the form for a resource."""
    if arguments.get("resource"):
        labels = {"term": Text("Title"), "meaning": Text("Description")}
        return replace(form, title=Text("Add resource")).map_fields(
            lambda field: replace(field, label=labels.get(field.name, field.label))
        )
    return form


@pass_entity("term")
def customize_edit_form(ctx: Context, entry: GlossaryEntry, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current meaning of the term."""
    form = form.with_initial_values({"meaning": entry.definition, "link": entry.link})
    return replace(form, subtitle=verbatim_text(entry.term))
