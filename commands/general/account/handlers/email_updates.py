"""Results, minutes and the week in the daily message of people without a chat."""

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
    """What happened lately in their groups since they joined, the oldest first, and the week last."""
    if not box.by_mail or not people.is_by_mail(tx, box.person_id):
        return []
    found: list[EmailUpdate] = []
    for mine in groups.list_for_person(tx, box.person_id):
        seat = memberships.find_latest(tx, mine.id, box.person_id)
        if seat is None or not mine.is_present or mine.stage is GroupStatus.CLOSED:
            continue
        context = SummaryContext(
            registry=registry,
            tx=tx,
            now=at,
            group=people.get_group(tx, mine.id),
            person=box.person_id,
            since=max(at - NEW_WINDOW, seat.since),
            until=at,
            coordinates=seat.coordinates,
        )
        found += (each for source in registry.get_hooks(hooks.email_updates) for each in source(context))
    return sorted(found, key=lambda each: (each.is_summary, each.at))


def added_to(
    tx: UnitOfWork,
    view: MessageContent,
    box: NotificationSettings,
    things: Sequence[InboxItem | Paragraph],
    happened: Sequence[EmailUpdate],
) -> MessageContent:
    """The daily message as an e-mail: what waits, then what happened. `things` are what waits in `view`."""
    covered = {key for each in happened for key in each.covers}
    told = [each for each in happened if each.key not in covered]
    mine = [each.id for each in groups.list_for_person(tx, box.person_id)]
    named = {each.group for each in told}
    named |= {
        int(value) for each in list_buttons(view.blocks) for name, value in each.values if name == GROUP
    }
    if any(isinstance(each, InboxItem) and each.group is None for each in things):
        named.update(mine)  # It does not say of which one it tells.
    view = replace(view, groups=tuple(sorted(named)))
    if not told:
        return view
    shown = [*_blocks(tx, told, names_group=len(mine) > 1, links=len(told) > 1 or bool(view.blocks))]
    if view.blocks:
        first_line = next((each.text for each in view.blocks if isinstance(each, Heading | Paragraph)), None)
        push, results = view.push or first_line, [each for each in told if not each.is_summary]
        if push and results:
            push = Text("{first} {more}", first=push, more=_subject(results))
        return replace(
            view,
            blocks=(*view.blocks, Divider(), *shown),
            push=push,
            asks_several=view.asks_several or any(each.asks for each in told),
        )
    first, page = told[0], ""
    if len(named) == 1:
        group = people.get_group(tx, first.group)
        if all(each.is_public for each in told):
            page = f"/{group.address}/{first.short}" if len(told) == 1 else f"/{group.address}"
        home = make_button(Text("Open {group}", group=group.name), "group show", group.id)
        shown.append(
            ButtonRow((replace(first.button if len(told) == 1 else home, style=ButtonStyle.PRIMARY),))
        )
    return replace(view, blocks=tuple(shown), push=_subject(told), public_page=page)


def _blocks(
    tx: UnitOfWork, told: Sequence[EmailUpdate], *, names_group: bool, links: bool
) -> Iterator[Block]:
    """Without `links` the one button of the e-mail leads where the title would."""
    for each in told:
        title = Text("{title}", title=link_title(each.title, each.group, each.short)) if links else each.title
        yield Heading(with_group_name(people.get_group(tx, each.group).name if names_group else "", title))
        yield from each.blocks


def _subject(told: Sequence[EmailUpdate]) -> LazyText:
    first, *others = [each for each in told if not each.is_summary] or told
    return (
        Text("{first} {more}", first=first.subject, more=and_more(len(others))) if others else first.subject
    )
