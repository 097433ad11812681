"""What rotations tell people: what waits for them, who facilitates now, dates, and how turns are shared."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.framework.summaries import StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import Text
from bot.models.calendar_event import CalendarEvent
from bot.models.members import GroupStatus
from bot.rendering.phrases import with_group_name
from commands.rotation import views
from commands.rotation.rules.confirmation import DAY, Question, day_before, question, without_answer
from storage.account import notifications
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.rotation import rotations, turns
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """In all the person's groups."""
    if ctx.person.id is None:
        return
    for turn in turns.around(ctx.tx, ctx.person.id, ctx.now):
        own = memberships.find_latest(ctx.tx, turn.group_id, ctx.person.id)
        need = _need(ctx, turn, own) if own else None
        if need is not None:
            elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, turn.group_id)
            yield replace(need, text=with_group_name(elsewhere, need.text))


def _need(ctx: CommandContext[UnitOfWork], turn: Turn, own: Member) -> InboxItem | None:
    at, place, kind = ctx.now, turn.place(own.number), question(turn, own.number, ctx.now)
    if kind is Question.SWAP:
        return views.need_swap(turn, turns.get_by_id(ctx.tx, turn.swap_for) if turn.swap_for else None)
    if kind is Question.BACKUP:
        return views.need_backup(turn, without_answer(turn, at))
    if own.coordinates and (not turn.holders or (not turn.deputy and without_answer(turn, at))):
        return views.need_somebody(turn)
    if place is None:
        return None
    shown_until = place.since + DAY
    if place.state in (AssigneeStatus.TAKEN, AssigneeStatus.OVERRIDDEN):
        return (
            replace(views.need_nothing(turn), expires=shown_until)
            if at < shown_until and turn.holders
            else None
        )
    if not place.has_it:
        return None
    if turn.state == TurnStatus.RUNNING:
        # After downtime a turn begins late.
        shown_until = max(turn.starts_at, turn.changed_at, place.since) + DAY
        return replace(views.need_begun(turn), expires=shown_until) if at < shown_until else None
    if place.state == AssigneeStatus.ASKED:
        return replace(views.need_answer(turn), has_reminder=True)
    is_swapped = turn.former is not None and turn.former.state == AssigneeStatus.SWAPPED
    is_shown = (is_swapped and at < shown_until) or at >= day_before(turn.starts_at, 1, turn.zone)
    ready = replace(views.need_ready(turn), at_once=is_swapped, has_reminder=True)
    return ready if is_shown or ctx.is_planning else None


def now(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For *This week*: who has each role now."""
    for turn in turns.in_state(context.tx, context.group.id, TurnStatus.RUNNING):
        if turn.holders:
            yield SummaryItem(turn.starts_at, views.until(turn), label=views.role_label(turn.role))


def serving(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For the pinned card."""
    for turn in turns.in_state(context.tx, context.group.id, TurnStatus.RUNNING):
        if turn.holders:
            yield SummaryItem(turn.starts_at, views.serves(turn))


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """The next turns; and to coordinators those that nobody has."""
    for turn in turns.ending_after(context.tx, context.group.id, context.now):
        if turn.is_ahead and context.now < turn.starts_at <= context.until:
            if context.person in _holders(context, turn):
                yield SummaryItem(turn.starts_at, views.yours(turn))
            elif turn.holders:
                yield SummaryItem(turn.starts_at, views.begins(turn))
            elif context.coordinates:
                need = views.need_somebody(turn)
                yield SummaryItem(turn.starts_at, need.text, need.buttons, urgent=True)


def _holders(context: SummaryContext[UnitOfWork], turn: Turn) -> list[int]:
    """The people who have it."""
    return notifications.list_person_ids(
        context.tx, turn.group_id, [each.participant for each in turn.holders]
    )


def offers(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """To a group that never had a rotation."""
    if not rotations.list_rotations(context.tx, context.group.id):
        create = views.set_up(context.group.id)
        yield SummaryItem(context.now, Text("Do you want to rotate the facilitator?"), (create,))


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """The turns of each stakeholder group that began since."""
    begun = [
        turn
        for turn in turns.ending_after(context.tx, context.group.id, context.since)
        if turn.state in (TurnStatus.RUNNING, TurnStatus.OVER)
        and context.since < turn.starts_at <= context.until
    ]
    stakeholders = (holder.stakeholder for turn in begun for holder in turn.holders)
    yield StakeholderShare(Text("Had a turn"), Counter(filter(None, stakeholders)))


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """The turns, those that were cancelled or left out too. Closing a group cancels those to come."""
    is_closed = people.get_group(tx, group_id).stage is GroupStatus.CLOSED
    for turn in turns.ending_after(tx, group_id, since):
        closed = is_closed and turn.is_ahead
        yield CalendarEvent(
            uid=turn.key,
            sequence=turn.sequence + closed,
            title=views.in_calendar(turn),
            starts=turn.starts_at,
            ends=turn.ends_at,
            changed=turn.changed_at,
            began=turn.ends_at,
            cancelled=closed or turn.state in (TurnStatus.CANCELLED, TurnStatus.SKIPPED),
            people=tuple(holder.name for holder in turn.holders if holder.name),
        )
