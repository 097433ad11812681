"""Module."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block
from bot.framework.context import CommandContext
from bot.framework.summaries import StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import Text
from bot.models.calendar_event import CalendarEvent
from bot.models.members import GroupStatus
from commands.rotation import views
from storage.account import notifications
from storage.members import people
from storage.rotation import rotations, turns
from storage.rotation.turns import Turn, TurnStatus
from storage.session import UnitOfWork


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


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Who has each role now, and who is next."""
    running = rotations.list_active(ctx.tx, ctx.group.id)
    later = turns.ending_after(ctx.tx, ctx.group.id, ctx.now) if running else []
    later = [turn for turn in later if turn.is_ahead or turn.state == TurnStatus.RUNNING]
    coming = [turn for rota in running for turn in [each for each in later if each.rota_id == rota.id][:2]]
    return views.now_and_next(coming, MessageRef(ChannelRef.for_page(ctx.group.address), "turns"))
