"""Command handlers for adding, listing, snoozing, completing and cancelling reminders."""

from __future__ import annotations
from collections.abc import Iterator
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from datetime import timedelta
from typing import Any
from bot.blocks import Block
from bot.blocks import Button
from bot.blocks import ButtonRow
from bot.dates.rrule import Freq
from bot.dates.timezones import get_timezone
from bot.errors import invalid_argument
from bot.errors import require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.error_replies import no_group_error
from bot.framework.events import MembersRemoved
from bot.framework.undo import make_undo_buttons
from bot.framework.undo import render_ended
from bot.framework.undo import undo_conflict_error
from bot.i18n import Code
from bot.i18n import Text
from bot.models.interactions import FieldType
from bot.models.interactions import Form
from bot.models.interactions import FormField
from bot.models.interactions import Reply
from bot.parse.schedule import read_schedule
from commands.reminders import views
from commands.reminders.commands import Add
from commands.reminders.commands import Cancel
from commands.reminders.commands import Done
from commands.reminders.commands import List
from commands.reminders.commands import Snooze
from commands.reminders.commands import To
from commands.reminders.jobs import schedule_reminder
from commands.reminders.permissions import can_edit
from commands.reminders.permissions import may_cancel
from commands.reminders.permissions import require_can_remind_group
from commands.reminders.permissions import require_reminder_quota
from commands.reminders.rules import find_next_due_time
from storage import audit
from storage import reminders
from storage.account import change_notices
from storage.account import notifications
from storage.db.short_ids import next_number
from storage.groups import groups
from storage.reminders import Reminder
from storage.session import UnitOfWork

LONGEST = timedelta(days=366)
"""The longest time for which a reminder can be snoozed."""


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """Add a reminder, or edit the one that `command.instead` names.

    Every reminder belongs to a group. If a private message does not identify one, a personal reminder is
    stored in the caller's first group.

    Raises:
        CommandError: The caller lacks permission or quota, the schedule is invalid, or an edit changes nothing.
    """
    for_group, existing = command.to is To.GROUP, command.instead
    if ctx.group_or_none is None:
        first_group = None if for_group else next(_in_each_group(ctx), None)
        if first_group is None:
            raise no_group_error(ctx, "")
        ctx = first_group
    if for_group:
        require_can_remind_group(ctx)
    if existing is not None:
        may_cancel(ctx, existing)
    else:
        require_reminder_quota(ctx, for_group=for_group)

    timezone = ctx.group.zone if for_group else ctx.locale.zone
    schedule = read_schedule(command.when, ctx.locale, timezone, ctx.now)
    if for_group and schedule.rhythm is not None and schedule.rhythm.parts.freq is Freq.HOURLY:
        example = Code(Text("every day 9:00"))
        raise invalid_argument(
            "when", Text("A group is reminded once a day at most. Write {example}.", example=example)
        )

    values: dict[str, Any] = {
        "text": command.text,
        "for_group": for_group,
        "recurrence": schedule.rhythm.rule if schedule.rhythm else "",
        "recurrence_text": command.when if schedule.rhythm else "",
        "timezone": timezone,
        "anchor": schedule.due,
        "due_at": schedule.due,
    }
    if existing is not None:
        require_change({name: getattr(existing, name) for name in values}, values)
        reminder = existing.sqlmodel_update(values)
        reminder.told_at = None
    else:
        reminder = Reminder(
            key=ctx.generate_key(),
            group_id=ctx.group.id,
            number=next_number(ctx.tx, ctx.group.id, "reminder"),
            author=ctx.membership.number,
            **values,
        )
        ctx.tx.add(reminder)
    schedule_reminder(ctx, reminder)
    _record(ctx, "reminder.added", reminder)
    return Reply((*views.added(reminder, ctx.locale.zone), *_warn_if_unreachable(ctx, reminder)))


def _warn_if_unreachable(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> tuple[Block, ...]:
    """Return a warning if the reminder is personal and its author cannot receive private messages."""
    settings = None if reminder.for_group else notifications.find_settings(ctx.tx, ctx.person.id or 0)
    is_unreachable = settings is not None and (settings.account is None or settings.has_refused(ctx.now))
    return (views.UNREACHABLE,) if is_unreachable else ()


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Add a date picker to the reminder form, and fill in the current values when editing.

    The choice of audience is left out if there is no channel in which the group could be reminded.
    """
    existing: Reminder | None = known.get("instead")

    def customize_field(field: FormField) -> FormField:
        match field.name:
            case "text" if existing is not None:
                return replace(field, value=field.value or existing.text)
            case "when" if field.value:
                return field
            case "when" if existing is not None and existing.typed:
                return replace(field, value=existing.typed)
            case "when" if existing is not None and existing.due_at is not None:
                local = existing.due_at.astimezone(get_timezone(ctx.locale.zone))
                return replace(
                    field, input=FieldType.DATE, value=f"{local:%Y-%m-%d %H:%M}", at=existing.due_at
                )
            case "when":
                return replace(field, input=FieldType.DATE)
            case "to":
                return replace(
                    field, required=True, value=To.GROUP if existing and existing.for_group else field.value
                )
            case _:
                return field

    can_reach_channel = ctx.tx.capabilities.get(ctx.account).has_channels or (
        ctx.group_or_none is not None and groups.list_channel_addresses(ctx.tx, ctx.group.id)
    )
    if not can_reach_channel:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "to"))
    if existing is not None:
        form = replace(
            form, title=Text("Edit"), submit=Text("Save"), kept=(*form.kept, ("instead", existing.short))
        )
    return form.map_fields(customize_field)


def list_reminders(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List the upcoming reminders that the caller can see, earliest first.

    Outside a group, the list covers all of the caller's groups.
    """
    upcoming: list[Reminder] = []
    editable_ids: set[int] = set()
    contexts = _in_each_group(ctx) if ctx.group_or_none is None else (ctx,)
    for group_ctx in contexts:
        in_group = reminders.coming(ctx.tx, group_ctx.group.id, group_ctx.membership.number, views.MOST + 1)
        editable_ids |= {reminder.id for reminder in in_group if can_edit(group_ctx, reminder)}
        upcoming += in_group
    upcoming.sort(key=lambda reminder: reminder.due_at or ctx.now)
    shown = upcoming[: views.MOST]
    has_more = len(upcoming) > len(shown)
    return Reply(views.listed(shown, editable_ids, ctx.locale.zone, more=has_more))


def _in_each_group(ctx: CommandContext[UnitOfWork]) -> Iterator[CommandContext[UnitOfWork]]:
    """Yield a copy of the context for each group that the caller belongs to."""
    for caller in groups.contexts_of(ctx.tx, ctx.account, ctx.person.id):
        yield ctx.within(caller)


def snooze(ctx: CommandContext[UnitOfWork], command: Snooze) -> Reply:
    """Make a reminder fire at the chosen time.

    A recurring reminder cannot be snoozed beyond its next regular occurrence.
    """
    reminder, until = command.reminder, command.until
    if not ctx.now < until <= ctx.now + LONGEST:
        raise invalid_argument("until", Text("Choose a time within the next year."))
    until = min(until, find_next_due_time(reminder, ctx.now) or until)
    previous_due_at = reminder.comes_at
    require_change(previous_due_at, until)
    reminder.due_at, reminder.told_at = until, None
    schedule_reminder(ctx, reminder)
    blocks = views.render_next_time(reminder, ctx.locale.zone)
    # A reminder that has just fired has no earlier time to restore.
    if previous_due_at and (undo := _undo(ctx, Snooze, reminder, previous_due_at)):
        blocks += (ButtonRow(undo),)
    return Reply(blocks)


def _undo(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    reminder: Reminder,
    due: datetime | None,
    seq: int = 0,
) -> tuple[Button, ...]:
    """Build the Undo button, with the values that `restore_reminder` needs."""
    return make_undo_buttons(ctx, command, reminder=reminder.key, due=due, now=reminder.due_at, seq=seq)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo a snooze or a cancellation by restoring the previous due time.

    If that time has passed, the reminder fires at once.

    Raises:
        CommandError: The reminder has been rescheduled since.
    """
    reminder = reminders.find_anywhere(ctx.tx, before["reminder"])
    if reminder is None or (reminder.due_at and reminder.due_at.isoformat()) != before["now"]:
        raise undo_conflict_error()
    reminder.due_at = datetime.fromisoformat(before["due"]) if before["due"] else ctx.now
    schedule_reminder(ctx, reminder)
    if before["seq"]:
        _record(ctx, "reminder.added", reminder)
        change_notices.retract_change_notice(ctx.tx, reminder.group_id, before["seq"], ctx.now)
    return Reply(views.render_next_time(reminder, ctx.locale.zone))


def done(ctx: CommandContext[UnitOfWork], command: Done) -> Reply:
    """Mark a reminder as done. A recurring reminder continues with its next occurrence."""
    reminder = command.reminder
    reminder.due_at = find_next_due_time(reminder, ctx.now) if reminder.due_at else None
    reminder.told_at = None
    schedule_reminder(ctx, reminder)
    return Reply(views.ended(reminder))


def cancel(ctx: CommandContext[UnitOfWork], command: Cancel) -> Reply:
    """Cancel a reminder and all its future occurrences.

    If a coordinator cancels another member's group reminder, its author is notified.
    """
    may_cancel(ctx, command.reminder)
    if ctx.is_undo and command.reminder.told_at is not None:
        raise undo_expired_error(Text("The reminder has come."))
    reminder, previous_due_at = command.reminder, command.reminder.due_at
    audit_seq = _cancel(ctx, reminder)
    if audit_seq:
        recipients = notifications.list_person_ids(ctx.tx, reminder.group_id, [reminder.author])
        change_notices.add_change_notice(ctx, audit_seq, reminder.text, recipients)
    undo = _undo(ctx, Cancel, reminder, previous_due_at, audit_seq)
    return Reply(render_ended(Text("Cancelled:"), Text("{text}", text=reminder.text), buttons=undo))


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    """Cancel the group reminders of removed members, if the removal also cancels what they posted."""
    if not event.cancels:
        return
    for participant in event.participants:
        for reminder in reminders.for_group_by(ctx.tx, ctx.group.id, participant):
            _cancel(ctx, reminder)


def _cancel(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> int:
    """Cancel a reminder and return the sequence number of its audit entry, or 0 if it has none."""
    reminder.due_at = reminder.told_at = None
    schedule_reminder(ctx, reminder)
    return _record(ctx, "reminder.cancelled", reminder)


def _record(ctx: CommandContext[UnitOfWork], kind: str, reminder: Reminder) -> int:
    """Write an audit entry and return its sequence number. Personal reminders are private, and return 0."""
    return audit.log_event(ctx, kind, reminder) if reminder.for_group else 0
