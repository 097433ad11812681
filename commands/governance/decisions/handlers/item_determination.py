"""The outcomes of all parts of a poll, declared together: `full consensus = others, consensus = 2, 5, 12 to 15`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.framework.form_limits import MAX_FIELDS
from bot.frozen import frozen
from bot.i18n import Text, join_and
from bot.i18n.catalog import translate
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.rendering.phrases import join_lines, list_with_overflow
from commands.governance.decisions import permissions
from commands.governance.decisions.commands import Determine
from commands.governance.decisions.handlers import determination
from commands.governance.decisions.handlers.determination import Declared, outcome_facts, read_outcome
from commands.governance.decisions.lookup import known_outcomes
from commands.governance.decisions.rules import deadline, find_outcome
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.opening import group_rules
from commands.polls.api.results import item_lists
from storage import audit
from storage.decisions import decisions
from storage.engine import outbox
from storage.objections import objections
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

MOST_NAMED: Final = 15
"""Numbers in a hint, which has 100 characters."""
OTHERS: Final = Text("others")
"""Typed for all parts that are named nowhere else."""


@frozen
class Named:
    """One outcome, and its parts."""

    declared: Declared
    parts: tuple[Poll, ...]


def declare(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    return _declare_parts(ctx, command) if command.poll.parts else determination.declare(ctx, command)


def _declare_parts(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    whole, tx = command.poll, ctx.tx
    permissions.require_can_determine(ctx, whole)
    waiting = _waiting(tx, whole)
    named = _read(ctx, whole, waiting, command.designation, command.means)
    length = group_rules.terms_of(tx, whole).challenge
    until = deadline(ctx.now, length) if length else None
    number = determination.number_of(tx, whole)
    facts: dict[str, AuditValue] = {
        "poll": whole.short,
        "outcomes": [
            {**outcome_facts(each.declared), "parts": [part.part for part in each.parts]} for each in named
        ],
    }
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    about = audit.NewEntity(whole.group_id, f"D-{number}")
    seq = audit.log_event(ctx, "decision.determined", about, facts, rationale=command.rationale)
    for each in named:
        determination.store(ctx, each.parts, number, seq, each.declared, until)
    determination.settle_whole(ctx, whole, seq, until, has_reasons=True)
    outbox.refresh_cards(tx, "poll card", whole.key)
    outcome = results.get_outcome(tx, whole)
    saved = cards.declared(whole, outcome.word, until)
    return Reply.of(join_lines(saved, outcome.levels) if outcome.levels else saved)


def _waiting(tx: UnitOfWork, whole: Poll) -> list[Poll]:
    """The parts that have no outcome yet."""
    known = {each.poll_id for each in decisions.of_parts(tx, whole.id)}
    return [
        part for part in polls.list_items(tx, whole.id) if part.state == "closed" and part.id not in known
    ]


def _read(
    ctx: CommandContext[UnitOfWork], whole: Poll, waiting: Sequence[Poll], typed: str, means: str
) -> Sequence[Named]:
    """Raises CommandError where a part has no outcome or two, or its votes contradict it."""
    known, by_number = known_outcomes(ctx.tx, whole), {part.part: part for part in waiting}
    chosen: dict[str, str] = {}
    rest = ""
    for item in filter(None, map(str.strip, typed.split("|"))):
        name, _, which = (text.strip() for text in item.partition("="))
        outcome = find_outcome(name, known)
        if outcome is None:
            there = join_and(*map(results.outcome_name, known))
            raise invalid_argument(
                "designation",
                Text("“{typed}” is not an outcome here. Choose one of {there}.", typed=name, there=there),
            )
        if item_lists.means_others(which):
            rest = outcome
            continue
        try:
            numbers = item_lists.read_numbers(which, [*by_number])
        except item_lists.UnknownPart as unknown:
            raise invalid_argument(
                "designation", Text("Part {part} waits for no outcome.", part=unknown.args[0])
            ) from None
        if twice := [number for number in numbers if number in chosen]:
            raise invalid_argument("designation", Text("You name part {part} twice.", part=twice[0]))
        chosen |= dict.fromkeys(numbers, outcome)
    if left := [number for number in by_number if number not in chosen and not rest]:
        parts = join_and(*item_lists.write_numbers(left, [*by_number]))
        raise invalid_argument("designation", Text("These have no outcome yet: {parts}.", parts=parts))
    found: dict[Declared, list[Poll]] = {}
    for number, part in by_number.items():
        declared = read_outcome(ctx, part, chosen.get(number, rest), means)
        found.setdefault(declared, []).append(part)
    ordered = sorted(found.items(), key=lambda each: known.index(each[0].outcome))
    return [Named(declared, tuple(parts)) for declared, parts in ordered]


# The window


def window(ctx: CommandContext[UnitOfWork], whole: Poll, form: Form) -> Form:
    """A field for each outcome. A chat has room for four, and the page for all."""
    known, waiting = known_outcomes(ctx.tx, whole), _waiting(ctx.tx, whole)
    on_page = ctx.tx.capabilities.get(ctx.account).has_pages
    typed = _typed(next((field.value for field in form.fields if field.name == "designation"), ""), known)
    fault = next((field.fault for field in form.fields if field.name == "designation"), None)
    against = objections.summarize_objections(ctx.tx, whole.id).parts
    numbers = [part.part for part in waiting]
    named = item_lists.write_numbers([number for number in numbers if number in against], numbers)
    hints: list[Text | None] = [Text("Filled in: all others."), Text("Numbers, such as 2, 5, 12 to 15.")]
    if named:
        hints.append(Text("Objections: {parts}.", parts=list_with_overflow(named, MOST_NAMED)))
    hints += [None] * len(known)
    asked = [
        FormField(
            f"designation {outcome}=",
            results.outcome_name(outcome),
            FieldType.TEXT,
            value=typed.get(outcome, "" if typed or place else translate(OTHERS.source, ctx.locale.language)),
            hint=hints[place],
            fault=fault if not place else None,
            most=500,
        )
        for place, outcome in enumerate(known if on_page else known[: MAX_FIELDS - 1])
    ]
    others = tuple(field for field in form.fields if field.name == "rationale")
    title = Text("Declare {n} outcomes", n=len(waiting))
    return replace(form, title=title, fields=(*asked, *others), submit=Text("Declare outcomes"), faults=())


def _typed(typed: str, known: Sequence[str]) -> Mapping[str, str]:
    parts = (item.partition("=") for item in typed.split("|") if "=" in item)
    return {outcome: which.strip() for name, _, which in parts if (outcome := find_outcome(name, known))}
