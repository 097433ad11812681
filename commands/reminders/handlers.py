"""Sets, sends, puts off and stops reminders."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.blocks import Block, Button, ButtonRow
from bot.dates.recurrence import Recurrence, find_next_occurrence
from bot.dates.rrule import Freq
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, invalid_argument, permission_denied, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext, MessageContext
from bot.framework.error_replies import no_group_error
from bot.framework.events import MembersRemoved
from bot.framework.inbox import InboxItem
from bot.framework.quotas import DailyQuota, require_quota
from bot.framework.undo import make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import Code, Plural, Text
from bot.models.delivery_log import NotificationKind, Reason
from bot.models.interactions import FieldType, Form, FormField, MessageContent, Reply
from bot.models.members import NEW_MEMBER_PERIOD, GroupStatus, Role
from bot.models.notifications import DAY
from bot.parse.schedule import Schedule, read_schedule
from commands.reminders import views
from commands.reminders.commands import FIRE_JOB, Add, Cancel, Done, List, Snooze, To
from storage import audit, reminders
from storage.account import change_notices, delivery_log, notifications
from storage.account.delivery_log import Notification
from storage.db.short_ids import next_number
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.reminders import Reminder
from storage.session import UnitOfWork

MOST = 50
"""Reminders that somebody may have set in one group."""
REMINDERS = DailyQuota(
    member=MOST,
    new=10,
    facilitator=MOST,
    text=lambda n: Plural(
        "You have {n} reminder. Stop one first: {list}",
        "You have {n} reminders. Stop one first: {list}",
        n=n,
        list=Code("/reminder list"),
    ),
)
FOR_GROUP = DailyQuota(
    member=1,
    new=0,
    facilitator=MOST,
    kinds=("reminder.added",),
    text=lambda n: (
        Plural(
            "You set {n} reminder for the group today. You can set more tomorrow.",
            "You set {n} reminders for the group today. You can set more tomorrow.",
            n=n,
        )
        if n
        else Text(
            "You joined less than {days} days ago. A facilitator can remind the group.",
            days=NEW_MEMBER_PERIOD.days,
        )
    ),
)
LONGEST = timedelta(days=366)
"""How long a reminder can be put off."""
UNDELIVERED_SHOWN = timedelta(days=8)
REJOIN_PERIOD = timedelta(days=30)
"""A repeating reminder resumes if its author rejoins the group within this time."""
MESSAGE = "reminder told"


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """In a private message, one's own reminder belongs to the first of one's groups."""
    if ctx.group_or_none is None:
        there = None if command.to is To.GROUP else next(_in_each_group(ctx), None)
        if there is None:
            raise no_group_error(ctx, "")
        ctx = there
    tx, group, by, old = ctx.tx, ctx.group, ctx.membership.number, command.instead
    for_group = command.to is To.GROUP
    if for_group and ctx.membership.acts_as.rank < Role.MEMBER.rank:
        raise permission_denied(Text("Observers can only remind themselves."))
    if for_group and not groups.list_channel_addresses(tx, group.id):
        raise CommandError(Text("This group has no channel. I can remind only you."))
    if old is not None:
        may_cancel(ctx, old)
    elif reminders.count(tx, group.id, by) >= MOST:
        raise CommandError(
            Text("You have {n} reminders. Stop one first: {list}", n=MOST, list=Code("/reminder list"))
        )
    else:
        require_quota(ctx, REMINDERS, spent=reminders.count(tx, group.id, by))
        if for_group:
            require_quota(ctx, FOR_GROUP)
    zone = group.zone if for_group else ctx.locale.zone
    schedule = read_schedule(command.when, ctx.locale, zone, ctx.now)
    if for_group:
        _not_hourly(schedule)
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
        reminder = old.sqlmodel_update(values, update={"told_at": None})
    else:
        number = next_number(tx, group.id, "reminder")
        reminder = Reminder(key=ctx.generate_key(), group_id=group.id, number=number, author=by, **values)
        tx.add(reminder)
    schedule_reminder(ctx, reminder)
    _record(ctx, "reminder.added", reminder)
    return Reply((*views.added(reminder, ctx.locale.zone), *_warn_if_unreachable(ctx, reminder)))


def _warn_if_unreachable(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> tuple[Block, ...]:
    box = None if reminder.for_group else notifications.find_settings(ctx.tx, ctx.person.id or 0)
    is_unreachable = box is not None and (box.account is None or box.has_refused(ctx.now))
    return (views.UNREACHABLE,) if is_unreachable else ()


def _not_hourly(schedule: Schedule) -> None:
    if schedule.rhythm is not None and schedule.rhythm.parts.freq is Freq.HOURLY:
        example = Code(Text("every day 9:00"))
        raise invalid_argument(
            "when", Text("A group is reminded once a day at most. Write {example}.", example=example)
        )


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

    if not ctx.tx.capabilities.get(ctx.account).has_channels and not (
        ctx.group_or_none and groups.list_channel_addresses(ctx.tx, ctx.group.id)
    ):
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "to"))
    if old is not None:
        form = replace(
            form, title=Text("Edit"), submit=Text("Save"), kept=(*form.kept, ("instead", old.short))
        )
    return form.map_fields(filled)


def list_reminders(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    shown: list[Reminder] = []
    changes: set[int] = set()
    for there in _in_each_group(ctx) if ctx.group_or_none is None else (ctx,):
        by, coordinates = there.membership.number, there.membership.acts_as is Role.COORDINATOR
        coming = reminders.coming(there.tx, there.group.id, by, views.MOST + 1)
        changes |= {each.id for each in coming if coordinates or each.author == by}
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
    undo = _undo(ctx, Snooze, reminder, was_due) if was_due else ()  # Else it has just come.
    return Reply((*views.render_next_time(reminder, ctx.locale.zone), *([ButtonRow(undo)] if undo else [])))


def find_next_due_time(reminder: Reminder, after: datetime) -> datetime | None:
    """Return the next regular time of a repeating reminder, whether or not it is snoozed."""
    if not reminder.rhythm:
        return None
    return find_next_occurrence(Recurrence(reminder.rhythm), reminder.zone, after, reminder.anchor)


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
    return Reply(views.ended(Text("Done:"), reminder))


def may_cancel(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> None:
    """Raises CommandError for everybody but the person who set it, and coordinators."""
    if ctx.membership.number != reminder.author and ctx.membership.acts_as is not Role.COORDINATOR:
        raise permission_denied(Text("Only who set this reminder or a coordinator can change it."))


def cancel(ctx: CommandContext[UnitOfWork], command: Cancel) -> Reply:
    may_cancel(ctx, command.reminder)
    if ctx.is_undo and command.reminder.told_at is not None:
        raise undo_expired_error(Text("The reminder has come."))
    reminder, was_due = command.reminder, command.reminder.due_at
    seq = _cancel(ctx, reminder)
    if seq:
        change_notices.add_change_notice(
            ctx,
            seq,
            reminder.text,
            notifications.list_person_ids(ctx.tx, reminder.group_id, [reminder.author]),
        )
    undo = _undo(ctx, Cancel, reminder, was_due, seq)
    return Reply(render_ended(Text("Cancelled:"), Text("{text}", text=reminder.text), buttons=undo))


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    for participant in event.participants if event.cancels else ():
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


def schedule_reminder(ctx: CommandContext[UnitOfWork], reminder: Reminder) -> None:
    """Set the timer and the delivery log entry for the next occurrence, in place of earlier ones."""
    tx = ctx.tx
    outbox.cancel_jobs(tx, FIRE_JOB, reminder.key)
    held = delivery_log.find_held(tx, reminder.key)
    if reminder.due_at is not None:
        outbox.schedule_job(tx, FIRE_JOB, reminder.key, reminder.due_at)
        entry = make_log_entry(tx, reminder, reminder.due_at)
        delivery_log.save(tx, replace(entry, id=held.id if held else None), ctx.now)
    elif held is not None:
        delivery_log.save(tx, held.as_dropped(Reason.NOT_NEEDED), ctx.now)


def make_log_entry(tx: UnitOfWork, reminder: Reminder, due_at: datetime) -> Notification:
    return Notification(
        person_id=notifications.person_of(tx, reminder.group_id, reminder.author),
        group_id=reminder.group_id,
        kind=NotificationKind.REQUESTED,
        thing=reminder.key,
        short_id=reminder.short,
        send_at=due_at,
        reason=Reason.SCHEDULED,
    )


# Sending


def render_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the reminders of a message that have not been marked as done in the meantime."""
    due = reminders.told_in(context.tx, context.subject)
    if not due:
        return None
    group = people.get_group(context.tx, due[0].group_id)
    reader = people.reader_at(context.tx, context.address, group)
    if group.stage is GroupStatus.CLOSED or reader is None:
        return None
    return MessageContent(
        views.due_now(due, context.now),
        reader,
        deleted_after=DAY if due[0].for_group else None,
        mentioned=frozenset(reminder.key for reminder in due),
    )


def list_needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield the caller's recent reminders that no message could deliver. Only the inbox shows them."""
    if ctx.person.id is not None and not ctx.is_planning:
        yield from map(
            views.need, reminders.list_undelivered(ctx.tx, ctx.person.id, ctx.now - UNDELIVERED_SHOWN)
        )
