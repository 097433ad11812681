"""Tracking the implementation of decisions.

Facilitators post status updates, action items contribute automatically, and an update is requested each quarter.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import AuditValue
from bot.domain.notifications import DAY
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions.commands import UpdateImplementationStatus
from commands.governance.decisions.domain.progress import (
    IMPLEMENTATION_UPDATE_INTERVAL,
    REMAINING_ITEMS_MARKER,
    WHOLE_DECISION_ITEM_NUMBER,
    ImplementationHistory,
    ImplementationProgress,
    ImplementationStatus,
    ItemStatusAssignments,
    needs_status_update,
)
from commands.governance.decisions.selectors.implementation import load_implementation_history
from commands.polls.domain import item_lists
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.decisions.decisions import Decision
from storage.engine.outbox import JobType

IMPLEMENTATION_UPDATE_REQUEST_JOB: Final = JobType[Decision]("decision request_progress", "decision")


@frozen
class StatusUpdate:
    """What Undo needs to reverse an update of the implementation status."""

    decision_key: str
    seq: int
    old_statuses: dict[str, ImplementationStatus]
    """By item number."""


def update_statuses(
    ctx: Context, command: UpdateImplementationStatus, parent: Decision, history: ImplementationHistory
) -> tuple[StatusUpdate, ImplementationProgress]:
    """Log a status update on a top-level decision. Return what Undo needs, and the new progress."""
    note = command.note
    before = history.compute_progress(ctx.now)
    statuses = _resolve_assignments(command.decision, history, before, command.state)
    if ImplementationStatus.DISCONTINUED in statuses.values() and parent.poll.participant_numbers:
        raise CommandError(
            Text("This decision concerns an elected position. It can only be changed by an election or a recall vote.")
        )
    is_recent = before.updated_at is not None and ctx.now - before.updated_at < DAY
    # After a day, repeating an open status is a valid update.
    if statuses and (is_recent or not before.has_unfinished_items):
        # Statuses that come from action items are left out, so that a facilitator may confirm them.
        reported = {
            number: (item.status, item.note)
            for number, item in before.progress_by_item.items()
            if not (
                item.needs_completion_confirmation
                or (item.open_action_items and item.status is ImplementationStatus.IN_PROGRESS)
            )
        }
        require_change(reported, reported | {number: (status, note) for number, status in statuses.items()})
    seq = _log_status_update(ctx, parent, statuses, note)
    previous = {number: before.progress_by_item[number].status for number in statuses}
    return StatusUpdate(parent.key, seq, previous), schedule_status_request(ctx, parent)


def restore_statuses(
    ctx: Context, parent: Decision, history: ImplementationHistory, saved: StatusUpdate
) -> ImplementationProgress:
    """Reverse the latest status update with another, and return the new progress."""
    if not parent.is_in_force or history.events[-1].seq != saved.seq:
        raise undo_conflict_error()
    _log_status_update(ctx, parent, saved.old_statuses, "")
    return schedule_status_request(ctx, parent)


def _resolve_assignments(
    decision: Decision,
    history: ImplementationHistory,
    before: ImplementationProgress,
    assignments: ItemStatusAssignments,
) -> dict[str, ImplementationStatus]:
    """Return the new status of each affected item, by item number.

    "Others" means the items that are still open, so a finished item is reopened only if it is named.

    Raises:
        CommandError: An item is unknown, was not adopted, or is named twice.
    """
    statuses: dict[str, ImplementationStatus] = {}
    known_numbers = [decision.item_number] if decision.item_number else [*history.item_titles]
    default = None  # The parser allows at most one.
    for status, raw_numbers in assignments:
        if raw_numbers in ("", REMAINING_ITEMS_MARKER):
            default = status
            continue
        try:
            numbers = item_lists.parse_item_numbers(raw_numbers, known_numbers)
        except item_lists.UnknownItemError as unknown:
            raise invalid_argument_error(
                "state", Text("Item {item} was not found in this poll.", item=unknown.args[0])
            ) from None
        adopted = [number for number in numbers if number in before.progress_by_item]
        if not adopted:
            raise invalid_argument_error("state", Text("Item {item} was not adopted.", item=numbers[0]))
        if duplicates := [number for number in adopted if number in statuses]:
            raise invalid_argument_error("state", Text("Item {item} is listed more than once.", item=duplicates[0]))
        statuses |= dict.fromkeys(adopted, status)
    if default is not None:
        others = [
            number for number, item in before.progress_by_item.items() if item.status.is_open and number not in statuses
        ]
        if decision.item_number:
            others = [decision.item_number]
        statuses = dict.fromkeys(others or ([] if statuses else before.progress_by_item), default) | statuses
    return statuses


def _log_status_update(ctx: Context, parent: Decision, statuses: Mapping[str, ImplementationStatus], note: str) -> int:
    by_status = {
        status.value: [number for number in statuses if statuses[number] is status] for status in ImplementationStatus
    }
    facts: dict[str, AuditValue] = {}
    if WHOLE_DECISION_ITEM_NUMBER in statuses:
        facts["state"] = statuses[WHOLE_DECISION_ITEM_NUMBER].value
    elif statuses:
        facts["items"] = {status: list(numbers) for status, numbers in by_status.items() if numbers}
    return audit.log_event(ctx, DecisionAudit.PROGRESS_REPORTED, parent, facts, note=note)


def schedule_status_request(ctx: Context, parent: Decision, *, is_answered: bool = True) -> ImplementationProgress:
    """Schedule the next status request, and return the current progress.

    Facilitators are asked at once if an item's last action item is complete, and otherwise a quarter after
    the last update.
    """
    history = load_implementation_history(ctx.tx, parent)
    progress = history.compute_progress(ctx.now)
    due_at = (progress.updated_at or parent.decided_at) + IMPLEMENTATION_UPDATE_INTERVAL
    IMPLEMENTATION_UPDATE_REQUEST_JOB.cancel(ctx.tx, parent)
    if not needs_status_update(parent, history, progress):
        parent.status_requested_at = None
        return progress
    if any(item.needs_completion_confirmation for item in progress.progress_by_item.values()):
        request_status_update(ctx, parent, repeat=False)
    elif is_answered or due_at > ctx.now:
        parent.status_requested_at = None
    IMPLEMENTATION_UPDATE_REQUEST_JOB.schedule(
        ctx.tx, parent, due_at if due_at > ctx.now else ctx.now + IMPLEMENTATION_UPDATE_INTERVAL
    )
    return progress


def request_status_update(ctx: Context, parent: Decision, *, repeat: bool) -> None:
    """Ask all facilitators for a status update. With `repeat`, notify those who were asked before too."""
    parent.status_requested_at = ctx.now
    delivery_log.schedule_facilitator_notification_planning(
        ctx.tx, parent.group_id, ctx.now, repeat=parent.key if repeat else ""
    )
