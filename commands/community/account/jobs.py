"""Jobs that run the notification planner."""

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.framework.inbox import InboxItem
from commands.common.context import Context
from commands.common.delivery import planner
from commands.common.delivery.pending import collect_pending_inbox_items
from commands.community.account.notifications import daily_message
from storage.account import notifications, planner_jobs, reach
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.account.planner_jobs import NotificationPlanningBatch
from storage.groups import groups
from storage.members import people
from storage.members.absences import get_availability_by_group
from storage.services import projections


def run_notification_planning(ctx: Context, settings: NotificationSettings, *, after_refusal: bool = False) -> None:
    """Plan a person's notifications. With `after_refusal`, those that failed take the next route immediately.

    An email member's next run is scheduled for their weekly digest. For others, today's message is refreshed
    if it shows items that are no longer pending.
    """
    tx = ctx.tx
    now = ctx.now
    routes = reach.get_own_mention_routes(tx, settings, now)
    pending = collect_pending_inbox_items(ctx.registry, tx, now, settings, routes, shows_items=False)
    planner.plan_notifications(ctx, settings, pending, routes, after_refusal=after_refusal)
    if settings.is_reachable_by_email(now) and get_availability_by_group(tx, settings.person_id, now):
        # The weekly digest is due at the recipient's own hour, which no group's job knows.
        planner_jobs.schedule_notification_planning(
            tx, settings.person_id, settings.weekly_digest_schedule.get_next_send_time(now)
        )
    elif settings.was_notified_today(now):
        daily_message.refresh_daily_messages(
            tx,
            (
                item
                for item in notifications.list_daily_message_items(tx, settings.person_id)
                if _is_stale(item, pending)
            ),
        )


def schedule_notification_planning_for_batch(ctx: Context, subject: str) -> None:
    """Schedule notification planning for each person in one batch of a large audience."""
    planner_jobs.schedule_notification_planning_for_batch(ctx.tx, NotificationPlanningBatch.parse(subject), ctx.now)


def record_refused_message(ctx: Context, address: str) -> None:
    """Record that a private address blocks the bot or bounces, and send what it missed by the next route."""
    tx = ctx.tx
    account = ChannelRef.parse(address).recipient_account
    person_id = people.find_person_id(tx, account)
    if person_id is None or (settings := notifications.lock_and_find_settings(tx, person_id)) is None:
        return
    notifications.record_refusal(tx, account, ctx.now)
    notifications.save_settings(tx, replace(settings, notified_at=None))
    projections.apply_reach_change(tx, person_id, ctx.now)
    for group in groups.list_joined_groups(tx, person_id):
        planner_jobs.schedule_coordinator_notification_planning(tx, group.group_id, ctx.now)
    settings = notifications.find_settings(tx, person_id)
    assert settings is not None
    run_notification_planning(ctx, settings, after_refusal=True)


def _is_stale(item: NotifiedItem, pending: dict[str, InboxItem]) -> bool:
    return item.entity_key not in pending and not item.replacement_text
