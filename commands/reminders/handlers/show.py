"""Listing upcoming reminders."""

from __future__ import annotations

from collections.abc import Iterator

from bot.framework.router import CommandRouter
from bot.models.interactions import Reply
from commands.context import Context
from commands.reminders import recipients, views
from commands.reminders.commands import ListReminders
from commands.reminders.lookup import iter_group_contexts
from commands.reminders.permissions import can_cancel, can_edit
from storage import reminders

router = CommandRouter()


@router.command()
def show_reminder_list(ctx: Context, command: ListReminders) -> Reply:
    """List the upcoming reminders that the caller can see, earliest first.

    Outside a group, the list covers all of the caller's groups.
    """
    contexts = iter_group_contexts(ctx) if ctx.group_or_none is None else (ctx,)
    entries = [entry for group_ctx in contexts for entry in _iter_entries(group_ctx)]
    entries.sort(key=lambda entry: entry.reminder.due_at or ctx.now)
    return Reply(views.render_reminder_list(entries, ctx.locale.timezone, ctx.now))


def _iter_entries(ctx: Context) -> Iterator[views.ListEntry]:
    limit = views.MAX_REMINDERS_PER_MESSAGE + 1  # The extra one shows that the list is incomplete.
    for reminder in reminders.list_upcoming(ctx.tx, ctx.group.id, ctx.membership.participant_number, limit):
        parties = recipients.describe_parties(ctx, reminder) if reminder.is_for_others else None
        yield views.ListEntry(
            reminder, is_editable=can_edit(ctx, reminder), is_cancellable=can_cancel(ctx, reminder), parties=parties
        )
