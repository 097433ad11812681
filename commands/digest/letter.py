"""*This week*, for members without a chat: what was decided, what is open, and meetings. Each title is a link."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Final

from bot.blocks import Block, Heading, Paragraph, button
from bot.news import News, linked
from bot.reports import Item, ReportContext, Section
from bot.text import Arg, Day, Plural, Text, Words, listing
from bot.text.phrases import labelled, lines
from commands.digest.commands import Audience
from commands.digest.content import WEEK, items_of
from storage import digests
from storage.session import Session

FRESH: Final = timedelta(days=2)
"""Later it is not sent any more."""
MOST: Final = 10
"""Things below one heading. More are counted."""


def this_week(reader: ReportContext[Session]) -> Iterator[News]:
    """Coordinators have their digest instead."""
    tx, group = reader.tx, reader.group
    due = next(each for each in digests.of_group(tx, group.id) if each.audience == Audience.CHANNEL)
    if reader.coordinates or not due.sent or due.told_at <= max(reader.since, reader.at - FRESH):
        return
    context = replace(reader, since=due.told_from, until=due.due_at or reader.at + WEEK)
    sources = (feature.overview.news for feature in context.registry.features)
    told = [each for source in sources if source and source is not this_week for each in source(context)]
    decided, undecided, minutes = (
        [each for each in told if each.section is section and each.at <= due.told_at]
        for section in (Section.DECIDED, Section.UNDECIDED, Section.MINUTES)
    )
    running = items_of(context.registry, replace(context, person=None), Section.OPEN)
    standing = items_of(context.registry, context, Section.STANDING)
    if not (
        decided
        or undecided
        or minutes
        or running
        or any(due.told_from < item.at <= due.told_at for item in standing)
    ):
        return
    unvoted = {item.short for item in items_of(context.registry, context, Section.OPEN)}
    blocks = (
        *_part(Text("Decided"), [_news(each) for each in decided]),
        *_part(Text("Not decided"), [_news(each) for each in undecided]),
        *_part(
            Text("Open", context="polls"), [_open(group.id, item, item.short in unvoted) for item in running]
        ),
        *_part(Text("Meetings"), [_news(each) for each in minutes]),
        *(Paragraph(_standing(group.id, item, item.label)) for item in standing if item.label),
    )
    counts: list[Words] = [
        each
        for each in (
            Plural("{n} decided", "{n} decided", n=len(decided)),
            Plural("{n} not decided", "{n} not decided", n=len(undecided)),
            Plural("{n} open", "{n} open", n=len(running), context="polls"),
        )
        if each.n
    ]
    counts += (Text("minutes of {day}", day=Day(each.at)) for each in minutes[-1:])
    yield News(
        key=f"week {due.key} {due.told_at:%Y%m%d}",
        at=due.told_at,
        title=Text("This week"),
        subject=Text("This week: {what}", what=listing(*counts))
        if counts
        else Text("This week in {group}", group=group.name),
        gist=Text("This week"),
        blocks=blocks,
        button=button(Text("Open {group}", group=group.name), "group show", group.id),
        group=group.id,
        asks=True,
        covers=frozenset(each.key for each in (*decided[:MOST], *undecided[:MOST], *minutes[:MOST])),
    )


def _part(title: Words, things: Sequence[Words]) -> Iterator[Block]:
    if things:
        yield Heading(title)
        yield from map(Paragraph, things[:MOST])
    if more := len(things[MOST:]):
        yield Paragraph(Text("and {k} more", k=more))


def _thing(title: Arg, text: Words) -> Words:
    return lines(Text("{title}", title=title), text)


def _news(news: News) -> Words:
    assert news.brief is not None, "only the week has none"
    return _thing(linked(news.title, news.group, news.short), news.brief)


def _open(group_id: int, item: Item, waits: bool) -> Words:
    text = Text("{text} You have not voted yet.", text=item.text) if waits else item.text
    return _thing(linked(item.title, group_id, item.short), text)


def _standing(group_id: int, item: Item, label: Words) -> Words:
    return labelled(Text("{label}:", label=label), linked(item.text, group_id, item.short))
