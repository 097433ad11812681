"""Action items in digests, the pinned card, agendas, minutes, calendars and web pages."""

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
"""The number of open items that are counted for the group's web page."""
_LATE = Text("Late actions")
MAX_OVERDUE_NAMED = 10
"""The number of overdue items that a digest or an agenda item names."""
MAX_FOLLOW_UPS = 50
SHOWN = 100
"""The number of open items that are read for the pinned card or an agenda."""
_LAST = datetime.max.replace(tzinfo=UTC)
"""A sort key that puts items without a due date last."""
TAKEN_BACK = timedelta(hours=1)
"""An item that is cancelled within this time was added by mistake, and is left out of the minutes."""


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the action items that are at least a week overdue, for a coordinator's digest.

    The coordinator's own items are left out, because they are in the inbox already.
    """
    if context.coordinates:
        for item in action_items.list_overdue(
            context.tx, context.group.id, Status.OPEN, context.now - WEEK, MAX_OVERDUE_NAMED
        ):
            assert item.due_at is not None
            if context.person not in action_items.persons(context.tx, item.id):
                yield SummaryItem(
                    item.due_at,
                    views.week_late(item, context.now),
                    views.care_buttons(item),
                    urgent=True,
                )


def work(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line for each open action item. Overdue items are marked as urgent."""
    for item in action_items.list_action_items(context.tx, context.group.id, Status.OPEN, SHOWN):
        is_overdue = item.is_late(context.now)
        yield SummaryItem(item.due_at or _LAST, views.on_page(item, late=is_overdue), urgent=is_overdue)


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield one agenda item that covers all overdue action items, if there are any."""
    overdue = action_items.list_overdue(context.tx, context.group.id, Status.OPEN, context.now, SHOWN)
    if not overdue:
        return
    title, text = views.brief(overdue[0]), Text("Late, {owners}", owners=overdue[0].owners)
    if len(overdue) > 1:
        lines = [
            Text("{text} ({owners})", text=views.brief(overdue_item), owners=overdue_item.owners)
            for overdue_item in overdue
        ]
        title = translate(_LATE.source, context.group.language)
        text = Text("{names}.", names=list_with_overflow(lines, MAX_OVERDUE_NAMED))
    yield SummaryItem(
        context.now,
        text,
        title=title,
        about=" ".join(overdue_item.short for overdue_item in overdue[:MAX_OVERDUE_NAMED]),
    )


def minutes_of_added(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    """Build the minutes line for a new action item, or return None if it was cancelled soon after."""
    item = action_items.by_number(tx, group_id, parse_id_number(short, "a"))
    if item is None or (item.state == Status.CANCELLED and item.changed_at - item.opened_at < TAKEN_BACK):
        return None
    return MinutesLine(views.was_added(item), short, MeetingOutput.ACTION)


def minutes_of_done(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    """Build the minutes line for a completed action item, or return None if it is no longer done."""
    item = action_items.by_number(tx, group_id, parse_id_number(short, "a"))
    return MinutesLine(views.was_done(item, name), short) if item and item.state == Status.DONE else None


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Yield each stakeholder group's number of action items that are open or were closed in the period."""
    counts = dict(
        action_items.shares(context.tx, context.group.id, Status.OPEN, context.since, context.until)
    )
    if counts:
        yield StakeholderShare(Text("Actions"), counts)


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield a calendar event for each action item that is due after `since`."""
    for item in action_items.dated(tx, group_id, since):
        assert item.due_at is not None
        yield CalendarEvent(
            uid=item.key,
            sequence=item.sequence,
            title=verbatim(item.text),
            starts=item.due_at,
            changed=item.changed_at,
            began=item.opened_at,
            about=verbatim(item.owners),
            cancelled=item.state == Status.CANCELLED,
            people=tuple(item.owners.split(", ")),
        )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Render the open action items for the group's web page, earliest due date first."""
    items = action_items.list_action_items(ctx.tx, ctx.group.id, Status.OPEN, MOST_COUNTED, since=ctx.begins)
    return views.who_does_what(items, ctx.now)


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Render the action items that follow up a closed poll, for that poll's web page."""
    if not ctx.is_page or poll.ended_at is None:
        return RelatedDetails()
    items = action_items.following(ctx.tx, poll.group_id, poll.short, MAX_FOLLOW_UPS)
    entries = [views.entry_on_page(item, ctx.now) for item in items]
    return RelatedDetails(first=(Heading(Text("Who does what")), *entries) if entries else ())
