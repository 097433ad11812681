"""Jobs that run the notification planner, and that maintain the mentions of unreachable people."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.models.members import Group
from bot.models.notifications import DAY
from commands.general.account.commands import CHECK_NAMED_JOB
from commands.general.account.handlers import email_updates, planner
from commands.general.account.notifications import list_needs, refresh_messages
from commands.general.account.summaries import is_awaited, is_named_for
from storage.account import delivery_log, notifications
from storage.account.delivery_log import WakeBatch
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.digests import mentions, pinned_card
from storage.engine import outbox
from storage.members import memberships
from storage.session import UnitOfWork


def run_planner(ctx: CommandContext[UnitOfWork], box: NotificationSettings, *, urgent: bool = False) -> None:
    """Plan a person's notifications, and mention them on pinned cards for what cannot be delivered.

    With `urgent`, new items do not wait for the person's daily message.
    """
    tx, now = ctx.tx, ctx.now
    pending = list_needs(ctx.registry, tx, now, box)
    updates = email_updates.of_person(ctx.registry, tx, box, now)
    undelivered = planner.run(ctx, box, pending, updates, urgent=urgent)
    _name_on_pinned_cards(tx, now, box, [pending[key] for key in undelivered if key in pending])
    if box.takes_mail(now) and memberships.absences(tx, box.person_id, now):
        # The weekly digest is due at the recipient's own hour, which no group's job knows.
        delivery_log.wake(tx, box.person_id, box.weekly_rhythm.next(now))
    elif box.had_today(now):
        refresh_messages(
            tx, (item for item in notifications.list_displayed(tx, box.person_id) if _is_stale(item, pending))
        )


def run_planner_urgently(ctx: CommandContext[UnitOfWork], box: NotificationSettings) -> None:
    """Run a person's notification planner for news that must not wait for their daily message."""
    run_planner(ctx, box, urgent=True)


def wake_batch(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Schedule the planner for one batch of a large audience."""
    delivery_log.wake_batch(ctx.tx, WakeBatch.parse(subject), ctx.now)


def mark_refused(ctx: CommandContext[UnitOfWork], box: NotificationSettings) -> None:
    """Record that a person blocks the bot or that their address bounces, and mention them on pinned cards instead."""
    tx, now = ctx.tx, ctx.now
    box = replace(box, told_at=None, refused_at=now)
    notifications.store_mailbox(tx, box)
    _name_on_pinned_cards(tx, now, box, list_needs(ctx.registry, tx, now, box).values())


def check_named(ctx: CommandContext[UnitOfWork], group: Group) -> None:
    """Stop mentioning people who have nothing pending. The job repeats daily while anybody is mentioned."""
    tx = ctx.tx
    for person_id in mentions.persons(tx, group.id):
        if not is_awaited(ctx.registry, tx, ctx.now, person_id, group.id):
            mentions.forget(tx, group.id, person_id)
            pinned_card.refresh(tx, group.id)
    if mentions.persons(tx, group.id):
        outbox.schedule_job(tx, CHECK_NAMED_JOB, str(group.id), ctx.now + DAY)


def _is_stale(item: NotifiedItem, needs: dict[str, InboxItem]) -> bool:
    return item.thing not in needs and not item.line


def _name_on_pinned_cards(
    tx: UnitOfWork, now: datetime, box: NotificationSettings, needs: Iterable[InboxItem]
) -> None:
    if box.account is None:
        return
    for group_id in {
        pending_item.group
        for pending_item in needs
        if pending_item.group is not None and is_named_for(pending_item, now)
    }:
        mentions.add(tx, group_id, box.person_id)
        pinned_card.refresh(tx, group_id)
        outbox.cancel_jobs(tx, CHECK_NAMED_JOB, str(group_id))
        outbox.schedule_job(tx, CHECK_NAMED_JOB, str(group_id), now + DAY)
