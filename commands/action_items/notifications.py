"""What actions tell people: their card, what waits for them, digests and calendars."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC, datetime, timedelta

from bot.framework.commands import Need
from bot.framework.feature import Call
from bot.framework.summaries import Item, MinutesLine, ReportContext, Result, Share
from bot.i18n import Text, verbatim
from bot.i18n.catalog import translate
from bot.models.calendar_event import CalendarEntry
from bot.models.delivery_log import MAX_PLANNED, NEW_WINDOW
from bot.parse.tokenizer import number_of
from bot.rendering.phrases import first_few
from commands.action_items import views
from commands.action_items.rules import NEAR, WEEK
from storage import action_items
from storage.action_items import Status
from storage.groups import groups
from storage.session import Session

_LATE = Text("Late actions")
MOST = 10
SHOWN = 100
"""Open actions of which the pinned card knows."""
_LAST = datetime.max.replace(tzinfo=UTC)
"""What has no date comes last."""
TAKEN_BACK = timedelta(hours=1)
"""An action that was cancelled so soon was a slip. It is in no minutes."""


def needs(call: Call[Session]) -> Iterable[Need]:
    """In all the person's groups: what is late, due soon, or new to them. The planner sees all that are open."""
    if call.person.id is None:
        return
    at = call.at
    new_since, limit = (at - NEW_WINDOW, MAX_PLANNED) if call.is_planning else (at - NEAR, MOST)
    for action in action_items.for_person(
        call.tx, call.person.id, Status.OPEN, at + NEAR, new_since, limit, call.is_planning
    ):
        yield views.need(action, at, groups.elsewhere(call.tx, call.group_or_none, action.group_id))


def coming(context: ReportContext[Session]) -> Iterable[Item]:
    """To coordinators: who else is a week late. What they have to do themselves waits for them anyway."""
    if context.coordinates:
        for action in action_items.late(context.tx, context.group.id, Status.OPEN, context.at - WEEK, MOST):
            assert action.due_at is not None
            if context.person not in action_items.persons(context.tx, action.id):
                yield Item(
                    action.due_at,
                    views.week_late(action, context.at),
                    views.care_buttons(action),
                    urgent=True,
                )


def work(context: ReportContext[Session]) -> Iterable[Item]:
    """For the pinned card."""
    for action in action_items.listed(context.tx, context.group.id, Status.OPEN, SHOWN):
        late = action.is_late(context.at)
        yield Item(action.due_at or _LAST, views.on_page(action, late=late), urgent=late)


def topics(context: ReportContext[Session]) -> Iterable[Item]:
    """For a meeting: all that is late is one topic."""
    late = action_items.late(context.tx, context.group.id, Status.OPEN, context.at, SHOWN)
    if not late:
        return
    title, text = views.brief(late[0]), Text("Late, {owners}", owners=late[0].owners)
    if len(late) > 1:
        named = [Text("{text} ({owners})", text=views.brief(each), owners=each.owners) for each in late]
        title = translate(_LATE.source, context.group.language)
        text = Text("{names}.", names=first_few(named, MOST))
    yield Item(context.at, text, title=title, about=" ".join(each.short for each in late[:MOST]))


def minutes_of_added(tx: Session, group_id: int, short: str, name: str) -> MinutesLine | None:
    action = action_items.by_number(tx, group_id, number_of(short, "a"))
    if action is None or (
        action.state == Status.CANCELLED and action.changed_at - action.opened_at < TAKEN_BACK
    ):
        return None
    return MinutesLine(views.was_added(action), short, Result.ACTION)


def minutes_of_done(tx: Session, group_id: int, short: str, name: str) -> MinutesLine | None:
    action = action_items.by_number(tx, group_id, number_of(short, "a"))
    return (
        MinutesLine(views.was_done(action, name), short) if action and action.state == Status.DONE else None
    )


def shares(context: ReportContext[Session]) -> Iterable[Share]:
    counts = dict(
        action_items.shares(context.tx, context.group.id, Status.OPEN, context.since, context.until)
    )
    if counts:
        yield Share(Text("Actions"), counts)


def dates(tx: Session, group_id: int, since: datetime) -> Iterable[CalendarEntry]:
    for action in action_items.dated(tx, group_id, since):
        assert action.due_at is not None
        yield CalendarEntry(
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
