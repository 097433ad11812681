"""Jobs that run the notification planner, and that maintain the mentions of unreachable people."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from bot.addresses import ChannelRef
from bot.framework.inbox import InboxItem
from bot.models.members import Group
from bot.models.notifications import DAY
from commands.context import Context
from commands.delivery import planner
from commands.general.account.commands import PRUNE_PINNED_CARD_MENTIONS_JOB
from commands.general.account.handlers import email_updates
from commands.general.account.notifications import collect_pending_inbox_items, refresh_daily_messages
from commands.general.account.summaries import is_pinned_card_mention_due, needs_pinned_card_mention
from storage.account import delivery_log, notifications
from storage.account.delivery_log import NotificationPlanningBatch
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.digests import mentions, pinned_card
from storage.engine import outbox
from storage.members import memberships, people
from storage.rotation import rotations
from storage.session import UnitOfWork


def run_notification_planning(ctx: Context, settings: NotificationSettings) -> None:
    """Plan a person's notifications, and mention them on pinned cards for what cannot be delivered.

    An email member's next run is
    scheduled for their weekly digest. For others, today's message is refreshed if it shows items that are
    no longer pending.
    """
    tx = ctx.tx
    now = ctx.now
    pending = collect_pending_inbox_items(ctx.registry, tx, now, settings)
    updates = email_updates.list_updates_for_email_member(ctx.registry, tx, settings, now)
    undelivered = planner.plan_notifications(ctx, settings, pending, updates)
    _mention_on_pinned_cards(tx, now, settings, [pending[key] for key in undelivered if key in pending])
    if settings.is_reachable_by_email(now) and memberships.get_availability_by_group(tx, settings.person_id, now):
        # The weekly digest is due at the recipient's own hour, which no group's job knows.
        delivery_log.schedule_notification_planning(
            tx, settings.person_id, settings.weekly_digest_schedule.get_next_send_time(now)
        )
    elif settings.was_notified_today(now):
        refresh_daily_messages(
            tx,
            (
                item
                for item in notifications.list_daily_message_items(tx, settings.person_id)
                if _is_stale(item, pending)
            ),
        )


def schedule_notification_planning_for_batch(ctx: Context, subject: str) -> None:
    """Schedule notification planning for each person in one batch of a large audience."""
    delivery_log.schedule_notification_planning_for_batch(ctx.tx, NotificationPlanningBatch.parse(subject), ctx.now)


def record_refused_message(ctx: Context, address: str) -> None:
    """Record that a private address blocks the bot or bounces, and send what it missed by the next route."""
    tx = ctx.tx
    account = ChannelRef.parse(address).recipient_account
    person_id = people.find_person_id(tx, account)
    if person_id is None or (settings := notifications.lock_and_find_settings(tx, person_id)) is None:
        return
    notifications.record_refusal(tx, account, ctx.now)
    notifications.save_settings(tx, replace(settings, notified_at=None))
    rotations.schedule_replanning_for_person(tx, person_id, ctx.now)
    _mention_on_pinned_cards(
        tx, ctx.now, settings, collect_pending_inbox_items(ctx.registry, tx, ctx.now, settings).values()
    )


def prune_pinned_card_mentions(ctx: Context, group: Group) -> None:
    """Stop mentioning people who have nothing pending. The job repeats daily while anybody is mentioned."""
    tx = ctx.tx
    for person_id in mentions.list_mentioned_person_ids(tx, group.id):
        if not needs_pinned_card_mention(ctx.registry, tx, ctx.now, person_id, group.id):
            mentions.delete_card_mention(tx, group.id, person_id)
            pinned_card.refresh_pinned_card(tx, group.id)
    if mentions.list_mentioned_person_ids(tx, group.id):
        outbox.schedule_job(tx, PRUNE_PINNED_CARD_MENTIONS_JOB, str(group.id), ctx.now + DAY)


def _is_stale(item: NotifiedItem, pending: dict[str, InboxItem]) -> bool:
    return item.entity_key not in pending and not item.replacement_text


def _mention_on_pinned_cards(
    tx: UnitOfWork, now: datetime, settings: NotificationSettings, pending: Iterable[InboxItem]
) -> None:
    if settings.account is None:
        return
    for group_id in {
        pending_item.group_id
        for pending_item in pending
        if pending_item.group_id is not None and is_pinned_card_mention_due(pending_item, now)
    }:
        mentions.add_card_mention(tx, group_id, settings.person_id)
        pinned_card.refresh_pinned_card(tx, group_id)
        outbox.cancel_jobs(tx, PRUNE_PINNED_CARD_MENTIONS_JOB, str(group_id))
        outbox.schedule_job(tx, PRUNE_PINNED_CARD_MENTIONS_JOB, str(group_id), now + DAY)
