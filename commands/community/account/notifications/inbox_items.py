"""Inbox items about undeliverable messages, and about changes that others have made."""

from __future__ import annotations

from collections.abc import Iterable

from bot.domain.delivery_log import MAX_ITEMS_FOR_NOTIFICATION_PLANNING, NEW_ITEM_NOTIFICATION_WINDOW
from bot.framework.calls import button_for
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from commands.common.context import Context
from commands.community.account.views import inbox
from commands.community.groups.commands import ShowGroup
from storage.account import change_notices, notifications
from storage.groups import groups


def list_undeliverable_message_warnings(ctx: Context) -> Iterable[InboxItem]:
    """Yield a warning if the caller wants direct messages but they cannot be delivered."""
    if ctx.person.id is not None and notifications.has_refused_message(ctx.tx, ctx.person.id):
        yield inbox.make_unreachable_warning_item()


def list_change_notice_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each recent change by somebody else to something that concerns the caller."""
    if ctx.is_planning_notifications:
        period = NEW_ITEM_NOTIFICATION_WINDOW
        limit = MAX_ITEMS_FOR_NOTIFICATION_PLANNING
    else:
        period = change_notices.INBOX_DISPLAY_PERIOD
        limit = ctx.inbox_limit
    for notice in change_notices.list_change_notices(ctx.tx, ctx.person_id, ctx.now - period, limit):
        group_name = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, notice.group_id)
        group_button = button_for(Text("View group"), ShowGroup, notice.group_id)
        page = notice.entry.subject if ctx.registry.find_page_command(notice.entry.subject) else group_button
        yield inbox.make_change_notice_item(
            notice, ctx.registry.audit.descriptions[notice.entry.kind], group_name, page
        )
