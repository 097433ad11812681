"""What happens to digests when a group is created, or a time zone or holiday changes."""

from collections.abc import Iterator

from bot.dates.recurrence import find_first_occurrence
from bot.dates.series import Series
from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile
from bot.framework.events import GroupCreated, GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.member_events import PersonTimezoneChanged
from bot.framework.summaries import GroupSeries
from bot.i18n import Text
from commands.common.context import Context
from commands.digests import services
from commands.digests.commands import DEFAULT_RECURRENCE
from storage.digests import schedules, subscriptions
from storage.digests.schedules import ScheduleAudience
from storage.groups import groups
from storage.members import people
from storage.session import UnitOfWork


def schedule_default_digests(ctx: Context, event: GroupCreated) -> None:
    """Schedule both digests of a new group for Monday mornings."""
    for audience in (ScheduleAudience.WEEKLY, ScheduleAudience.COORDINATORS):
        schedule = schedules.add_schedule(ctx.tx, ctx.generate_key(), event.group_id, audience, ctx.now)
        schedule.series = Series(DEFAULT_RECURRENCE, to_local_date(ctx.now, event.timezone))
        services.set_due_time(ctx, schedule, find_first_occurrence(DEFAULT_RECURRENCE, event.timezone, ctx.now))


def reschedule_digests_for_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the next digests to their usual hour in the group's new time zone."""
    for schedule in schedules.list_schedules(ctx.tx, ctx.group.id):
        if schedule.series and schedule.due_at:
            due_at = schedule.series.move_occurrence(schedule.due_at, event.old_timezone, event.timezone, ctx.now)
            services.set_due_time(ctx, schedule, due_at)


def follow_person_timezone(ctx: Context, event: PersonTimezoneChanged) -> None:
    """Plan a reader's next digests on their new clock."""
    for schedule in subscriptions.list_schedules_in_other_timezones(ctx.tx, event.person_id):
        services.plan_local_digests(ctx, schedule, people.get_group(ctx.tx, schedule.group_id))
    if event.old_timezone:
        services.send_awaited_issues(ctx, event.person_id, event.old_timezone)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield a digest that somebody gets: the channel's, the weekly one, or else the coordinators'."""
    by_audience = {schedule.audience: schedule.series for schedule in schedules.list_schedules(tx, group.id)}
    has_list = any(channel.is_mailing_list for channel in groups.list_channel_addresses(tx, group.id))
    weekly = (
        by_audience[ScheduleAudience.WEEKLY] if has_list or subscriptions.has_weekly_readers(tx, group.id) else None
    )
    private = by_audience[ScheduleAudience.COORDINATORS] if subscriptions.list_subscriber_ids(tx, group.id) else None
    if series := by_audience.get(ScheduleAudience.CHANNEL) or weekly or private:
        yield GroupSeries(label=Text("Digest"), series=series, timezone=group.timezone)


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> None:
    """Move the next digests out of the group's holidays, or back. One that is due already is still sent."""
    for schedule in schedules.list_schedules(ctx.tx, ctx.group.id):
        if schedule.due_at is None or schedule.due_at > ctx.now:
            services.advance_schedule(ctx, schedule, ctx.group)
