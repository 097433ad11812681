"""*This week*, for members without a chat: what was decided, what is open, and meetings. Each title is a link."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.blocks import Block, Footnote, Heading, Paragraph, make_button
from bot.framework import hooks
from bot.framework.email_updates import EmailUpdate, link_title
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import LazyText, Plural, ShortDay, Text, TextArg, join_and
from bot.models.notifications import DAY
from bot.rendering.phrases import join_lines, with_label
from commands.digests.rules import WEEK
from commands.digests.summaries import items_of
from commands.digests.views import format_period
from storage.account import notifications
from storage.members import memberships
from storage.session import UnitOfWork

FRESH: Final = timedelta(days=2)
"""Later it is not sent any more."""
MOST: Final = 10
"""Things below one heading. More are counted."""


def _find_period(reader: SummaryContext[UnitOfWork]) -> tuple[datetime, datetime] | None:
    """Return the period of the reader's current weekly digest: from their previous one until their own hour."""
    box = notifications.find_settings(reader.tx, reader.person or 0)
    if box is None:
        return None
    rhythm = box.weekly_rhythm
    end = rhythm.get_last_by(rhythm.day(reader.now))
    if not max(reader.since, reader.now - FRESH) < end <= reader.now:
        return None
    prefix = _make_key(reader.group.id, None)
    sent = [item.thing for item in notifications.list_notified(reader.tx, box.person_id) if item.is_delivered]
    ends = {datetime.fromisoformat(key.removeprefix(prefix)) for key in sent if key.startswith(prefix)}
    if start := max(ends - {end}, default=None):
        # After a change of settings the new hour may follow closely on a digest at the old one.
        return (start, end) if end - start > FRESH else None
    # Their first digest also covers those that they missed since joining, such as during an absence.
    seat = memberships.find_latest(reader.tx, reader.group.id, box.person_id)
    joined_at = max(seat.since, end - notifications.REMEMBERED) if seat else end
    return min(joined_at, rhythm.get_last_by(rhythm.day(end) - DAY)), end


def _make_key(group_id: int, end: datetime | None) -> str:
    return f"weekly {group_id} {end.isoformat() if end else ''}"


def this_week(reader: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Yield a member's weekly digest, if one is due and has news. Coordinators have their own digest instead."""
    group, period = reader.group, None if reader.coordinates else _find_period(reader)
    if period is None:
        return
    start, end = period
    context = replace(reader, since=start, until=end + WEEK)
    sources = context.registry.get_hooks(hooks.email_updates)
    told = [each for source in sources if source is not this_week for each in source(context)]
    decided, undecided, minutes = (
        [each for each in told if each.section is section and each.at <= end]
        for section in (SummarySection.DECIDED, SummarySection.UNDECIDED, SummarySection.MINUTES)
    )
    running = items_of(context.registry, replace(context, person=None), SummarySection.OPEN)
    standing = items_of(context.registry, context, SummarySection.STANDING)
    # A poll that opens later must not cause a digest that had nothing to report at its time.
    was_open = any(item.opened_at is not None and item.opened_at <= end for item in running)
    if not (decided or undecided or minutes or was_open or any(start < item.at <= end for item in standing)):
        return
    unvoted = {item.short for item in items_of(context.registry, context, SummarySection.OPEN)}
    blocks = (
        *_part(Text("Decided"), [_news(each) for each in decided]),
        *_part(Text("Not decided"), [_news(each) for each in undecided]),
        *_part(
            Text("Open", context="polls"), [_open(group.id, item, item.short in unvoted) for item in running]
        ),
        *_part(Text("Meetings"), [_news(each) for each in minutes]),
        *(Paragraph(_standing(group.id, item, item.label)) for item in standing if item.label),
        Footnote(format_period(start, end)),
    )
    counts: list[LazyText] = [
        each
        for each in (
            Plural("{n} decided", "{n} decided", n=len(decided)),
            Plural("{n} not decided", "{n} not decided", n=len(undecided)),
            Plural("{n} open", "{n} open", n=len(running), context="polls"),
        )
        if each.n
    ]
    counts += (Text("minutes of {day}", day=ShortDay(each.at)) for each in minutes[-1:])
    yield EmailUpdate(
        key=_make_key(group.id, end),
        at=end,
        title=Text("This week"),
        subject=Text("This week: {what}", what=join_and(*counts))
        if counts
        else Text("This week in {group}", group=group.name),
        gist=Text("This week"),
        blocks=blocks,
        button=make_button(Text("Open {group}", group=group.name), "group show", group.id),
        group=group.id,
        asks=True,
        covers=frozenset(each.key for each in (*decided[:MOST], *undecided[:MOST], *minutes[:MOST])),
    )


def _part(title: LazyText, things: Sequence[LazyText]) -> Iterator[Block]:
    if things:
        yield Heading(title)
        yield from map(Paragraph, things[:MOST])
    if more := len(things[MOST:]):
        yield Paragraph(Text("and {k} more", k=more))


def _thing(title: TextArg, text: LazyText) -> LazyText:
    return join_lines(Text("{title}", title=title), text)


def _news(update: EmailUpdate) -> LazyText:
    assert update.brief is not None, "only the week has none"
    return _thing(link_title(update.title, update.group, update.short), update.brief)


def _open(group_id: int, item: SummaryItem, waits: bool) -> LazyText:
    text = Text("{text} You have not voted yet.", text=item.text) if waits else item.text
    return _thing(link_title(item.title, group_id, item.short), text)


def _standing(group_id: int, item: SummaryItem, label: LazyText) -> LazyText:
    return with_label(Text("{label}:", label=label), link_title(item.text, group_id, item.short))
