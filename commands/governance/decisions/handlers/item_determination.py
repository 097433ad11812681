"""Determining the outcomes of all items of a multipart poll at once.

The input has the form `full consensus = others, consensus = 2, 5, 12 to 15`.
"""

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
"""Maximum number of item numbers in a hint, which is limited to 100 characters."""
OTHERS: Final = Text("others")
"""The keyword for all items that are not named explicitly."""


@frozen
class Named:
    """An outcome and the items that it applies to."""

    declared: Declared
    parts: tuple[Poll, ...]


def declare(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    """Determine the outcome of a poll, or of all pending items if it is a multipart poll."""
    return _declare_parts(ctx, command) if command.poll.parts else determination.declare(ctx, command)


def _declare_parts(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    parent, tx = command.poll, ctx.tx
    permissions.require_can_determine(ctx, parent)
    pending = _waiting(tx, parent)
    assignments = _read(ctx, parent, pending, command.designation, command.means)
    challenge_period = group_rules.terms_of(tx, parent).challenge
    until = deadline(ctx.now, challenge_period) if challenge_period else None
    number = determination.number_of(tx, parent)
    facts: dict[str, AuditValue] = {
        "poll": parent.short,
        "outcomes": [
            {**outcome_facts(assignment.declared), "parts": [item.part for item in assignment.parts]}
            for assignment in assignments
        ],
    }
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    entity = audit.NewEntity(parent.group_id, f"D-{number}")
    seq = audit.log_event(ctx, "decision.determined", entity, facts, rationale=command.rationale)
    for assignment in assignments:
        determination.store(ctx, assignment.parts, number, seq, assignment.declared, until)
    determination.settle_whole(ctx, parent, seq, until, has_reasons=True)
    outbox.refresh_cards(tx, "poll card", parent.key)
    outcome = results.get_outcome(tx, parent)
    saved = cards.declared(parent, outcome.word, until)
    return Reply.of(join_lines(saved, outcome.levels) if outcome.levels else saved)


def _waiting(tx: UnitOfWork, whole: Poll) -> list[Poll]:
    decided_ids = {decision.poll_id for decision in decisions.of_parts(tx, whole.id)}
    return [
        item
        for item in polls.list_items(tx, whole.id)
        if item.state == "closed" and item.id not in decided_ids
    ]


def _read(
    ctx: CommandContext[UnitOfWork], whole: Poll, waiting: Sequence[Poll], typed: str, means: str
) -> Sequence[Named]:
    """Group the pending items by the outcome that the input gives them.

    Raises:
        CommandError: An item has no outcome or two, or its votes contradict the outcome.
    """
    designations, by_number = known_outcomes(ctx.tx, whole), {item.part: item for item in waiting}
    chosen: dict[str, str] = {}
    default = ""
    for clause in filter(None, map(str.strip, typed.split("|"))):
        name, _, raw_numbers = (text.strip() for text in clause.partition("="))
        outcome = find_outcome(name, designations)
        if outcome is None:
            choices = join_and(*map(results.outcome_name, designations))
            raise invalid_argument(
                "designation",
                Text("“{typed}” is not an outcome here. Choose one of {there}.", typed=name, there=choices),
            )
        if item_lists.means_others(raw_numbers):
            default = outcome
            continue
        try:
            numbers = item_lists.read_numbers(raw_numbers, [*by_number])
        except item_lists.UnknownPart as unknown:
            raise invalid_argument(
                "designation", Text("Part {part} waits for no outcome.", part=unknown.args[0])
            ) from None
        if duplicates := [number for number in numbers if number in chosen]:
            raise invalid_argument("designation", Text("You name part {part} twice.", part=duplicates[0]))
        chosen |= dict.fromkeys(numbers, outcome)
    if missing := [number for number in by_number if number not in chosen and not default]:
        items = join_and(*item_lists.write_numbers(missing, [*by_number]))
        raise invalid_argument("designation", Text("These have no outcome yet: {parts}.", parts=items))
    by_outcome: dict[Declared, list[Poll]] = {}
    for number, item in by_number.items():
        declared = read_outcome(ctx, item, chosen.get(number, default), means)
        by_outcome.setdefault(declared, []).append(item)
    ordered = sorted(by_outcome.items(), key=lambda pair: designations.index(pair[0].outcome))
    return [Named(declared, tuple(items)) for declared, items in ordered]


# Form


def window(ctx: CommandContext[UnitOfWork], whole: Poll, form: Form) -> Form:
    """Give the determination form a field per designation: up to four in a chat, and all on the web."""
    designations, pending = known_outcomes(ctx.tx, whole), _waiting(ctx.tx, whole)
    on_page = ctx.tx.capabilities.get(ctx.account).has_pages
    entered = _typed(
        next((field.value for field in form.fields if field.name == "designation"), ""), designations
    )
    error = next((field.fault for field in form.fields if field.name == "designation"), None)
    blocked = objections.summarize_objections(ctx.tx, whole.id).parts
    numbers = [item.part for item in pending]
    named = item_lists.write_numbers([number for number in numbers if number in blocked], numbers)
    hints: list[Text | None] = [Text("Filled in: all others."), Text("Numbers, such as 2, 5, 12 to 15.")]
    if named:
        hints.append(Text("Objections: {parts}.", parts=list_with_overflow(named, MOST_NAMED)))
    hints += [None] * len(designations)
    fields = [
        FormField(
            f"designation {outcome}=",
            results.outcome_name(outcome),
            FieldType.TEXT,
            value=entered.get(
                outcome, "" if entered or index else translate(OTHERS.source, ctx.locale.language)
            ),
            hint=hints[index],
            fault=error if not index else None,
            most=500,
        )
        for index, outcome in enumerate(designations if on_page else designations[: MAX_FIELDS - 1])
    ]
    rationale_fields = tuple(field for field in form.fields if field.name == "rationale")
    title = Text("Declare {n} outcomes", n=len(pending))
    return replace(
        form, title=title, fields=(*fields, *rationale_fields), submit=Text("Declare outcomes"), faults=()
    )


def _typed(typed: str, known: Sequence[str]) -> Mapping[str, str]:
    clauses = (clause.partition("=") for clause in typed.split("|") if "=" in clause)
    return {
        outcome: numbers.strip() for name, _, numbers in clauses if (outcome := find_outcome(name, known))
    }
