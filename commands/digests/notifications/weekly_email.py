"""The personal weekly digest for email members: results, open polls and meetings, with links."""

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
"""How long after its scheduled time a weekly digest is still sent."""
MOST: Final = 10
"""The number of lines under one heading. The rest are only counted."""


def _find_period(reader: SummaryContext[UnitOfWork]) -> tuple[datetime, datetime] | None:
    """Return the period from the member's previous weekly digest to their own hour, or None if none is due."""
    settings = notifications.find_settings(reader.tx, reader.person or 0)
    if settings is None:
        return None
    schedule = settings.weekly_rhythm
    end = schedule.get_last_by(schedule.day(reader.now))
    if not max(reader.since, reader.now - FRESH) < end <= reader.now:
        return None
    prefix = _make_key(reader.group.id, None)
    sent = [
        item.thing for item in notifications.list_notified(reader.tx, settings.person_id) if item.is_delivered
    ]
    ends = {datetime.fromisoformat(key.removeprefix(prefix)) for key in sent if key.startswith(prefix)}
    if start := max(ends - {end}, default=None):
        # After a change of settings, the new hour may closely follow a digest sent at the old one.
        return (start, end) if end - start > FRESH else None
    # A member's first digest also covers those missed since joining, such as during an absence.
    membership = memberships.find_latest(reader.tx, reader.group.id, settings.person_id)
    joined_at = max(membership.since, end - notifications.REMEMBERED) if membership else end
    return min(joined_at, schedule.get_last_by(schedule.day(end) - DAY)), end


def _make_key(group_id: int, end: datetime | None) -> str:
    return f"weekly {group_id} {end.isoformat() if end else ''}"


def this_week(reader: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Yield a member's weekly digest, if one is due and has news. Coordinators get their own digest instead."""
    group, period = reader.group, None if reader.coordinates else _find_period(reader)
    if period is None:
        return
    start, end = period
    context = replace(reader, since=start, until=end + WEEK)
    sources = context.registry.get_hooks(hooks.email_updates)
    updates = [update for source in sources if source is not this_week for update in source(context)]
    decided, undecided, minutes = (
        [update for update in updates if update.section is section and update.at <= end]
        for section in (SummarySection.DECIDED, SummarySection.UNDECIDED, SummarySection.MINUTES)
    )
    open_polls = items_of(context.registry, replace(context, person=None), SummarySection.OPEN)
    status_items = items_of(context.registry, context, SummarySection.STANDING)
    # A poll that opens later must not cause a digest that had nothing to report at its time.
    was_open = any(item.opened_at is not None and item.opened_at <= end for item in open_polls)
    if not (
        decided or undecided or minutes or was_open or any(start < item.at <= end for item in status_items)
    ):
        return
    unvoted = {item.short for item in items_of(context.registry, context, SummarySection.OPEN)}
    blocks = (
        *_part(Text("Decided"), [_news(update) for update in decided]),
        *_part(Text("Not decided"), [_news(update) for update in undecided]),
        *_part(
            Text("Open", context="polls"),
            [_open(group.id, item, item.short in unvoted) for item in open_polls],
        ),
        *_part(Text("Meetings"), [_news(update) for update in minutes]),
        *(Paragraph(_standing(group.id, item, item.label)) for item in status_items if item.label),
        Footnote(format_period(start, end)),
    )
    counts: list[LazyText] = [
        count
        for count in (
            Plural("{n} decided", "{n} decided", n=len(decided)),
            Plural("{n} not decided", "{n} not decided", n=len(undecided)),
            Plural("{n} open", "{n} open", n=len(open_polls), context="polls"),
        )
        if count.n
    ]
    counts += (Text("minutes of {day}", day=ShortDay(update.at)) for update in minutes[-1:])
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
        covers=frozenset(update.key for update in (*decided[:MOST], *undecided[:MOST], *minutes[:MOST])),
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
