"""What happens to digests when a group is created or changes its time zone."""

from __future__ import annotations

from bot.dates.recurrence import find_first_occurrence
from bot.framework.events import GroupCreated, GroupTimezoneChanged
from commands.context import Context
from commands.digests import services
from commands.digests.rules import DEFAULT_RECURRENCE
from storage.digests import schedules
from storage.digests.schedules import ScheduleAudience


def schedule_default_digests(ctx: Context, event: GroupCreated) -> None:
    """Schedule both digests of a new group for Monday mornings."""
    for audience in (ScheduleAudience.WEEKLY, ScheduleAudience.COORDINATORS):
        schedule = schedules.add_schedule(ctx.tx, ctx.generate_key(), event.group_id, audience, ctx.now)
        schedule.recurrence = DEFAULT_RECURRENCE
        services.set_due_time(ctx.tx, schedule, find_first_occurrence(DEFAULT_RECURRENCE, event.timezone, ctx.now))


def reschedule_digests_for_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the next digests to their usual hour in the group's new time zone."""
    for schedule in schedules.list_schedules(ctx.tx, ctx.group.id):
        if schedule.due_at is not None:
            services.advance_schedule(ctx, schedule, event.timezone)
