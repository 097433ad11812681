"""Loading the history of a decision's implementation from the audit log."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions.domain.progress import (
    WHOLE_DECISION_ITEM_NUMBER,
    ImplementationHistory,
    filter_history,
)
from commands.governance.decisions.views.implementation import format_brief_progress
from storage.action_items import ActionItem, ActionItemEvent
from storage.decisions import decisions, implementation
from storage.decisions.decisions import Decision, DecisionStatus
from storage.session import UnitOfWork

R = TypeVar("R")


def load_implementation_history(tx: UnitOfWork, decision: Decision) -> ImplementationHistory:
    """Load the status updates and action item events of a top-level decision."""
    return load_implementation_histories(tx, [decision])[decision.id]


def load_implementation_histories(tx: UnitOfWork, parents: Sequence[Decision]) -> dict[int, ImplementationHistory]:
    """Load the histories of one group's top-level decisions by their ids, in at most five statements."""
    if not parents:
        return {}
    group_id = parents[0].group_id
    poll_ids = [parent.poll_id for parent in parents]
    action_items = implementation.list_follow_up_action_items(tx, group_id, poll_ids)
    updates = implementation.list_status_updates(tx, group_id, [parent.number for parent in parents])
    events = implementation.list_follow_up_events(tx, group_id, poll_ids) if action_items else []
    item_decisions = decisions.list_for_poll_items(
        tx, *(parent.poll_id for parent in parents if parent.poll.item_count)
    )
    titles = implementation.list_poll_item_titles(tx, poll_ids) if item_decisions else []

    items_by_poll = _group_by(action_items, lambda item: item.poll and item.poll.number)
    decisions_by_number = _group_by(item_decisions, lambda decision: decision.number)
    titles_by_poll = _group_by(titles, lambda title: title[0])
    updates_by_decision = _group_by(updates, lambda update: update.subject.partition(".")[0])
    events_by_item = _group_by(events, lambda event: event.action_item_number)

    def make_history(parent: Decision) -> ImplementationHistory:
        own_items = {item.number: item for item in items_by_poll[parent.poll.number]}
        return _make_history(
            parent,
            decisions_by_number[parent.number],
            {number: title for _, number, title in titles_by_poll[parent.poll_id]},
            [
                *updates_by_decision[parent.short_id],
                *(event for number in own_items for event in events_by_item[number]),
            ],
            own_items,
        )

    return {parent.id: make_history(parent) for parent in parents}


def _group_by(rows: Iterable[R], get_key: Callable[[R], object]) -> defaultdict[object, list[R]]:
    groups = defaultdict[object, list[R]](list)
    for row in rows:
        groups[get_key(row)].append(row)
    return groups


def _make_history(
    decision: Decision,
    item_decisions: Sequence[Decision],
    item_titles: dict[str, str],
    events: Sequence[implementation.StatusUpdate | ActionItemEvent],
    action_items: dict[int, ActionItem],
) -> ImplementationHistory:
    titles = item_titles if item_decisions else {}
    adopted = {
        item_decision.item_number
        for item_decision in item_decisions or (decision,)
        if item_decision.is_adopted and item_decision.state != DecisionStatus.SET_ASIDE
    }
    in_order = [number for number in titles or (WHOLE_DECISION_ITEM_NUMBER,) if number in adopted]
    superseded_at = {  # A decision that is superseded in full keeps its history.
        item_decision.item_number: item_decision.changed_at
        for item_decision in item_decisions
        if item_decision.replaced_by_number
        and (decision.is_in_force or item_decision.changed_seq != decision.changed_seq)
    }
    return ImplementationHistory(
        titles, in_order, superseded_at, sorted(events, key=lambda event: event.seq), action_items
    )


def describe_implementation_statuses(ctx: Context, listed: Sequence[Decision]) -> dict[int, Text | None]:
    """Return the brief implementation status of the group's decisions by their ids, or None for an untracked one.

    A decision that is not in force is left out, and so is an item while other items of its poll have no outcome.
    """
    in_force = [decision for decision in listed if decision.is_in_force]
    parents = {decision.number: decision for decision in in_force if not decision.item_number}
    missing = {decision.number for decision in in_force} - parents.keys()
    parents |= {parent.number: parent for parent in decisions.list_by_numbers(ctx.tx, ctx.group.id, missing)}
    histories = load_implementation_histories(ctx.tx, [*parents.values()])
    return {
        decision.id: format_brief_progress(filter_history(histories[parent.id], decision).compute_progress(ctx.now))
        for decision in in_force
        if (parent := parents.get(decision.number))
    }
