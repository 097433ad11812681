"""The daily message, which carries a person's notifications from all their groups.

The planner decides when it is sent. This module collects the pending items, renders the message
and keeps it up to date. People whom no direct message reaches are mentioned in the channel instead
(`mention_posts.py`).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from bot.blocks import Block, Paragraph, StatusLine
from bot.contracts.interactions import MessageContent, Reply
from bot.domain.delivery_log import (
    MAX_ITEMS_FOR_NOTIFICATION_PLANNING,
    NEW_ITEM_NOTIFICATION_WINDOW,
    NotificationKind,
)
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.email_updates import EmailUpdate
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged, MembersChanged, PrivateButtonClicked
from bot.framework.inbox import InboxItem
from bot.framework.member_events import MemberDeactivated
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import LazyText, Text
from bot.ids import PersonId
from bot.rendering.button_limit import fit_buttons
from bot.rendering.reply_json import deserialize_reply, serialize_text
from commands.common.context import Context
from commands.common.delivery.pending import collect_pending_inbox_items, find_only_group
from commands.community.account.handlers import email_updates
from commands.community.account.views import daily_message, inbox
from commands.community.groups.commands import ShowGroup
from storage.account import change_notices, delivery_log, notifications
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork

# Planning


def replan_changed_members_notifications(ctx: Context, event: MembersChanged) -> None:
    """Schedule notification planning for people who joined, or whose role or absence changed."""
    delivery_log.schedule_participant_notification_planning(ctx.tx, ctx.group.id, event.participant_numbers, ctx.now)


def replan_group_notifications(ctx: Context, event: GroupTimezoneChanged | GroupHolidayChanged) -> None:
    """Schedule notification planning for all members, since their working hours may have changed."""
    delivery_log.schedule_member_notification_planning(ctx.tx, ctx.group.id, ctx.now)


# The message


def render_daily_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a daily message from the items that are still pending.

    An item that was dealt with is shown as one line. For a member by email, results and minutes are added.
    If one of the items is a digest, the others become part of it.

    Returns:
        None if the person is unknown, or if nothing is left and the message has not been sent yet.
    """
    tx = context.tx
    settings = notifications.find_settings(tx, PersonId(int(context.subject.partition("/")[0])))
    if settings is None:
        return None
    items = [
        item
        for item in notifications.list_daily_message_items(tx, settings.person_id)
        if item.message_subject == context.subject
    ]
    pending_by_key = collect_pending_inbox_items(context.registry, tx, context.now, settings)
    shown = _list_shown_items(items, pending_by_key)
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
    pending = [item for item in shown if isinstance(item, InboxItem)]
    if any(item.digest for item in pending):
        content = _render_digest(context, settings, pending, updates)
    elif context.address.recipient_account.is_email_account:
        if not (pending or updates):
            return None
        content = email_updates.render_daily_email(tx, settings, pending, updates, context.now)
    else:
        footer: Sequence[Block] = ()
        if settings.is_first_message:
            group = find_only_group(tx, settings)
            footer = daily_message.render_first_message_footer(group.name if group else None)
        blocks = fit_buttons(daily_message.render_chat_message(shown), footer)
        push_text = daily_message.format_push_notification_text(pending)
        content = MessageContent(blocks, settings.locale, notification_text=push_text)
    return replace(
        content,
        calendar_events=tuple(item.calendar_event for item in pending if item.calendar_event is not None),
        has_multiple_questions=len(pending) > 1 or content.has_multiple_questions,
        mentioned_notification_keys=frozenset(
            (keys & pending_by_key.keys()) | {update.deduplication_key for update in updates}
        ),
    )


def _list_shown_items(items: Sequence[NotifiedItem], pending: Mapping[str, InboxItem]) -> list[InboxItem | Paragraph]:
    shown: list[InboxItem | Paragraph] = []
    for item in items:
        pending_item = pending.get(item.entity_key)
        # For the planner, a secret poll is still pending after the vote.
        if pending_item is not None and not (item.replacement_text and daily_message.is_vote(pending_item)):
            reminder = None if item.kind == NotificationKind.NEW else pending_item.item_shown_in_reminder
            shown.append(reminder or pending_item)
        elif item.replacement_text:
            blocks = deserialize_reply(item.replacement_text).blocks
            shown += (block for block in blocks if isinstance(block, Paragraph))
    return shown


def _render_digest(
    context: MessageContext[UnitOfWork],
    settings: NotificationSettings,
    items: Sequence[InboxItem],
    updates: Sequence[EmailUpdate],
) -> MessageContent:
    """Render the one digest among `items`, with the other items and the updates that it does not report itself."""
    channel = context.address
    ((group_id, due_digest),) = [(item.group_id, item.digest) for item in items if item.digest]
    tasks = [item for item in items if not item.is_informational]
    digest = due_digest.render(tasks, channel)

    def is_reported(news: InboxItem | EmailUpdate, short_ids: frozenset[str]) -> bool:
        return news.group_id == group_id and news.short_id in short_ids

    notices = [
        item
        for item in items
        if item.is_informational and not item.digest and not is_reported(item, digest.finished_short_ids)
    ]
    subject = digest.subject
    blocks = list(digest.sections)
    if channel.recipient_account.is_email_account:
        blocks += daily_message.render_email_notices(notices, context.now)
        other_updates = [update for update in updates if not is_reported(update, digest.reported_short_ids)]
        blocks += email_updates.render_updates(context.tx, settings, other_updates, link_titles=True)
        if tasks:  # Whoever skips digests must still see the deadline.
            subject = daily_message.format_email_subject(tasks[0])
    else:
        blocks += daily_message.render_chat_notices(notices)
    return MessageContent(
        fit_buttons(blocks, digest.footer),
        settings.locale,
        notification_text=subject,
        group_ids=email_updates.list_group_ids(context.tx, settings, items, updates),
        has_multiple_questions=True,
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
    for message in sorted({item.message_subject for item in items if item.message_subject}):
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
        page = notice.entry.subject if ctx.registry.find_page_command(notice.entry.subject) else group_button
        yield inbox.make_change_notice_item(
            notice, ctx.registry.audit.descriptions[notice.entry.kind], group_name, page
        )
