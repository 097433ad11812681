"""Snoozing, completing and stopping a reminder, for everybody or for one recipient."""

from __future__ import annotations

from datetime import timedelta

from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text, verbatim_text
from bot.models.interactions import Reply
from commands.context import Context
from commands.reminders import rules, views
from commands.reminders.alerts import authorize_alert
from commands.reminders.commands import CancelReminder, CompleteReminder, DismissReminder, MuteReminder, SnoozeReminder
from commands.reminders.handlers.changes import (
    cancel_as_facilitator,
    save_change,
    spend_audience_quota,
    undo_reminder_change,
)
from commands.reminders.permissions import (
    can_cancel,
    can_edit,
    require_can_cancel_or_receive,
    require_can_edit,
    require_can_edit_or_receive,
    require_recipient,
)
from commands.reminders.recipients import render_delivery_notes
from storage import reminders
from storage.reminders import ReminderSnapshot

router = CommandRouter()

MAX_SNOOZE_DURATION = timedelta(days=366)
"""The longest time for which a reminder can be snoozed."""


@router.command(guards={"reminder": require_can_edit}, undo=undo_reminder_change)
def snooze_reminder(ctx: Context, command: SnoozeReminder) -> Reply:
    """Silence a reminder until the chosen time, and send it then. A series continues afterwards.

    Raises:
        CommandError: The caller lacks permission, or the time is not within the next year.
    """
    reminder = command.reminder
    if not ctx.now < command.until <= ctx.now + MAX_SNOOZE_DURATION:
        raise invalid_argument_error("until", Text("Choose a time within the next year."))
    require_change(reminder.snooze_from, command.until)
    if reminder.is_for_others:
        spend_audience_quota(ctx, reminder)
    before = ReminderSnapshot.model_validate(reminder)
    rules.mark_snoozed(reminder, command.until)
    authorize_alert(ctx, reminder)
    undo = save_change(ctx, SnoozeReminder, reminder, before)
    confirmation = views.render_next_due_time(reminder, ctx.locale.timezone, ctx.now, undo)
    return Reply((*confirmation, *render_delivery_notes(ctx, reminder)))


@router.command(guards={"reminder": require_can_edit_or_receive}, undo=undo_reminder_change)
def complete_reminder(ctx: Context, command: CompleteReminder) -> Reply:
    """Mark one occurrence as done, so that it is not sent if it is still to come. A series continues.

    Raises:
        CommandError: The caller can neither edit nor receive it.
    """
    reminder = command.reminder
    if not can_edit(ctx, reminder):  # A recipient acts only for themselves.
        return dismiss_reminder(ctx, DismissReminder(reminder=reminder))
    before = ReminderSnapshot.model_validate(reminder)
    was_sent = command.sent or rules.was_sent_recently(reminder, ctx.now)
    rules.mark_completed(reminder, ctx.group, ctx.now, was_sent=was_sent)
    if reminder.due_at == before.due_at:  # It was sent already, so there is nothing to undo.
        return Reply(views.render_completed(reminder))
    undo = save_change(ctx, CompleteReminder, reminder, before)
    return Reply(views.render_completed(reminder, undo))


@router.command(guards={"reminder": require_can_cancel_or_receive}, undo=undo_reminder_change)
def cancel_reminder(ctx: Context, command: CancelReminder) -> Reply:
    """Cancel a reminder and all its future occurrences.

    Raises:
        CommandError: The caller can neither cancel nor receive it, or the reminder fired before an Undo.
    """
    reminder = command.reminder
    if not can_cancel(ctx, reminder):  # A recipient acts only for themselves.
        return mute_reminder(ctx, MuteReminder(reminder=reminder))
    if ctx.is_undo and reminder.fired_at is not None:
        raise undo_expired_error(Text("This cannot be undone, because the reminder has already been sent."))
    if reminder.author_number == ctx.membership.participant_number:
        before = ReminderSnapshot.model_validate(reminder)
        rules.mark_cancelled(reminder)
        undo = save_change(ctx, CancelReminder, reminder, before)
    else:
        undo = cancel_as_facilitator(ctx, reminder, command.reason)
    return Reply(render_undoable_change(Text("Cancelled:"), verbatim_text(reminder.text), command.reason, undo))


@router.command(guards={"reminder": require_recipient})
def dismiss_reminder(ctx: Context, command: DismissReminder) -> Reply:
    """Mark the last occurrence of somebody's reminder as done for the caller alone."""
    recipient = require_recipient(ctx, command.reminder)
    if not recipient.is_pending:
        raise CommandError(
            Text("This reminder is not in your inbox."), buttons=(views.make_mute_button(command.reminder),)
        )
    recipient.is_pending = False
    return Reply(views.render_completed(command.reminder))


@frozen
class MutedReminder:
    """What Undo needs to let a recipient get a reminder again."""

    reminder_key: str


def undo_mute(ctx: Context, saved: MutedReminder) -> Reply:
    """Let the caller get the further occurrences of a reminder again."""
    reminder = reminders.find_by_key(ctx.tx, saved.reminder_key)
    if reminder is None:
        raise undo_conflict_error()
    require_recipient(ctx, reminder).is_muted = False
    return Reply.from_text(Text("This reminder is no longer stopped for you."))


@router.command(guards={"reminder": require_recipient}, undo=undo_mute)
def mute_reminder(ctx: Context, command: MuteReminder) -> Reply:
    """Stop somebody's reminder for the caller alone. Its author cannot restart it for them."""
    recipient = require_recipient(ctx, command.reminder)
    recipient.is_muted = True
    recipient.is_pending = False
    undo = make_undo_buttons(ctx, MuteReminder, MutedReminder(command.reminder.key))
    return Reply(render_undoable_change(Text("Stopped for you:"), verbatim_text(command.reminder.text), buttons=undo))
