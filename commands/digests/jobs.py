"""Scheduling and sending of digests.

The job makes an issue. Channels and mailing lists get it at once, and people through their notification planners.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.addresses import ChannelRef
from bot.dates.recurrence import (
    Recurrence,
    find_next_occurrence,
)
from bot.framework.summaries import SummaryContext
from bot.models.delivery_log import MIN_DELAY_LOGGED_AS_LATE, DeliveryReason, NotificationKind
from bot.models.members import GroupStatus
from bot.ports import QueuePriority
from commands.context import Context
from commands.digests.commands import DigestAudience
from commands.digests.lookup import list_chat_channels, list_recipient_settings
from commands.digests.notifications.issues import DIGEST_MESSAGE, WEEKLY_DIGEST_MESSAGE
from commands.digests.summaries import collect_digest, select_unreported_poll_keys
from storage.account import delivery_log
from storage.account.delivery_log import Notification
from storage.digests import pinned_card, schedules
from storage.digests.schedules import DigestIssue, DigestSchedule
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.groups import groups
from storage.members import people
from storage.session import UnitOfWork

SENT_DIGEST_RETENTION_PERIOD = timedelta(days=366)
"""How long an issue stays in the archive."""
SEND_DIGEST_JOB: Final = JobType[DigestSchedule]("digest send", "digest")


def send_digest(ctx: Context, schedule: DigestSchedule) -> None:
    """Send a due digest and schedule the next one.

    An issue covers the time since the job last ran, so digests missed during downtime are combined. Nothing is sent
    if there is no news, or if the group is closed.

    The weekly schedule serves mailing lists and members by email. It also reposts a buried pinned card.
    """
    tx = ctx.tx
    now = ctx.now
    group = people.get_group(tx, schedule.group_id)
    if schedule.due_at is None or schedule.due_at > now or group.status is GroupStatus.CLOSED:
        return
    next_due_at = find_next_occurrence(Recurrence(schedule.recurrence), group.timezone, now, schedule.starts_at)
    was_due_at = schedule.due_at
    schedule.due_at = next_due_at
    schedule_digest_job(tx, schedule, next_due_at)

    previous = schedules.find_latest_issue(tx, schedule.id)
    is_private = schedule.audience == DigestAudience.COORDINATORS
    with tx.cache_reads():
        results = select_unreported_poll_keys(
            ctx.registry, tx, group, now, schedule.period_end, previous.result_poll_keys if previous else ()
        )
        context = SummaryContext(
            registry=ctx.registry,
            tx=tx,
            now=now,
            group=group,
            since=schedule.period_end,
            until=next_due_at or now,
            is_for_coordinator=is_private,
            is_for_outsider=not is_private,
        )
        content = collect_digest(context, now, results)
    issue = None
    if content.has_news:
        issue = schedules.add_digest_issue(tx, ctx.generate_key(), schedule, now, results)
        schedules.purge_issues(tx, schedule.id, now - SENT_DIGEST_RETENTION_PERIOD)
    schedule.period_end = now
    entry = Notification(
        person_id=None,
        group_id=group.id,
        kind=NotificationKind.DIGEST,
        entity_key=schedule.key,
        send_at=was_due_at,
        reason=DeliveryReason.SCHEDULED,
    )
    if is_private:
        for settings in list_recipient_settings(tx, group.id):
            if issue is None:
                skipped = replace(entry, person_id=settings.person_id).as_dropped(DeliveryReason.NOTHING_TO_REPORT)
                delivery_log.save_notification(tx, skipped, now)
            else:
                reason = DeliveryReason.DOWNTIME if now - was_due_at > MIN_DELAY_LOGGED_AS_LATE else entry.reason
                held = replace(entry, person_id=settings.person_id, entity_key=issue.key, send_at=now, reason=reason)
                delivery_log.save_notification(tx, held, now)
                delivery_log.schedule_notification_planning(tx, settings.person_id, now)
        return

    if schedule.audience == DigestAudience.CHANNEL:
        for channel in list_chat_channels(tx, group.id):
            _enqueue_issue(ctx, DIGEST_MESSAGE, issue, entry, channel)
        return

    for channel in groups.list_channel_addresses(tx, group.id):
        if ChannelRef.parse(channel).is_mailing_list:
            _enqueue_issue(ctx, WEEKLY_DIGEST_MESSAGE, issue, entry, channel)
        else:
            pinned_card.repost_if_buried(tx, group.id, channel, now, results=len(results))
    pinned_card.refresh_pinned_card(tx, group.id)  # The card's links to reports depend on the date.
    # Email members get the weekly digest from their own planners, at their own hour. Make sure that each
    # planner is running.
    delivery_log.schedule_email_only_notification_planning(tx, group.id, now)


def _enqueue_issue(ctx: Context, kind: str, issue: DigestIssue | None, entry: Notification, destination: str) -> None:
    """Queue an issue and log it. If there is no issue, only log that."""
    if issue is None:
        entry = entry.as_dropped(DeliveryReason.NOTHING_TO_REPORT)
    else:
        outbox.enqueue_message(ctx.tx, kind, issue.key, destination, ctx.now, QueuePriority.NORMAL)
        entry = entry.as_queued(issue.key, destination, ctx.now)
    delivery_log.save_notification(ctx.tx, entry, ctx.now)


def schedule_digest_job(tx: UnitOfWork, schedule: DigestSchedule, due_at: datetime | None) -> None:
    """Schedule the job that sends a digest, replacing any earlier one. A `due_at` of None only cancels it."""
    SEND_DIGEST_JOB.cancel(tx, schedule)
    if due_at is not None:
        SEND_DIGEST_JOB.schedule(tx, schedule, due_at, QueuePriority.NORMAL)
