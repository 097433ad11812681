"""Sending of digests.

The job makes an issue. Channels and mailing lists get it at once, and people through their notification planners.
"""

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.domain.delivery_log import MIN_DELAY_LOGGED_AS_LATE, DeliveryReason, NotificationKind
from bot.domain.members import GroupProfile, GroupStatus
from bot.ports.queues import QueuePriority
from commands.common.context import Context
from commands.digests import services
from commands.digests.notifications.issues import DIGEST_MESSAGE, WEEKLY_DIGEST_MESSAGE
from commands.digests.selectors import schedules
from storage.account import delivery_log, planner_jobs
from storage.account.delivery_log import Notification
from storage.digests import pinned_card
from storage.digests.schedules import DigestIssue, DigestSchedule, ScheduleAudience
from storage.engine import outbox
from storage.groups import groups
from storage.members import people


def send_digest(ctx: Context, schedule: DigestSchedule) -> None:
    """Send a due digest and schedule the next one.

    An issue covers the time since the job last ran, so digests missed during downtime are combined. Nothing is sent
    if there is no news, or if the group is closed.
    """
    group = people.get_group(ctx.tx, schedule.group_id)
    if schedule.due_at is None or group.status is GroupStatus.CLOSED:
        return
    services.plan_local_digests(ctx, schedule, group)
    if schedule.due_at > ctx.now:
        services.set_due_time(ctx, schedule, schedule.due_at)
        return
    entry = Notification(
        person_id=None,
        group_id=group.id,
        kind=NotificationKind.DIGEST,
        entity_key=schedule.key,
        send_at=schedule.due_at,
        reason=DeliveryReason.SCHEDULED,
    )
    services.advance_schedule(ctx, schedule, group)
    issue = services.close_period(ctx, schedule, group)

    match schedule.audience:
        case ScheduleAudience.COORDINATORS:
            _send_privately(ctx, schedule, group, issue, entry)
        case ScheduleAudience.CHANNEL:
            for channel in schedules.list_chat_channels(ctx.tx, group.id):
                _enqueue_issue(ctx, DIGEST_MESSAGE, issue, entry, channel)
        case ScheduleAudience.WEEKLY:
            _send_weekly(ctx, group.id, issue, entry)


def _send_privately(
    ctx: Context, schedule: DigestSchedule, group: GroupProfile, issue: DigestIssue | None, entry: Notification
) -> None:
    """Log an issue for each coordinator and subscriber on the group's clock, and have their planners send it."""
    if issue is None:
        entry = entry.as_dropped(DeliveryReason.NOTHING_TO_REPORT)
    else:
        reason = DeliveryReason.DOWNTIME if ctx.now - entry.send_at > MIN_DELAY_LOGGED_AS_LATE else entry.reason
        entry = replace(entry, entity_key=issue.key, send_at=ctx.now, reason=reason)
    for recipient in schedules.list_recipient_settings(ctx.tx, group.id):
        if schedules.get_reader_timezone(ctx.tx, schedule, group, recipient.person_id, ctx.now) != group.timezone:
            planner_jobs.schedule_notification_planning(ctx.tx, recipient.person_id, ctx.now)
            continue
        delivery_log.save_notification(ctx.tx, replace(entry, person_id=recipient.person_id), ctx.now)
        if issue is not None:
            planner_jobs.schedule_notification_planning(ctx.tx, recipient.person_id, ctx.now)


def _send_weekly(ctx: Context, group_id: int, issue: DigestIssue | None, entry: Notification) -> None:
    """Send an issue to the mailing lists. Chat channels have the pinned card instead, which is reposted if buried."""
    result_count = len(issue.result_poll_keys) if issue else 0
    for channel in groups.list_channel_addresses(ctx.tx, group_id):
        if channel.is_mailing_list:
            _enqueue_issue(ctx, WEEKLY_DIGEST_MESSAGE, issue, entry, channel)
        else:
            pinned_card.repost_if_buried(ctx.tx, group_id, channel, ctx.now, results=result_count)
    pinned_card.refresh_pinned_card(ctx.tx, group_id)  # The card's links to reports depend on the date.
    # Members without a chat get the weekly digest from their own planners, at their own hour.
    planner_jobs.schedule_email_only_notification_planning(ctx.tx, group_id, ctx.now)


def _enqueue_issue(
    ctx: Context, kind: str, issue: DigestIssue | None, entry: Notification, destination: ChannelRef
) -> None:
    """Queue an issue and log it. If there is no issue, only log that."""
    if issue is None:
        entry = entry.as_dropped(DeliveryReason.NOTHING_TO_REPORT)
    else:
        outbox.enqueue_message(ctx.tx, kind, issue.key, destination, ctx.now, QueuePriority.NORMAL)
        entry = entry.as_queued(issue.key, destination, ctx.now)
    delivery_log.save_notification(ctx.tx, entry, ctx.now)
