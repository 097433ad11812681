"""Customisation of the forms that determine, change, rule on and supersede decisions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, FormField, Suggestion
from bot.parse.tokenizer import parse_item_id
from commands.governance.decisions.handlers import item_determination
from commands.governance.decisions.lookup import get_poll, possible_outcomes
from commands.governance.decisions.rules import RULINGS
from commands.polls.api.results import determination
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def declaring_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Adapt the form for determining an outcome to the poll's items, votes and designations."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return window
    if poll.parts:
        return item_determination.window(ctx, poll, window)
    if not determination.evidence(ctx.tx, poll).voted:
        hint = Text("Nobody voted here. Say where people supported it.")
        window = window.map_fields(
            lambda field: replace(field, hint=hint) if field.name == "rationale" else field
        )
    return _with_meaning(ctx, poll, window)


def _with_meaning(ctx: CommandContext[UnitOfWork], poll: Poll, window: Form) -> Form:
    """Drop the meaning field if no designation needs it, and require it if all of them do."""
    possible = [determination.meanings(poll, outcome) for outcome in possible_outcomes(ctx.tx, poll)]
    if not any(possible):
        return replace(window, fields=tuple(field for field in window.fields if field.name != "means"))
    return window.map_fields(
        lambda field: replace(field, required=all(possible)) if field.name == "means" else field
    )


def changing(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Adapt the form for responding to a challenge.

    "Keep outcome" supplies the designation, so its form asks only for reasons. "Change outcome" also
    requires a new designation.
    """
    if known.get("designation"):
        return replace(window, fields=tuple(field for field in window.fields if field.name != "means"))
    if (decision := known.get("decision")) is not None:
        window = _with_meaning(ctx, get_poll(ctx.tx, decision), window)
    title = Text("Change outcome")
    return replace(window, title=title, submit=title).map_fields(
        lambda field: (
            replace(field, required=True, input=FieldType.MENU) if field.name == "designation" else field
        )
    )


def ruling(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Give the form for deciding an appeal the label of the button that opened it."""
    label = dict(RULINGS).get(known.get("disposition", ""))
    return replace(window, title=label, submit=label) if label else window


def replacing(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Offer only later decisions in the form for superseding a decision.

    Raises:
        CommandError: The menu would be empty.
    """
    earlier: Decision | None = known.get("decision")

    def is_later(choice: Suggestion) -> bool:
        return earlier is None or parse_item_id(choice.value, "d")[0] > earlier.number

    def only_later(field: FormField) -> FormField:
        later = tuple(filter(is_later, field.choices))
        if field.input is FieldType.MENU and not later:
            raise CommandError(Text("Only a later decision can replace this one, and there is none yet."))
        return replace(field, choices=later)

    return window.map_fields(lambda field: only_later(field) if field.name == "by" else field)
