"""The agenda gathers itself: what people add, and what the features have to settle. It is fixed when the meeting
begins."""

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
"""Topics that people can add to one meeting."""
LATELY: Final = timedelta(days=30)
"""So far back features look for what was not settled, if there was no meeting since."""


@frozen
class Point:
    """Something on the agenda: a topic that somebody added, or a thing that has to be settled."""

    words: LazyText
    topic: AgendaItem | None = None
    title: str = ""
    about: str = ""

    @property
    def name(self) -> LazyText:
        """Without who added it, or how it stands."""
        return cards.name_of(self.topic) if self.topic else text_or_erased(self.title)


def list_agenda_items(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> list[Point]:
    """What is on the agenda now, in its order. "Anything else" comes last, and is left out here."""
    if meeting.began_at is not None:
        fixed = (each for each in agenda_items.list_for_meeting(tx, meeting.id) if not each.is_last)
        return [Point(cards.topic(each), each) for each in fixed]
    context = _context(registry, tx, group, meeting, at)
    found = [
        *_added(agenda_items.left_over(tx, group.id)),
        *_gathered(registry, context, SummarySection.TOPICS),
        *_added(agenda_items.list_for_meeting(tx, meeting.id)),
        *_gathered(registry, context, SummarySection.OPEN),
    ]
    once = {each.about or place: each for place, each in reversed([*enumerate(found)])}
    return [each for place, each in enumerate(found) if once[each.about or place] is each]


def is_empty(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> bool:
    """Whether a planned meeting has no topics. An inbox asks this, so it looks no further than the first one."""
    if agenda_items.list_for_meeting(tx, meeting.id):
        return False
    context = _context(registry, tx, group, meeting, at)
    gathered = (
        point
        for each in (SummarySection.OPEN, SummarySection.TOPICS)
        for point in _gathered(registry, context, each)
    )
    return next(gathered, None) is None and not agenda_items.left_over(tx, group.id)


def _context(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, meeting: Meeting, at: datetime
) -> SummaryContext[UnitOfWork]:
    since = max([at - LATELY, *(each.starts_at for each in meetings.list_past(tx, group.id, 1))])
    until = next_time(meeting, group.zone, meeting.starts_at) or meeting.starts_at + AHEAD
    return SummaryContext(
        registry=registry, tx=tx, now=at, group=group, since=since, until=until, coordinates=False
    )


def is_known(ctx: CommandContext[UnitOfWork], about: str, added_at: datetime | None) -> bool:
    """Whether the caller may read a topic. It is `about` things, or somebody added it, maybe to an earlier meeting."""
    if about:
        return all(visibility.shows_id(ctx, short) for short in about.split())
    return added_at is None or added_at >= ctx.begins


def as_known(ctx: CommandContext[UnitOfWork], topic: AgendaItem) -> AgendaItem:
    """What they may not read keeps its number, and nothing else."""
    if is_known(ctx, topic.about, topic.added_at):
        return topic
    return topic.model_copy(update={"is_hidden": True, "about": "", "raised_by": 0})


def words_for(ctx: CommandContext[UnitOfWork], point: Point) -> LazyText:
    """The same before the meeting has begun."""
    added_at = point.topic.added_at if point.topic else None
    return point.words if is_known(ctx, point.about, added_at) else cards.NOT_PUBLIC


def _added(added: Iterable[AgendaItem]) -> Iterator[Point]:
    for each in added:
        yield Point(cards.topic(each), each)


def _gathered(
    registry: Registry[UnitOfWork], context: SummaryContext[UnitOfWork], section: SummarySection
) -> Iterator[Point]:
    """What the features tell, in their order. What is due after the next meeting can wait for that."""
    for item in registry.list_summary_items(section, context):
        if item.about and item.at <= context.until:
            yield Point(cards.to_settle(item), title=item.title, about=item.about)


def fix(ctx: CommandContext[UnitOfWork], group: Group, meeting: Meeting) -> None:
    """The meeting begins: its topics are numbered, and the first one is taken."""
    tx, place = ctx.tx, 0
    for place, point in enumerate(list_agenda_items(ctx.registry, tx, group, meeting, ctx.now), 1):
        if point.topic is not None:
            row = tx.get_one(TopicRow, point.topic.id)
        else:
            row = TopicRow(group_id=group.id, meeting_id=meeting.id, title=point.title, about=point.about)
        row.place, row.meeting_id = place, meeting.id
        tx.add(row)
    tx.add(TopicRow(group_id=group.id, meeting_id=meeting.id, place=place + 1))
    first, *_ = agenda_items.list_for_meeting(tx, meeting.id)
    tx.get_one(TopicRow, first.id).taken_at = ctx.now


def running(of_meeting: Sequence[AgendaItem]) -> AgendaItem | None:
    """The topic that was taken last."""
    taken = [each for each in of_meeting if each.taken_at is not None]
    return max(taken, key=lambda each: (each.taken_at, each.place), default=None)


def must_fit(known: Sequence[AgendaItem], text: str) -> None:
    if sum(each.raised_by != 0 for each in known) >= MOST:
        raise CommandError(Text("The agenda is full: it has {most} topics. Plan another meeting.", most=MOST))
    if any(each.text.casefold() == text.casefold() for each in known):
        raise invalid_argument("text", Text("“{topic}” is on the agenda already.", topic=text))


def add_topic(ctx: CommandContext[UnitOfWork], command: AddAgendaItem) -> Reply:
    """While the meeting runs, it comes before "Anything else"."""
    tx, meeting = ctx.tx, command.meeting
    may_add(ctx, meeting)
    known = agenda_items.list_for_meeting(tx, meeting.id)
    must_fit(known, command.text)
    place, last = 0, next((each for each in known if each.is_last), None)
    if last is not None and last.taken_at is not None:  # What was said there stays below it.
        place = known[-1].place + 1
    elif last is not None:
        place = last.place
        tx.get_one(TopicRow, last.id).place = place + 1
    seq = audit.log_event(ctx, "meeting.topic", meeting, text=command.text)
    tx.add(
        TopicRow(
            group_id=meeting.group_id,
            meeting_id=meeting.id,
            place=place,
            raised_by=ctx.membership.number,
            text_seq=seq,
            minutes=command.minutes,
        )
    )
    meetings.refresh_card(tx, meeting)
    outbox.refresh_cards(tx, meetings.EVENT, meeting.key)
    return Reply(cards.topic_added(command.text))


def make_agenda_view(tx: UnitOfWork, group: Group, meeting: Meeting, points: Sequence[Point]) -> cards.Agenda:
    return cards.Agenda(
        meeting=meeting,
        group=group.name,
        topics=[each.words for each in points],
        minutes=sum(each.topic.minutes for each in points if each.topic),
        facilitates=facilitators(tx, meeting),
        answers=meetings.list_attendance(tx, meeting.id),
        why_changed=agenda_items.why_changed(tx, meeting),
    )
