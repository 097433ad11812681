"""Scheduled work for webhooks."""

from bot.domain.audit_chain import format_timestamp
from commands.common.context import Context
from commands.integrations.webhooks import notifications, services
from commands.integrations.webhooks.commands import WEBHOOKS_MODULE
from storage.account import planner_jobs
from storage.engine import outbox
from storage.groups import group_locks
from storage.integrations import webhooks
from storage.members import people


def enqueue_decision_events(ctx: Context, subject: str) -> None:
    """Enqueue an event for each webhook that has not been sent the current state of a decision.

    A decision that is older than the webhook is sent only if it is public or was sent before. Nothing is
    sent while the module is off.

    Args:
        subject: The group's id and the decision's short id, such as `3/D-1`.
    """
    group_id, _, short_id = subject.partition("/")
    tx = ctx.tx
    group = people.get_group(tx, int(group_id))
    group_locks.lock_group(tx, group.id)
    if WEBHOOKS_MODULE not in group.modules:
        return
    summary = notifications.find_public_decision_summary(ctx.registry, tx, group, short_id, ctx.now)
    if summary is None:
        return
    digest = notifications.hash_decision_state(summary, group)
    for webhook in webhooks.list_webhooks(tx, group.id):
        sent = webhooks.find_sent_decision(tx, webhook.key, short_id)
        is_new = sent is None and summary.list_item.created_at >= webhook.created_at
        is_public = group.was_public_at(summary.proposed_at)
        has_news = sent.state_hash != digest if sent else is_new or is_public
        if not has_news:
            continue
        kind = notifications.DECISION_CREATED_EVENT_TYPE if is_new else notifications.DECISION_UPDATED_EVENT_TYPE
        webhooks.save_sent_decision(tx, webhook.key, short_id, digest)
        outbox.enqueue_message(
            tx,
            notifications.DECISION_EVENT_MESSAGE,
            f"{kind} {short_id} {format_timestamp(ctx.now)}",
            webhook.outbox_address,
            ctx.now,
        )
        services.schedule_delivery_check(ctx, webhook)


def check_webhook_delivery(ctx: Context, key: str) -> None:
    """Notify the coordinators if a webhook keeps failing, and check again later while delivery is being retried."""
    webhook = webhooks.find_by_key(ctx.tx, key)
    if webhook is None:
        return
    backlog = webhooks.get_backlog(ctx.tx, webhook.outbox_address)
    if backlog.is_failing:
        planner_jobs.schedule_coordinator_notification_planning(ctx.tx, webhook.group_id, ctx.now)
    if backlog.undelivered_count and not backlog.failure:
        services.CHECK_DELIVERY_JOB.cancel(ctx.tx, webhook.key)
        services.schedule_delivery_check(ctx, webhook)
