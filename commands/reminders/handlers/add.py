"""Adding a reminder."""

from __future__ import annotations

from bot.blocks import ListItem
from bot.framework.error_replies import no_group_error
from bot.framework.router import CommandRouter
from bot.i18n import Text, verbatim_text
from bot.models.interactions import Reply
from bot.parse.schedule import parse_schedule
from bot.parse.series import get_next_occurrence
from commands.context import Context
from commands.reminders import recipients, views
from commands.reminders.alerts import authorize_alert
from commands.reminders.commands import AddReminder
from commands.reminders.forms import customize_add_form
from commands.reminders.handlers.changes import log_group_reminder
from commands.reminders.jobs import schedule_reminder
from commands.reminders.lookup import iter_group_contexts
from commands.reminders.models import AUTHOR
from commands.reminders.permissions import require_at_most_daily, require_can_remind_audience, require_reminder_quota
from commands.reminders.recipients import render_delivery_notes
from storage import audit
from storage.db.short_ids import allocate_number
from storage.reminders import Reminder

router = CommandRouter()


@router.command(customize_form=customize_add_form)
def add_reminder(ctx: Context, command: AddReminder) -> Reply:
    """Add a reminder.

    Raises:
        CommandError: The caller lacks permission or quota, or the schedule is invalid.
    """
    ctx = _choose_group(ctx, command)
    timezone = ctx.group.timezone if command.to.is_group else ctx.locale.timezone
    schedule = parse_schedule(ctx, command.when, timezone)
    reminder = Reminder(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=allocate_number(ctx.tx, ctx.group.id, "reminder"),
        author_number=ctx.membership.participant_number,
        text=command.text,
        series=schedule.series,
        timezone=timezone,
        due_at=schedule.due_at,
    )
    command.to.apply_to(reminder)
    authorize_alert(ctx, reminder)
    require_reminder_quota(ctx)
    require_can_remind_audience(ctx, reminder)
    if not reminder.is_personal and schedule.series is not None:
        require_at_most_daily(schedule.series)
        reminder.due_at = get_next_occurrence(schedule.series, ctx.now, timezone, ctx.group.holiday, field="when")

    ctx.tx.add(reminder)
    schedule_reminder(ctx, reminder)
    if reminder.is_for_others:
        recipients.update_recipients(ctx, reminder)
        audit.log_event(ctx, "reminder.addressed", reminder)
    elif reminder.is_for_group:
        log_group_reminder(ctx, "reminder.added", reminder)
    return Reply(
        (*views.render_added(reminder, ctx.locale.timezone, ctx.now), *render_delivery_notes(ctx, reminder)),
        list_item=ListItem(reminder.short_id, verbatim_text(reminder.text), Text("Reminder"), ctx.now),
    )


def _choose_group(ctx: Context, command: AddReminder) -> Context:
    """Return a context with a group. A personal reminder from a private message goes to the caller's first."""
    if ctx.group_or_none is not None:
        return ctx
    if command.to == AUTHOR and (first := next(iter_group_contexts(ctx), None)):
        return first
    raise no_group_error(ctx, "")
