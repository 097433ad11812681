"""Scheduled work for the notification planner."""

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
    """Run a person's notification planner."""
    tx, now = ctx.tx, ctx.now
    needs = list_needs(ctx.registry, tx, now, box)
    updates = email_updates.of_person(ctx.registry, tx, box, now)
    undelivered = planner.run(ctx, box, needs, updates, urgent=urgent)
    _name_on_pinned_cards(tx, now, box, [needs[key] for key in undelivered if key in needs])
    if box.takes_mail(now) and memberships.absences(tx, box.person_id, now):
        # The weekly digest is due at the reader's own hour, which no group's timer knows.
        delivery_log.wake(tx, box.person_id, box.weekly_rhythm.next(now))
    elif box.had_today(now):
        refresh_messages(
            tx, (item for item in notifications.list_displayed(tx, box.person_id) if _is_stale(item, needs))
        )


def run_planner_urgently(ctx: CommandContext[UnitOfWork], box: NotificationSettings) -> None:
    """Run a person's notification planner for news that must not wait for their daily message."""
    run_planner(ctx, box, urgent=True)


def wake_batch(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Wake one batch of a large audience."""
    delivery_log.wake_batch(ctx.tx, WakeBatch.parse(subject), ctx.now)


def mark_refused(ctx: CommandContext[UnitOfWork], box: NotificationSettings) -> None:
    """Record that a person blocks the bot or that their address bounces. The pinned card names them from now on."""
    tx, now = ctx.tx, ctx.now
    box = replace(box, told_at=None, refused_at=now)
    notifications.store_mailbox(tx, box)
    _name_on_pinned_cards(tx, now, box, list_needs(ctx.registry, tx, now, box).values())


def check_named(ctx: CommandContext[UnitOfWork], group: Group) -> None:
    """Stop naming people who have nothing left to do. This repeats daily while anybody is named."""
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
    for group_id in {need.group for need in needs if need.group is not None and is_named_for(need, now)}:
        mentions.add(tx, group_id, box.person_id)
        pinned_card.refresh(tx, group_id)
        outbox.cancel_jobs(tx, CHECK_NAMED_JOB, str(group_id))
        outbox.schedule_job(tx, CHECK_NAMED_JOB, str(group_id), now + DAY)
