"""Results, minutes and weekly digests in the daily message of members who take part by email."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, ButtonStyle, Divider, Heading, Paragraph, make_button
from bot.framework import hooks
from bot.framework.email_updates import EmailUpdate, link_title
from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.signature import GROUP
from bot.framework.summaries import SummaryContext
from bot.i18n import LazyText, Text
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import MessageContent
from bot.models.members import GroupStatus
from bot.rendering.phrases import and_more, with_group_name
from bot.rendering.plain_text import list_buttons
from storage.account.notifications import NotificationSettings
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork


def of_person(
    registry: Registry[UnitOfWork], tx: UnitOfWork, box: NotificationSettings, at: datetime
) -> list[EmailUpdate]:
    """List recent updates from a person's groups since they joined, oldest first and with digests last.

    The list is empty for people who have a chat account.
    """
    if not box.by_mail or not people.is_by_mail(tx, box.person_id):
        return []
    updates: list[EmailUpdate] = []
    for group in groups.list_for_person(tx, box.person_id):
        membership = memberships.find_latest(tx, group.id, box.person_id)
        if membership is None or not group.is_present or group.stage is GroupStatus.CLOSED:
            continue
        context = SummaryContext(
            registry=registry,
            tx=tx,
            now=at,
            group=people.get_group(tx, group.id),
            person=box.person_id,
            since=max(at - NEW_WINDOW, membership.since),
            until=at,
            coordinates=membership.coordinates,
        )
        updates += (
            update for source in registry.get_hooks(hooks.email_updates) for update in source(context)
        )
    return sorted(updates, key=lambda update: (update.is_summary, update.at))


def added_to(
    tx: UnitOfWork,
    view: MessageContent,
    box: NotificationSettings,
    things: Sequence[InboxItem | Paragraph],
    happened: Sequence[EmailUpdate],
) -> MessageContent:
    """Return the daily message as an email: the pending items first, followed by the updates.

    `items` are the pending items that `content` shows. An update that another one covers is omitted.
    """
    covered = {key for update in happened for key in update.covers}
    included = [update for update in happened if update.key not in covered]
    own_group_ids = [group.id for group in groups.list_for_person(tx, box.person_id)]
    group_ids = {update.group for update in included}
    group_ids |= {
        int(value) for button in list_buttons(view.blocks) for name, value in button.values if name == GROUP
    }
    if any(isinstance(item, InboxItem) and item.group is None for item in things):
        group_ids.update(own_group_ids)  # The item does not say which group it is from.
    view = replace(view, groups=tuple(sorted(group_ids)))
    if not included:
        return view
    update_blocks = [
        *_blocks(
            tx, included, names_group=len(own_group_ids) > 1, links=len(included) > 1 or bool(view.blocks)
        )
    ]
    if view.blocks:
        first_line = next(
            (block.text for block in view.blocks if isinstance(block, Heading | Paragraph)), None
        )
        subject, results = view.push or first_line, [update for update in included if not update.is_summary]
        if subject and results:
            subject = Text("{first} {more}", first=subject, more=_subject(results))
        return replace(
            view,
            blocks=(*view.blocks, Divider(), *update_blocks),
            push=subject,
            asks_several=view.asks_several or any(update.asks for update in included),
        )
    first, page = included[0], ""
    if len(group_ids) == 1:
        group = people.get_group(tx, first.group)
        if all(update.is_public for update in included):
            page = f"/{group.address}/{first.short}" if len(included) == 1 else f"/{group.address}"
        group_button = make_button(Text("Open {group}", group=group.name), "group show", group.id)
        update_blocks.append(
            ButtonRow(
                (replace(first.button if len(included) == 1 else group_button, style=ButtonStyle.PRIMARY),)
            )
        )
    return replace(view, blocks=tuple(update_blocks), push=_subject(included), public_page=page)


def _blocks(
    tx: UnitOfWork, told: Sequence[EmailUpdate], *, names_group: bool, links: bool
) -> Iterator[Block]:
    """Render each update under its title. Titles need no link if the email's only button leads to the same page."""
    for update in told:
        title = (
            Text("{title}", title=link_title(update.title, update.group, update.short))
            if links
            else update.title
        )
        yield Heading(with_group_name(people.get_group(tx, update.group).name if names_group else "", title))
        yield from update.blocks


def _subject(told: Sequence[EmailUpdate]) -> LazyText:
    first, *others = [update for update in told if not update.is_summary] or told
    return (
        Text("{first} {more}", first=first.subject, more=and_more(len(others))) if others else first.subject
    )
