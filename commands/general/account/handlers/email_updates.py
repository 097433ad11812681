"""Results, minutes and the week in the daily message of people without a chat."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Buttons, Divider, Heading, Paragraph, Style, button
from bot.framework.commands import Need
from bot.framework.email_updates import News, linked
from bot.framework.feature import Registry
from bot.framework.signature import GROUP
from bot.framework.summaries import ReportContext
from bot.i18n import Text, Words
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import View
from bot.models.members import Stage
from bot.rendering.phrases import and_more, of_group
from bot.rendering.plain_text import pressable
from storage.account.notifications import Mailbox
from storage.groups import groups
from storage.members import memberships, people
from storage.session import Session


def of_person(registry: Registry[Session], tx: Session, box: Mailbox, at: datetime) -> list[News]:
    """What happened lately in their groups since they joined, the oldest first, and the week last."""
    if not box.by_mail or not people.is_by_mail(tx, box.person_id):
        return []
    found: list[News] = []
    for mine in groups.groups_of(tx, box.person_id):
        seat = memberships.latest(tx, mine.id, box.person_id)
        if seat is None or not mine.is_present or mine.stage is Stage.CLOSED:
            continue
        context = ReportContext(
            registry=registry, tx=tx, at=at, group=people.group_of(tx, mine.id), person=box.person_id,
            since=max(at - NEW_WINDOW, seat.since), until=at, coordinates=seat.coordinates,
        )  # fmt: skip
        found += (
            each for one in registry.features if one.overview.news for each in one.overview.news(context)
        )
    return sorted(found, key=lambda each: (each.is_summary, each.at))


def added_to(
    tx: Session, view: View, box: Mailbox, things: Sequence[Need | Paragraph], happened: Sequence[News]
) -> View:
    """The daily message as an e-mail: what waits, then what happened. `things` are what waits in `view`."""
    covered = {key for each in happened for key in each.covers}
    told = [each for each in happened if each.key not in covered]
    mine = [each.id for each in groups.groups_of(tx, box.person_id)]
    named = {each.group for each in told}
    named |= {int(value) for each in pressable(view.blocks) for name, value in each.values if name == GROUP}
    if any(isinstance(each, Need) and each.group is None for each in things):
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
        group = people.group_of(tx, first.group)
        if all(each.is_public for each in told):
            page = f"/{group.address}/{first.short}" if len(told) == 1 else f"/{group.address}"
        home = button(Text("Open {group}", group=group.name), "group show", group.id)
        shown.append(Buttons((replace(first.button if len(told) == 1 else home, style=Style.PRIMARY),)))
    return replace(view, blocks=tuple(shown), push=_subject(told), public_page=page)


def _blocks(tx: Session, told: Sequence[News], *, names_group: bool, links: bool) -> Iterator[Block]:
    """Without `links` the one button of the e-mail leads where the title would."""
    for each in told:
        title = Text("{title}", title=linked(each.title, each.group, each.short)) if links else each.title
        yield Heading(of_group(people.group_of(tx, each.group).name if names_group else "", title))
        yield from each.blocks


def _subject(told: Sequence[News]) -> Words:
    first, *others = [each for each in told if not each.is_summary] or told
    return (
        Text("{first} {more}", first=first.subject, more=and_more(len(others))) if others else first.subject
    )
