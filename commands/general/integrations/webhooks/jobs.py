"""Scheduled work for webhooks."""

from __future__ import annotations

import json
from hashlib import sha256

from bot.framework.context import CommandContext
from bot.models.audit_chain import format_timestamp
from commands.general.integrations.webhooks.commands import CHECK_JOB
from commands.general.integrations.webhooks.notifications import (
    CARRIED_OUT,
    CHANGED,
    EVENT,
    MADE,
    check_later,
    find_public_summary,
    serialize_decision,
)
from storage.account import delivery_log
from storage.engine import outbox
from storage.integrations import webhooks
from storage.members import people
from storage.session import UnitOfWork


def enqueue_decision_events(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Enqueue an event for each webhook that has not heard the current state of a decision.

    Args:
        ctx: The job's context.
        subject: The group's id and the decision's short id, such as `3/D-1`.
    """
    group_id, _, short = subject.partition("/")
    tx, group = ctx.tx, people.get_group(ctx.tx, int(group_id))
    people.lock_group(tx, group.id)
    now = find_public_summary(ctx.registry, tx, group, short, ctx.now)
    if now is None:  # Other parts wait for their outcome.
        return
    digest = sha256(json.dumps(serialize_decision(now, group)).encode()).hexdigest()
    for webhook in webhooks.of_group(tx, group.id):
        before = webhooks.heard(tx, webhook.key, short)
        is_new = before is None and now.entry.at >= webhook.since
        is_public = group.was_public(now.asked_at)
        if before.digest == digest if before else not (is_new or is_public):
            continue
        is_carried_out = now.is_done and not (before and before.is_done)
        kind = MADE if is_new else CARRIED_OUT if is_carried_out else CHANGED
        webhooks.hear(tx, webhook.key, short, digest, is_done=now.is_done)
        outbox.enqueue_message(
            tx, EVENT, f"{kind} {short} {format_timestamp(ctx.now)}", webhook.address, ctx.now
        )
        check_later(ctx, webhook)


def check_webhook(ctx: CommandContext[UnitOfWork], key: str) -> None:
    """Tell the coordinators if a webhook keeps failing, or check again later while events wait for it."""
    webhook = webhooks.by_key(ctx.tx, key)
    if webhook is None:
        return
    backlog = webhooks.backlog(ctx.tx, webhook.address)
    if backlog.is_failing:
        delivery_log.wake_coordinators(ctx.tx, webhook.group_id, ctx.now, urgent=True)
    elif backlog.waiting:
        outbox.cancel_jobs(ctx.tx, CHECK_JOB, webhook.key)
        check_later(ctx, webhook)
