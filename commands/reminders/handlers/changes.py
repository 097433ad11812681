"""What every change to a reminder involves: its quota, its job, its audit entry and Undo."""

from __future__ import annotations

from bot.blocks import Button
from bot.errors import CommandError
from bot.framework.commands import Command
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.interactions import Reply
from commands import moderation
from commands.context import Context
from commands.reminders import recipients, rules, views
from commands.reminders.commands import CancelReminder
from commands.reminders.jobs import schedule_reminder
from commands.reminders.permissions import can_cancel, require_can_edit, require_can_remind_audience
from commands.reminders.recipients import render_delivery_notes
from storage import audit, reminders
from storage.account import change_notices, notifications
from storage.reminders import Reminder, ReminderSnapshot


@frozen
class ReminderChange:
    """What Undo needs to reverse a change to a reminder."""

    reminder_key: str
    before: ReminderSnapshot
    after: ReminderSnapshot
    notice_seq: int | None
    """The audit entry of the change, or None if the change was private."""


def spend_audience_quota(ctx: Context, reminder: Reminder) -> None:
    """Treat a change that can cause a further message like a new reminder."""
    require_can_remind_audience(ctx, reminder)
    if reminder.is_for_others:
        audit.log_event(ctx, "reminder.addressed", reminder)


def save_change(
    ctx: Context, command: type[Command], reminder: Reminder, before: ReminderSnapshot
) -> tuple[Button, ...]:
    """Reschedule a changed reminder, log the change, and tell its author if somebody else made it.

    Returns:
        The Undo button, or nothing if the reminder had no due time to restore.
    """
    schedule_reminder(ctx, reminder)
    after = ReminderSnapshot.model_validate(reminder)
    seq = _log_change(ctx, reminder, before)
    if seq is not None:
        authors = notifications.list_person_ids_for_participants(ctx.tx, reminder.group_id, [reminder.author_number])
        change_notices.add_change_notice(ctx, seq, reminder.text, authors)
    if before.due_at is None:
        return ()
    return make_undo_buttons(ctx, command, ReminderChange(reminder.key, before, after, seq))


def cancel_as_facilitator(ctx: Context, reminder: Reminder, reason: str) -> tuple[Button, ...]:
    """Cancel somebody else's reminder on the record, and return any Undo button. It also leaves all inboxes."""
    if reminder.due_at is None and reminder.fired_at is None:
        raise CommandError(Text("This reminder has already ended."))
    before = ReminderSnapshot.model_validate(reminder)
    rules.mark_cancelled(reminder)
    schedule_reminder(ctx, reminder)
    facts = audit.make_affected_facts(ctx, [reminder.author_number])
    seq = moderation.record_hiding(
        ctx,
        "reminder.cancelled",
        reminder,
        facts,
        author_number=reminder.author_number,
        title=reminder.text,
        reason=reason,
    )
    if before.due_at is None:
        return ()
    after = ReminderSnapshot.model_validate(reminder)
    return make_undo_buttons(ctx, CancelReminder, ReminderChange(reminder.key, before, after, seq))


def undo_reminder_change(ctx: Context, saved: ReminderChange) -> Reply:
    """Undo an edit, a snooze, a completion or a cancellation. If the restored time has passed, it fires at once.

    Raises:
        CommandError: The reminder has changed again, a holiday now covers its time, or the caller lacks permission.
    """
    reminder = reminders.find_by_key(ctx.tx, saved.reminder_key)
    if reminder is None or ReminderSnapshot.model_validate(reminder) != saved.after:
        raise undo_conflict_error()
    if saved.after.due_at is not None or not can_cancel(ctx, reminder):
        require_can_edit(ctx, reminder)
    if _is_in_holiday(ctx, Reminder.model_validate(reminder, update=dict(saved.before))):
        raise undo_conflict_error()
    reminder.sqlmodel_update(dict(saved.before))
    recipients.update_recipients(ctx, reminder)
    schedule_reminder(ctx, reminder)
    _log_change(ctx, reminder, saved.after)
    if saved.notice_seq is not None:
        if saved.after.due_at is None and reminder.is_for_others:  # The log has a facilitator's cancellation.
            audit.log_event(ctx, "reminder.addressed", reminder)
        change_notices.retract_change_notice(ctx.tx, reminder.group_id, saved.notice_seq, ctx.now)
    confirmation = views.render_next_due_time(reminder, ctx.locale.timezone, ctx.now)
    return Reply((*confirmation, *render_delivery_notes(ctx, reminder)))


def _is_in_holiday(ctx: Context, reminder: Reminder) -> bool:
    holiday = rules.find_holiday(reminder, ctx.group)
    if holiday is None or reminder.series is None or reminder.due_at is None:
        return False
    return reminder.series.get_day(reminder.due_at, reminder.timezone) in holiday


def log_group_reminder(ctx: Context, kind: str, reminder: Reminder) -> int:
    """Write an audit entry about a group reminder, and return its sequence number."""
    return audit.log_event(ctx, kind, reminder, audit.make_affected_facts(ctx, [reminder.author_number]))


def _log_change(ctx: Context, reminder: Reminder, before: ReminderSnapshot) -> int | None:
    """Log what a change means for the whole group. Other reminders are private, and return None."""
    was_upcoming = before.is_for_group and before.due_at is not None
    if reminder.is_for_group and reminder.due_at is not None:
        return log_group_reminder(ctx, "reminder.edited" if was_upcoming else "reminder.added", reminder)
    return log_group_reminder(ctx, "reminder.cancelled", reminder) if was_upcoming else None
