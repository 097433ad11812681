"""Reactions to changes in the group: holidays, time zones and removed members."""

from __future__ import annotations

from collections.abc import Iterator

from bot.domain.members import GroupProfile, resolve_locale
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged, MembersRemoved
from bot.framework.member_events import PersonTimezoneChanged
from bot.framework.summaries import GroupSeries
from bot.i18n import Text
from commands.common.context import Context
from commands.reminders import domain, services
from storage import reminders
from storage.account import notifications
from storage.audit_kinds import ReminderAudit
from storage.members import people
from storage.reminders import Reminder
from storage.session import UnitOfWork


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> None:
    """Move the group's repeating reminders out of its holiday, or back once that is called off."""
    for reminder in reminders.list_series(ctx.tx, ctx.group.id):
        if reminder.is_personal:
            continue
        is_being_sent = reminder.due_at is not None and reminder.due_at <= ctx.now
        due_at = domain.find_next_due_time(reminder, ctx.group, ctx.now)
        if due_at != reminder.due_at and not is_being_sent:
            reminder.due_at = due_at
            services.schedule_reminder(ctx, reminder)


def follow_person_timezone(ctx: Context, event: PersonTimezoneChanged) -> None:
    """Move a person's own repeating reminders, in all their groups, to their new time zone."""
    for reminder in reminders.list_series_by_person(ctx.tx, event.person_id):
        if reminder.is_personal:
            _follow_timezone(ctx, reminder)


def follow_group_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the group's repeating reminders to its new time zone, and those of members without one of their own."""
    for reminder in reminders.list_series(ctx.tx, ctx.group.id):
        if not reminder.is_for_others:
            _follow_timezone(ctx, reminder)


def _follow_timezone(ctx: Context, reminder: Reminder) -> None:
    group = people.get_group(ctx.tx, reminder.group_id)
    timezone = group.timezone
    if reminder.is_personal:
        person_id = notifications.find_participant_person_id(ctx.tx, group.id, reminder.author_number)
        author = people.find_person(ctx.tx, person_id) if person_id else None
        timezone = resolve_locale(author, group).timezone if author else reminder.timezone
    if timezone != reminder.timezone:
        domain.move_to_timezone(reminder, timezone)
        services.schedule_reminder(ctx, reminder)


def cancel_removed_members_reminders(ctx: Context, event: MembersRemoved) -> None:
    """Cancel the group reminders of removed members, if the removal also cancels what they posted."""
    if not event.should_cancel_posts:
        return
    for participant in event.participant_numbers:
        for reminder in reminders.list_group_reminders(ctx.tx, ctx.group.id, participant):
            domain.mark_cancelled(reminder)
            services.schedule_reminder(ctx, reminder)
            services.log_group_reminder(ctx, ReminderAudit.CANCELLED, reminder)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the repeating reminders in the group's channels. Those between members are private."""
    for reminder in reminders.list_series(tx, group.id):
        if reminder.series and reminder.is_for_group:
            yield GroupSeries(
                label=Text("Reminder {id}", id=reminder.short_id),
                title=reminder.text,
                series=reminder.series,
                timezone=reminder.timezone,
                settled_until=reminder.completed_until,
            )
