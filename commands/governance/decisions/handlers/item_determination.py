"""Determining the outcomes of all items of a multipart poll at once.

The input has the form `full consensus = others, consensus = 2, 5, 12 to 15`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from bot.contracts.interactions import FieldType, Form, FormField, Reply
from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.errors import invalid_argument_error
from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.frozen import frozen
from bot.i18n import Text, join_and
from bot.i18n.catalog import translate_text
from bot.rendering.phrases import join_lines, join_with_overflow_count
from commands.common.context import Context
from commands.governance.decisions.commands import DetermineOutcome
from commands.governance.decisions.domain import compute_deadline, find_designation_by_name
from commands.governance.decisions.handlers import determination
from commands.governance.decisions.handlers.determination import (
    DeterminedOutcome,
    make_outcome_audit_facts,
    parse_outcome,
)
from commands.governance.decisions.selectors import list_consensus_designations
from commands.governance.decisions.views import cards
from commands.polls.domain import item_lists
from commands.polls.selectors import group_rules
from commands.polls.selectors.outcome import get_outcome
from commands.polls.views.determinations import format_consensus_level
from storage import audit
from storage.audit_kinds import DecisionAudit
from storage.decisions import decisions
from storage.engine import outbox
from storage.objections import objections
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

MAX_ITEM_RANGES_IN_FORM_HINT: Final = 15
"""Maximum number of item numbers or ranges in a form field's hint, which is limited to 100 characters."""
REMAINING_ITEMS_KEYWORD: Final = Text("others")
"""The keyword for all items that are not named explicitly."""


@frozen
class OutcomeForPollItems:
    """An outcome and the items that it applies to."""

    outcome: DeterminedOutcome
    items: tuple[Poll, ...]


def determine_item_outcomes(ctx: Context, command: DetermineOutcome) -> Reply:
    """Record the outcomes of the items of a multipart poll."""
    parent = command.poll
    tx = ctx.tx
    pending = _list_pending_items(tx, parent)
    assignments = _parse_assignments(ctx, parent, pending, command.designation, command.effect)
    challenge_period = group_rules.get_poll_policy(tx, parent).challenge_period
    until = compute_deadline(ctx.now, challenge_period) if challenge_period else None
    number = determination.get_or_allocate_decision_number(tx, parent)
    facts: dict[str, AuditValue] = {
        "poll": parent.short_id,
        "outcomes": [
            {
                **make_outcome_audit_facts(assignment.outcome),
                "items": [item.item_number for item in assignment.items],
            }
            for assignment in assignments
        ],
    }
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    entity = audit.AuditSubject(parent.group_id, f"D-{number}")
    seq = audit.log_event(ctx, DecisionAudit.DETERMINED, entity, facts, rationale=command.rationale)
    for assignment in assignments:
        determination.store_determination(ctx, assignment.items, number, seq, assignment.outcome, until)
    determination.add_multipart_decision_if_complete(ctx, parent, seq, until, has_rationale=True)
    outbox.refresh_cards(tx, "poll card", parent.key)
    outcome = get_outcome(tx, parent)
    saved = cards.format_determination_confirmation(parent, outcome.label, until)
    return Reply.from_text(
        join_lines(saved, outcome.consensus_level_summary) if outcome.consensus_level_summary else saved
    )


def _list_pending_items(tx: UnitOfWork, parent: Poll) -> list[Poll]:
    decided_ids = {decision.poll_id for decision in decisions.list_for_poll_items(tx, parent.id)}
    return [
        item
        for item in polls.list_poll_items(tx, parent.id)
        if item.state == PollStatus.CLOSED and item.id not in decided_ids
    ]


def _parse_assignments(
    ctx: Context, parent: Poll, pending: Sequence[Poll], raw: str, raw_meaning: str
) -> Sequence[OutcomeForPollItems]:
    """Group the pending items by the outcome that the input gives them.

    Raises:
        CommandError: An item has no outcome or two, or its votes contradict the outcome.
    """
    designations = list_consensus_designations(ctx.tx, parent)
    by_number = {item.item_number: item for item in pending}
    chosen: dict[str, str] = {}
    default = ""
    for clause in filter(None, map(str.strip, raw.split("|"))):
        name, _, raw_numbers = (text.strip() for text in clause.partition("="))
        outcome = find_designation_by_name(name, designations)
        if outcome is None:
            choices = join_and(*map(format_consensus_level, designations))
            raise invalid_argument_error(
                "designation",
                Text(
                    "“{input}” is not a valid outcome for this poll. The possible outcomes are {outcomes}.",
                    input=name,
                    outcomes=choices,
                ),
            )
        if item_lists.refers_to_remaining_items(raw_numbers):
            default = outcome
            continue
        try:
            numbers = item_lists.parse_item_numbers(raw_numbers, [*by_number])
        except item_lists.UnknownItemError as unknown:
            raise invalid_argument_error(
                "designation",
                Text("Item {item} is not one of the items that still need an outcome.", item=unknown.args[0]),
            ) from None
        if duplicates := [number for number in numbers if number in chosen]:
            raise invalid_argument_error(
                "designation", Text("Item {item} is listed more than once.", item=duplicates[0])
            )
        chosen |= dict.fromkeys(numbers, outcome)
    if missing := [number for number in by_number if number not in chosen and not default]:
        items = join_and(*item_lists.format_item_ranges(missing, [*by_number]))
        raise invalid_argument_error(
            "designation", Text("The following items still need an outcome: {items}.", items=items)
        )
    by_outcome: dict[DeterminedOutcome, list[Poll]] = {}
    for number, item in by_number.items():
        declared = parse_outcome(ctx, item, chosen.get(number, default), raw_meaning)
        by_outcome.setdefault(declared, []).append(item)
    ordered = sorted(by_outcome.items(), key=lambda pair: designations.index(pair[0].designation))
    return [OutcomeForPollItems(declared, tuple(items)) for declared, items in ordered]


# Form


def make_multipart_determination_form(ctx: Context, parent: Poll, form: Form) -> Form:
    """Give the determination form a field per designation: up to four in a chat, and all on the web."""
    designations = list_consensus_designations(ctx.tx, parent)
    pending = _list_pending_items(ctx.tx, parent)
    on_page = ctx.tx.capabilities.get(ctx.account).renders_web_pages
    entered = _split_by_designation(
        next((field.value for field in form.fields if field.name == "designation"), ""), designations
    )
    error = next((field.error for field in form.fields if field.name == "designation"), None)
    blocked = objections.summarize_objections(ctx.tx, parent.id).blocked_item_numbers
    numbers = [item.item_number for item in pending]
    named = item_lists.format_item_ranges([number for number in numbers if number in blocked], numbers)
    hints: list[Text | None] = [
        Text("By default, this outcome applies to every item that you do not list in another field."),
        Text("Enter item numbers, such as 2, 5, 12 to 15."),
    ]
    if named:
        hints.append(
            Text(
                "Items with objections: {items}.",
                items=join_with_overflow_count(named, MAX_ITEM_RANGES_IN_FORM_HINT),
            )
        )
    hints += [None] * len(designations)
    fields = [
        FormField(
            f"designation {outcome}=",
            format_consensus_level(outcome),
            FieldType.TEXT,
            value=entered.get(
                outcome,
                "" if entered or index else translate_text(REMAINING_ITEMS_KEYWORD.source, ctx.locale.language),
            ),
            hint=hints[index],
            error=error if not index else None,
            max_length=500,
        )
        for index, outcome in enumerate(designations if on_page else designations[: MAX_FORM_FIELDS - 1])
    ]
    rationale_fields = tuple(field for field in form.fields if field.name == "rationale")
    title = Text("Determine {n} outcomes", n=len(pending))
    return replace(
        form,
        title=title,
        fields=(*fields, *rationale_fields),
        submit_label=Text("Determine outcomes"),
        field_errors=(),
    )


def _split_by_designation(raw: str, designations: Sequence[str]) -> Mapping[str, str]:
    clauses = (clause.partition("=") for clause in raw.split("|") if "=" in clause)
    return {
        outcome: numbers.strip()
        for name, _, numbers in clauses
        if (outcome := find_designation_by_name(name, designations))
    }
