"""How decisions and outcomes are found by what people type, and the windows that ask for them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.errors import CommandError, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.framework.payloads import KEY_MARK
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, FormField, Suggestion, SystemActor
from bot.parse.tokenizer import parse_item_id
from bot.parse.values import uses_keys
from commands.governance.decisions.handlers import item_determination
from commands.governance.decisions.handlers.determination import (
    ADOPTED,
    NOT_ADOPTED,
    get_poll,
    possible_outcomes,
)
from commands.governance.decisions.rules import OUTCOMES, RULINGS
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.results import determination
from storage.db.normalize import filter_matches, normalize_name
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.members import people
from storage.polls import closed
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SUGGESTED = 25


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Decision:
    """A decision of this group, by its own id or by that of its poll. A timer finds those of all groups, and locks the
    group before it reads."""
    by_clock = ctx.request.actor is SystemActor.CLOCK
    if is_key or by_clock:
        found = decisions.by_key(ctx.tx, typed)
    elif typed.strip()[:1] in "pP":
        found = decisions.of_poll_number(ctx.tx, ctx.group.id, *parse_item_id(typed, "p"))
    else:
        found = decisions.find_by_number(ctx.tx, ctx.group.id, *parse_item_id(typed, "d"))
    if found is None or not (by_clock or found.group_id == ctx.group.id):
        raise not_found(Text("There is no such decision here."))
    if by_clock:
        people.lock_group(ctx.tx, found.group_id)
        found = decisions.by_key(ctx.tx, typed) or found
    return found


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """The newest first."""
    if ctx.group_or_none is None:
        return ()
    newest = closed.decided(ctx.tx, ctx.group.id, "", 4 * SUGGESTED)
    rows = {row.decision.id: row for row in newest if row.decision}
    decided = [row.decision for row in newest if row.decision]
    matches = filter_matches(decided, typed, suits, lambda each: f"{each.short} {each.question}")
    return [
        Suggestion(
            each.short, cards.line(each, results.get_outcome(ctx.tx, rows[each.id], public=ctx.is_outside))
        )
        for each in matches[:SUGGESTED]
    ]


def suggest_outcomes(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Outcomes that the votes on the poll do not contradict."""
    poll = _poll_given(ctx)
    known = possible_outcomes(ctx.tx, poll) if poll is not None and poll.result else OUTCOMES
    wanted = normalize_name(typed)
    return [
        Suggestion(each, results.outcome_name(each))
        for each in known
        if wanted in normalize_name(each) and suits(each)
    ]


def suggest_meanings(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """What the outcomes of the poll can mean, where their words leave it open."""
    poll, wanted = _poll_given(ctx), normalize_name(typed)
    known = _open_meanings(ctx, poll) if poll is not None and poll.result else (ADOPTED, NOT_ADOPTED)
    return [
        Suggestion(each, results.outcome_name(each))
        for each in known
        if wanted in normalize_name(each) and suits(each)
    ]


def _open_meanings(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[str, ...]:
    every = (determination.meanings(poll, outcome) for outcome in possible_outcomes(ctx.tx, poll))
    return tuple(dict.fromkeys(each for choices in every for each in choices))


def _poll_given(ctx: CommandContext[UnitOfWork]) -> Poll | None:
    """The poll that the command names, or whose decision it names."""
    given = ctx.request.given
    for name in ("poll", "decision"):
        if ctx.group_or_none is not None and (typed := given.get(name)):
            is_key = uses_keys(ctx.request) or typed.startswith(KEY_MARK)
            try:
                thing = ctx.registry.entities[name].find(ctx, typed.removeprefix(KEY_MARK), is_key)
            except CommandError:
                return None
            return get_poll(ctx.tx, thing) if isinstance(thing, Decision) else thing
    return None


# Windows


def declaring_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """It asks what the outcome means where one of the words leaves that open, and only if all do, it has to be said."""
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
    possible = [determination.meanings(poll, outcome) for outcome in possible_outcomes(ctx.tx, poll)]
    if not any(possible):
        return replace(window, fields=tuple(field for field in window.fields if field.name != "means"))
    return window.map_fields(
        lambda field: replace(field, required=all(possible)) if field.name == "means" else field
    )


def changing(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """The window of **Change outcome**; that of **Keep outcome** knows the outcome and asks only why."""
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
    """The window has the words of the button that opened it."""
    label = dict(RULINGS).get(known.get("disposition", ""))
    return replace(window, title=label, submit=label) if label else window


def replacing(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Only later decisions can replace one."""
    earlier: Decision | None = known.get("decision")

    def is_later(choice: Suggestion) -> bool:
        return earlier is None or parse_item_id(choice.value, "d")[0] > earlier.number

    def only_later(field: FormField) -> FormField:
        later = tuple(filter(is_later, field.choices))
        if field.input is FieldType.MENU and not later:
            raise CommandError(Text("Only a later decision can replace this one, and there is none yet."))
        return replace(field, choices=later)

    return window.map_fields(lambda field: only_later(field) if field.name == "by" else field)
