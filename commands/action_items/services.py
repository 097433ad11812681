"""Changes to an action item, and who hears of them.

Every change of status or assignees ends in `record_change`, which compares who is responsible before and after.
Commands, Undo and event listeners therefore cannot differ in whom they notify.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any, Final

from bot.errors import invalid_argument_error, require_change
from bot.framework.events import ActionItemChanged
from bot.i18n import DueDate, Text
from bot.models.audit_chain import AuditValue, format_timestamp
from bot.parse.due_dates import resolve_due_date
from bot.rendering.reply_json import serialize_text
from commands.action_items import views
from commands.action_items.commands import AddActionItem, AssignedMembers
from commands.action_items.events import ActionItemAssigning, ActionItemEnding, ActionItemReopening
from commands.action_items.jobs import reschedule_reminders_and_refresh_card
from commands.action_items.models import ActionItemEdit
from commands.action_items.permissions import require_can_assign_to, require_poll_allows_follow_up
from commands.context import Context
from storage import action_items, audit
from storage.account import change_notices, delivery_log, notifications
from storage.action_items import ActionAssignment, ActionItem, ActionItemStatus
from storage.audit_kinds import ActionItemAudit
from storage.db.normalize import normalize_name
from storage.db.short_ids import allocate_number
from storage.members import memberships
from storage.polls import polls
from storage.polls.polls import Poll

_STATUS_AUDIT_KINDS: Final = (
    ActionItemAudit.ADDED,
    ActionItemAudit.COMPLETED,
    ActionItemAudit.CANCELLED,
    ActionItemAudit.REOPENED,
)
"""The changes that affect how far a decision has been implemented."""
_LOSS_AUDIT_KINDS: Final = (ActionItemAudit.ASSIGNED, ActionItemAudit.COMPLETED, ActionItemAudit.CANCELLED)
"""The changes by which an assignee can lose an action item."""


def add_item(
    ctx: Context,
    command: AddActionItem,
    *,
    mediated_decision_id: int | None = None,
    mediated_objection_id: int | None = None,
) -> ActionItem:
    """Add an action item, which is the caller's own unless `who` is given, and tell its assignees.

    Raises:
        CommandError: An assignee has left, the due date is invalid, the daily quota is used up, or the poll
            or decision cannot be followed up.
    """
    assignees = [ctx.membership.participant_number]
    if command.who is not None:
        require_can_assign_to(ctx, command.who, is_mediation=bool(mediated_decision_id or mediated_objection_id))
        assignees = [member.participant_number for member in command.who]
    due_at = None
    if command.due is not None:
        due_at = resolve_due_date(ctx, "due", command.due, get_due_timezone(ctx, assignees))
    poll = _find_source_poll(ctx, command)

    item = ActionItem(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=allocate_number(ctx.tx, ctx.group.id, "action"),
        text=command.text,
        label=command.workstream,
        normalized_label=normalize_name(command.workstream),
        link=ctx.request.platform_info.permalink or None,
        creator_number=ctx.membership.participant_number,
        created_at=ctx.now,
        changed_at=ctx.now,
        due_at=due_at,
        poll_id=poll.id if poll else None,
        mediated_decision_id=mediated_decision_id,
        mediated_objection_id=mediated_objection_id,
    )
    action_items.set_assignees(ctx.tx, item, assignees)
    ctx.tx.save(item)

    facts: dict[str, AuditValue] = {"text": item.text, "assignees": [*assignees]}
    if due_at is not None:
        facts["due"] = format_timestamp(due_at)
    if item.label:
        facts["workstream"] = item.label
    if poll is not None:
        facts["poll"] = poll.short_id
    record_change(ctx, item, ActionItemAudit.ADDED, before=(), facts=facts, link=ctx.request.platform_info.permalink)
    return item


def _find_source_poll(ctx: Context, command: AddActionItem) -> Poll | None:
    """Return the poll or poll item that a new action item follows up.

    Raises:
        CommandError: The poll is still open or has no such item.
    """
    poll = command.poll
    if command.decision is not None:
        poll = polls.find_in_any_group(ctx.tx, command.decision.poll.key)
    if poll is None and command.item:
        raise invalid_argument_error("poll", Text("You entered an item number but no poll. Which poll is the item in?"))
    if poll is None:
        return None
    require_poll_allows_follow_up(ctx, poll)
    if not command.item:
        return poll
    poll_item = polls.find_by_number(ctx.tx, poll.group_id, poll.number, command.item)
    if poll_item is None:
        raise invalid_argument_error("item", Text("Item {item} was not found in this poll.", item=command.item))
    return poll_item


def get_due_timezone(ctx: Context, assignees: list[int]) -> str:
    """Return the zone in which a due day ends: the caller's if the item is theirs alone, or else the group's."""
    if assignees == [ctx.membership.participant_number]:
        return ctx.locale.timezone
    return ctx.group.timezone


def edit_item(ctx: Context, item: ActionItem, text: str, due_at: datetime | None) -> ActionItemEdit:
    """Change the text, the due date or both, and return what they were. A `due_at` of None keeps the date.

    Raises:
        CommandError: The due date is invalid, or nothing would change.
    """
    if due_at is None:
        due_at = item.due_at
    else:
        due_at = resolve_due_date(ctx, "due", due_at, get_due_timezone(ctx, item.assignee_numbers))
    require_change((item.text, item.due_at), (text, due_at), views.format_item_summary(item))

    old_text = item.text
    old_due_at = None
    if due_at is not None and due_at != item.due_at:
        old_due_at = item.due_at
        _set_due_date(ctx, item, due_at)
    if text != old_text:
        _set_text(ctx, item, text)
    return ActionItemEdit(item_key=item.key, old_text=old_text, new_text=text, old_due_at=old_due_at)


def _set_text(ctx: Context, item: ActionItem, text: str) -> None:
    """Change the text of an action item, and tell the other assignees."""
    _retract_undone_edit(ctx, item, ActionItemAudit.EDITED)
    item.mark_changed(ctx.now)
    item.text = text
    record_change(ctx, item, ActionItemAudit.EDITED, _list_responsible(item), {"text": text})


def _set_due_date(ctx: Context, item: ActionItem, due_at: datetime) -> None:
    """Change the due date of an action item, and tell the other assignees."""
    _retract_undone_edit(ctx, item, ActionItemAudit.RESCHEDULED)
    item.mark_changed(ctx.now)
    facts = audit.make_affected_facts(ctx, [item.creator_number, *_list_responsible(item)])
    if item.due_at is not None:
        facts["from"] = format_timestamp(item.due_at)
    facts["to"] = format_timestamp(due_at)
    item.due_at = due_at
    audit_seq = audit.log_event(ctx, ActionItemAudit.RESCHEDULED, item, facts)
    headline = Text("“{text}” is now due {due}.", text=item.text, due=DueDate(due_at))
    _notify_of_edit(ctx, item, audit_seq, serialize_text(headline))
    reschedule_reminders_and_refresh_card(ctx, item)


def _retract_undone_edit(ctx: Context, item: ActionItem, kind: ActionItemAudit) -> None:
    if ctx.is_undo and (entry := audit.find_latest_of_kind(ctx.tx, item.group_id, item.short_id, kind)):
        change_notices.retract_change_notice(ctx.tx, item.group_id, entry.seq, ctx.now)


def _notify_of_edit(ctx: Context, item: ActionItem, audit_seq: int, headline: str = "") -> None:
    """Tell the assignees of an edit, apart from those whose assignment is still to be sent and will include it."""
    if ctx.is_undo:
        return
    person_ids = set(action_items.list_assignee_person_ids(ctx.tx, item.id))
    person_ids -= delivery_log.get_person_ids_awaiting_announcement(ctx.tx, person_ids, item.key)
    change_notices.add_change_notice(ctx, audit_seq, item.text, person_ids, headline=headline, deadline=item.due_at)


def end_item(ctx: Context, item: ActionItem, state: ActionItemStatus, result: str = "") -> None:
    """Mark an action item as done or cancelled, or replace the result of one that is done."""
    item.mark_changed(ctx.now)
    before = _list_responsible(item)
    item.state = state
    item.result = result
    if item.ended_at is None:
        item.ended_at = ctx.now
        ctx.emit_event(ActionItemEnding(item))
    if state is ActionItemStatus.DONE:
        record_change(ctx, item, ActionItemAudit.COMPLETED, before, note=result)
    else:
        record_change(ctx, item, ActionItemAudit.CANCELLED, before, reason=result)


def reopen_item(ctx: Context, item: ActionItem) -> None:
    """Return an action item that has ended to its assignees."""
    ctx.emit_event(ActionItemReopening(item))
    item.mark_changed(ctx.now)
    item.state = ActionItemStatus.OPEN
    item.result = ""
    item.ended_at = None
    item.suspending_decision_id = None
    if item.creator_number not in _list_responsible(item):  # The creator must not hear that it has ended.
        for person_id in notifications.list_person_ids_for_participants(ctx.tx, item.group_id, [item.creator_number]):
            change_notices.delete_change_notices(ctx.tx, person_id, item.group_id, item.short_id, _LOSS_AUDIT_KINDS)
    record_change(ctx, item, ActionItemAudit.REOPENED, before=())


def reassign_item(ctx: Context, item: ActionItem, members: AssignedMembers) -> None:
    """Give an open action item to the members whom the caller has chosen.

    Raises:
        CommandError: One of them cannot have it, the daily quota is used up, or nothing would change.
    """
    require_can_assign_to(ctx, members, is_mediation=item.is_mediation)
    ctx.emit_event(ActionItemAssigning(item, members))
    assignees = [member.participant_number for member in members]
    require_change(set(item.assignee_numbers), set(assignees), views.format_item_summary(item))
    set_assignees(ctx, item, assignees, ActionItemAudit.ASSIGNED)


def set_assignees(
    ctx: Context, item: ActionItem, assignees: Sequence[int], kind: ActionItemAudit, assigner: int | None = None
) -> None:
    """Replace the assignees of an open action item. See `record_change` for `kind` and `assigner`."""
    item.mark_changed(ctx.now)
    before = _list_responsible(item)
    action_items.set_assignees(ctx.tx, item, assignees)
    record_change(ctx, item, kind, before, {"from": list(before), "to": list(assignees)}, assigner=assigner)


def remove_assignee(ctx: Context, item: ActionItem, participant: int) -> None:
    """Remove one assignee. If none is left, assign the item to its creator, or else to a coordinator.

    A mediation is cancelled instead, because its creator is a party.
    """
    assignees = [number for number in item.assignee_numbers if number != participant]
    if not assignees and item.is_mediation:
        end_item(ctx, item, ActionItemStatus.CANCELLED)
        return
    if not assignees:
        creator = memberships.find_by_number(ctx.tx, item.group_id, item.creator_number)
        successors = [creator] if creator else memberships.list_coordinators(ctx.tx, item.group_id)[:1]
        assignees = [member.participant_number for member in successors]
    set_assignees(ctx, item, assignees, ActionItemAudit.DECLINED, assigner=participant)


def remind_assignees(ctx: Context, item: ActionItem) -> None:
    """Have an action item announced again to its assignees, other than the caller."""
    person_ids = action_items.list_assignee_person_ids(ctx.tx, item.id)
    for person_id in person_ids:
        if person_id != ctx.person_id:
            notifications.request_repeat_notification(ctx.tx, person_id, item.key, ctx.now, ctx.person_id)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)


def record_change(
    ctx: Context,
    item: ActionItem,
    kind: ActionItemAudit,
    before: Collection[int],
    facts: Mapping[str, AuditValue] | None = None,
    *,
    assigner: int | None = None,
    **personal_values: Any,
) -> None:
    """Log a change, and notify those who have gained or lost the action item.

    Args:
        ctx: The caller, who is not told of their own change.
        item: The action item after the change.
        kind: The kind of the audit entry.
        before: The participants who were responsible for it before the change.
        facts: The facts of the audit entry.
        assigner: The participant whom new assignees get it from. None means the caller.
        **personal_values: The erasable texts of the audit entry.
    """
    after = _list_responsible(item)
    owners = before or item.assignee_numbers
    affected = audit.make_affected_facts(ctx, [item.creator_number, *owners])
    audit_seq = audit.log_event(ctx, kind, item, {**(facts or {}), **affected}, **personal_values)
    for assignment in item.assignments:
        if assignment.participant_number in after and assignment.participant_number not in before:
            assignment.was_declined = kind == ActionItemAudit.DECLINED
            _notify_of_gain(ctx, item, assignment, assigner or ctx.membership.participant_number)
    to_notify = set(before) - set(after)
    # A creator to whom a declined item returns hears of that from the item itself.
    if (
        (not after or kind == ActionItemAudit.DECLINED)
        and before
        and item.creator_number not in set(after) - set(before)
    ):
        to_notify.add(item.creator_number)
    # Nobody should hurry to finish an item that is no longer theirs.
    deadline = item.due_at if kind in (ActionItemAudit.ASSIGNED, ActionItemAudit.CANCELLED) else None
    notify_participants(ctx, item, to_notify, audit_seq, deadline)
    if kind == ActionItemAudit.EDITED:
        _notify_of_edit(ctx, item, audit_seq)
    if kind in _STATUS_AUDIT_KINDS and item.poll_id is not None:
        assert item.poll_short_id is not None
        ctx.emit_event(ActionItemChanged(item.group_id, item.poll_short_id))
    reschedule_reminders_and_refresh_card(ctx, item)


def _list_responsible(item: ActionItem) -> list[int]:
    if item.ended_at is not None:
        return []
    return item.assignee_numbers


def _notify_of_gain(ctx: Context, item: ActionItem, assignment: ActionAssignment, assigner: int) -> None:
    """Have the planner announce an assignment, unless the assignee still believes that the item is theirs."""
    person_id = notifications.find_participant_person_id(ctx.tx, item.group_id, assignment.participant_number)
    if person_id is None:
        return
    losses = change_notices.delete_change_notices(ctx.tx, person_id, item.group_id, item.short_id, _LOSS_AUDIT_KINDS)
    if losses and _has_heard(ctx, person_id, [item.key]) and not _has_heard(ctx, person_id, losses):
        return
    if assignment.participant_number != assigner:
        assignment.assigner_number = assigner
        assignment.assigned_at = ctx.now


def notify_participants(
    ctx: Context, item: ActionItem, participants: Collection[int], audit_seq: int, deadline: datetime | None = None
) -> None:
    """Tell participants, other than the caller, of the change that an audit entry records."""
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, item.group_id, participants)
    if ctx.is_undo:  # A mistake that was corrected in time concerns nobody.
        person_ids = [person_id for person_id in person_ids if _has_heard(ctx, person_id, [item.key])]
    change_notices.add_change_notice(ctx, audit_seq, item.text, person_ids, deadline=deadline)


def _has_heard(ctx: Context, person_id: int, entity_keys: Collection[str]) -> bool:
    return any(item.entity_key in entity_keys for item in notifications.list_notified_items(ctx.tx, person_id))
