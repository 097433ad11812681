"""Compiling the agenda, and adding items to it.

The agenda consists of the items that members add and the business that other features report. It is frozen
when the meeting begins.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import Final

from bot.errors import CommandError, invalid_argument
from bot.framework import visibility
from bot.framework.context import CommandContext
from bot.framework.registry import Registry
from bot.framework.summaries import SummaryContext, SummarySection
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.interactions import Reply
from bot.models.members import Group
from bot.rendering.phrases import text_or_erased
from commands.governance.meetings.commands import AddAgendaItem
from commands.governance.meetings.lookup import facilitators
from commands.governance.meetings.permissions import may_add
from commands.governance.meetings.rules.timing import AHEAD, next_time
from commands.governance.meetings.views import cards
from storage import audit
from storage.engine import outbox
from storage.meetings import agenda_items, meetings
from storage.meetings.agenda_items import AgendaItem, TopicRow
from storage.meetings.meetings import Meeting
from storage.session import UnitOfWork

MOST: Final = 25
"""The number of items that members can add to one meeting."""
LATELY: Final = timedelta(days=30)
"""How far back features look for unsettled business, if there has been no meeting since."""


@frozen
class Point:
    """An entry of the agenda: a stored item, or business that another feature reports."""

    words: LazyText
    topic: AgendaItem | None = None
    title: str = ""
    about: str = ""

    @property
    def name(self) -> LazyText:
        """The entry's title, without its author or status."""
        return cards.name_of(self.topic) if self.topic else text_or_erased(self.title)


def list_agenda_items(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> list[Point]:
    """List the meeting's current agenda in order, without the final item for any other business."""
    if meeting.began_at is not None:
        items = (item for item in agenda_items.list_for_meeting(tx, meeting.id) if not item.is_last)
        return [Point(cards.topic(item), item) for item in items]
    context = _context(registry, tx, group, meeting, at)
    entries = [
        *_added(agenda_items.left_over(tx, group.id)),
        *_gathered(registry, context, SummarySection.TOPICS),
        *_added(agenda_items.list_for_meeting(tx, meeting.id)),
        *_gathered(registry, context, SummarySection.OPEN),
    ]
    first_entries = {entry.about or index: entry for index, entry in reversed([*enumerate(entries)])}
    return [entry for index, entry in enumerate(entries) if first_entries[entry.about or index] is entry]


def is_empty(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> bool:
    """Return whether a planned meeting has no agenda items.

    The inbox calls this, so it stops at the first item.
    """
    if agenda_items.list_for_meeting(tx, meeting.id):
        return False
    context = _context(registry, tx, group, meeting, at)
    reported = (
        entry
        for section in (SummarySection.OPEN, SummarySection.TOPICS)
        for entry in _gathered(registry, context, section)
    )
    return next(reported, None) is None and not agenda_items.left_over(tx, group.id)


def _context(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> SummaryContext[UnitOfWork]:
    since = max([at - LATELY, *(previous.starts_at for previous in meetings.list_past(tx, group.id, 1))])
    until = next_time(meeting, group.zone, meeting.starts_at) or meeting.starts_at + AHEAD
    return SummaryContext(
        registry=registry, tx=tx, now=at, group=group, since=since, until=until, coordinates=False
    )


def is_known(ctx: CommandContext[UnitOfWork], about: str, added_at: datetime | None) -> bool:
    """Return whether the caller may see an agenda item.

    An item about entities is visible if they all are. Otherwise it depends on when the item was added,
    which may have been for an earlier meeting.
    """
    if about:
        return all(visibility.shows_id(ctx, short_id) for short_id in about.split())
    return added_at is None or added_at >= ctx.begins


def as_known(ctx: CommandContext[UnitOfWork], topic: AgendaItem) -> AgendaItem:
    """Return an agenda item as the caller may see it. A hidden item keeps only its number."""
    if is_known(ctx, topic.about, topic.added_at):
        return topic
    return topic.model_copy(update={"is_hidden": True, "short_ids": "", "raised_by": 0})


def words_for(ctx: CommandContext[UnitOfWork], point: Point) -> LazyText:
    """Return an agenda entry's text, or a placeholder if the caller may not see it."""
    added_at = point.topic.added_at if point.topic else None
    return point.words if is_known(ctx, point.about, added_at) else cards.NOT_PUBLIC


def _added(added: Iterable[AgendaItem]) -> Iterator[Point]:
    for item in added:
        yield Point(cards.topic(item), item)


def _gathered(
    registry: Registry[UnitOfWork], context: SummaryContext[UnitOfWork], section: SummarySection
) -> Iterator[Point]:
    """Yield the business that features report, except what can wait until the following meeting."""
    for item in registry.list_summary_items(section, context):
        if item.about and item.at <= context.until:
            yield Point(cards.to_settle(item), title=item.title, about=item.about)


def fix(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """Store and number the agenda as the meeting begins, and take up its first item."""
    tx, position = ctx.tx, 0
    for position, entry in enumerate(list_agenda_items(ctx.registry, tx, group, meeting, ctx.now), 1):
        if entry.topic is not None:
            row = tx.get_one(TopicRow, entry.topic.id)
        else:
            row = TopicRow(group_id=group.id, meeting_id=meeting.id, title=entry.title, about=entry.about)
        row.place, row.meeting_id = position, meeting.id
        tx.add(row)
    tx.add(TopicRow(group_id=group.id, meeting_id=meeting.id, place=position + 1))
    first, *_ = agenda_items.list_for_meeting(tx, meeting.id)
    tx.get_one(TopicRow, first.id).taken_at = ctx.now


def running(of_meeting: Sequence[AgendaItem]) -> AgendaItem | None:
    """Return the agenda item that was taken up last, or None if none has been."""
    taken = [item for item in of_meeting if item.taken_at is not None]
    return max(taken, key=lambda item: (item.taken_at, item.place), default=None)


def must_fit(known: Sequence[AgendaItem], text: str) -> None:
    """Check that the agenda is not full and has no item with the same text."""
    if sum(item.raised_by != 0 for item in known) >= MOST:
        raise CommandError(Text("The agenda is full: it has {most} topics. Plan another meeting.", most=MOST))
    if any(item.text.casefold() == text.casefold() for item in known):
        raise invalid_argument("text", Text("“{topic}” is on the agenda already.", topic=text))


def add_topic(ctx: CommandContext[UnitOfWork], command: AddAgendaItem) -> Reply:
    """Add an item to the agenda.

    During the meeting it goes before any other business, unless that has already been taken up.
    """
    tx, meeting = ctx.tx, command.meeting
    may_add(ctx, meeting)
    items = agenda_items.list_for_meeting(tx, meeting.id)
    must_fit(items, command.text)
    position, other_business = 0, next((item for item in items if item.is_last), None)
    if (
        other_business is not None and other_business.taken_at is not None
    ):  # Notes on any other business keep their position.
        position = items[-1].place + 1
    elif other_business is not None:
        position = other_business.place
        tx.get_one(TopicRow, other_business.id).place = position + 1
    seq = audit.log_event(ctx, "meeting.topic", meeting, text=command.text)
    tx.add(
        TopicRow(
            group_id=meeting.group_id,
            meeting_id=meeting.id,
            place=position,
            raised_by=ctx.membership.number,
            text_seq=seq,
            minutes=command.minutes,
        )
    )
    meetings.refresh_card(tx, meeting)
    outbox.refresh_cards(tx, meetings.EVENT, meeting.key)
    return Reply(cards.topic_added(command.text))


def make_agenda_view(tx: UnitOfWork, group: Group, meeting: Meeting, points: Sequence[Point]) -> cards.Agenda:
    """Collect everything that is shown about a planned meeting."""
    return cards.Agenda(
        meeting=meeting,
        group=group.name,
        topics=[entry.words for entry in points],
        minutes=sum(entry.topic.minutes for entry in points if entry.topic),
        facilitates=facilitators(tx, meeting),
        answers=meetings.list_attendance(tx, meeting.id),
        why_changed=agenda_items.why_changed(tx, meeting),
    )
