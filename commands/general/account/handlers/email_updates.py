"""Results, minutes and weekly digests in the daily message of members who take part by email."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, ButtonStyle, Divider, Footnote, Heading, ListItem, Paragraph
from bot.framework import hooks
from bot.framework.calls import button_for
from bot.framework.email_updates import EmailUpdate, link_title_to_entity_page
from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.signature import GROUP_PARAM
from bot.framework.summaries import SummaryContext
from bot.i18n import LazyText, Plural, Text
from bot.models.delivery_log import NEWS_PERIOD
from bot.models.interactions import MessageContent
from bot.models.members import GroupStatus
from bot.rendering.phrases import split_lines, with_group_name
from bot.rendering.plain_text import list_numbered_buttons
from commands.general.groups.commands import ShowGroup
from storage.account.notifications import NotificationSettings
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork


def list_updates_for_email_member(
    registry: Registry[UnitOfWork], tx: UnitOfWork, settings: NotificationSettings, now: datetime
) -> list[EmailUpdate]:
    """List recent updates from a person's groups since they joined, oldest first and with digests last.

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
    return sorted(updates, key=lambda update: (update.is_weekly_digest, update.occurred_at))


def append_updates_to_daily_email(
    tx: UnitOfWork,
    content: MessageContent,
    settings: NotificationSettings,
    items: Sequence[InboxItem | Paragraph],
    updates: Sequence[EmailUpdate],
) -> MessageContent:
    """Return the daily message as an email: the pending items first, followed by the updates.

    `items` are the pending items that `content` shows. An update that another one covers is omitted.
    """
    covered = {key for update in updates for key in update.summarized_update_keys}
    included = [update for update in updates if update.deduplication_key not in covered]
    own_group_ids = [group.group_id for group in groups.list_joined_groups(tx, settings.person_id)]
    group_ids = {update.group_id for update in included}
    group_ids |= {
        int(value)
        for button in list_numbered_buttons(content.blocks)
        for name, value in button.values
        if name == GROUP_PARAM
    }
    if any(isinstance(item, InboxItem) and item.group_id is None for item in items):
        group_ids.update(own_group_ids)  # The item does not say which group it is from.
    content = replace(content, group_ids=tuple(sorted(group_ids)), notification_text=_format_subject(items, included))
    match items:
        case [InboxItem(web_link_target=ListItem() as entry) as item] if item.push_notification_text:
            # The email stands in for the card, so it has the card's title.
            header: tuple[Block, ...] = (Heading(entry.title), Paragraph(entry.text))
            content = replace(content, blocks=header + content.blocks[1:])
        case _:
            pass
    if not included:
        return content
    update_blocks = [
        *_render_updates(
            tx,
            included,
            show_group_name=len(own_group_ids) > 1,
            link_titles=len(included) > 1 or bool(content.blocks),
        )
    ]
    if content.blocks:
        return replace(
            content,
            blocks=(*content.blocks, Divider(), *update_blocks),
            has_multiple_questions=content.has_multiple_questions
            or any(update.is_answerable_by_reply for update in included),
        )
    first = included[0]
    if len(included) == 1 and first.intro is not None:
        update_blocks.insert(0, Footnote(first.intro))
    page = ""
    if len(group_ids) == 1:
        group = people.get_group(tx, first.group_id)
        if all(update.is_public for update in included):
            page = f"/{group.slug}/{first.short_id}" if len(included) == 1 else f"/{group.slug}"
        group_button = button_for(Text("Open {group}", group=group.name), ShowGroup, group.id)
        update_blocks.append(
            ButtonRow(
                (
                    replace(
                        first.show_entity_button if len(included) == 1 else group_button,
                        style=ButtonStyle.PRIMARY,
                    ),
                )
            )
        )
    return replace(
        content,
        blocks=tuple(update_blocks),
        public_page_path=page,
    )


def _render_updates(
    tx: UnitOfWork, updates: Sequence[EmailUpdate], *, show_group_name: bool, link_titles: bool
) -> Iterator[Block]:
    """Render each update under its title. Titles need no link if the email's only button leads to the same page."""
    for update in updates:
        title = (
            Text("{title}", title=link_title_to_entity_page(update.title, update.group_id, update.short_id))
            if link_titles
            else update.title
        )
        yield Heading(with_group_name(people.get_group(tx, update.group_id).name if show_group_name else "", title))
        yield from update.blocks


def _format_subject(items: Sequence[InboxItem | Paragraph], updates: Sequence[EmailUpdate]) -> LazyText | None:
    """Name the most urgent thing and count the others. Return None if there is nothing to name."""
    subjects = [
        item.push_notification_text or split_lines(item.text)[0] for item in items if isinstance(item, InboxItem)
    ]
    subjects += (update.subject for update in updates if not update.is_weekly_digest)
    subjects = subjects or [update.subject for update in updates]
    if len(subjects) > 1:
        return Plural("{subject} (and {n} more)", "{subject} (and {n} more)", n=len(subjects) - 1, subject=subjects[0])
    return subjects[0] if subjects else None
