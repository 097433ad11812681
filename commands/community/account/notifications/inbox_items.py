"""Inbox items about undeliverable messages, and about changes that others have made."""

from collections.abc import Iterable
from dataclasses import replace

from bot.domain.delivery_log import MAX_ITEMS_FOR_NOTIFICATION_PLANNING, NEW_ITEM_NOTIFICATION_WINDOW
from bot.framework.inbox import InboxItem
from bot.rendering.phrases import format_lost_assignee, format_participant
from commands.common.audit_labels import get_entry_label
from commands.common.context import Context
from commands.common.offices.announcement_texts import describe_announcement
from commands.community.account.views import inbox
from storage import audit_queries
from storage.account import change_notices, notifications
from storage.account.change_notices import ChangeNotice
from storage.audit_kinds import ActionItemAudit
from storage.members import memberships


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
        if notice.is_announcement:
            yield from _list_announcement_items(ctx, notice)
            continue
        has_page = ctx.registry.find_page_command(notice.entry.subject) is not None
        item = inbox.make_change_notice_item(notice, get_entry_label(ctx, notice.entry), has_page=has_page)
        yield _name_lost_assignee(ctx, notice, item) if notice.entry.kind == ActionItemAudit.DECLINED else item


def _name_lost_assignee(ctx: Context, notice: ChangeNotice, item: InboxItem) -> InboxItem:
    """Say who has declined an action item or left. The entry's actor may be whoever removed them."""
    facts = audit_queries.get_facts(ctx.tx, notice.group_id, notice.entry.seq)
    number = min(set(facts["from"]) - set(facts["to"]) or facts["from"])  # It may have returned to the same person.
    former = memberships.get_participant(ctx.tx, notice.group_id, number)
    has_left = not former.is_active_since(notice.created_at)
    news = format_lost_assignee(format_participant(former), has_left=has_left, is_active=former.is_active)
    return replace(item, news=news)


def _list_announcement_items(ctx: Context, notice: ChangeNotice) -> Iterable[InboxItem]:
    reader = memberships.find_latest_for_person(ctx.tx, notice.group_id, ctx.person_id)
    if reader and (
        lines := describe_announcement(ctx.tx, notice.group_id, notice.entity_key, reader.participant_number)
    ):
        yield inbox.make_announcement_item(notice, lines)
