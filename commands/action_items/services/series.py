"""Changing or cancelling one date of a repeating action item, or all later ones too."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime

from bot.errors import NothingChanged
from bot.framework.params import CLEARED
from bot.framework.series import Occurrence, PartReach, Reach
from bot.i18n import ShortDay, Text
from commands.action_items import domain, permissions
from commands.action_items.commands import CancelActionItem, EditActionItem
from commands.action_items.services import lifecycle
from commands.common.context import Context
from storage.action_items import action_items
from storage.action_items.tables import ActionItem, ActionItemStatus


def find_occurrence(ctx: Context, item: ActionItem) -> Occurrence | None:
    """Return the date of an open action item, if its series has a later one."""
    if item.ended_at is not None:
        return None
    group = ctx.group
    if item.series is None:
        has_later = bool(action_items.list_later_open_occurrences(ctx.tx, item))
    else:
        has_later = bool(
            domain.find_next_due_time(item.series, item.occurrence_at, ctx.now, group.timezone, group.holidays)
        )
    due_at = item.due_at or item.occurrence_at
    day = ShortDay(due_at, (item.due_day and item.due_timezone) or "") if due_at else None
    return Occurrence(day) if has_later else None


def list_edit_reach(ctx: Context, command: EditActionItem) -> Iterator[PartReach]:
    """Yield what an edit changes. Later dates copy their details from the newest action item."""
    item = command.action
    is_newest = item.series is not None
    if command.text and (command.text != item.text or item.series_text):
        yield Text("Text"), Reach.EITHER
    if command.who is not None:
        yield Text("Assignees"), Reach.EITHER
    if isinstance(command.due, datetime) or command.due is CLEARED:
        yield Text("Due date"), Reach.EITHER if command.due is CLEARED and is_newest else Reach.THIS_ONE
    elif command.due:
        yield Text("Repeats"), Reach.ALL_LATER
    if command.every:
        yield Text("Repeats"), Reach.ALL_LATER
    if any(value is not None for value in (command.each, command.workstream, command.poll, command.decision)):
        yield Text("Details"), Reach.ALL_LATER if is_newest else Reach.THIS_ONE


def edit_item(ctx: Context, command: EditActionItem) -> bool:
    """Edit as `lifecycle.edit_item` does. On request, later dates that are open already get the text and assignees.

    Raises:
        CommandError: The caller may not edit one of those either.
    """
    is_returned = lifecycle.edit_item(ctx, command)
    if command.series and (command.text or command.who is not None):
        for later in action_items.list_later_open_occurrences(ctx.tx, command.action):
            permissions.require_open_and_editable(ctx, later)
            with suppress(NothingChanged):
                lifecycle.edit_item(ctx, EditActionItem(action=later, text=command.text, who=command.who))
    return is_returned


def cancel_item(ctx: Context, command: CancelActionItem) -> None:
    """Cancel an action item. Its series ends with it, unless only this date is meant.

    Raises:
        CommandError: The caller may not cancel a later one that is open already.
    """
    item = command.action
    later_items = action_items.list_later_open_occurrences(ctx.tx, item) if command.series else []
    for later in later_items:
        permissions.require_can_cancel(ctx, later)
    for each in (item, *later_items):
        lifecycle.end_item(ctx, each, ActionItemStatus.CANCELLED, command.reason)
    if command.series is False:
        lifecycle.add_next_occurrence(ctx, item)
