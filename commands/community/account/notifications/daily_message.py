"""The daily message, which carries a person's notifications from all their groups.

The planner decides when it is sent. People whom no direct message reaches are mentioned in the channel instead.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, ButtonStyle, Divider, Footnote, Heading, Paragraph
from bot.contracts.interactions import MessageContent
from bot.domain.delivery_log import NotificationKind
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.email_updates import EmailUpdate, link_title_to_entity_page
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from bot.ids import PersonId
from bot.rendering.button_limit import fit_buttons
from bot.rendering.phrases import with_group_name
from bot.rendering.reply_json import deserialize_reply
from commands.common.delivery.pending import collect_pending_inbox_items, find_only_group
from commands.community.account.selectors import delivery
from commands.community.account.views import daily_message
from commands.community.groups.commands import ShowGroup
from storage.account import notifications
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.session import UnitOfWork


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
        delivery.list_updates_for_email_member(context.registry, tx, settings, items[0].notified_at)
        if keys - pending_by_key.keys()
        else []
    )
    updates = [update for update in recent if update.deduplication_key in keys]
    pending = [item for item in shown if isinstance(item, InboxItem)]
    content: MessageContent | None
    if any(item.digest for item in pending):
        content = _render_digest(context, settings, pending, updates)
    elif context.address.recipient_account.is_email_account:
        content = _render_daily_email(tx, settings, pending, updates, context.now)
    else:
        content = _render_chat_message(context, settings, shown, has_updates=bool(updates))
    if content is None:
        return None
    return replace(
        content,
        calendar_events=tuple(item.calendar_event for item in pending if item.calendar_event is not None),
        has_multiple_questions=len(pending) > 1 or content.has_multiple_questions,
        mentioned_notification_keys=frozenset(
            (keys & pending_by_key.keys()) | {update.deduplication_key for update in updates}
        ),
    )


def refresh_daily_messages(tx: UnitOfWork, items: Iterable[NotifiedItem]) -> None:
    """Queue an update of each daily message that shows one of the items."""
    for message in sorted({item.message_subject for item in items if item.message_subject}):
        outbox.refresh_cards(tx, notifications.DAILY_MESSAGE_KIND, message)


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


def _render_chat_message(
    context: MessageContext[UnitOfWork],
    settings: NotificationSettings,
    shown: Sequence[InboxItem | Paragraph],
    *,
    has_updates: bool,
) -> MessageContent | None:
    tx = context.tx
    is_empty = not (shown or has_updates)
    if is_empty and not outbox.find_posted_card(tx, notifications.DAILY_MESSAGE_KIND, context.subject, context.address):
        return None
    footer: Sequence[Block] = ()
    if settings.is_first_message:
        group = find_only_group(tx, settings)
        footer = daily_message.render_first_message_footer(group.name if group else None)
    blocks = fit_buttons(daily_message.render_chat_message(shown, context.now), footer)
    push_text = daily_message.format_push_notification_text([item for item in shown if isinstance(item, InboxItem)])
    return MessageContent(blocks, settings.locale, notification_text=push_text)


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
        blocks += _render_updates(context.tx, settings, other_updates, link_titles=True)
        if tasks:  # Whoever skips digests must still see the deadline.
            subject = daily_message.format_email_subject(tasks[0])
    else:
        blocks += daily_message.render_chat_notices(notices)
    return MessageContent(
        fit_buttons(blocks, digest.footer),
        settings.locale,
        notification_text=subject,
        group_ids=_list_group_ids(context.tx, settings, items, updates),
        has_multiple_questions=True,
    )


def _render_daily_email(
    tx: UnitOfWork,
    settings: NotificationSettings,
    items: Sequence[InboxItem],
    updates: Sequence[EmailUpdate],
    now: datetime,
) -> MessageContent | None:
    """Render the pending items, followed by the updates, if there are any. The first supplies the subject."""
    if not (items or updates):
        return None
    group_ids = _list_group_ids(tx, settings, items, updates)
    blocks = list(_render_updates(tx, settings, updates, link_titles=len(items) + len(updates) > 1))
    if items:
        if blocks:
            blocks.insert(0, Divider())
        return MessageContent(
            (*daily_message.render_email_message(items, now), *blocks),
            settings.locale,
            notification_text=daily_message.format_email_subject(items[0]),
            group_ids=group_ids,
            has_multiple_questions=any(update.is_answerable_by_reply for update in updates),
        )
    first, *others = updates
    if first.intro is not None and not others:
        blocks.insert(0, Footnote(first.intro))
    page = ""
    if len(group_ids) == 1:
        group = people.get_group(tx, first.group_id)
        if all(update.is_public for update in updates):
            page = f"/{group.slug}" if others else f"/{group.slug}/{first.short_id}"
        group_button = button_for(Text("Open {group}", group=group.name), ShowGroup, group.id)
        button = group_button if others else first.show_entity_button
        blocks.append(ButtonRow((replace(button, style=ButtonStyle.PRIMARY),)))
    return MessageContent(
        tuple(blocks), settings.locale, notification_text=first.subject, group_ids=group_ids, public_page_path=page
    )


def _list_group_ids(
    tx: UnitOfWork, settings: NotificationSettings, items: Sequence[InboxItem], updates: Sequence[EmailUpdate]
) -> tuple[int, ...]:
    """List the groups that a message concerns. An item that names none may be from any of the person's groups."""
    group_ids = {item.group_id for item in items} | {update.group_id for update in updates}
    if None in group_ids:
        group_ids.update(group.group_id for group in groups.list_joined_groups(tx, settings.person_id))
    return tuple(sorted(filter(None, group_ids)))


def _render_updates(
    tx: UnitOfWork, settings: NotificationSettings, updates: Sequence[EmailUpdate], *, link_titles: bool
) -> Iterator[Block]:
    """Render each update under its title. Titles need no link if the email's only button leads to the same page."""
    show_group_name = bool(updates) and len(groups.list_joined_groups(tx, settings.person_id)) > 1
    for update in updates:
        title = (
            Text("{title}", title=link_title_to_entity_page(update.title, update.group_id, update.short_id))
            if link_titles
            else update.title
        )
        yield Heading(with_group_name(people.get_group(tx, update.group_id).name if show_group_name else "", title))
        yield from update.blocks
