"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC, datetime, timedelta

from bot.blocks import Block, Heading
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails
from bot.framework.summaries import MeetingOutput, MinutesLine, StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import Text, verbatim
from bot.i18n.catalog import translate
from bot.models.calendar_event import CalendarEvent
from bot.parse.tokenizer import parse_id_number
from bot.rendering.phrases import list_with_overflow
from commands.action_items import views
from commands.action_items.rules import WEEK
from storage import action_items
from storage.action_items import Status
from storage.polls.polls import Poll
from storage.session import UnitOfWork

MOST_COUNTED = 1000
_LATE = Text("Late actions")
MAX_OVERDUE_NAMED = 10
MAX_FOLLOW_UPS = 50
SHOWN = 100
"""Open actions of which the pinned card knows."""
_LAST = datetime.max.replace(tzinfo=UTC)
"""What has no date comes last."""
TAKEN_BACK = timedelta(hours=1)
"""An action that was cancelled so soon was a slip. It is in no minutes."""


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """To coordinators: who else is a week late. What they have to do themselves waits for them anyway."""
    if context.coordinates:
        for action in action_items.list_overdue(
            context.tx, context.group.id, Status.OPEN, context.now - WEEK, MAX_OVERDUE_NAMED
        ):
            assert action.due_at is not None
            if context.person not in action_items.persons(context.tx, action.id):
                yield SummaryItem(
                    action.due_at,
                    views.week_late(action, context.now),
                    views.care_buttons(action),
                    urgent=True,
                )


def work(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For the pinned card."""
    for action in action_items.list_action_items(context.tx, context.group.id, Status.OPEN, SHOWN):
        late = action.is_late(context.now)
        yield SummaryItem(action.due_at or _LAST, views.on_page(action, late=late), urgent=late)


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For a meeting: all that is late is one topic."""
    late = action_items.list_overdue(context.tx, context.group.id, Status.OPEN, context.now, SHOWN)
    if not late:
        return
    title, text = views.brief(late[0]), Text("Late, {owners}", owners=late[0].owners)
    if len(late) > 1:
        named = [Text("{text} ({owners})", text=views.brief(each), owners=each.owners) for each in late]
        title = translate(_LATE.source, context.group.language)
        text = Text("{names}.", names=list_with_overflow(named, MAX_OVERDUE_NAMED))
    yield SummaryItem(
        context.now, text, title=title, about=" ".join(each.short for each in late[:MAX_OVERDUE_NAMED])
    )


def minutes_of_added(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    action = action_items.by_number(tx, group_id, parse_id_number(short, "a"))
    if action is None or (
        action.state == Status.CANCELLED and action.changed_at - action.opened_at < TAKEN_BACK
    ):
        return None
    return MinutesLine(views.was_added(action), short, MeetingOutput.ACTION)


def minutes_of_done(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    action = action_items.by_number(tx, group_id, parse_id_number(short, "a"))
    return (
        MinutesLine(views.was_done(action, name), short) if action and action.state == Status.DONE else None
    )


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    counts = dict(
        action_items.shares(context.tx, context.group.id, Status.OPEN, context.since, context.until)
    )
    if counts:
        yield StakeholderShare(Text("Actions"), counts)


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    for action in action_items.dated(tx, group_id, since):
        assert action.due_at is not None
        yield CalendarEvent(
            uid=action.key,
            sequence=action.sequence,
            title=verbatim(action.text),
            starts=action.due_at,
            changed=action.changed_at,
            began=action.opened_at,
            about=verbatim(action.owners),
            cancelled=action.state == Status.CANCELLED,
            people=tuple(action.owners.split(", ")),
        )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """What is late, then what is due next."""
    open_actions = action_items.list_action_items(
        ctx.tx, ctx.group.id, Status.OPEN, MOST_COUNTED, since=ctx.begins
    )
    return views.who_does_what(open_actions, ctx.now)


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """On the page of a decision: what is still to do because of it."""
    if not ctx.is_page or poll.ended_at is None:
        return RelatedDetails()
    found = action_items.following(ctx.tx, poll.group_id, poll.short, MAX_FOLLOW_UPS)
    listed = [views.entry_on_page(action, ctx.now) for action in found]
    return RelatedDetails(first=(Heading(Text("Who does what")), *listed) if listed else ())
