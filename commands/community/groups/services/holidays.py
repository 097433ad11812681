"""Setting and announcing the holidays, during which all of a group's series are paused."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime
from typing import Final

from bot.blocks import Block
from bot.dates.series import Breaks, DayRange, find_break, list_remaining_breaks, subtract_days
from bot.dates.timezones import to_local_date
from bot.dates.units import DAY
from bot.domain.audit_chain import AuditValue
from bot.domain.members import GroupProfile
from bot.domain.notifications import MAX_HOLIDAY, make_default_schedule
from bot.errors import require_change
from bot.framework.events import GroupHolidayChanged
from bot.rendering.reply_json import serialize_text
from commands.common.audit_log import log_group_event
from commands.common.context import Context
from commands.common.delivery import estimates, policies
from commands.common.undoing import Restoration
from commands.community.groups import notifications, selectors
from commands.community.groups.domain import HolidayUpdate
from commands.community.groups.views import configuration
from storage.account import change_notices
from storage.audit_kinds import GroupAudit
from storage.engine import outbox
from storage.engine.scheduled_jobs import JobType, format_id_subject
from storage.groups import groups
from storage.groups.tables import Group
from storage.members import reachability

HOLIDAY_REMINDER_JOB: Final = JobType[GroupProfile](
    "holiday reminder", "channels", format_subject=format_id_subject, subject_table="group"
)

SHORT_NOTICE_DAYS = 7
"""A change this close is sent at once, or a weekly reader would hear of it after the holiday."""


def set_holidays(ctx: Context, holidays: Breaks) -> HolidayUpdate:
    """Replace the group's holidays, reschedule its series and tell its members."""
    before = ctx.group.holidays
    require_change(before, holidays, configuration.format_holidays(selectors.list_holidays(ctx)))
    added = subtract_days(holidays, *before)
    days = added or subtract_days(before, *holidays)
    today = to_local_date(ctx.now, ctx.group.timezone)
    # Old holidays are forgotten. A recent one still counts towards the time for which notifications may wait.
    horizon = today - 2 * MAX_HOLIDAY
    holidays = list_remaining_breaks(holidays, horizon)
    groups.get_group_row(ctx.tx, ctx.group.id).holidays = holidays
    facts: dict[str, AuditValue] = {
        "setting": "holiday",
        "value": "added" if added else "removed",
        "days": [period.serialize() for period in days],
    }
    seq = log_group_event(ctx, GroupAudit.SETTING_CHANGED, facts)
    ctx = replace(ctx, group_or_none=replace(ctx.group, holidays=holidays))
    has_ended_early = not added and find_break(days, today) is not None
    reports = ctx.emit_event(GroupHolidayChanged(added_days=added, has_ended_early=has_ended_early))
    schedule_reminder(ctx, ctx.group)

    return HolidayUpdate(
        remaining=selectors.list_holidays(ctx),
        effects=(
            configuration.format_holiday_change(days, is_added=bool(added)),
            *configuration.format_affected_dates(selectors.describe_affected_dates(ctx, days), is_added=bool(added)),
            *reports,
        ),
        delivery=_announce_holiday(ctx, seq, days, is_added=bool(added)),
    )


def _announce_holiday(ctx: Context, seq: int, days: Breaks, *, is_added: bool) -> tuple[Block, ...]:
    """Tell the channels and the members without a chat, and warn of those who will not hear of it."""
    group = ctx.group
    groups.broadcast_message(ctx.tx, group.id, notifications.HOLIDAYS_CHANGED_MESSAGE, f"{group.id}/{seq}", ctx.now)
    today = to_local_date(ctx.now, group.timezone)
    is_soon = any((period.first - today).days <= SHORT_NOTICE_DAYS for period in days + selectors.list_holidays(ctx))
    policy = policies.URGENT_CHANGE if is_soon else policies.NOTICE
    person_ids = reachability.list_email_only_person_ids(ctx.tx, group.id)
    headline = configuration.format_holiday_change(days, is_added=is_added)
    change_notices.add_change_notice(
        ctx, seq, group.name, person_ids, headline=serialize_text(headline), speed=policy.speed
    )
    return estimates.estimate_delivery(ctx, person_ids, policy).render_warnings()


@contextmanager
def around_undo(ctx: Context, restoration: Restoration) -> Iterator[None]:
    """Tell the channels that had heard of a change of holidays, and reschedule the series that are newer than it."""
    if not restoration.change.has_changed(Group, "holidays"):
        yield
        return
    tx = ctx.tx
    kind = notifications.HOLIDAYS_CHANGED_MESSAGE
    (_, seq), *_ = restoration.change.entries
    subject = f"{ctx.group.id}/{seq}"
    channels = groups.list_channel_addresses(tx, ctx.group.id)
    told = [channel for channel in channels if not outbox.is_message_pending(tx, kind, subject, channel)]
    yield
    for channel in told:
        outbox.enqueue_message(tx, kind, subject, channel, ctx.now)
    holidays = groups.get_group_row(tx, ctx.group.id).holidays
    added = subtract_days(holidays, *ctx.group.holidays)
    days = added or subtract_days(ctx.group.holidays, *holidays)
    restoration.remarks.append(configuration.format_holiday_change(days, is_added=bool(added)))
    ctx = replace(ctx, group_or_none=replace(ctx.group, holidays=holidays))
    restoration.remarks += ctx.emit_event(GroupHolidayChanged(added_days=added, has_ended_early=False))


def schedule_reminder(ctx: Context, group: GroupProfile) -> None:
    """Replace the job that reminds a group of its next holiday, which may have been announced months before."""
    HOLIDAY_REMINDER_JOB.cancel(ctx.tx, group)
    times = (get_holiday_reminder_time(group, days) for days in group.holidays)
    if due_at := next((time for time in times if time > ctx.now), None):
        HOLIDAY_REMINDER_JOB.schedule(ctx.tx, group, due_at)


def move_reminder(ctx: Context, timezone: str) -> None:
    """Move the pending reminder from the group's time zone to a new one. If its time has passed there, it is due."""
    pending = (days for days in ctx.group.holidays if get_holiday_reminder_time(ctx.group, days) > ctx.now)
    if days := next(pending, None):
        due_at = get_holiday_reminder_time(replace(ctx.group, timezone=timezone), days)
        HOLIDAY_REMINDER_JOB.cancel(ctx.tx, ctx.group)
        HOLIDAY_REMINDER_JOB.schedule(ctx.tx, ctx.group, max(due_at, ctx.now))


def get_holiday_reminder_time(group: GroupProfile, days: DayRange) -> datetime:
    """Return the time of a holiday's reminder, on the last working day before it."""
    return make_default_schedule(group.timezone).get_last_send_time_on_or_before(days.first - DAY)
