"""The queries that serve action items to pages and to the API."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import ButtonStyle
from bot.dates.units import DAY
from bot.domain.audit_chain import parse_facts
from bot.domain.schemas import CursorPage, PersonRef, make_breaks
from bot.framework.calls import button_for, by_number
from bot.framework.permissions import can_use_command, list_allowed_actions, list_unavailable_actions
from bot.framework.resources import Mutation, Query, make_action
from bot.framework.signature import get_signature
from bot.framework.visibility import is_short_id_visible
from bot.i18n import Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.normalize import normalize_name
from commands.action_items import commands, domain, permissions, schemas, selectors
from commands.action_items.views import cards
from commands.action_items.views.standing import format_standing
from commands.common.context import Context
from storage import audit_queries
from storage.account import delivery_log
from storage.action_items import action_counts, action_items
from storage.action_items.tables import ActionItem, ActionItemStatus
from storage.audit_kinds import ActionItemAudit
from storage.members.references import get_person_refs, get_stakeholder_group_refs

_MAX_HISTORY_ENTRIES = 200
_STATE_LABELS = {
    ActionItemStatus.OPEN: Text("Open", context="action"),
    ActionItemStatus.DONE: Text("Done", context="action"),
    ActionItemStatus.CANCELLED: Text("Cancelled", context="action"),
}


def list_action_items(
    ctx: Context, command: commands.ListActionItems, filters: schemas.ActionItemFilters
) -> CursorPage[schemas.ActionItem]:
    """List action items, by default the open ones in the order of their due dates."""
    if filters.poll and not is_short_id_visible(ctx, filters.poll):
        return CursorPage[schemas.ActionItem](items=[], next_cursor=None)
    is_overdue = filters.state is commands.ListFilter.OVERDUE
    rows = action_items.search_action_items(
        ctx.tx,
        ctx.group.id,
        ctx.visible_since,
        state=ActionItemStatus.OPEN if is_overdue else ActionItemStatus(filters.state),
        due_by=ctx.now if is_overdue else None,
        text=filters.search,
        participant=ParticipantNumber(filters.assignee) if filters.assignee else None,
        stakeholder_id=None if ctx.sees_only_public_content else filters.stakeholder_group,
        label=normalize_name(filters.label),
        poll_short_id=filters.poll or None,
        kept_number=filters.keep,
        order=filters.sort,
        after_number=filters.cursor,
        limit=ctx.page_size + 1,
    )
    return CursorPage[schemas.ActionItem].from_items(
        _to_schemas(ctx, rows), lambda item: item.id.removeprefix("A-"), ctx.page_size
    )


def get_action_item(ctx: Context, command: commands.ShowActionItem) -> schemas.ActionItemDetails:
    """Get an action item with its progress notes."""
    (item,) = _to_schemas(ctx, [command.action])
    rows = permissions.list_visible_notes(ctx, command.action)
    authors = get_person_refs(ctx, {row.author_number for row in rows})
    notes = [
        schemas.ProgressNote(
            number=row.number,
            author=authors[row.author_number],
            text=None if row.is_hidden else row.text,
            hiding_notice=ctx.localize(cards.format_note(row)) if row.is_hidden else None,
            created_at=row.created_at,
            edited_at=row.edited_at,
            actions=list_allowed_actions(ctx, cards.make_note_buttons(command.action, row, ctx.membership_or_none)),
        )
        for row in rows
    ]
    if item.ended_at is None:
        expected = (commands.CompleteActionItem, commands.EditActionItem, commands.CancelActionItem)
        item.actions.extend(list_unavailable_actions(ctx, command.action, expected, item.actions))
    decision = selectors.find_decision(ctx, command.action) if item.poll_id else None
    following = action_items.find_next_occurrence(ctx.tx, command.action.id) if command.action.occurrence_at else None
    return schemas.ActionItemDetails(
        **dict(item),
        notes=notes,
        assignments=_list_assignments(ctx, command.action, item.assignees),
        due_date_changes=_list_due_date_changes(ctx, command.action),
        decision_id=decision.short_id if decision else None,
        decision_title=decision.poll.question if decision else None,
        meeting_id=selectors.find_meeting_id(ctx, command.action),
        next_id=following.short_id if following else None,
        next_reminder_at=_find_next_reminder_time(ctx, command.action),
    )


def _list_assignments(ctx: Context, item: ActionItem, people: Sequence[PersonRef]) -> list[schemas.Assignment]:
    can_remind = permissions.get_access(ctx, item).can_remind and can_use_command(
        ctx, get_signature(commands.RemindAssignees)
    )
    assignments = []
    for row, person in zip(item.assignments, people, strict=True):
        actions = []
        if can_remind and row.done_at is None and row.participant_number != ctx.membership.participant_number:
            remind = partial(commands.RemindAssignees, action=item, who=by_number(row.participant_number))
            actions.append(make_action(button_for(Text("Remind"), remind, item.group_id), ctx.localize))
        assignments.append(schemas.Assignment(person=person, done_at=row.done_at, actions=actions))
    return sorted(assignments, key=lambda part: (part.done_at is not None, part.done_at))


def _list_due_date_changes(ctx: Context, item: ActionItem) -> list[schemas.DueDateChange]:
    if ctx.sees_only_public_content or item.calendar_sequence == 0:
        return []
    history = audit_queries.list_standing_entries(ctx.tx, item.group_id, 0, [item.short_id])[-_MAX_HISTORY_ENTRIES:]
    entries = [entry for entry in history if entry.kind == ActionItemAudit.RESCHEDULED]
    authors = get_person_refs(ctx, {entry.actor_number for entry in entries if entry.actor_number})
    changes = []
    for entry in entries:
        assert entry.actor_number is not None
        facts = parse_facts(entry.body)
        old, new = (datetime.fromisoformat(facts[name]) if name in facts else None for name in ("from", "to"))
        days = round((new - old) / DAY) if old and new else 0
        changes.append(
            schemas.DueDateChange(
                author=authors[entry.actor_number],
                created_at=entry.created_at,
                due_at=new,
                extension_days=days if days > 0 else None,
            )
        )
    return changes


def _find_next_reminder_time(ctx: Context, item: ActionItem) -> datetime | None:
    access = permissions.get_access(ctx, item)
    if item.due_at is None or item.ended_at is not None or access.has_done_part or not access.is_assignee:
        return None
    planned = delivery_log.list_planned_notifications(ctx.tx, ctx.person_id)
    return min((entry.send_at for entry in planned if entry.entity_key == item.key), default=None)


def summarize_action_items(ctx: Context, command: commands.ListActionItems) -> schemas.ActionItemSummary:
    """Count action items, and list their assignees and labels."""
    scope = (ctx.tx, ctx.group.id, ctx.visible_since)
    membership = ctx.membership_or_none
    counts = action_counts.count_by_state(*scope)
    open_by_assignee = action_counts.count_open_by_assignee(*scope)
    add = button_for(Text("New action item"), commands.AddActionItem, ctx.group.id)
    paste = cards.make_paste_button(ctx.group.id)
    can_add = membership is not None and can_use_command(ctx, get_signature(commands.AddActionItem))
    return schemas.ActionItemSummary(
        open=counts.get(ActionItemStatus.OPEN, 0),
        overdue=action_counts.count_overdue(*scope, ctx.now),
        done=counts.get(ActionItemStatus.DONE, 0),
        cancelled=counts.get(ActionItemStatus.CANCELLED, 0),
        assigned_to_viewer=open_by_assignee.get(membership.participant_number, 0) if membership else 0,
        assignees=sorted(get_person_refs(ctx, open_by_assignee).values(), key=lambda ref: ref.name or ""),
        stakeholder_groups=[] if ctx.sees_only_public_content else [*get_stakeholder_group_refs(ctx).values()],
        labels=action_items.list_labels(*scope),
        doubtful_rows=[],
        actions=[make_action(paste, ctx.localize), make_action(add, ctx.localize, ButtonStyle.PRIMARY)]
        if can_add
        else [],
    )


def _to_schemas(ctx: Context, rows: Sequence[ActionItem]) -> list[schemas.ActionItem]:
    """Convert rows, loading the people of all of them at once."""
    people = get_person_refs(ctx, {person.number for row in rows for person in (row.creator, *row.assignees)})
    visible_polls = _collect_visible_poll_ids(ctx, rows)
    membership = ctx.membership_or_none
    can_write = membership is not None and can_use_command(ctx, get_signature(commands.CompleteActionItem))

    def convert(row: ActionItem) -> schemas.ActionItem:
        buttons = cards.make_item_buttons(row, permissions.get_access(ctx, row)) if can_write else ()
        missed_at = row.due_at if row.is_overdue(ctx.now) else None
        series = None if row.ended_at else row.series
        return schemas.ActionItem(
            id=row.short_id,
            text=ctx.localize(verbatim_text(row.text)),
            state=row.state,
            state_label=ctx.localize(_STATE_LABELS[row.state]),
            standing_note=ctx.localize_optional(format_standing(row.decision_state)),
            urgency=_find_urgency(row, ctx.now),
            assignees=[people[number] for number in row.assignee_numbers],
            is_for_each=row.is_for_each,
            done_count=len(row.done_times),
            days_overdue=domain.count_days_overdue(missed_at, ctx.now, row.due_timezone or ctx.locale.timezone)
            if missed_at
            else None,
            recurrence=series.recurrence.rule if series else None,
            breaks=make_breaks(series.breaks if series else ()),
            recurrence_label=ctx.localize_optional(cards.format_recurrence(row, ctx.now)),
            created_by=people[row.creator_number],
            label=row.label or None,
            result=row.result or None,
            poll_id=row.poll_short_id if row.poll_short_id in visible_polls else None,
            message_url=None if ctx.sees_only_public_content else row.link,
            created_at=row.created_at,
            due_at=row.due_at,
            due_timezone=row.due_timezone if row.due_day else None,
            ended_at=row.ended_at,
            actions=[make_action(button, ctx.localize) for button in buttons],
        )

    return [convert(permissions.get_visible_item(ctx, row)) for row in rows]


def _collect_visible_poll_ids(ctx: Context, rows: Sequence[ActionItem]) -> set[str]:
    poll_ids = {row.poll_short_id for row in rows}
    return {poll_id for poll_id in poll_ids if poll_id and is_short_id_visible(ctx, poll_id)}


def _find_urgency(row: ActionItem, now: datetime) -> schemas.Urgency | None:
    if row.ended_at is not None:
        return None
    return schemas.Urgency.from_due_date(row.due_at, now)


RESOURCES = (
    Query("actions", commands.ListActionItems, list_action_items, schemas.ActionItemFilters),
    Query("actions/summary", commands.ListActionItems, summarize_action_items),
    Query("actions/{action}", commands.ShowActionItem, get_action_item),
    Mutation("actions", commands.AddActionItem, returns="actions/{action}"),
    Mutation("actions/import", commands.ImportActionItems, returns="actions/summary"),
    Mutation("actions/{action}/done", commands.CompleteActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/assign", commands.AssignActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/take", commands.TakeActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/note", commands.AddProgressNote, returns="actions/{action}"),
    Mutation("actions/{action}/note/edit", commands.EditProgressNote, returns="actions/{action}"),
    Mutation("actions/{action}/note/delete", commands.DeleteProgressNote, returns="actions/{action}"),
    Mutation("actions/{action}/note/hide", commands.HideProgressNote, returns="actions/{action}"),
    Mutation("actions/{action}/cancel", commands.CancelActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/decline", commands.DeclineActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/edit", commands.EditActionItem, returns="actions/{action}"),
    Mutation("actions/{action}/reopen", commands.ReopenActionItem, returns="actions/{action}"),
)
