"""Command handlers for action items."""

from __future__ import annotations

from functools import partial

from bot.blocks import Button
from bot.errors import (
    FormRequired,
    invalid_argument_error,
    require_change,
)
from bot.framework.calls import page_button_for, undo_buttons_for, unparsed
from bot.framework.feature import passes_guard
from bot.framework.router import CommandRouter, guard_for
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Text
from bot.models.delivery_log import Speed
from bot.models.interactions import Reply, RequestSource
from commands.action_items import services, views
from commands.action_items.commands import (
    NOBODY,
    AddActionItem,
    AssignActionItem,
    CancelActionItem,
    CompleteActionItem,
    DeclineActionItem,
    EditActionItem,
    ListActionItems,
    ListFilter,
    RemindAssignees,
    ReopenActionItem,
    ShowActionItem,
    TakeActionItem,
)
from commands.action_items.events import (
    added_in_meeting_hook,
)
from commands.action_items.forms import customize_action_item_form
from commands.action_items.lookup import format_assignee_numbers
from commands.action_items.models import ActionItemEdit
from commands.action_items.notifications import render_change_warnings, render_delivery_notes
from commands.action_items.permissions import (
    can_manage,
    get_access,
    list_visible_notes,
    make_item_context,
    require_can_cancel,
    require_can_decline,
    require_can_edit,
    require_can_remind_assignees,
    require_can_reopen,
    require_can_take,
    require_decision_in_force,
    require_open,
    require_open_and_editable,
    require_poll_allows_follow_up,
)
from commands.context import Context
from storage import action_items
from storage.action_items import ActionItem, ActionItemStatus
from storage.audit_kinds import ActionItemAudit
from storage.db.normalize import normalize_name
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll

router = CommandRouter(ActionItem)


CHAT_PAGE_SIZE = 20
_MAX_ASSIGNEES_IN_BUTTON = 3
"""The number of members that the payload of an Undo button can hold."""


def show_own_action_items(ctx: Context) -> Reply | None:
    """Answer `/action` without arguments by listing the caller's open action items.

    Returns:
        The list, or None to open the form instead: the caller has no items, or clicked Add action.
    """
    if ctx.membership_or_none is None or ctx.request.source is RequestSource.CLICK:
        return None
    items = action_items.list_action_items(
        ctx.tx,
        ctx.group.id,
        ActionItemStatus.OPEN,
        CHAT_PAGE_SIZE,
        assignees=[ctx.membership.participant_number],
    )
    if not items:
        return None
    return Reply(views.render_chat_list(items, ListFilter.OPEN, ctx.group.id, ctx.now, next_page=None))


@router.command(
    guards={
        "decision": guard_for(Decision, require_decision_in_force),
        "poll": guard_for(Poll, require_poll_allows_follow_up),
    },
    customize_form=customize_action_item_form,
    render_overview_without_arguments=show_own_action_items,
)
def add_action_item(ctx: Context, command: AddActionItem) -> Reply:
    """Add an action item, which is the caller's own unless `who` is given."""
    item = services.add_item(ctx, command)
    reply = views.render_added(item, ctx.now).followed_by(render_delivery_notes(ctx, item))
    if command.meeting:
        for render_meeting in ctx.registry.get_hooks(added_in_meeting_hook):
            reply = reply.followed_by(render_meeting(ctx, command.meeting))
    return reply


@router.command()
def show_action_item(ctx: Context, command: ShowActionItem) -> Reply:
    """Show an action item with its progress notes, and buttons for the changes that the caller may make."""
    item = command.action
    details = views.render_details(
        item,
        list_visible_notes(ctx, item),
        get_access(ctx, item),
        ctx.membership_or_none,
        is_public=ctx.sees_only_public_content,
    )
    return Reply(details, list_item=views.make_web_list_item(item, ctx.now))


@router.command()
def list_action_items(ctx: Context, command: ListActionItems) -> Reply:
    """Show one page of the group's action items, filtered by status, assignee and label."""
    if command.who and len(command.who) > 1:
        raise invalid_argument_error("who", Text("Enter only one person."))
    assignees = None if command.who is None else [member.participant_number for member in command.who]
    is_overdue = command.state is ListFilter.OVERDUE
    matches = action_items.list_action_items(
        ctx.tx,
        ctx.group.id,
        ActionItemStatus.OPEN if is_overdue else ActionItemStatus(command.state),
        CHAT_PAGE_SIZE + 1,
        offset=(command.page - 1) * CHAT_PAGE_SIZE,
        assignees=assignees,
        label=normalize_name(command.workstream),
        since=ctx.visible_since,
        overdue_at=ctx.now if is_overdue else None,
    )
    next_page = None
    if len(matches) > CHAT_PAGE_SIZE and not command.workstream:  # A label may not fit into the payload of a button.
        who = "" if assignees is None else format_assignee_numbers(assignees)
        next_page = page_button_for(
            Text("Next", context="page"),
            partial(ListActionItems, state=command.state, who=unparsed(who), page=command.page + 1),
            ctx.group.id,
        )
    return Reply(views.render_chat_list(matches[:CHAT_PAGE_SIZE], command.state, ctx.group.id, ctx.now, next_page))


def undo_action_item_edit(ctx: Context, saved: ActionItemEdit) -> Reply:
    """Undo an edit of an action item's text, unless the text has changed again since.

    Raises:
        CommandError: The text has changed again, the item has ended, or the caller may not edit it.
    """
    item = action_items.find_by_key(ctx.tx, saved.item_key)
    if item is None or item.text != saved.new_text:
        raise undo_conflict_error()
    return edit_action_item(ctx, EditActionItem(action=item, text=saved.old_text, due=saved.old_due_at))


@router.command(
    guards={"action": require_open_and_editable}, customize_form=customize_action_item_form, undo=undo_action_item_edit
)
def edit_action_item(ctx: Context, command: EditActionItem) -> Reply:
    """Change the text or the due date of an open action item. Without either, ask for them."""
    item = command.action
    if not command.text and command.due is None:
        if not command.extend:
            raise FormRequired(EditActionItem.path)
        timezone = services.get_due_timezone(ctx, item.assignee_numbers)
        return Reply(views.render_due_date_extension_buttons(item, timezone, ctx.now))

    edit = services.edit_item(ctx, item, command.text or item.text, command.due)
    if edit.new_text == edit.old_text:
        reply = views.render_rescheduled(item, edit.old_due_at, ctx.locale.timezone, is_undo=ctx.is_undo)
    else:
        reply = views.render_updated(item, make_undo_buttons(ctx, EditActionItem, edit))
    return reply.followed_by(render_change_warnings(ctx, item, item.assignee_numbers))


# A completed item can still be given a result, but only open ones are suggested.
@router.command(
    guards={"action": require_can_edit}, suggestion_filters={"action": partial(passes_guard, require_open_and_editable)}
)
def complete_action_item(ctx: Context, command: CompleteActionItem) -> Reply:
    """Mark an action item as done, or set the result of one that is already done."""
    item = command.action
    ctx = make_item_context(ctx, item)
    if item.state is ActionItemStatus.DONE and command.note:
        require_change(item.result, command.note, views.format_quoted_text(item))
    else:
        require_open(item)
    services.end_item(ctx, item, ActionItemStatus.DONE, command.note)
    return _confirm_end(ctx, item)


@router.command(guards={"action": require_can_cancel})
def cancel_action_item(ctx: Context, command: CancelActionItem) -> Reply:
    """Cancel an open action item and notify its assignees."""
    ctx = make_item_context(ctx, command.action)
    item = command.action
    services.end_item(ctx, item, ActionItemStatus.CANCELLED, command.reason)
    return _confirm_end(ctx, item)


def _confirm_end(ctx: Context, item: ActionItem) -> Reply:
    concerned = [item.creator_number, *item.assignee_numbers]
    return views.render_ended(item).followed_by(render_change_warnings(ctx, item, concerned))


@router.command(guards={"action": require_can_reopen})
def reopen_action_item(ctx: Context, command: ReopenActionItem) -> Reply:
    """Reopen a completed or cancelled action item."""
    item = command.action
    services.reopen_item(ctx, item)
    return views.render_reopened(item).followed_by(render_delivery_notes(ctx, item))


@router.command(guards={"action": require_open_and_editable}, customize_form=customize_action_item_form)
def assign_action_item(ctx: Context, command: AssignActionItem) -> Reply:
    """Replace the assignees of an open action item."""
    item = command.action
    ctx = make_item_context(ctx, item)
    previous = item.assignee_numbers
    services.reassign_item(ctx, item, command.who)

    undo: tuple[Button, ...] = ()
    if can_manage(ctx, item) and len(previous) <= _MAX_ASSIGNEES_IN_BUTTON:  # A former assignee may not take it back.
        restore = partial(AssignActionItem, action=item, who=unparsed(format_assignee_numbers(previous)))
        undo = undo_buttons_for(restore, item.group_id)
    return views.render_updated(item, undo).followed_by(
        render_delivery_notes(ctx, item), render_change_warnings(ctx, item, set(previous) - set(item.assignee_numbers))
    )


@router.command(guards={"action": require_can_take})
def take_action_item(ctx: Context, command: TakeActionItem) -> Reply:
    """Assign an action item that has no assignee to the caller."""
    item = command.action
    services.set_assignees(ctx, item, [ctx.membership.participant_number], ActionItemAudit.TAKEN)
    undo = undo_buttons_for(partial(AssignActionItem, action=item, who=unparsed(NOBODY)), item.group_id)
    return views.render_updated(item, undo)


@router.command(guards={"action": require_can_decline})
def decline_action_item(ctx: Context, command: DeclineActionItem) -> Reply:
    """Remove the caller from an action item. If no assignee is left, it returns to its creator.

    If the creator has left the group, a coordinator gets it instead. A mediation is cancelled.
    """
    item = command.action
    ctx = make_item_context(ctx, item)
    was_only_assignee = len(item.assignees) == 1
    services.remove_assignee(ctx, item, ctx.membership.participant_number)
    if item.ended_at is not None:
        return views.render_confirmation(Text("Cancelled:"), views.format_quoted_text(item))
    if was_only_assignee and item.assignees:
        return views.render_returned(item).followed_by(render_delivery_notes(ctx, item, speed=Speed.DAILY))
    return views.render_updated(item)


@router.command(guards={"action": require_can_remind_assignees})
def remind_assignees(ctx: Context, command: RemindAssignees) -> Reply:
    """Remind the assignees of an action item, without waiting for their regular message."""
    item = command.action
    services.remind_assignees(ctx, item)
    return views.render_reminded(item).followed_by(render_delivery_notes(ctx, item, is_reminder=True))
