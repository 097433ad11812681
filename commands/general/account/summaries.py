"""Mentions on a group's pinned card, for people whom no direct message reaches."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from itertools import islice

from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text, join_and
from bot.models.delivery_log import MAX_REMINDER_LEAD_TIME, Speed
from commands.general.account.notifications import collect_pending_inbox_items
from storage.account import linking, notifications
from storage.digests import mentions
from storage.session import UnitOfWork

MAX_PINNED_CARD_MENTIONS = 10
"""People that the pinned card mentions."""


def is_pinned_card_mention_due(item: InboxItem, now: datetime) -> bool:
    """Return whether a pending item justifies a mention now. The planner also sees items that are far off."""
    return item.mention_if_unreachable and (
        item.speed is not Speed.DIGEST or (item.due_at is not None and item.due_at <= now + MAX_REMINDER_LEAD_TIME)
    )


def needs_pinned_card_mention(
    registry: Registry[UnitOfWork], tx: UnitOfWork, now: datetime, person_id: int, group_id: int
) -> bool:
    """Return whether a person cannot be messaged directly and has an item in the group that justifies a mention."""
    settings = notifications.find_settings(tx, person_id)
    if settings is None or settings.account is None or settings.is_reachable(now):
        return False
    pending = collect_pending_inbox_items(registry, tx, now, settings).values()
    return any(item.group_id == group_id and is_pinned_card_mention_due(item, now) for item in pending)


def list_pinned_card_mention_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the pinned card's line that mentions unreachable people who have pending items."""
    tx = context.tx
    group_id = context.group.id
    accounts = (
        account
        for person_id in mentions.list_mentioned_person_ids(tx, group_id)
        for account in linking.list_accounts(tx, person_id)
        if account.platform == context.platform
        and needs_pinned_card_mention(context.registry, tx, context.now, person_id, group_id)
    )
    if mentioned := [*islice(accounts, MAX_PINNED_CARD_MENTIONS)]:
        yield SummaryItem(
            context.now,
            Text("{people}: you have pending items in your Convenor inbox.", people=join_and(*mentioned)),
        )
