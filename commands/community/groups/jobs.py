"""The job that reminds a group of a holiday."""

from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile, GroupStatus
from commands.common.context import Context
from commands.community.groups import notifications
from commands.community.groups.services import holidays
from storage.groups import groups


def send_holiday_reminder(ctx: Context, group: GroupProfile) -> None:
    """Remind the channels of the holidays that are about to begin."""
    if group.status is GroupStatus.CLOSED:
        return
    for days in group.holidays:
        if (
            holidays.get_holiday_reminder_time(group, days) <= ctx.now
            and to_local_date(ctx.now, group.timezone) < days.first
        ):
            subject = f"{group.id}/{days.serialize()}"
            groups.broadcast_message(ctx.tx, group.id, notifications.HOLIDAY_REMINDER_MESSAGE, subject, ctx.now)
    holidays.schedule_reminder(ctx, group)
