"""Sets, sends, puts off and stops reminders."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.blocks import Block, Button, ButtonRow
from bot.dates.rrule import Freq
from bot.dates.timezones import get_timezone
from bot.errors import invalid_argument, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.error_replies import no_group_error
from bot.framework.events import MembersRemoved
from bot.framework.undo import make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import Code, Text
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.parse.schedule import read_schedule
from commands.reminders import views
from commands.reminders.commands import Add, Cancel, Done, List, Snooze, To
from commands.reminders.jobs import schedule_reminder
from commands.reminders.permissions import (
    can_edit,
    may_cancel,
    require_can_remind_group,
    require_reminder_quota,
)
from commands.reminders.rules import find_next_due_time
from storage import audit, reminders
from storage.account import change_notices, notifications
from storage.db.short_ids import next_number
from storage.groups import groups
from storage.reminders import Reminder
from storage.session import UnitOfWork

LONGEST = timedelta(days=366)
"""How long a reminder can be put off."""


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """Add a reminder."""
    for_group, old = command.to is To.GROUP, command.instead
    if ctx.group_or_none is None:
        first_group = None if for_group else next(_in_each_group(ctx), None)
        if first_group is None:
            raise no_group_error(ctx, "")
        ctx = first_group
    if for_group:
        require_can_remind_group(ctx)
    if old is not None:
        may_cancel(ctx, old)
    else:
        require_reminder_quota(ctx, for_group=for_group)

    zone = ctx.group.zone if for_group else ctx.locale.zone
    schedule = read_schedule(command.when, ctx.locale, zone, ctx.now)
    if for_group and schedule.rhythm is not None and schedule.rhythm.parts.freq is Freq.HOURLY:
        example = Code(Text("every day 9:00"))
        raise invalid_argument(
            "when", Text("A group is reminded once a day at most. Write {example}.", example=example)
        )

    values: dict[str, Any] = {
        "text": command.text,
        "for_group": for_group,
        "rhythm": schedule.rhythm.rule if schedule.rhythm else "",
        "typed": command.when if schedule.rhythm else "",
        "zone": zone,
        "anchor": schedule.due,
        "due_at": schedule.due,
    }
    if old is not None:
        require_change({name: getattr(old, name) for name in values}, values)
        reminder = old.sqlmodel_update(values)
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
    box = None if reminder.for_group else notifications.find_settings(ctx.tx, ctx.person.id or 0)
    is_unreachable = box is not None and (box.account is None or box.has_refused(ctx.now))
    return (views.UNREACHABLE,) if is_unreachable else ()


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """The date is picked from a calendar. When a reminder is edited, the form shows what it says now."""
    old: Reminder | None = known.get("instead")

    def filled(field: FormField) -> FormField:
        match field.name:
            case "text" if old is not None:
                return replace(field, value=field.value or old.text)
            case "when" if field.value:
                return field
            case "when" if old is not None and old.typed:
                return replace(field, value=old.typed)
            case "when" if old is not None and old.due_at is not None:
                local = old.due_at.astimezone(get_timezone(ctx.locale.zone))
                return replace(field, input=FieldType.DATE, value=f"{local:%Y-%m-%d %H:%M}", at=old.due_at)
            case "when":
                return replace(field, input=FieldType.DATE)
            case "to":
                return replace(field, required=True, value=To.GROUP if old and old.for_group else field.value)
            case _:
                return field

    can_reach_channel = ctx.tx.capabilities.get(ctx.account).has_channels or (
        ctx.group_or_none is not None and groups.list_channel_addresses(ctx.tx, ctx.group.id)
    )
    if not can_reach_channel:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "to"))
    if old is not None:
        form = replace(
            form, title=Text("Edit"), submit=Text("Save"), kept=(*form.kept, ("instead", old.short))
        )
    return form.map_fields(filled)


def list_reminders(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    shown: list[Reminder] = []
    changes: set[int] = set()
    contexts = _in_each_group(ctx) if ctx.group_or_none is None else (ctx,)
    for group_ctx in contexts:
        coming = reminders.coming(ctx.tx, group_ctx.group.id, group_ctx.membership.number, views.MOST + 1)
        changes |= {each.id for each in coming if can_edit(group_ctx, each)}
        shown += coming
    shown.sort(key=lambda each: each.due_at or ctx.now)
    return Reply(views.listed(shown[: views.MOST], changes, ctx.locale.zone, more=len(shown) > views.MOST))


def _in_each_group(ctx: CommandContext[UnitOfWork]) -> Iterator[CommandContext[UnitOfWork]]:
    for there in groups.contexts_of(ctx.tx, ctx.account, ctx.person.id):
        yield ctx.within(there)


def snooze(ctx: CommandContext[UnitOfWork], command: Snooze) -> Reply:
    """The reminder comes once more, at the chosen time. If it repeats, that is at the next time at the latest."""
    reminder, until = command.reminder, command.until
    if not ctx.now < until <= ctx.now + LONGEST:
        raise invalid_argument("until", Text("Choose a time within the next year."))
    until = min(until, find_next_due_time(reminder, ctx.now) or until)
    was_due = reminder.comes_at
    require_change(was_due, until)
    reminder.due_at, reminder.told_at = until, None
    schedule_reminder(ctx, reminder)
    blocks = views.render_next_time(reminder, ctx.locale.zone)
    # A reminder that has just fired has no earlier time to restore.
    if was_due and (undo := _undo(ctx, Snooze, reminder, was_due)):
        blocks += (ButtonRow(undo),)
    return Reply(blocks)


def _undo(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    reminder: Reminder,
    due: datetime | None,
    seq: int = 0,
) -> tuple[Button, ...]:
    """Return **Undo**, which restores `due`."""
    return make_undo_buttons(ctx, command, reminder=reminder.key, due=due, now=reminder.due_at, seq=seq)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: it comes as it was set. If that time has passed, it comes at once."""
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
    """One that repeats comes again."""
    reminder = command.reminder
    reminder.due_at = find_next_due_time(reminder, ctx.now) if reminder.due_at else None
    reminder.told_at = None
    schedule_reminder(ctx, reminder)
    return Reply(views.ended(reminder))


def cancel(ctx: CommandContext[UnitOfWork], command: Cancel) -> Reply:
    may_cancel(ctx, command.reminder)
    if ctx.is_undo and command.reminder.told_at is not None:
        raise undo_expired_error(Text("The reminder has come."))
    reminder, was_due = command.reminder, command.reminder.due_at
    seq = _cancel(ctx, reminder)
    if seq:
        recipients = notifications.list_person_ids(ctx.tx, reminder.group_id, [reminder.author])
        change_notices.add_change_notice(ctx, seq, reminder.text, recipients)
    undo = _undo(ctx, Cancel, reminder, was_due, seq)
    return Reply(render_ended(Text("Cancelled:"), Text("{text}", text=reminder.text), buttons=undo))


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    if not event.cancels:
        return
    for participant in event.participants:
        for reminder in reminders.for_group_by(ctx.tx, ctx.group.id, participant):
            _cancel(ctx, reminder)


def _cancel(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> int:
    """Cancel it, and return the number of its entry in the record, if it has one."""
    reminder.due_at = reminder.told_at = None
    schedule_reminder(ctx, reminder)
    return _record(ctx, "reminder.cancelled", reminder)


def _record(ctx: CommandContext[UnitOfWork], kind: str, reminder: Reminder) -> int:
    """What concerns the group is on its record; what somebody sets for themselves is theirs."""
    return audit.log_event(ctx, kind, reminder) if reminder.for_group else 0
