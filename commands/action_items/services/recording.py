"""Logging a change to an action item, telling those whom it concerns, and rescheduling its jobs.

Every change of status or assignees ends in `record_change`, which compares who is responsible before and after.
Commands and event listeners therefore cannot differ in whom they notify.
"""

from collections.abc import Collection, Mapping
from datetime import datetime
from typing import Any, Final

from bot.domain.audit_chain import AuditValue
from bot.ids import ParticipantNumber, PersonId
from commands.action_items import domain
from commands.common.context import Context
from storage import audit
from storage.account import change_notices, delivery_log, notifications, planner_jobs
from storage.action_items import action_assignments
from storage.action_items.tables import ActionAssignment, ActionItem
from storage.audit_kinds import ActionItemAudit
from storage.digests import pinned_card
from storage.engine.scheduled_jobs import JobType

LOSS_AUDIT_KINDS: Final = (ActionItemAudit.ASSIGNED, ActionItemAudit.COMPLETED, ActionItemAudit.CANCELLED)
"""The changes by which an assignee can lose an action item."""

MARK_OVERDUE_JOB: Final = JobType[ActionItem]("action overdue", "action")
REPEAT_JOB: Final = JobType[ActionItem]("action repeat", "action")


def record_change(
    ctx: Context,
    item: ActionItem,
    kind: ActionItemAudit,
    before: Collection[ParticipantNumber],
    facts: Mapping[str, AuditValue] | None = None,
    *,
    assigner: ParticipantNumber | None = None,
    is_automatic: bool = False,
    **personal_values: Any,
) -> None:
    """Log a change, and notify those who have gained or lost the action item.

    Args:
        ctx: The caller, who is not told of their own change.
        item: The action item after the change.
        before: The participants who were responsible for it before the change.
        facts: The facts of the audit entry.
        assigner: The participant whom new assignees get it from. None means the caller.
        is_automatic: Whether the change follows from a rule, so that the log names no actor.
        **personal_values: The erasable texts of the audit entry.
    """
    after = list_responsible(item)
    owners = [item.creator_number, *(before or item.assignee_numbers), *item.done_times]
    if kind == ActionItemAudit.REOPENED:
        owners += after
    affected = {} if is_automatic else audit.make_affected_facts(ctx, owners)
    actor: audit.Actor = None if is_automatic else audit.CALLER_AS_ACTOR
    audit_seq = audit.log_event(ctx, kind, item, {**(facts or {}), **affected}, actor=actor, **personal_values)
    for assignment in item.assignments:
        if assignment.participant_number in after and assignment.participant_number not in before:
            assignment.was_declined = kind == ActionItemAudit.DECLINED
            _notify_of_gain(ctx, item, kind, assignment, assigner or ctx.membership.participant_number)
    _notify_of_loss(ctx, item, kind, before, audit_seq)
    if kind == ActionItemAudit.EDITED:
        notify_of_edit(ctx, item, audit_seq)
    reschedule_reminders_and_refresh_card(ctx, item)


def _notify_of_loss(
    ctx: Context, item: ActionItem, kind: ActionItemAudit, before: Collection[ParticipantNumber], audit_seq: int
) -> None:
    """Tell those who no longer have to do an action item, and its creator if it has ended or was declined."""
    after = list_responsible(item)
    to_notify = set(before) - set(after)
    # A creator to whom a declined item returns hears of that from the item itself.
    if (
        (item.ended_at or not item.assignees or kind == ActionItemAudit.DECLINED)
        and before
        and item.creator_number not in set(after) - set(before)
    ):
        to_notify.add(item.creator_number)
    # Nobody should hurry to finish an item that is no longer theirs.
    deadline = item.due_at if kind in (ActionItemAudit.ASSIGNED, ActionItemAudit.CANCELLED) else None
    notify_participants(ctx, item, to_notify, audit_seq, deadline)


def list_responsible(item: ActionItem) -> list[ParticipantNumber]:
    """List the participants who still have to do an action item."""
    if item.ended_at is not None:
        return []
    return [assignee.number for assignee in item.pending_assignees]


def _notify_of_gain(
    ctx: Context, item: ActionItem, kind: ActionItemAudit, assignment: ActionAssignment, assigner: ParticipantNumber
) -> None:
    """Have the planner announce an assignment, unless the assignee still believes that the item is theirs."""
    person_id = notifications.find_participant_person_id(ctx.tx, item.group_id, assignment.participant_number)
    if person_id is None:
        return
    if kind != ActionItemAudit.ADDED:  # Nobody can have lost a new item.
        losses = change_notices.delete_change_notices(ctx.tx, person_id, item.group_id, item.short_id, LOSS_AUDIT_KINDS)
        if losses and _has_heard(ctx, person_id, [item.key]) and not _has_heard(ctx, person_id, losses):
            return
    if assignment.participant_number != assigner:
        assignment.assigner_number = assigner
        assignment.assigned_at = ctx.now


def notify_participants(
    ctx: Context,
    item: ActionItem,
    participants: Collection[ParticipantNumber],
    audit_seq: int,
    deadline: datetime | None = None,
) -> None:
    """Tell participants, other than the caller, of the change that an audit entry records."""
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, item.group_id, participants)
    change_notices.add_change_notice(ctx, audit_seq, item.text, person_ids, deadline=deadline)


def _has_heard(ctx: Context, person_id: PersonId, entity_keys: Collection[str]) -> bool:
    return any(item.entity_key in entity_keys for item in notifications.list_notified_items(ctx.tx, person_id))


def list_assigners(item: ActionItem) -> set[ParticipantNumber]:
    """List who waits for an action item: its creator, and whoever has given it to one of its assignees."""
    given = (assignment for assignment in item.assignments if not assignment.was_declined)
    return {item.creator_number, *filter(None, (assignment.assigner_number for assignment in given))}


def notify_of_edit(
    ctx: Context, item: ActionItem, audit_seq: int, headline: str = "", others: Collection[ParticipantNumber] = ()
) -> None:
    """Tell the assignees and `others` of an edit, unless their assignment is still to be sent and will include it."""
    person_ids = set(action_assignments.list_assignee_person_ids(ctx.tx, item.id))
    person_ids.update(notifications.list_person_ids_for_participants(ctx.tx, item.group_id, others))
    person_ids -= delivery_log.get_person_ids_awaiting_announcement(ctx.tx, person_ids, item.key)
    change_notices.add_change_notice(ctx, audit_seq, item.text, person_ids, headline=headline, deadline=item.due_at)


def reschedule_reminders_and_refresh_card(ctx: Context, item: ActionItem) -> None:
    """Reschedule the item's jobs and the assignees' notification planning, and refresh the pinned card.

    Call this after every change to an action item. An item that has ended or has no due date gets no overdue job.
    """
    tx = ctx.tx
    now = ctx.now
    due_at = item.due_at
    MARK_OVERDUE_JOB.cancel(tx, item)
    if item.ended_at is None and due_at is not None:
        MARK_OVERDUE_JOB.schedule(tx, item, domain.get_next_overdue_reminder_time(due_at, now))
    if item.series is not None and item.occurrence_at is not None and item.ended_at is None:
        REPEAT_JOB.cancel(tx, item)
        REPEAT_JOB.schedule(tx, item, max(item.occurrence_at, now))
    planner_jobs.schedule_bulk_notification_planning(tx, action_assignments.list_assignee_person_ids(tx, item.id), now)
    pinned_card.refresh_pinned_card(tx, item.group_id)
