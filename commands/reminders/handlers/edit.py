"""Editing the text, the schedule and the audience of a reminder."""

from __future__ import annotations

from bot.blocks import Paragraph
from bot.dates.predicates import is_time_only
from bot.errors import FormRequired, invalid_argument_error, require_change
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from bot.parse.schedule import complete_reschedule_phrase, parse_schedule
from bot.parse.series import change_time_of_day, edit_series, make_series
from bot.parse.values import ArgumentConversionError
from commands.context import Context
from commands.reminders import recipients, rules, views
from commands.reminders.alerts import authorize_alert
from commands.reminders.commands import NEW_TIME_PARAM, EditReminder
from commands.reminders.forms import customize_edit_form, format_time_field
from commands.reminders.handlers.changes import save_change, spend_audience_quota, undo_reminder_change
from commands.reminders.permissions import (
    require_at_most_daily,
    require_can_change_audience,
    require_can_edit,
    require_reminder_quota,
)
from commands.reminders.recipients import render_delivery_notes
from storage.reminders import Reminder, ReminderSnapshot

router = CommandRouter()


@router.command(guards={"reminder": require_can_edit}, customize_form=customize_edit_form, undo=undo_reminder_change)
def edit_reminder(ctx: Context, command: EditReminder) -> Reply:
    """Change the given values of a reminder. The others stay, and so do a snooze and what was done in advance.

    Raises:
        CommandError: The caller lacks permission, the schedule is invalid, or the reminder would never be sent.
    """
    reminder = command.reminder
    if ctx.is_typed_command and command == EditReminder(reminder=reminder):
        raise FormRequired(EditReminder.path, {"reminder": ENTITY_KEY_PREFIX + reminder.key})
    if reminder.due_at is None:  # Restarting a reminder counts like adding one.
        require_reminder_quota(ctx)
    before = ReminderSnapshot.model_validate(reminder)
    edited = _make_edited_copy(ctx, command)
    authorize_alert(ctx, edited)
    after = ReminderSnapshot.model_validate(edited)
    require_change(before, after)
    is_readdressed = command.to is not None and not command.to.is_audience_of(reminder)
    if is_readdressed:
        require_can_change_audience(ctx, reminder)
    if is_readdressed or before.due_at is None or (edited.is_for_others and after.due_at != before.due_at):
        spend_audience_quota(ctx, edited)

    reminder.sqlmodel_update(dict(after))
    recipients.update_recipients(ctx, reminder)
    undo = save_change(ctx, EditReminder, reminder, before)
    confirmation = views.render_saved(reminder, ctx.locale.timezone, ctx.now, undo)
    if before.series is not None and after.series is None:
        confirmation = (Paragraph(Text("This reminder no longer repeats.")), *confirmation)
    return Reply((*confirmation, *render_delivery_notes(ctx, reminder)))


def _make_edited_copy(ctx: Context, command: EditReminder) -> Reminder:
    """Validate an edit by applying it to a copy that is never saved."""
    original = command.reminder
    edited = Reminder.model_validate(original)
    edited.text = command.text or original.text
    if command.to is not None:
        command.to.apply_to(edited)
    if command.when not in ("", format_time_field(ctx, original)):
        _apply_schedule(ctx, edited, command.when)
    elif command.every is not None and edited.series is None:
        edited.series = make_series(ctx, command.every, edited.timezone, field="every")

    if edited.series is not None:
        edited.series = edit_series(ctx, edited.series, command, edited.timezone)
        if not edited.is_personal:
            require_at_most_daily(edited.series)
        if (edited.series, edited.is_personal) != (original.series, original.is_personal):
            edited.due_at = rules.find_next_due_time(edited, ctx.group, ctx.now)
    elif command.edited_series_fields:
        example = Code(Text("every tuesday"))
        text = Text(
            "This reminder does not repeat. Change its date to a schedule first, such as {example}.", example=example
        )
        raise invalid_argument_error(command.edited_series_fields[0], text)
    if edited.due_at is None:
        raise invalid_argument_error("when", Text("This reminder would not be sent again. Enter a later date."))
    return edited


def _apply_schedule(ctx: Context, reminder: Reminder, text: str) -> None:
    """Apply a new time or recurrence. A time of day alone keeps the day, or the days of a series."""
    if reminder.series is None:
        reminder.timezone = ctx.group.timezone if reminder.is_for_group else ctx.locale.timezone
        try:
            text = complete_reschedule_phrase(ctx, NEW_TIME_PARAM, text, reminder)
        except ArgumentConversionError as error:
            raise invalid_argument_error("when", error.text, *error.suggestions) from error
    elif is_time_only(text):
        reminder.series = change_time_of_day(reminder.series, text, field="when")
        return
    schedule = parse_schedule(ctx, text, reminder.timezone, reminder.series)
    if schedule.series is None or reminder.series is None:
        reminder.due_at = schedule.due_at
        reminder.snoozed_until = None
        reminder.completed_until = None
    reminder.series = schedule.series
