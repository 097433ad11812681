"""The daily message, which carries a person's notifications from all their groups.

`commands/delivery/planner.py` decides when it is sent. This module collects the pending items, renders the message
and keeps it up to date. People whom no direct message reaches are mentioned in the channel instead
(`mention_posts.py`).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime
from types import MappingProxyType

from bot.addresses import AccountRef
from bot.blocks import Paragraph, StatusLine
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged, MembersChanged, PrivateButtonClicked
from bot.framework.inbox import InboxItem
from bot.framework.member_events import MemberDeactivated
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.registry import Registry
from bot.i18n import LazyText, Text
from bot.models.delivery_log import (
    MAX_ITEMS_FOR_NOTIFICATION_PLANNING,
    NEW_ITEM_NOTIFICATION_WINDOW,
    NotificationKind,
)
from bot.models.interactions import MessageContent, Reply
from bot.models.members import Group, Person
from bot.rendering.reply_json import deserialize_reply, serialize_text
from commands.context import Context
from commands.delivery import planner
from commands.general.account.handlers import email_updates
from commands.general.account.views import inbox
from commands.general.groups.commands import ShowGroup
from storage.account import change_notices, delivery_log, notifications
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.account.reach import MentionRoute
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork

_NO_ACCOUNT = AccountRef.from_email_account_key("")
"""A placeholder for a person who has no account yet, so that the delivery log can say what they missed."""


# Planning


def replan_changed_members_notifications(ctx: Context, event: MembersChanged) -> None:
    """Schedule notification planning for people who joined, or whose role or absence changed."""
    delivery_log.schedule_participant_notification_planning(ctx.tx, ctx.group.id, event.participant_numbers, ctx.now)


def replan_group_notifications(ctx: Context, event: GroupTimezoneChanged | GroupHolidayChanged) -> None:
    """Schedule notification planning for all members, since their working hours may have changed."""
    delivery_log.schedule_member_notification_planning(ctx.tx, ctx.group.id, ctx.now)


def collect_pending_inbox_items(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    now: datetime,
    settings: NotificationSettings,
    mention_routes: Mapping[int, MentionRoute] = MappingProxyType({}),
) -> dict[str, InboxItem]:
    """Return a person's pending items from all features, by planning key and most urgent first.

    `mention_routes` has the groups in which they are notified by a mention, by id.
    """
    account = next((route.account for route in mention_routes.values()), settings.account or _NO_ACCOUNT)
    person = Person(settings.person_id, settings.name, settings.locale.language, settings.locale.timezone)
    locale = replace(settings.locale, now=now)
    with tx.cache_reads():
        items = registry.list_inbox_items_for_notification(
            tx,
            now,
            person,
            account,
            locale,
            _find_only_group(tx, settings),
            mention_group_ids=frozenset(mention_routes),
        )
    return planner.index_pending_items_by_key(items)


def _find_only_group(tx: UnitOfWork, settings: NotificationSettings) -> Group | None:
    """Return the person's group if they have only one. Items then need not name it."""
    own_groups = groups.list_joined_groups(tx, settings.person_id)
    return people.get_group(tx, own_groups[0].group_id) if len(own_groups) == 1 else None


# The message


def render_daily_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a daily message from the items that are still pending.

    An item that was dealt with is shown as one line. For a member by email, results, minutes and weekly
    digests are added.

    Returns:
        None if the person is unknown, or if nothing is left and the message has not been sent yet.
    """
    tx = context.tx
    settings = notifications.find_settings(tx, int(context.subject.partition("/")[0]))
    if settings is None:
        return None
    items = [
        item
        for item in notifications.list_daily_message_items(tx, settings.person_id)
        if item.message_subject == context.subject
    ]
    pending_by_key = collect_pending_inbox_items(context.registry, tx, context.now, settings)
    shown: list[InboxItem | Paragraph] = []
    for item in items:
        if (pending_item := pending_by_key.get(item.entity_key)) is not None:
            shown.append(
                pending_item.item_shown_in_reminder
                if pending_item.item_shown_in_reminder and item.kind != NotificationKind.NEW
                else pending_item
            )
        elif item.replacement_text:
            shown.extend(
                block for block in deserialize_reply(item.replacement_text).blocks if isinstance(block, Paragraph)
            )
    keys = {item.entity_key for item in items}
    recent = (
        email_updates.list_updates_for_email_member(context.registry, tx, settings, items[0].notified_at)
        if keys - pending_by_key.keys()
        else []
    )
    updates = [update for update in recent if update.deduplication_key in keys]
    if not (
        shown
        or updates
        or outbox.find_posted_card(tx, notifications.DAILY_MESSAGE_KIND, context.subject, context.address)
    ):
        return None
    group = _find_only_group(tx, settings)
    group_name = group.name if group and not settings.is_email_only else ""  # An email names it as its sender.
    blocks = inbox.render_daily_message_blocks(
        shown,
        group_name,
        has_footer=settings.is_first_message or settings.is_email_only,
        is_chat=not settings.is_email_only,
    )
    pending = [pending_item for pending_item in shown if isinstance(pending_item, InboxItem)]
    content = MessageContent(
        blocks if shown or not updates else (),
        settings.locale,
        notification_text=inbox.format_push_notification_text(shown),
        calendar_events=tuple(
            pending_item.calendar_event for pending_item in pending if pending_item.calendar_event is not None
        ),
        has_multiple_questions=len(pending) > 1,
        is_silent=not any(pending_item.buttons for pending_item in pending),
        mentioned_notification_keys=frozenset(
            (keys & pending_by_key.keys()) | {update.deduplication_key for update in updates}
        ),
    )
    return (
        email_updates.append_updates_to_daily_email(tx, content, settings, shown, updates)
        if settings.is_email_only
        else content
    )


def collapse_handled_daily_message_item(ctx: Context, event: PrivateButtonClicked) -> None:
    """Shrink an item of the daily message to one line once the person has dealt with it."""
    tx = ctx.tx
    person_id = ctx.person.id
    if person_id is None:
        return
    arguments = {name: value.removeprefix(ENTITY_KEY_PREFIX) for name, value in ctx.request.arguments.items()}
    keys = {*arguments.values(), f"{ctx.request.path} {arguments.get('group')}"}
    line = event.reply.summary_line or _find_first_line(event.reply)
    items = notifications.list_daily_message_items(tx, person_id)
    for item in items:
        if line is not None and not keys.isdisjoint((item.entity_key, item.entity_key.partition(" ")[0])):
            notifications.set_replacement_text(tx, person_id, item.entity_key, serialize_text(line))
    refresh_daily_messages(tx, items)


def refresh_deactivated_members_daily_message(ctx: Context, event: MemberDeactivated) -> None:
    """Remove a group's items from the daily message of a member who has left its channel."""
    tx = ctx.tx
    member = memberships.find_by_number(tx, ctx.group.id, event.participant_number)
    if member is None:
        return
    items = notifications.list_daily_message_items(tx, member.person_id)
    for item in items:
        if item.replacement_text:  # A line does not say which group it is from.
            notifications.set_replacement_text(tx, member.person_id, item.entity_key, "")
    refresh_daily_messages(tx, items)


def refresh_daily_messages(tx: UnitOfWork, items: Iterable[NotifiedItem]) -> None:
    """Queue an update of each daily message that shows one of the items."""
    for message in sorted({item.message_subject for item in items}):
        outbox.refresh_cards(tx, notifications.DAILY_MESSAGE_KIND, message)


def _find_first_line(reply: Reply) -> LazyText | None:
    for block in reply.blocks_for_repeated_request or reply.blocks:
        if isinstance(block, Paragraph):
            return block.text
        if isinstance(block, StatusLine):
            return block.full_text
    return None


# Inbox items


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
        page = notice.audit_subject if ctx.registry.find_page_command(notice.audit_subject) else group_button
        yield inbox.make_change_notice_item(notice, ctx.registry.audit_texts[notice.audit_kind], group_name, page)
