"""Results and minutes in the daily message of members who take part by email."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, ButtonStyle, Divider, Footnote, Heading
from bot.contracts.interactions import MessageContent
from bot.domain.delivery_log import NEWS_PERIOD
from bot.domain.members import GroupStatus
from bot.framework import hooks
from bot.framework.calls import button_for
from bot.framework.email_updates import EmailUpdate, link_title_to_entity_page
from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.summaries import SummaryContext
from bot.i18n import Text
from bot.rendering.phrases import with_group_name
from commands.community.account.views import daily_message
from commands.community.groups.commands import ShowGroup
from storage.account.notifications import NotificationSettings
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork


def list_updates_for_email_member(
    registry: Registry[UnitOfWork], tx: UnitOfWork, settings: NotificationSettings, now: datetime
) -> list[EmailUpdate]:
    """List recent updates from a person's groups since they joined, oldest first.

    The list is empty for people who have a chat account.

    Closed groups, and groups in which the person is not active, are left out.
    """
    if not settings.is_email_only or not people.is_email_only(tx, settings.person_id):
        return []
    updates: list[EmailUpdate] = []
    for group in groups.list_joined_groups(tx, settings.person_id):
        membership = memberships.find_latest_for_person(tx, group.group_id, settings.person_id)
        if membership is None or not group.is_active or group.group_status is GroupStatus.CLOSED:
            continue
        context = SummaryContext(
            registry=registry,
            tx=tx,
            now=now,
            group=people.get_group(tx, group.group_id),
            person_id=settings.person_id,
            since=max(now - NEWS_PERIOD, membership.joined_at),
            until=now,
            is_for_coordinator=membership.is_coordinator,
        )
        updates += (update for source in registry.get_hooks(hooks.email_updates_hook) for update in source(context))
    return sorted(updates, key=lambda update: update.occurred_at)


def render_daily_email(
    tx: UnitOfWork,
    settings: NotificationSettings,
    items: Sequence[InboxItem],
    updates: Sequence[EmailUpdate],
    now: datetime,
) -> MessageContent:
    """Render the pending items, followed by the updates. There must be at least one, which supplies the subject."""
    group_ids = list_group_ids(tx, settings, items, updates)
    blocks = list(render_updates(tx, settings, updates, link_titles=len(items) + len(updates) > 1))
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


def list_group_ids(
    tx: UnitOfWork, settings: NotificationSettings, items: Sequence[InboxItem], updates: Sequence[EmailUpdate]
) -> tuple[int, ...]:
    """List the groups that a message concerns. An item that names none may be from any of the person's groups."""
    group_ids = {item.group_id for item in items} | {update.group_id for update in updates}
    if None in group_ids:
        group_ids.update(group.group_id for group in groups.list_joined_groups(tx, settings.person_id))
    return tuple(sorted(filter(None, group_ids)))


def render_updates(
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
