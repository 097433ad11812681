"""Collecting what is pending for a person, for the planner and for the messages that it queues."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime

from bot.addresses import AccountRef
from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW, NEWS_PERIOD
from bot.domain.members import GroupProfile, PersonProfile
from bot.framework.inbox import UNNAMED_ITEM_LINE, InboxItem, Privacy
from bot.framework.registry import Registry
from commands.common.context import Context
from commands.common.delivery import planner
from storage.account.notifications import NotificationSettings
from storage.account.reach import MentionRoute
from storage.groups import groups
from storage.members import people, reachability
from storage.session import UnitOfWork

_NO_ACCOUNT = AccountRef.from_email_account_key("")
"""A placeholder for a person who has no account yet, so that the delivery log can say what they missed."""


def collect_pending_inbox_items(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    now: datetime,
    settings: NotificationSettings,
    mention_routes: Mapping[int, MentionRoute] = frozendict(),
    *,
    shows_items: bool = True,
) -> dict[str, InboxItem]:
    """Return a person's pending items from all features, by planning key and most urgent first.

    `mention_routes` has the groups in which they are notified by a mention, by id. Without `shows_items`, the
    items are only fit for planning, because their wording may be incomplete.
    """
    account = next((route.account for route in mention_routes.values()), settings.account or _NO_ACCOUNT)
    person = PersonProfile(settings.person_id, settings.name, settings.locale.language, settings.locale.timezone)
    locale = replace(settings.locale, now=now)
    with tx.cache_reads():
        items = registry.list_inbox_items_for_notification(
            tx,
            now,
            person,
            account,
            locale,
            find_only_group(tx, settings),
            shows_items=shows_items,
            mention_group_ids=frozenset(mention_routes),
        )
    pending = planner.index_pending_items_by_key(items)
    for key, item in pending.items():
        if mention_routes and item.group_id is None:  # Any channel will do, but must not learn what it is.
            policy = replace(item.policy, privacy=Privacy.PRIVATE, label=UNNAMED_ITEM_LINE)
            pending[key] = replace(item, group_id=min(mention_routes), policy=policy)
    return pending


def find_only_group(tx: UnitOfWork, settings: NotificationSettings) -> GroupProfile | None:
    """Return the person's group if they have only one. Items then need not name it."""
    own_groups = groups.list_joined_groups(tx, settings.person_id)
    return people.get_group(tx, own_groups[0].group_id) if len(own_groups) == 1 else None


def get_channel_news_starts(ctx: Context) -> dict[int, datetime]:
    """Return since when a caller without a chat is notified of what each group's channel was told, by group id.

    It is empty for anybody else, and in the inbox. Its precheck is `reachability.EMAIL_ONLY_INBOX_QUERY`.
    """
    actor = ctx.request.actor
    if not (ctx.is_planning_notifications and isinstance(actor, AccountRef) and actor.is_email_account):
        return {}
    return {
        # An invitee's news waits for another email.
        group_id: max(joined_at, ctx.now - (NEW_ITEM_NOTIFICATION_WINDOW if is_invited else NEWS_PERIOD))
        for group_id, joined_at, is_invited in reachability.list_email_only_memberships(ctx.tx, ctx.person_id)
    }
